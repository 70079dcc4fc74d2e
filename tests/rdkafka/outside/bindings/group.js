// SPDX-License-Identifier: Apache-2.0
// The program of ../languages for Node, with the package @confluentinc/kafka-javascript.
const assert = require("node:assert");
const { setTimeout: pause } = require("node:timers/promises");
const { Kafka, ErrorCodes } = require("@confluentinc/kafka-javascript").KafkaJS;

const [brokers, topic, ...extra] = process.argv.slice(2);
const kafka = new Kafka({ "bootstrap.servers": brokers });
const producer = kafka.producer({ debug: "generic" });
const seen = new Set();

async function join() {
  const member = { partitions: 0, records: 0 };
  member.consumer = kafka.consumer({
    ...Object.fromEntries(extra.map((each) => each.split("="))),
    rebalance_cb: (event, changed) => {
      member.partitions += event.code === ErrorCodes.ERR__ASSIGN_PARTITIONS ? changed.length : -changed.length;
    },
  });
  await member.consumer.connect();
  await member.consumer.subscribe({ topic });
  await member.consumer.run({
    eachMessage: async ({ message }) => {
      seen.add(Number(message.value));
      member.records += 1;
    },
  });
  return member;
}

async function close(member) {
  await member.consumer.disconnect();
  assert.equal(member.partitions, 0);
  assert.ok(member.records > 0);
}

async function read(...members) {
  const numbers = Array.from({ length: 1000 }, (_, index) => seen.size + index);
  await producer.send({ topic, messages: numbers.map((number) => ({ value: String(number), partition: number % 4 })) });
  while (seen.size <= numbers.at(-1) || members.some((each) => each.partitions !== 4 / members.length)) await pause(20);
}

async function main() {
  await producer.connect();
  const first = await join();
  await read(first);
  const second = await join();
  await read(first, second);
  await read(first, second);
  await close(second);
  await read(first);
  await close(first);
  await producer.disconnect();
  assert.deepEqual(seen, new Set(Array(4000).keys()));
  console.log("read", first.records + second.records);
}

main();
