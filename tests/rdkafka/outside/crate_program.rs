// SPDX-License-Identifier: Apache-2.0
// program BROKERS TOPIC: sends and reads in a group, with the crate rdkafka, which works with events and not with callbacks.
use rdkafka::consumer::{BaseConsumer, CommitMode, Consumer};
use rdkafka::producer::{BaseProducer, BaseRecord, Producer};
use rdkafka::{ClientConfig, Message, Offset};
use std::time::Duration;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    assert!(std::fs::read_to_string("/proc/self/maps").unwrap().contains("asio-kafka/librdkafka.so"));
    let arguments: Vec<String> = std::env::args().collect();
    let (topic, timeout) = (&arguments[2], Duration::from_secs(30));
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", &arguments[1]);

    let producer: BaseProducer = config.create()?;
    for number in 0..1000 {
        producer.send(BaseRecord::to(topic).key("k").payload(&number.to_string())).map_err(|failed| failed.0)?;
    }
    producer.flush(timeout)?;

    let consumer: BaseConsumer = config.set("group.id", "crate").set("auto.offset.reset", "earliest").create()?;
    consumer.subscribe(&[topic])?;
    for (number, message) in consumer.iter().take(1000).enumerate() {
        assert_eq!(message?.payload(), Some(number.to_string().as_bytes()));
    }
    consumer.commit_consumer_state(CommitMode::Sync)?;
    assert_eq!(consumer.committed(timeout)?.elements()[0].offset(), Offset::Offset(1000));
    Ok(())
}
