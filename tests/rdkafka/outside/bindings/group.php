<?php
// SPDX-License-Identifier: Apache-2.0
// The program of ../languages for PHP, with the extension rdkafka.

function check(bool $holds, string $failure): void
{
    if (!$holds) {
        throw new RuntimeException($failure);
    }
}

function configuration(array $settings): RdKafka\Conf
{
    $conf = new RdKafka\Conf();
    foreach ($settings as $setting) {
        $conf->set(...explode('=', $setting, 2));
    }
    return $conf;
}

final class Member
{
    public static array $seen = [];
    public int $partitions = 0;
    public int $records = 0;
    private RdKafka\KafkaConsumer $consumer;

    public function __construct(array $settings, string $topic)
    {
        // The extension cannot ask which protocol the group uses.
        $incremental = (bool) preg_grep('/=(cooperative-sticky|consumer)$/', $settings);
        $conf = configuration($settings);
        $conf->setRebalanceCb(function (RdKafka\KafkaConsumer $consumer, int $event, array $changed) use ($incremental) {
            if ($event === RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
                $incremental ? $consumer->incrementalAssign($changed) : $consumer->assign($changed);
                $this->partitions += count($changed);
            } else {
                $incremental ? $consumer->incrementalUnassign($changed) : $consumer->assign(null);
                $this->partitions -= count($changed);
            }
        });
        $this->consumer = new RdKafka\KafkaConsumer($conf);
        $this->consumer->subscribe([$topic]);
    }

    public function poll(): void
    {
        while (($message = $this->consumer->consume(20))->err !== RD_KAFKA_RESP_ERR__TIMED_OUT) {
            check($message->err === 0, rd_kafka_err2str($message->err));
            self::$seen[(int) $message->payload] = true;
            $this->records += 1;
        }
    }

    // KafkaConsumer::close() would leave the client's threads running, and librdkafka crashes when PHP unloads it.
    public function close(): void
    {
        $this->consumer->unsubscribe();
        while ($this->partitions > 0) {
            $this->poll();
        }
        unset($this->consumer);
        check($this->records > 0, 'a member has read nothing');
    }
}

[, $brokers, $topic] = $argv;
$settings = ["bootstrap.servers=$brokers", ...array_slice($argv, 3)];
$delivered = 0;
$conf = configuration(["bootstrap.servers=$brokers", 'debug=generic']);
$conf->setDrMsgCb(function ($producer, RdKafka\Message $message) use (&$delivered) {
    check($message->err === 0, rd_kafka_err2str($message->err));
    $delivered += 1;
});
$producer = new RdKafka\Producer($conf);
$destination = $producer->newTopic($topic);

$read = function (Member ...$members) use ($producer, $destination, &$delivered) {
    foreach (range($delivered, $delivered + 999) as $number) {
        $destination->produce($number % 4, 0, (string) $number);
    }
    check($producer->flush(60000) === 0, 'records were not delivered');
    while (count(Member::$seen) < $delivered || array_filter($members, fn ($each) => $each->partitions !== 4 / count($members))) {
        foreach ($members as $each) {
            $each->poll();
        }
    }
};

$first = new Member($settings, $topic);
$read($first);
$second = new Member($settings, $topic);
$read($first, $second);
$read($first, $second);
$second->close();
$read($first);
$first->close();
check(Member::$seen == array_fill(0, 4000, true), 'other records than were sent');
echo 'read ', $first->records + $second->records, "\n";
