// SPDX-License-Identifier: Apache-2.0
// Java's share consumer doing what `kafka-bench consume --share-group` does; one line of JSON with the same fields. The start of
// the JVM is not counted.
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

public class ShareBench {
  public static void main(String[] words) throws Exception {
    var options = new HashMap<String, String>();
    for (int at = 1; at + 1 < words.length; at += 2) options.put(words[at], words[at + 1]);
    Map<String, Object> settings = Map.of("bootstrap.servers", options.get("--brokers"), "group.id", options.get("--share-group"),
        "share.acknowledgement.mode", "explicit", "max.poll.records", 100_000);
    long wanted = Long.parseLong(options.get("--records"));
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    long cpuBefore = system.getProcessCpuTime();
    long began = System.nanoTime();
    long records = 0, bytes = 0, checksum = 0, first = 0;
    try (var from = new KafkaShareConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
      from.subscribe(List.of(options.get("--topic")));
      while (records < wanted) {
        for (var record : from.poll(Duration.ofSeconds(1))) {
          if (records++ == 0) first = System.nanoTime() - began;
          bytes += record.value().remaining();
          checksum += Byte.toUnsignedInt(record.value().get(record.value().limit() - 1));
          from.acknowledge(record);
        }
      }
      for (var failure : from.commitSync().values()) {
        if (failure.isPresent()) throw failure.get();
      }
      double seconds = (System.nanoTime() - began) / 1e9;
      double cpu = (system.getProcessCpuTime() - cpuBefore) / 1e9;
      String peak = Files.readString(Path.of("/proc/self/status")).replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1");
      System.out.printf(Locale.ROOT, "{\"records\":%d,\"bytes\":%d,\"checksum\":%d,\"seconds\":%f,\"first_record_ms\":%f,"
          + "\"cpu_seconds_per_million_records\":%f,\"peak_rss_kib\":%s}%n",
          records, bytes, checksum, seconds, first / 1e6, cpu / records * 1e6, peak);
    }
  }
}
