// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// pool gives the memory of consumed records to those that follow.
type pool struct {
	bytes, records sync.Pool
}

func (p *pool) GetDecompressBytes(compressed []byte, _ kgo.CompressionCodecType) []byte {
	if got, ok := p.bytes.Get().([]byte); ok {
		return got
	}
	return make([]byte, 0, 4*len(compressed))
}

func (p *pool) PutDecompressBytes(put []byte) { p.bytes.Put(put) }

func (p *pool) GetRecords(n int) []kgo.Record {
	if got, ok := p.records.Get().([]kgo.Record); ok && cap(got) >= n {
		return got
	}
	return make([]kgo.Record, 0, n)
}

func (p *pool) PutRecords(put []kgo.Record) { p.records.Put(put) }

// commits counts those of -commit-each.
type commits struct {
	open             sync.WaitGroup
	requests, failed atomic.Int64
}

func (c *commits) OnBrokerWrite(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if key == commitKey {
		c.requests.Add(1)
	}
}

func (c *commits) add(client *kgo.Client, record *kgo.Record) {
	c.open.Add(1)
	next := map[string]map[int32]kgo.EpochOffset{record.Topic: {record.Partition: {Epoch: record.LeaderEpoch, Offset: record.Offset + 1}}}
	client.CommitOffsets(context.Background(), next,
		func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, response *kmsg.OffsetCommitResponse, err error) {
			if err != nil || response.Topics[0].Partitions[0].ErrorCode != 0 {
				c.failed.Add(1)
			}
			c.open.Done()
		})
}

func (o options) consumer(counted *commits) *kgo.Client {
	settings := append(o.connection(), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.FetchMaxPartitionBytes(int32(o.fetchBytes)))
	if o.shareGroup != "" {
		settings = append(o.connection(), kgo.ShareGroup(o.shareGroup), kgo.ConsumeTopics(o.topic), kgo.ShareMaxRecords(100_000))
	} else if o.group != "" {
		settings = append(settings, kgo.ConsumerGroup(o.group), kgo.ConsumeTopics(o.topic))
	} else {
		offsets := make(map[int32]kgo.Offset)
		for partition := range o.partitions {
			offsets[int32(partition)] = kgo.NewOffset().AtStart()
		}
		settings = append(settings, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{o.topic: offsets}))
	}
	if o.commitEach {
		settings = append(settings, kgo.DisableAutoCommit(), kgo.WithHooks(counted))
	}
	if o.pools {
		settings = append(settings, kgo.WithPools(new(pool)))
	}
	client, err := kgo.NewClient(settings...)
	if err != nil {
		die("NewClient", err)
	}
	return client
}

// consume does with a record what kafka-bench consume does: counts it and its bytes, and looks at its value's last byte.
func consume(o options) {
	var before, after syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &before)
	begin := time.Now()
	counted := new(commits)
	client := o.consumer(counted)
	records, bytes, checksum := 0, 0, uint64(0)
	var first time.Duration
	background := context.Background()
	pollMax := 0 // no limit
	if o.blocking {
		pollMax = 1
	}
	for records < o.records {
		fetches := client.PollRecords(background, pollMax)
		for _, failure := range fetches.Errors() {
			die("consume", failure.Err)
		}
		for _, fetch := range fetches {
			for _, topic := range fetch.Topics {
				for _, partition := range topic.Partitions {
					for _, record := range partition.Records {
						if records == o.records {
							break
						}
						records++
						bytes += len(record.Key) + len(record.Value)
						if length := len(record.Value); length > 0 {
							checksum += uint64(record.Value[length-1])
						}
						if o.shareGroup != "" {
							record.Ack(kgo.AckAccept)
						}
						if o.blocking {
							if client.CommitUncommittedOffsets(background) != nil {
								counted.failed.Add(1)
							}
						} else if o.commitEach {
							counted.add(client, record)
						}
						if o.pools {
							record.Recycle()
						}
					}
				}
			}
		}
		if first == 0 && records > 0 {
			first = time.Since(begin)
		}
	}
	if o.shareGroup != "" {
		if err := client.FlushAcks(background); err != nil {
			die("FlushAcks", err)
		}
	}
	counted.open.Wait()
	elapsed := time.Since(begin).Seconds()
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &after)
	client.Close()
	user := seconds(after.Utime) - seconds(before.Utime)
	system := seconds(after.Stime) - seconds(before.Stime)
	line, _ := json.Marshal(map[string]any{
		"benchmark": "consume", "records": records, "failed": 0, "bytes": bytes, "seconds": elapsed,
		"records_per_second":              math.Round(float64(records) / elapsed),
		"megabytes_per_second":            float64(bytes) / 1e6 / elapsed,
		"cpu_user_seconds":                user,
		"cpu_system_seconds":              system,
		"cpu_seconds_per_million_records": (user + system) / float64(records) * 1e6,
		"peak_rss_kib":                    statusKib("VmHWM:"),
		"first_record_ms":                 float64(first.Microseconds()) / 1e3,
		"checksum":                        checksum,
		"commit_requests":                 counted.requests.Load(),
		"failed_commits":                  counted.failed.Load(),
		"version":                         version(),
	})
	fmt.Println(string(line))
}
