// SPDX-License-Identifier: Apache-2.0
// Writes broker_errors.tsv.gz, and appends missing samples to messages.tsv.gz and messages.jsonl.gz. The script `update` runs it on
// Kafka's jars. This program only chooses values: Kafka's classes turn them into bytes, and those bytes into JSON.

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;

public class Samples {
  static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  static final HexFormat HEX = HexFormat.of();

  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 4) fail("usage: Samples.java api_key.hpp schema.jsonl.gz FOLDER refuse|drop");
    Map<String, Subject> subjects = subjects(declaredKeys(Path.of(arguments[0])), definitions(Path.of(arguments[1])));
    Path folder = Path.of(arguments[2]);

    List<Sample> samples = readSamples(folder);
    Set<String> outdated = new TreeSet<>();
    for (Sample sample : samples) {
      Subject subject = subjects.get(sample.label());
      if (subject == null || !subject.reproduces(sample)) outdated.add(sample.label());
    }
    if (!outdated.isEmpty() && !arguments[3].equals("drop")) {
      fail(String.join("\n", outdated).replace('\t', ' ')
          + "\nThis release lacks these versions, or encodes them differently. If that is expected, pass --drop-outdated.");
    }
    int nextId = samples.isEmpty() ? 0 : samples.get(samples.size() - 1).id() + 1;
    samples.removeIf(sample -> outdated.contains(sample.label()));
    for (String label : outdated) System.out.println("dropped " + label.replace('\t', ' '));

    Set<String> renamed = new TreeSet<>();
    samples.replaceAll(sample -> {
      Sample current = subjects.get(sample.label()).withCurrentNames(sample);
      if (!current.equals(sample)) renamed.add(sample.label());
      return current;
    });
    for (String label : renamed) System.out.println("renamed fields of " + label.replace('\t', ' '));

    Set<String> present = new HashSet<>();
    for (Sample sample : samples) present.add(sample.label());
    for (Subject subject : subjects.values()) {
      if (present.contains(subject.label())) continue;
      Random random = new Random(subject.label().hashCode());  // so that no sample depends on which others are missing
      for (Shape shape : subject.shapes()) {
        for (int level = 0; level < subject.levels(shape); level++) samples.add(subject.sample(nextId++, shape, level, random));
      }
      System.out.println("added " + subject.label().replace('\t', ' '));
    }

    write(folder.resolve("messages.tsv.gz"), samples.stream().map(Sample::columns).toList());
    write(folder.resolve("messages.jsonl.gz"), samples.stream().map(Sample::json).toList());
    updateErrors(folder.resolve("broker_errors.tsv.gz"));
  }

  static void fail(String why) {
    System.err.println(why);
    System.exit(1);
  }

  static void updateErrors(Path file) throws IOException {
    List<String> lines = Arrays.stream(Errors.values())
        .sorted(Comparator.comparing(Errors::code))
        .map(error -> error.code() + "\t" + error.name() + "\t" + (error.exception() instanceof RetriableException))
        .toList();
    List<String> known = read(file);
    for (String line : lines) {
      if (!known.contains(line)) System.out.println("added error " + line.replace('\t', ' '));
    }
    write(file, lines);
  }

  // --- files -----------------------------------------------------------------------------------------------------------------------

  /** The same line of messages.tsv.gz and messages.jsonl.gz. tests/tools/README.md describes the columns. */
  record Sample(String columns, String json) {
    String label() {
      return String.join("\t", Arrays.copyOf(columns.split("\t"), 4));
    }

    int id() {
      return Integer.parseInt(json.substring(json.indexOf(':') + 1, json.indexOf(',')));
    }

    byte[] bytes() {
      return HEX.parseHex(columns.substring(columns.lastIndexOf('\t') + 1));
    }
  }

  static List<Sample> readSamples(Path folder) throws IOException {
    List<String> columns = read(folder.resolve("messages.tsv.gz"));
    List<String> json = read(folder.resolve("messages.jsonl.gz"));
    if (columns.size() != json.size()) fail("messages.tsv.gz and messages.jsonl.gz have different numbers of lines");
    List<Sample> samples = new ArrayList<>();
    for (int line = 0; line < columns.size(); line++) samples.add(new Sample(columns.get(line), json.get(line)));
    return samples;
  }

  static List<String> read(Path file) throws IOException {
    if (!Files.exists(file)) return List.of();
    try (var input = new GZIPInputStream(Files.newInputStream(file))) {
      return new String(input.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  /** Leaves a file with these lines alone, because another zlib may compress them differently. */
  static void write(Path file, List<String> lines) throws IOException {
    if (lines.equals(read(file))) return;
    try (var output = new GZIPOutputStream(Files.newOutputStream(file))) {
      output.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  static List<Short> declaredKeys(Path header) throws IOException {
    return Pattern.compile("(?m)^ +\\w+ = (\\d+),").matcher(Files.readString(header)).results()
        .map(match -> Short.valueOf(match.group(1)))
        .toList();
  }

  static Map<String, Definition> definitions(Path schema) throws IOException {
    Map<String, Definition> all = new LinkedHashMap<>();
    ObjectMapper mapper = new ObjectMapper();
    for (String line : read(schema)) {
      Definition definition = new Definition(mapper.readTree(line));
      all.put(definition.name(), definition);
    }
    return all;
  }

  // --- what needs samples ----------------------------------------------------------------------------------------------------------

  /** By their labels: both messages and both headers for each version of these APIs, and each version of the embedded messages. */
  static Map<String, Subject> subjects(List<Short> keys, Map<String, Definition> definitions) {
    List<Subject> all = new ArrayList<>();
    for (ApiMessageType api : ApiMessageType.values()) {
      if (!keys.contains(api.apiKey())) continue;
      short key = api.apiKey();
      for (short version = api.lowestSupportedVersion(); version <= api.highestSupportedVersion(true); version++) {
        all.add(new Subject("request", api.name, key, version, definitions.get(api.name + "Request"), version));
        all.add(new Subject("response", api.name, key, version, definitions.get(api.name + "Response"), version));
        all.add(new Subject("header", "RequestHeader", key, version, definitions.get("RequestHeader"), api.requestHeaderVersion(version)));
        all.add(new Subject("header", "ResponseHeader", key, version, definitions.get("ResponseHeader"),
            api.responseHeaderVersion(version)));
      }
    }
    for (Definition definition : definitions.values()) {
      if (!definition.isEmbedded()) continue;
      Message message = definition.create();
      for (short version = message.lowestSupportedVersion(); version <= message.highestSupportedVersion(); version++) {
        all.add(new Subject("embedded", definition.name(), -1, version, definition, version));
      }
    }
    Map<String, Subject> byLabel = new LinkedHashMap<>();
    for (Subject subject : all) byLabel.put(subject.label(), subject);
    return byLabel;
  }

  enum Shape {
    /** Zero, empty or null everywhere. */
    MIN,
    /** No field has its default, no array is empty, and nothing is null. */
    MAX,
    /** Like MAX, but with nulls. A null hides the fields inside it, so there is one sample for each level of nullable fields. */
    NULLS,
    /** Random values, many of them at the limits of their type. */
    MIXED,
    /** Like MIXED, with unknown tagged fields if the version is flexible. */
    UNKNOWN_TAGS
  }

  /** One version of one message. For a header, `key` and `version` are those of its API, and `ownVersion` differs. */
  record Subject(String kind, String name, int key, short version, Definition definition, short ownVersion) {
    String label() {
      return kind + "\t" + name + "\t" + key + "\t" + version;
    }

    List<Shape> shapes() {
      // All APIs share a few versions of the headers, so each needs only one sample.
      if (kind.equals("header")) return List.of(Shape.values()[(key + version) % Shape.values().length]);
      return List.of(Shape.MIN, Shape.MAX, Shape.NULLS, Shape.MIXED, Shape.UNKNOWN_TAGS, Shape.UNKNOWN_TAGS);
    }

    int levels(Shape shape) {
      return shape == Shape.NULLS ? Math.max(1, definition.nullableLevels(definition.root(), ownVersion)) : 1;
    }

    Sample sample(int id, Shape shape, int level, Random random) {
      Values values = new Values(definition, ownVersion, shape, random);
      ObjectNode chosen = values.struct(definition.root(), level);
      if (name.equals("RequestHeader")) chosen.put("requestApiKey", key).put("requestApiVersion", version);
      Message message = definition.fromJson(chosen, ownVersion);
      if (shape == Shape.UNKNOWN_TAGS && includes(definition.root().path("flexibleVersions"), ownVersion)) {
        forEachStruct(message, definition.toJson(message, ownVersion), (struct, json) -> values.addUnknownTags(struct, struct == message));
      }
      byte[] bytes = encode(message);

      String flags = (kind.equals("header") ? "headerVersion=" + ownVersion + "," : "") + shape.name().toLowerCase(Locale.ROOT);
      ObjectNode line = JSON.objectNode().put("id", id).put("kind", kind).put("api", name).put("key", key).put("version", version);
      line.put("flags", flags).set("body", body(decode(bytes)));
      return new Sample(label() + "\t" + flags + "\t" + HEX.formatHex(bytes), line.toString());
    }

    /** Kafka may change a version while it is unstable. */
    boolean reproduces(Sample sample) {
      try {
        return Arrays.equals(encode(decode(sample.bytes())), sample.bytes());
      } catch (RuntimeException unreadable) {
        return false;
      }
    }

    /** Kafka may rename a field in all versions, which changes the JSON but not the bytes. */
    Sample withCurrentNames(Sample sample) {
      String start = sample.json().substring(0, sample.json().indexOf("\"body\":"));
      return new Sample(sample.columns(), start + "\"body\":" + body(decode(sample.bytes())) + "}");
    }

    byte[] encode(Message message) {
      byte[] bytes = MessageUtil.toVersionPrefixedBytes(ownVersion, message);
      return definition.isEmbedded() ? bytes : Arrays.copyOfRange(bytes, Short.BYTES, bytes.length);
    }

    Message decode(byte[] bytes) {
      Message message = definition.create();
      message.read(new ByteBufferAccessor(ByteBuffer.wrap(bytes).position(definition.isEmbedded() ? Short.BYTES : 0)), ownVersion);
      return message;
    }

    /** The JSON of Kafka's converter, with the two things that it omits: the contents of records, and unknown tagged fields. */
    ObjectNode body(Message message) {
      ObjectNode body = definition.toJson(message, ownVersion);
      forEachStruct(message, body, (struct, json) -> {
        for (String member : members(json)) {
          Object value = call(struct, member);
          if (value != null && value.getClass().getSimpleName().equals("MemoryRecords")) {  // its package differs between releases
            json.put(member, MessageUtil.byteBufferToArray((ByteBuffer) call(value, "buffer")));
          }
        }
        for (RawTaggedField field : struct.unknownTaggedFields()) {
          json.withArray("_unknownTaggedFields").addObject().put("tag", field.tag()).put("data", HEX.formatHex(field.data()));
        }
      });
      return body;
    }
  }

  // --- Kafka's generated classes ---------------------------------------------------------------------------------------------------

  /** One line of schema.jsonl.gz, and the classes that Kafka generates from that definition. */
  record Definition(JsonNode root) {
    String name() {
      return root.get("name").asText();
    }

    boolean isEmbedded() {
      return root.get("type").asText().equals("data");
    }

    /** The node that lists the fields of a struct. */
    JsonNode struct(JsonNode field, String type) {
      for (JsonNode common : root.path("commonStructs")) {
        if (common.get("name").asText().equals(type)) return common;
      }
      return field;
    }

    /** How deeply nullable fields are nested in a struct. */
    int nullableLevels(JsonNode holder, short version) {
      int deepest = 0;
      for (JsonNode field : holder.path("fields")) {
        if (!includes(field.get("versions"), version)) continue;
        int inside = nullableLevels(struct(field, field.get("type").asText().replace("[]", "")), version);
        deepest = Math.max(deepest, inside + (includes(field.path("nullableVersions"), version) ? 1 : 0));
      }
      return deepest;
    }

    int firstUnusedTag() {
      return root.findValues("tag").stream().mapToInt(JsonNode::asInt).max().orElse(-1) + 1;
    }

    Class<?> generated(String suffix) throws ClassNotFoundException {
      return Class.forName("org.apache.kafka.common.message." + name() + (isEmbedded() ? "" : "Data") + suffix);
    }

    Message create() {
      return (Message) reflect(() -> generated("").getConstructor().newInstance());
    }

    Message fromJson(JsonNode json, short version) {
      return (Message) reflect(() -> generated("JsonConverter").getMethod("read", JsonNode.class, short.class).invoke(null, json, version));
    }

    ObjectNode toJson(Message message, short version) {
      return (ObjectNode) reflect(
          () -> generated("JsonConverter").getMethod("write", message.getClass(), short.class).invoke(null, message, version));
    }
  }

  /** Visits each nested struct together with its JSON, and then `struct` itself. A member of the JSON has the name of its getter. */
  static void forEachStruct(Message struct, ObjectNode json, BiConsumer<Message, ObjectNode> visit) {
    for (String member : members(json)) {
      Object value = call(struct, member);
      if (value instanceof Message nested) {
        forEachStruct(nested, (ObjectNode) json.get(member), visit);
      } else if (value instanceof Iterable<?> elements) {
        int index = 0;
        for (Object element : elements) {
          if (element instanceof Message nested) forEachStruct(nested, (ObjectNode) json.get(member).get(index++), visit);
        }
      }
    }
    visit.accept(struct, json);
  }

  static List<String> members(ObjectNode json) {
    List<String> names = new ArrayList<>();
    json.fieldNames().forEachRemaining(names::add);
    return names;
  }

  static Object call(Object target, String getter) {
    return reflect(() -> target.getClass().getMethod(getter).invoke(target));
  }

  interface Reflection {
    Object run() throws ReflectiveOperationException;
  }

  static Object reflect(Reflection reflection) {
    try {
      return reflection.run();
    } catch (ReflectiveOperationException problem) {
      throw new IllegalStateException(problem);
    }
  }

  /** `range` is `3+`, `1-4`, `2`, `none` or missing. */
  static boolean includes(JsonNode range, short version) {
    String text = range.asText("none");
    if (text.equals("none")) return false;
    String[] limits = text.split("[-+]");
    return version >= Integer.parseInt(limits[0]) && (text.endsWith("+") || version <= Integer.parseInt(limits[limits.length - 1]));
  }

  // --- values ----------------------------------------------------------------------------------------------------------------------

  /** Chooses the values of one sample, as the JSON that Kafka's converters read. */
  record Values(Definition definition, short version, Shape shape, Random random) {
    /** Characters that JSON escapes, and the first and last of several lengths in UTF-8. */
    static final int[] CHARACTERS = "abcXYZ019-_. \"\\/\n\t\0\1\177\u0080\u00e9\u07ff\u0800\u20ac\uffff\ud83d\ude00".codePoints().toArray();
    /** Fixed, because Java releases print some other numbers differently. */
    static final double[] DOUBLES = {1.5, -0.25, 1024, 1e7, 1e-7, -1e300, Double.MAX_VALUE, Double.MIN_VALUE};

    boolean isRandom() {
      return shape == Shape.MIXED || shape == Shape.UNKNOWN_TAGS;
    }

    boolean oneIn(int cases) {
      return isRandom() && random.nextInt(cases) == 0;
    }

    /** NULLS fills in `level` levels of nullable fields, and sets the next to null. */
    ObjectNode struct(JsonNode holder, int level) {
      ObjectNode json = JSON.objectNode();
      for (JsonNode field : holder.get("fields")) {
        if (!includes(field.get("versions"), version)) continue;
        if (field.has("tag") && (shape == Shape.MIN || oneIn(3))) continue;
        String name = field.get("name").asText();
        json.set(Character.toLowerCase(name.charAt(0)) + name.substring(1), field(field, level));
      }
      return json;
    }

    JsonNode field(JsonNode field, int level) {
      String type = field.get("type").asText();
      String element = type.replace("[]", "");
      boolean isStruct = Character.isUpperCase(element.charAt(0));
      boolean isNullable = includes(field.path("nullableVersions"), version);
      if (isNullable && (shape == Shape.MIN || (shape == Shape.NULLS && level == 0) || oneIn(4))) return JSON.nullNode();
      int inner = isNullable ? level - 1 : level;
      if (type.equals(element)) return isStruct ? struct(definition.struct(field, type), inner) : scalar(type, field.path("default"));

      ArrayNode array = JSON.arrayNode();
      int size = shape == Shape.MIN ? 0 : !isStruct && oneIn(40) ? 127 : isRandom() ? random.nextInt(3) : 2;
      for (int index = 0; index < size; index++) {
        array.add(isStruct ? struct(definition.struct(field, element), inner) : scalar(element, JSON.missingNode()));
      }
      return array;
    }

    JsonNode scalar(String type, JsonNode fallback) {
      boolean isZero = shape == Shape.MIN || oneIn(8);
      return switch (type) {
        case "bool" -> JSON.booleanNode(isRandom() ? random.nextBoolean() : !isZero && !fallback.asBoolean());
        case "int8" -> JSON.numberNode(isZero ? 0 : (int) integer(Byte.MIN_VALUE, Byte.MAX_VALUE, fallback));
        case "int16" -> JSON.numberNode(isZero ? 0 : (int) integer(Short.MIN_VALUE, Short.MAX_VALUE, fallback));
        case "uint16" -> JSON.numberNode(isZero ? 0 : (int) integer(0, 0xffff, fallback));
        case "int32" -> JSON.numberNode(isZero ? 0 : (int) integer(Integer.MIN_VALUE, Integer.MAX_VALUE, fallback));
        case "uint32" -> JSON.numberNode(isZero ? 0 : integer(0, 0xffffffffL, fallback));
        case "int64" -> JSON.numberNode(isZero ? 0 : integer(Long.MIN_VALUE, Long.MAX_VALUE, fallback));
        case "float64" -> JSON.numberNode(isZero ? 0 : DOUBLES[random.nextInt(DOUBLES.length)]);
        case "uuid" -> JSON.textNode((isZero ? Uuid.ZERO_UUID : new Uuid(random.nextLong(), random.nextLong())).toString());
        case "string" -> JSON.textNode(text(isZero ? 0 : length()));
        // The codec does not look inside records. It refers to byte fields of 1 KiB or more, instead of copying them.
        case "bytes", "records" -> JSON.binaryNode(bytes(isZero ? 0 : oneIn(12) ? 1024 : length()));
        default -> throw new IllegalArgumentException(definition.name() + " has a field of the unknown type " + type);
      };
    }

    /** Neither 0 nor the field's default, unless it is one of the limits that random shapes prefer. */
    long integer(long min, long max, JsonNode fallback) {
      if (oneIn(3)) return new long[] {min, max, 1, Math.max(min, -1)}[random.nextInt(4)];
      long excluded = fallback.isMissingNode() ? 0 : Long.decode(fallback.asText());
      while (true) {
        long magnitude = random.nextLong() & max;
        long value = min < 0 && random.nextBoolean() ? ~magnitude : magnitude;
        if (value != 0 && value != excluded) return value;
      }
    }

    /** From 127 on, a compact length takes two bytes. */
    int length() {
      return oneIn(30) ? 126 + random.nextInt(3) : 1 + random.nextInt(10);
    }

    String text(int length) {
      StringBuilder text = new StringBuilder();
      int choices = random.nextBoolean() ? CHARACTERS.length : 12;
      for (int index = 0; index < length; index++) text.appendCodePoint(CHARACTERS[random.nextInt(choices)]);
      return text.toString();
    }

    byte[] bytes(int length) {
      byte[] bytes = new byte[length];
      random.nextBytes(bytes);
      return bytes;
    }

    /** The tags are above all known ones, because Kafka writes unknown fields last. */
    void addUnknownTags(Message struct, boolean atLeastOne) {
      for (int tag : new int[] {definition.firstUnusedTag(), 127, 128, 16384, Integer.MAX_VALUE - 1}) {
        boolean isChosen = oneIn(5) || (atLeastOne && tag == 128);
        if (isChosen) struct.unknownTaggedFields().add(new RawTaggedField(tag, bytes(oneIn(4) ? 0 : length())));
      }
    }
  }
}
