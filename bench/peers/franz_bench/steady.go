// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	produceKey, fetchKey = 0, 1
	commitKey            = 8
	shareFetchKey        = 78
	latencyStep          = 10 * time.Microsecond
	latencySteps         = 2_000_000
	steadyTimeout        = time.Minute
)

// Pages of steps that never occur are not resident.
var latencyCounts [latencySteps]uint32

// steadyRun is one role of kafka-bench steady --events --json, with the same options and output.
type steadyRun struct {
	role, brokers, topic, group, assignor string
	rate, seconds, warmUp                 float64
	size, burst, lingerMs, fetchWaitMs    int
	queue                                 int
	tickUs                                int64
	seed                                  uint64
	share                                 bool

	client   *kgo.Client
	requests atomic.Int64
	commits  atomic.Int64
	keyState uint64
	spare    sync.Pool
	// Created once, because a method value would be allocated for each record.
	timed, untimed func(*kgo.Record, error)

	records, latencyCount int
	latencyMax, first     time.Duration
	firstWait             time.Duration
	start, end            steadySample
	rssBefore, rss, peak  int
}

type steadySample struct {
	at                         time.Time
	cpuMs                      float64
	wakeups, requests, commits int64
}

// --- measuring

func (s *steadyRun) OnBrokerWrite(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if key == produceKey || key == fetchKey || key == shareFetchKey {
		s.requests.Add(1)
	} else if key == commitKey {
		s.commits.Add(1)
	}
}

// sinceDue needs a value of at least 8 bytes.
func sinceDue(value []byte, now int64) time.Duration {
	return time.Duration(max(now-int64(binary.NativeEndian.Uint64(value)), 0))
}

// addLatency needs no lock: franz-go calls promises one after the other.
func (s *steadyRun) addLatency(value []byte, now int64) {
	if len(value) < 8 {
		return
	}
	taken := sinceDue(value, now)
	latencyCounts[min(taken/latencyStep, latencySteps-1)]++
	s.latencyCount++
	s.latencyMax = max(s.latencyMax, taken)
}

func (s *steadyRun) latencyUs(share float64) int64 {
	wanted, seen, step := int(math.Ceil(share*float64(s.latencyCount))), 0, 0
	for ; seen < wanted; step++ {
		seen += int(latencyCounts[step])
	}
	return min(time.Duration(step)*latencyStep, s.latencyMax).Microseconds()
}

func statusKib(name string) (kib int) {
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(status), name)
	_, _ = fmt.Sscan(rest, &kib)
	return kib
}

func (s *steadyRun) sample() steadySample {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	return steadySample{time.Now(), (seconds(used.Utime) + seconds(used.Stime)) * 1e3, used.Nvcsw, s.requests.Load(), s.commits.Load()}
}

func (s *steadyRun) startMeasuring() {
	s.rssBefore = statusKib("VmRSS:")
	s.start = s.sample()
}

func (s *steadyRun) endMeasuring() {
	s.end = s.sample()
	s.rss, s.peak = statusKib("VmRSS:"), statusKib("VmHWM:")
}

func (s *steadyRun) print() {
	elapsed := max(s.end.at.Sub(s.start.at).Seconds(), 1e-6)
	cpuMs, perRecord := s.end.cpuMs-s.start.cpuMs, 0.0
	if s.records > 0 {
		perRecord = cpuMs * 1e3 / float64(s.records)
	}
	figures := map[string]any{
		"benchmark": "steady", "role": s.role, "records": s.records, "seconds": elapsed,
		"first_record_ms": s.first.Seconds() * 1e3, "cpu_ms": cpuMs, "cpu_us_per_record": perRecord,
		"requests_per_second": float64(s.end.requests-s.start.requests) / elapsed,
		"commits_per_second":  float64(s.end.commits-s.start.commits) / elapsed,
		"wakeups_per_second":  float64(s.end.wakeups-s.start.wakeups) / elapsed,
		"rss_before_kib":      s.rssBefore, "rss_kib": s.rss, "peak_rss_kib": s.peak,
		"latency_us": map[string]int64{"p50": s.latencyUs(0.5), "p90": s.latencyUs(0.9), "p99": s.latencyUs(0.99),
			"max": s.latencyMax.Microseconds()},
		"version": version(),
	}
	if s.share {
		figures["first_wait_ms"] = s.firstWait.Seconds() * 1e3
	}
	line, _ := json.Marshal(figures)
	fmt.Println(string(line))
}

func (s *steadyRun) connect(settings ...kgo.Opt) {
	client, err := kgo.NewClient(append(settings, kgo.SeedBrokers(strings.Split(s.brokers, ",")...), kgo.WithHooks(s))...)
	if err != nil {
		die("NewClient", err)
	}
	s.client = client
}

func duration(seconds float64) time.Duration { return time.Duration(seconds * 1e9) }

// --- the producer

// draw is that of arrivals.hpp.
func draw(state *uint64) uint64 {
	*state += 0x9e3779b97f4a7c15
	mixed := *state
	mixed = (mixed ^ mixed>>30) * 0xbf58476d1ce4e5b9
	mixed = (mixed ^ mixed>>27) * 0x94d049bb133111eb
	return mixed ^ mixed>>31
}

// waitUntil makes the system call of the other clients' programs. It hides the call from Go's scheduler, whose monitor
// thread would otherwise wake up for it. That is also cheaper than time.Sleep, but it occupies one of GOMAXPROCS.
func waitUntil(due int64) {
	const realtime, absolute = 0, 1
	for until := syscall.NsecToTimespec(due); time.Now().UnixNano() < due; {
		_, _, _ = syscall.RawSyscall6(syscall.SYS_CLOCK_NANOSLEEP, realtime, absolute, uintptr(unsafe.Pointer(&until)), 0, 0, 0)
	}
}

func (s *steadyRun) sendOne(due int64, done func(*kgo.Record, error)) {
	record := s.spare.Get().(*kgo.Record)
	binary.NativeEndian.PutUint64(record.Key, draw(&s.keyState))
	binary.NativeEndian.PutUint64(record.Value, uint64(due))
	s.client.Produce(context.Background(), record, done)
}

func (s *steadyRun) sendFor(seconds float64, done func(*kgo.Record, error)) (sent int) {
	start, tick, state := time.Now().UnixNano(), s.tickUs*1000, s.seed
	end := start + int64(duration(seconds))
	for exact := 0.0; ; sent++ {
		exact -= math.Log(float64(draw(&state)>>11+1)*0x1p-53) * (1e9 / s.rate)
		offset := int64(exact)
		if tick > 0 {
			offset = (offset + tick - 1) / tick * tick
		}
		if start+offset >= end {
			waitUntil(end)
			return sent
		}
		waitUntil(start + offset)
		s.sendOne(start+offset, done)
	}
}

func (s *steadyRun) sendAtOnce(count int) {
	for range count {
		s.sendOne(time.Now().UnixNano(), s.untimed)
	}
	limited, cancel := context.WithTimeout(context.Background(), steadyTimeout)
	defer cancel()
	if err := s.client.Flush(limited); err != nil {
		die("Flush", err)
	}
}

func (s *steadyRun) produce() {
	runtime.GOMAXPROCS(max(runtime.GOMAXPROCS(0), 2))
	s.keyState = ^s.seed
	s.spare.New = func() any {
		return &kgo.Record{Topic: s.topic, Key: make([]byte, 8), Value: []byte(strings.Repeat("x", s.size))}
	}
	s.untimed = func(record *kgo.Record, err error) {
		if err != nil {
			die("delivery", err)
		}
		*record = kgo.Record{Topic: s.topic, Key: record.Key, Value: record.Value}
		s.spare.Put(record)
	}
	s.timed = func(record *kgo.Record, err error) {
		s.addLatency(record.Value, time.Now().UnixNano())
		s.untimed(record, err)
	}
	created := time.Now()
	settings := []kgo.Opt{kgo.ProducerLinger(time.Duration(s.lingerMs) * time.Millisecond), kgo.ProducerBatchCompression(kgo.NoCompression())}
	if s.queue > 0 {
		settings = append(settings, kgo.MaxBufferedRecords(s.queue))
	}
	s.connect(settings...)
	s.sendAtOnce(1)
	s.first = time.Since(created)
	fmt.Println("first_record")

	s.sendFor(s.warmUp, s.untimed)
	s.startMeasuring()
	if s.burst > 0 {
		s.sendAtOnce(s.burst)
		fmt.Println("burst")
	}
	s.records = s.burst + s.sendFor(s.seconds, s.timed)
	s.endMeasuring()
	s.sendAtOnce(0)
}

// --- the consumer

// readFor polls for that long, or only until there are records. It returns their number.
func (s *steadyRun) readFor(limit time.Duration, timed, once bool) (records int) {
	limited, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	for limited.Err() == nil && !(once && records > 0) {
		fetches := s.client.PollFetches(limited)
		now := time.Now().UnixNano()
		fetches.EachError(func(_ string, _ int32, err error) {
			if !errors.Is(err, context.DeadlineExceeded) {
				die("PollFetches", err)
			}
		})
		fetches.EachRecord(func(record *kgo.Record) {
			if once && records == 0 && len(record.Value) >= 8 {
				s.firstWait = sinceDue(record.Value, now)
			}
			records++
			if timed {
				s.addLatency(record.Value, now)
			}
			if s.share {
				record.Ack(kgo.AckAccept)
			}
		})
	}
	return records
}

func (s *steadyRun) consume() {
	balancer := kgo.RangeBalancer()
	if s.assignor == "cooperative-sticky" {
		balancer = kgo.CooperativeStickyBalancer()
	}
	if s.group == "" {
		s.group = s.topic
	}
	var assigned sync.Once
	created := time.Now()
	member := []kgo.Opt{kgo.ConsumerGroup(s.group), kgo.Balancers(balancer), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
			if len(partitions[s.topic]) > 0 {
				assigned.Do(func() { fmt.Println("assigned") })
			}
		})}
	if s.share {
		member = []kgo.Opt{kgo.ShareGroup(s.group)}
	}
	s.connect(append(member, kgo.ConsumeTopics(s.topic), kgo.FetchMaxWait(time.Duration(s.fetchWaitMs)*time.Millisecond))...)
	first := s.readFor(steadyTimeout, s.warmUp == 0, true)
	if first == 0 {
		die(s.topic, "no record arrived")
	}
	if s.warmUp == 0 {
		s.records = first
	}
	s.first = time.Since(created)
	fmt.Println("first_record")

	s.readFor(duration(s.warmUp), false, false)
	s.startMeasuring()
	s.records += s.readFor(duration(s.seconds), true, false)
	s.endMeasuring()
}

func steady(arguments []string) {
	s := new(steadyRun)
	flags := flag.NewFlagSet("franz_bench steady", flag.ExitOnError)
	flags.StringVar(&s.role, "role", "", "producer or consumer")
	flags.StringVar(&s.brokers, "brokers", "", "host:port,...")
	flags.StringVar(&s.topic, "topic", "", "the topic")
	flags.StringVar(&s.group, "group", "", "the consumer's group; default: the name of the topic")
	flags.StringVar(&s.assignor, "assignor", "range", "range or cooperative-sticky")
	flags.Float64Var(&s.rate, "rate", 2000, "records per second, on average")
	flags.Float64Var(&s.seconds, "seconds", 10, "how long to measure")
	flags.Float64Var(&s.warmUp, "warm-up", 2, "seconds between the first record and the measurement")
	flags.IntVar(&s.size, "size", 300, "bytes of each value")
	flags.IntVar(&s.burst, "burst", 0, "records to send as fast as possible when the measurement starts")
	flags.IntVar(&s.queue, "queue", 0, "the most records that the producer queues; 0: the default")
	flags.IntVar(&s.lingerMs, "linger-ms", 5, "how long a batch waits")
	flags.IntVar(&s.fetchWaitMs, "fetch-wait-ms", 500, "how long a fetch waits")
	flags.Int64Var(&s.tickUs, "tick-us", 1000, "records are due at multiples of this time; 0: at any time")
	flags.Uint64Var(&s.seed, "seed", 1, "decides the times and the keys")
	flags.BoolVar(&s.share, "share", false, "the consumer is a member of a share group, and accepts each record")
	_ = flags.Parse(arguments)
	if s.brokers == "" || s.topic == "" || s.size < 8 || s.rate <= 0 {
		die("usage", "--brokers and --topic are required, --size is at least 8, and --rate is positive")
	}
	switch s.role {
	case "producer":
		s.produce()
	case "consumer":
		s.consume()
	default:
		die("usage", "--role is producer or consumer")
	}
	s.print()
	s.client.Close()
}
