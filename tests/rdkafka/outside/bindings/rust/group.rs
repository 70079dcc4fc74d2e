// SPDX-License-Identifier: Apache-2.0
// The program of ../../languages for Rust, with the crate rdkafka, which works with events and not with callbacks.
use rdkafka::config::RDKafkaLogLevel;
use rdkafka::consumer::{BaseConsumer, Consumer, ConsumerContext, Rebalance};
use rdkafka::producer::{BaseProducer, BaseRecord, DeliveryResult, Producer, ProducerContext};
use rdkafka::{ClientConfig, ClientContext, Message};
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::Arc;
use std::time::Duration;

/// Counts the delivered records of a producer, or the partitions of a consumer.
#[derive(Clone, Default)]
struct Count(Arc<AtomicUsize>);

impl Count {
    fn get(&self) -> usize {
        self.0.load(SeqCst)
    }
}

impl ClientContext for Count {
    fn log(&self, _: RDKafkaLogLevel, facility: &str, line: &str) {
        eprintln!("{facility}: {line}");
    }
}

impl ProducerContext for Count {
    type DeliveryOpaque = ();

    fn delivery(&self, result: &DeliveryResult<'_>, _: ()) {
        result.as_ref().expect("a record was not delivered");
        self.0.fetch_add(1, SeqCst);
    }
}

impl ConsumerContext for Count {
    fn post_rebalance(&self, _: &BaseConsumer<Self>, change: &Rebalance<'_>) {
        match change {
            Rebalance::Assign(given) => self.0.fetch_add(given.count(), SeqCst),
            Rebalance::Revoke(taken) => self.0.fetch_sub(taken.count(), SeqCst),
            Rebalance::Error(failure) => panic!("{failure}"),
        };
    }
}

struct Member {
    consumer: BaseConsumer<Count>,
    records: usize,
}

impl Member {
    fn join(config: &ClientConfig, topic: &str) -> Self {
        let consumer: BaseConsumer<Count> = config.create_with_context(Count::default()).unwrap();
        consumer.subscribe(&[topic]).unwrap();
        Self { consumer, records: 0 }
    }

    fn poll(&mut self, seen: &mut BTreeSet<usize>) {
        while let Some(message) = self.consumer.poll(Duration::from_millis(20)) {
            seen.insert(message.unwrap().payload_view::<str>().unwrap().unwrap().parse().unwrap());
            self.records += 1;
        }
    }

    fn close(self) -> usize {
        let partitions = Count::clone(self.consumer.context());
        drop(self.consumer);
        assert_eq!(partitions.get(), 0);
        assert_ne!(self.records, 0);
        self.records
    }
}

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let topic = &arguments[2];
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", &arguments[1]);
    let producer: BaseProducer<Count> =
        config.clone().set("debug", "generic").set_log_level(RDKafkaLogLevel::Debug).create_with_context(Count::default()).unwrap();
    for (name, value) in arguments[3..].iter().map(|setting| setting.split_once('=').unwrap()) {
        config.set(name, value);
    }

    let mut seen = BTreeSet::new();
    let mut read = |members: &mut [&mut Member]| {
        let sent = seen.len() + 1000;
        for number in seen.len()..sent {
            producer.send(BaseRecord::<(), _>::to(topic).partition(number as i32 % 4).payload(&number.to_string())).unwrap();
        }
        producer.flush(Duration::from_secs(60)).unwrap();
        assert_eq!(producer.context().get(), sent);
        while seen.len() < sent || members.iter().any(|each| each.consumer.context().get() != 4 / members.len()) {
            members.iter_mut().for_each(|each| each.poll(&mut seen));
        }
    };

    let mut first = Member::join(&config, topic);
    read(&mut [&mut first]);
    let mut second = Member::join(&config, topic);
    read(&mut [&mut first, &mut second]);
    read(&mut [&mut first, &mut second]);
    let mut records = second.close();
    read(&mut [&mut first]);
    records += first.close();
    assert!(seen.into_iter().eq(0..4000));
    println!("read {records}");
}
