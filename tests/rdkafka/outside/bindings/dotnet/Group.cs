// SPDX-License-Identifier: Apache-2.0
// The program of ../../languages for .NET, with the package Confluent.Kafka.
using Confluent.Kafka;

var (brokers, topic) = (args[0], args[1]);
var settings = args[2..].Select(each => each.Split('=', 2)).ToDictionary(each => each[0], each => each[1]);
settings["bootstrap.servers"] = brokers;
using var producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = brokers, Debug = "generic" }).Build();
var seen = new HashSet<int>();

async Task Read(params Member[] members)
{
    var sent = seen.Count + 1000;
    await Task.WhenAll(Enumerable.Range(seen.Count, 1000).Select(
        number => producer.ProduceAsync(new TopicPartition(topic, number % 4), new() { Value = $"{number}" })));
    while (seen.Count < sent || members.Any(each => each.Partitions != 4 / members.Length))
    {
        foreach (var each in members) each.Poll(seen);
    }
}

var first = new Member(settings, topic);
await Read(first);
var second = new Member(settings, topic);
await Read(first, second);
await Read(first, second);
second.Close();
await Read(first);
first.Close();
if (!seen.SetEquals(Enumerable.Range(0, 4000))) throw new InvalidDataException("other records than were sent");
Console.WriteLine($"read {first.Records + second.Records}");

class Member
{
    public int Partitions, Records;
    readonly IConsumer<Ignore, string> consumer;

    public Member(Dictionary<string, string> settings, string topic)
    {
        consumer = new ConsumerBuilder<Ignore, string>(settings)
            .SetPartitionsAssignedHandler((_, given) => { Partitions += given.Count; })
            .SetPartitionsRevokedHandler((_, taken) => { Partitions -= taken.Count; })
            .Build();
        consumer.Subscribe(topic);
    }

    public void Poll(HashSet<int> seen)
    {
        while (consumer.Consume(20) is { } result)
        {
            seen.Add(int.Parse(result.Message.Value));
            Records += 1;
        }
    }

    public void Close()
    {
        consumer.Close();
        consumer.Dispose();
        if (Partitions != 0 || Records == 0) throw new InvalidOperationException($"closed with {Partitions} partitions after {Records} records");
    }
}
