// SPDX-License-Identifier: Apache-2.0
// Avro's generated classes with its fast reader, and Jackson. Encoders, decoders and buffers are reused.
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificDatumReader;
import org.apache.avro.specific.SpecificDatumWriter;

public class Peers {
  public static class Line { public String sku; public int quantity; public long unit_cents; }
  public static class Address { public String street, city, postcode, country; }
  public static class Order {
    public String id; public long customer_id; public String status; public long created_at; public int deliver_on;
    public String currency; public double total; public List<Line> lines; public Address shipping; public String note, coupon;
    public boolean gift; public double weight_kg; public int priority; public Map<String, String> attributes;
  }
  public static class Tick { public String symbol; public long time; public double price; public int size; public boolean is_buy; }
  public static class Series { public String sensor; public long[] times; public double[] values; public List<String> labels; }

  interface Conversion<From, To> { To apply(From from) throws Exception; }

  static Object sink;

  /** As in measure.hpp, after two seconds of warming up. */
  static void measure(String record, String what, int bytes, Callable<Object> call) throws Exception {
    var clock = ManagementFactory.getThreadMXBean();
    int calls = 5_000_000 / (bytes + 100);
    long warm = clock.getCurrentThreadCpuTime() + 2_000_000_000L;
    double[] rounds = new double[15];
    for (int round = 0; round < rounds.length; ) {
      long begin = clock.getCurrentThreadCpuTime();
      for (int at = 0; at < calls; ++at) sink = call.call();
      if (begin > warm) rounds[round++] = (double) (clock.getCurrentThreadCpuTime() - begin) / calls;
    }
    Arrays.sort(rounds);
    System.out.println("Java\t" + record + "\t" + what + "\t" + rounds[rounds.length / 2]);
  }

  static void require(boolean holds) {
    if (!holds) throw new IllegalStateException("the record has changed in a conversion");
  }

  static void measureAvro(String name) throws Exception {
    Class<?> type = Class.forName("shop." + name);
    SpecificData model = SpecificData.getForClass(type);
    model.setFastReaderEnabled(true);
    Schema own = model.getSchema(type);
    var readers = Map.of(1, new SpecificDatumReader<>(own, own, model),
                         2, new SpecificDatumReader<>(new Schema.Parser().parse(new File(name + "-other.avsc")), own, model));
    byte[] same = Files.readAllBytes(Path.of(name + ".bin")), other = Files.readAllBytes(Path.of(name + "-other.bin"));
    var decoder = DecoderFactory.get().binaryDecoder(same, null);
    Conversion<byte[], Object> decode = bytes ->
        readers.get(ByteBuffer.wrap(bytes).getInt(1)).read(null, DecoderFactory.get().binaryDecoder(bytes, 5, bytes.length - 5, decoder));
    var writer = new SpecificDatumWriter<>(own, model);
    var out = new ByteArrayOutputStream();
    var encoder = EncoderFactory.get().binaryEncoder(out, null);
    Conversion<Object, byte[]> encode = value -> {
      out.reset();
      out.write(same, 0, 5);
      writer.write(value, encoder);
      encoder.flush();
      return out.toByteArray();
    };
    Object value = decode.apply(same);
    require(value.equals(decode.apply(other)) && value.equals(decode.apply(encode.apply(value))));
    measure(name, "Avro encode", same.length, () -> encode.apply(value));
    measure(name, "Avro decode", same.length, () -> decode.apply(same));
    measure(name, "Avro decode another version", same.length, () -> decode.apply(other));
  }

  static void measureJson(String name) throws Exception {
    Class<?> type = Class.forName("Peers$" + name);
    var mapper = new ObjectMapper();
    var readers = Map.of(3, mapper.readerFor(type));
    var writer = mapper.writerFor(type);
    byte[] text = Files.readAllBytes(Path.of(name + ".json"));
    Callable<Object> decode = () -> readers.get(ByteBuffer.wrap(text).getInt(1)).readValue(text, 5, text.length - 5);
    Object value = decode.call();
    var out = new ByteArrayOutputStream();
    Callable<Object> encode = () -> {
      out.reset();
      out.write(text, 0, 5);
      writer.writeValue(out, value);
      return out.toByteArray();
    };
    require(Arrays.equals((byte[]) encode.call(), text));
    measure(name, "JSON encode", text.length, encode);
    measure(name, "JSON decode", text.length, decode);
  }

  /** The generic reader and the JSON encoder, which leaves logical types as they are. */
  static void measureToJson(String name) throws Exception {
    Schema schema = new Schema.Parser().parse(new File(name + ".avsc"));
    var model = new GenericData().setFastReaderEnabled(true);
    var readers = Map.of(1, new GenericDatumReader<>(schema, schema, model));
    var writer = new GenericDatumWriter<>(schema, model);
    byte[] framed = Files.readAllBytes(Path.of(name + ".bin"));
    var decoder = DecoderFactory.get().binaryDecoder(framed, null);
    var out = new ByteArrayOutputStream();
    var encoder = EncoderFactory.get().jsonEncoder(schema, out);
    measure(name, "Avro to JSON", framed.length, () -> {
      var in = DecoderFactory.get().binaryDecoder(framed, 5, framed.length - 5, decoder);
      out.reset();
      writer.write(readers.get(ByteBuffer.wrap(framed).getInt(1)).read(null, in), encoder);
      encoder.flush();
      return out.toByteArray();
    });
  }

  public static void main(String[] arguments) throws Exception {
    if (arguments.length == 0) {
      System.out.println("Java " + Runtime.version().feature() + ", Jackson " + new ObjectMapper().version());
      return;
    }
    measureAvro(arguments[0]);
    measureJson(arguments[0]);
    measureToJson(arguments[0]);
  }
}
