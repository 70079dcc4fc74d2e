// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// traceRun is kafka-bench trace, with the same options and output.
type traceRun struct {
	role, brokers, topic, keys, group string
	records, rate                     int64
	size, partitions                  int
	start                             time.Time
}

func (t *traceRun) printRecord(number int64, partition int32) {
	fmt.Println(number, partition, time.Since(t.start).Microseconds())
}

func (t *traceRun) connect(settings ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(settings, kgo.SeedBrokers(strings.Split(t.brokers, ",")...))...)
	if err != nil {
		die("NewClient", err)
	}
	return client
}

func (t *traceRun) produce() {
	const tickMs = 5
	// The other clients do not compress by default.
	client := t.connect(kgo.ProducerBatchCompression(kgo.NoCompression()))
	defer client.Close()
	value := bytes.Repeat([]byte("x"), t.size)
	var firstFailure error // franz-go calls promises one after the other
	for number := range t.records {
		if t.rate > 0 {
			time.Sleep(time.Until(t.start.Add(time.Duration(number*1000/t.rate/tickMs*tickMs) * time.Millisecond)))
		}
		record := &kgo.Record{Topic: t.topic, Value: value}
		if t.keys == "on" {
			record.Key = strconv.AppendInt(nil, number, 10)
		}
		client.Produce(context.Background(), record, func(record *kgo.Record, err error) {
			if err == nil {
				t.printRecord(number, record.Partition)
			} else if firstFailure == nil {
				firstFailure = err
			}
		})
	}
	if err := client.Flush(context.Background()); err != nil {
		die("Flush", err)
	}
	if firstFailure != nil {
		die("delivery", firstFailure)
	}
}

func (t *traceRun) consume() {
	offsets := map[int32]kgo.Offset{}
	for each := range int32(t.partitions) {
		offsets[each] = kgo.NewOffset().AtStart()
	}
	client := t.connect(kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{t.topic: offsets}))
	defer client.Close()
	for left := t.records; left > 0; {
		client.PollFetches(context.Background()).EachRecord(func(record *kgo.Record) {
			t.printRecord(record.Offset, record.Partition)
			left--
		})
	}
}

func (t *traceRun) commitEach() {
	client := t.connect(kgo.ConsumerGroup(t.group), kgo.ConsumeTopics(t.topic), kgo.DisableAutoCommit())
	defer client.Close()
	for left := t.records; left > 0; {
		if t.rate > 0 {
			time.Sleep(time.Second / time.Duration(t.rate))
		}
		client.PollRecords(context.Background(), 1).EachRecord(func(record *kgo.Record) {
			if client.CommitRecords(context.Background(), record) == nil {
				t.printRecord(record.Offset, record.Partition)
			}
			left--
		})
	}
}

func trace(arguments []string) {
	t := new(traceRun)
	flags := flag.NewFlagSet("franz_bench trace", flag.ExitOnError)
	flags.StringVar(&t.role, "role", "producer", "producer or consumer")
	flags.StringVar(&t.brokers, "brokers", "", "host:port,...")
	flags.StringVar(&t.topic, "topic", "", "the topic")
	flags.StringVar(&t.keys, "keys", "off", "on: a record's number is its key")
	flags.StringVar(&t.group, "group", "", "read in this group, and commit each record")
	flags.Int64Var(&t.records, "records", 1000, "how many to send or read")
	flags.Int64Var(&t.rate, "rate", 0, "records to send per second; 0: no limit")
	flags.IntVar(&t.size, "size", 1000, "bytes of each value")
	flags.IntVar(&t.partitions, "partitions", 1, "how many partitions to read")
	_ = flags.Parse(arguments)
	if t.brokers == "" || t.topic == "" {
		die("usage", "--brokers and --topic are required")
	}
	t.start = time.Now()
	switch t.role {
	case "producer":
		t.produce()
	case "consumer":
		if t.group == "" {
			t.consume()
		} else {
			t.commitEach()
		}
	default:
		die("usage", "--role is producer or consumer")
	}
}
