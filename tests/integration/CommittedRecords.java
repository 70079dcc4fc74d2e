// SPDX-License-Identifier: Apache-2.0
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Prints the committed records that a group has not read. Unlike the console consumer, it buffers its output and stops at the end.
 * Arguments: BROKERS TOPIC GROUP
 */
public class CommittedRecords {
  public static void main(String[] arguments) {
    Map<String, Object> config = Map.of("bootstrap.servers", arguments[0], "group.id", arguments[2], "enable.auto.commit", false,
        "isolation.level", "read_committed", "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
         var out = new PrintWriter(System.out)) {
      consumer.assign(consumer.partitionsFor(arguments[1]).stream().map(each -> new TopicPartition(each.topic(), each.partition())).toList());
      var ends = consumer.endOffsets(consumer.assignment());
      while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          out.print(record.partition() + " " + record.key() + " " + record.timestamp() + " " + record.value());
          for (var header : record.headers()) out.print(" " + header.key() + Arrays.toString(header.value()));
          out.println();
        }
      }
    }
  }
}
