// SPDX-License-Identifier: Apache-2.0
// Apache's Avro C++. The traits make the calls that avrogencpp generates, whose own build needs Boost's compiled
// libraries. Encoders, decoders and output streams are reused.
#include <Compiler.hh>
#include <Specific.hh>
#include <Stream.hh>
#include <map>
#include <string>
#include <vector>

#include "measure.hpp"
#include "records.hpp"

template <class T>
concept is_described = boost::describe::has_describe_members<T>::value;

template <is_described T>
struct avro::codec_traits<T> {
  using members = boost::describe::describe_members<T, boost::describe::mod_public>;

  static void encode(Encoder& to, const T& value) {
    boost::mp11::mp_for_each<members>([&](auto each) { avro::encode(to, value.*each.pointer); });
  }
  static void decode(Decoder& from, T& value) {
    const auto read = [&](auto each) { avro::decode(from, value.*each.pointer); };
    auto* const resolving = dynamic_cast<ResolvingDecoder*>(&from);
    if (!resolving) return void(boost::mp11::mp_for_each<members>(read));
    for (const std::size_t field : std::vector(resolving->fieldOrder())) {
      boost::mp11::mp_with_index<boost::mp11::mp_size<members>>(
          field, [&](auto at) { read(boost::mp11::mp_at<members, decltype(at)>()); });
    }
  }
};

template <>
struct avro::codec_traits<shop::Status> {
  static void encode(Encoder& to, shop::Status value) { to.encodeEnum(static_cast<std::size_t>(value)); }
  static void decode(Decoder& from, shop::Status& value) { value = static_cast<shop::Status>(from.decodeEnum()); }
};

template <>
struct avro::codec_traits<std::optional<std::string>> {
  static void encode(Encoder& to, const std::optional<std::string>& value) {
    to.encodeUnionIndex(value ? 1 : 0);
    value ? to.encodeString(*value) : to.encodeNull();
  }
  static void decode(Decoder& from, std::optional<std::string>& value) {
    from.decodeUnionIndex() == 1 ? from.decodeString(value.emplace()) : from.decodeNull();
  }
};

namespace {

template <class T>
void measure_record(const std::string& name) {
  const auto schema = [](const std::string& path) { return avro::compileJsonSchemaFromString(read_file(path)); };
  const std::map<char, avro::DecoderPtr> by_id{
      {1, avro::binaryDecoder()},
      {2, avro::resolvingDecoder(schema(name + "-other.avsc"), schema(name + ".avsc"), avro::binaryDecoder())}};
  const auto decode = [&](const std::string& bytes) {
    const auto in = avro::memoryInputStream(reinterpret_cast<const std::uint8_t*>(bytes.data()) + 5, bytes.size() - 5);
    avro::Decoder& decoder = *by_id.at(bytes[4]);
    decoder.init(*in);
    T out{};
    avro::decode(decoder, out);
    decoder.drain();
    return out;
  };

  struct reused_stream : avro::OutputStream {
    bool next(std::uint8_t** data, std::size_t* length) override {
      *data = reinterpret_cast<std::uint8_t*>(bytes.data()) + size;
      *length = bytes.size() - size;
      size = bytes.size();
      return *length > 0;
    }
    void backup(std::size_t length) override { size -= length; }
    std::uint64_t byteCount() const override { return size; }
    void flush() override {}

    std::string bytes = std::string("\0\0\0\0\1", 5).append(1 << 20, '\0');
    std::size_t size = 0;
  } out;
  const avro::EncoderPtr encoder = avro::binaryEncoder();
  const auto encode = [&](const T& value) {
    out.size = 5;
    encoder->init(out);
    avro::encode(*encoder, value);
    encoder->flush();
    return out.bytes.substr(0, out.size);
  };

  const std::string same = read_file(name + ".bin");
  const std::string other = read_file(name + "-other.bin");
  const T value = decode(same);
  require_same(name, encode(value), same);
  require_same(name, encode(decode(other)), same);
  measure("Avro C++", name, "Avro encode", same.size(), [&] { return encode(value); });
  measure("Avro C++", name, "Avro decode", same.size(), [&] { return decode(same); });
  measure("Avro C++", name, "Avro decode another version", same.size(), [&] { return decode(other); });
}

}  // namespace

int main() {
  // It has no C++ types for Avro's logical types.
  measure_record<shop::basic_order<std::string, shop::Status, std::int64_t, std::int32_t, std::vector<std::uint8_t>>>(
      "Order");
  measure_record<shop::Tick>("Tick");
  measure_record<shop::Series>("Series");
}
