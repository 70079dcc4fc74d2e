// SPDX-License-Identifier: Apache-2.0

// The program of ../../languages for Go, with the module confluent-kafka-go.
package main

import (
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
)

var (
	brokers, topic = os.Args[1], os.Args[2]
	seen           = map[int]bool{}
)

func check(failure error) {
	if failure != nil {
		log.Panic(failure)
	}
}

func must[T any](value T, failure error) T {
	check(failure)
	return value
}

type member struct {
	consumer            *kafka.Consumer
	partitions, records int
}

func join() *member {
	settings := kafka.ConfigMap{"bootstrap.servers": brokers}
	for _, setting := range os.Args[3:] {
		check(settings.Set(setting))
	}
	joined := &member{consumer: must(kafka.NewConsumer(&settings))}
	check(joined.consumer.Subscribe(topic, func(_ *kafka.Consumer, event kafka.Event) error {
		switch change := event.(type) {
		case kafka.AssignedPartitions:
			joined.partitions += len(change.Partitions)
		case kafka.RevokedPartitions:
			joined.partitions -= len(change.Partitions)
		}
		return nil
	}))
	return joined
}

func (m *member) poll() {
	for event := m.consumer.Poll(20); event != nil; event = m.consumer.Poll(0) {
		switch event := event.(type) {
		case *kafka.Message:
			check(event.TopicPartition.Error)
			seen[must(strconv.Atoi(string(event.Value)))] = true
			m.records++
		case kafka.Error:
			log.Panic(event)
		}
	}
}

func (m *member) close() {
	check(m.consumer.Close())
	if m.partitions != 0 || m.records == 0 {
		log.Panicf("closed with %d partitions after %d records", m.partitions, m.records)
	}
}

func read(producer *kafka.Producer, members ...*member) {
	sent := len(seen) + 1000
	reports := make(chan kafka.Event, 1000)
	for number := len(seen); number < sent; number++ {
		destination := kafka.TopicPartition{Topic: &topic, Partition: int32(number % 4)}
		check(producer.Produce(&kafka.Message{TopicPartition: destination, Value: []byte(strconv.Itoa(number))}, reports))
	}
	for range 1000 {
		check((<-reports).(*kafka.Message).TopicPartition.Error)
	}
	for len(seen) < sent || slices.ContainsFunc(members, func(each *member) bool { return each.partitions != 4/len(members) }) {
		for _, each := range members {
			each.poll()
		}
	}
}

func main() {
	producer := must(kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": brokers, "debug": "generic"}))
	first := join()
	read(producer, first)
	second := join()
	read(producer, first, second)
	read(producer, first, second)
	second.close()
	read(producer, first)
	first.close()
	producer.Close()
	for number := range 4000 {
		if !seen[number] {
			log.Panicf("record %d is missing", number)
		}
	}
	fmt.Println("read", first.records+second.records)
}
