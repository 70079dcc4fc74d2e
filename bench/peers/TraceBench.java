// SPDX-License-Identifier: Apache-2.0
// `kafka-bench trace` with Java's clients, with the same options and output. The start of the JVM is not counted.
// --batch-bytes sets batch.size.
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

public class TraceBench {
  private static final long TICK_MS = 5;
  private static final Map<String, String> options =
      new HashMap<>(Map.of("--role", "producer", "--records", "1000", "--rate", "0", "--size", "1000", "--keys", "off", "--partitions", "1"));
  private static final long start = System.nanoTime();

  private static int number(String option) {
    return Integer.parseInt(options.get(option));
  }

  private static void printRecord(long number, int partition) {
    System.out.println(number + " " + partition + " " + (System.nanoTime() - start) / 1000);
  }

  private static void produce(Map<String, Object> settings, String topic) throws Exception {
    var firstFailure = new AtomicReference<Exception>();
    var value = "x".repeat(number("--size")).getBytes(StandardCharsets.US_ASCII);
    long records = number("--records"), rate = number("--rate");
    boolean hasKeys = options.get("--keys").equals("on");
    try (var to = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (long next = 0; next < records; next++) {
        long number = next;
        if (rate > 0) TimeUnit.NANOSECONDS.sleep(start + number * 1000 / rate / TICK_MS * TICK_MS * 1_000_000 - System.nanoTime());
        byte[] key = hasKeys ? Long.toString(number).getBytes(StandardCharsets.US_ASCII) : null;
        to.send(new ProducerRecord<>(topic, key, value), (written, failure) -> {
          if (failure == null) printRecord(number, written.partition());
          else firstFailure.compareAndSet(null, failure);
        });
      }
    }
    if (firstFailure.get() != null) throw firstFailure.get();
  }

  private static void consume(Map<String, Object> settings, String topic) {
    try (var from = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      var partitions = IntStream.range(0, number("--partitions")).mapToObj(each -> new TopicPartition(topic, each)).toList();
      from.assign(partitions);
      from.seekToBeginning(partitions);
      for (long left = number("--records"); left > 0; ) {
        for (var record : from.poll(Duration.ofSeconds(1))) {
          printRecord(record.offset(), record.partition());
          left--;
        }
      }
    }
  }

  public static void main(String[] words) throws Exception {
    for (int at = 0; at + 1 < words.length; at += 2) options.put(words[at], words[at + 1]);
    var settings = new HashMap<String, Object>(Map.of("bootstrap.servers", options.get("--brokers")));
    if (options.containsKey("--batch-bytes")) settings.put("batch.size", number("--batch-bytes"));
    if (options.get("--role").equals("producer")) produce(settings, options.get("--topic"));
    else consume(settings, options.get("--topic"));
  }
}
