// SPDX-License-Identifier: Apache-2.0
// Random pairs of a writer's and a reader's schema. The generator knows what each value must become, and writes it in
// both encodings itself.
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/backoff.hpp"
#include "schemas/avro_binary.hpp"
#include "support/catch.hpp"
#include "support/typed_records.hpp"

namespace kafka::typed {
namespace {

struct any_record;
/// A reader's field may have any of these types, and so one struct fits all generated schemas.
using any_field =
    std::variant<std::monostate, bool, std::int32_t, std::int64_t, float, double, std::string,
                 std::vector<std::uint8_t>, colour, decimal, std::chrono::sys_time<std::chrono::microseconds>,
                 std::vector<any_record>, std::map<std::string, any_record>, std::unique_ptr<any_record>>;
struct any_record {
  any_field a, b, c;
};
BOOST_DESCRIBE_STRUCT(any_record, (), (a, b, c))

using output = schemas::avro_output<std::string>;

struct evolution {
  std::string writer;
  std::string reader;
  /// Writes a random value with each schema. False if the reader cannot hold it.
  std::function<bool(output written, output expected)> emit;
};

class evolver {
 public:
  explicit evolver(std::uint64_t seed) : random_(seed) {}

  evolution record(int depth) {
    struct field {
      /// `expected` is the index among the reader's fields, or 3 for none.
      std::size_t expected;
      evolution type;
      std::string name;
    };
    std::vector<std::string> names = shuffled<std::string>({"a", "b", "c"});
    std::vector<field> written;
    std::vector<std::string> defaults(4);
    std::string reader;
    bool lacks_field = false;
    for (std::size_t at = 0; at < 3; ++at) {
      reader +=
          (at == 0 ? "" : ",") + (R"({"name":")" + names[at] + R"(","aliases":["old_)" + names[at] + R"("],"type":)");
      if (one_in(60)) {
        reader += R"("long"})";
        lacks_field = true;
      } else if (one_in(6)) {
        const bool is_union = one_in(2);
        reader += is_union ? R"(["null","int"],"default":-2})" : R"("bytes","default":"\u00ff"})";
        defaults[at] = is_union ? "\2\3" : "\2\xFF";
      } else {
        written.push_back({at, nullable(any(depth)), (one_in(4) ? "old_" : "") + names[at]});
        reader += written.back().type.reader + '}';
      }
    }
    while (one_in(3)) written.push_back({3, nullable(any(depth)), fresh("x")});
    written = shuffled(std::move(written));
    std::string writer;
    for (const field& each : written)
      writer += (writer.empty() ? "" : ",") + (R"({"name":")" + each.name + R"(","type":)" + each.type.writer + '}');
    const std::string name = fresh("R");
    return {R"({"type":"record","namespace":"","name":")" + (one_in(4) ? "Old" : std::string("moved.")) + name +
                R"(","fields":[)" + writer + "]}",
            R"({"type":"record","name":")" + name + R"(","aliases":[".Old)" + name + R"("],"fields":[)" + reader + "]}",
            [=](output to, output expected) {
              std::vector<std::string> parts = defaults;
              bool fits = !lacks_field;
              for (const field& each : written)
                fits &= each.type.emit(to, output(parts[each.expected])) || each.expected == 3;
              expected.put_fixed(parts[0] + parts[1] + parts[2]);
              return fits;
            }};
  }

 private:
  bool one_in(std::uint64_t count) { return random_.below(count) == 0; }
  std::string fresh(const char* prefix) { return prefix + std::to_string(++names_); }
  std::int64_t number(std::uint64_t bits) {
    return static_cast<std::int64_t>(random_.next()) >> (63 - random_.below(bits));
  }
  template <class T>
  std::vector<T> shuffled(std::vector<T> all) {
    for (std::size_t at = all.size(); at > 1; --at) std::swap(all[at - 1], all[random_.size_below(at)]);
    return all;
  }

  evolution any(int depth) {
    switch (random_.below(depth < 3 ? 9 : 6)) {
      case 0:
      case 1:
        return numbers();
      case 2:
        return texts();
      case 3:
        return symbols();
      case 4:
        return amounts();
      case 5:
        return times();
      case 6:
        return record(depth + 1);
      default:
        return container(one_in(2), record(depth + 1));
    }
  }

  /// Each side may get a null, before or after the type.
  evolution nullable(const evolution& inner) {
    const auto with_null = [](const std::string& type, std::size_t null) {
      return null == 0 ? R"(["null",)" + type + ']' : null == 1 ? '[' + type + R"(,"null"])" : type;
    };
    const std::size_t of_writer = random_.size_below(4);
    const std::size_t of_reader = random_.size_below(3);
    return {with_null(inner.writer, of_writer), with_null(inner.reader, of_reader),
            [=, this](output to, output expected) {
              const bool is_null = of_writer < 2 && one_in(of_reader < 2 ? 3 : 30);
              if (of_writer < 2) to.put_count(is_null ? of_writer : 1 - of_writer);
              if (of_reader < 2) expected.put_count(is_null ? of_reader : 1 - of_reader);
              return is_null ? of_reader < 2 : inner.emit(to, expected);
            }};
  }

  evolution numbers() {
    const std::vector<std::string> types{R"("int")", R"("long")", R"("float")", R"("double")"};
    const std::size_t from = random_.size_below(4);
    const std::size_t into = one_in(30) ? random_.size_below(4) : from + random_.size_below(4 - from);
    return {types[from], types[into], [=, this](output to, output expected) {
              const std::int64_t value = number(from == 2 ? 24 : from == 0 ? 26 : 28);
              const auto put = [value](output out, std::size_t type) {
                if (type < 2) return out.put_long(value);
                type == 2 ? out.put_real(static_cast<float>(value)) : out.put_real(static_cast<double>(value));
              };
              put(to, from);
              put(expected, into);
              return from <= into && (into != 2 || static_cast<std::int64_t>(static_cast<float>(value)) == value);
            }};
  }

  evolution texts() {
    return {one_in(2) ? R"("string")" : R"("bytes")", one_in(2) ? R"("string")" : R"("bytes")",
            [this](output to, output expected) {
              std::string text;
              for (std::size_t left = random_.size_below(30); left > 0; --left)
                text += one_in(20) ? "é" : std::to_string(left);
              to.put_bytes(text);
              expected.put_bytes(text);
              return true;
            }};
  }

  evolution symbols() {
    const auto written = shuffled<std::string>({"red", "green", "blue", "pink"});
    const auto read = shuffled<std::string>({"red", "green", "blue"});
    const auto type = [name = fresh("E")](const std::vector<std::string>& all, const std::string& more) {
      std::string out = R"({"type":"enum","name":")" + name + '"' + more + R"(,"symbols":[)";
      for (const std::string& each : all) out += '"' + each + (&each == &all.back() ? "\"]}" : "\",");
      return out;
    };
    const bool has_default = !one_in(5);
    return {type(written, ""), type(read, has_default ? R"(,"default":")" + read[2] + '"' : ""),
            [=, this](output to, output expected) {
              const std::size_t at = random_.size_below(4);
              to.put_count(at);
              expected.put_count(written[at] == read[0] ? 0 : written[at] == read[1] ? 1 : 2);
              return has_default || written[at] != "pink";
            }};
  }

  evolution amounts() {
    const auto type = [name = fresh("D")](std::uint64_t scale) {
      return R"({"type":"fixed","size":8,"logicalType":"decimal","precision":18,"name":")" + name + R"(","scale":)" +
             std::to_string(scale) + '}';
    };
    const std::uint64_t from = random_.below(3);
    const std::uint64_t into = random_.below(3);
    return {type(from), type(into), [=, this](output to, output expected) {
              const auto put = [](output out, std::int64_t digits) {
                for (int shift = 56; shift >= 0; shift -= 8)
                  out.put_fixed(std::string(1, static_cast<char>(digits >> shift)));
              };
              const std::int64_t powers[] = {1, 10, 100};
              const std::int64_t value = number(40) * (one_in(10) ? 1 : 100);
              put(to, value);
              put(expected, value * powers[into] / powers[from]);
              return value * powers[into] % powers[from] == 0;
            }};
  }

  evolution times() {
    const auto type = [](const std::string& unit) {
      return R"({"type":"long","logicalType":"timestamp-)" + unit + "\"}";
    };
    const std::size_t unit = random_.size_below(3);
    return {type(unit == 0   ? "millis"
                 : unit == 1 ? "micros"
                             : "nanos"),
            type("micros"), [=, this](output to, output expected) {
              const std::int64_t value = number(40) * (one_in(10) ? 1 : 1000);
              to.put_long(value);
              expected.put_long(unit == 0 ? value * 1000 : unit == 1 ? value : value / 1000);
              return unit < 2 || value % 1000 == 0;
            }};
  }

  /// The writer has a block for each item, some with a size.
  evolution container(bool is_map, const evolution& items) {
    const std::string head = is_map ? R"({"type":"map","values":)" : R"({"type":"array","items":)";
    return {head + items.writer + '}', head + items.reader + '}', [=, this](output to, output expected) {
              const std::size_t count = random_.size_below(3);
              if (count > 0) expected.put_count(count);
              bool fits = true;
              for (std::size_t at = 0; at < count; ++at) {
                std::string block;
                if (is_map) output(block).put_bytes(std::to_string(at));
                if (is_map) expected.put_bytes(std::to_string(at));
                fits &= items.emit(output(block), expected);
                const bool has_size = one_in(2);
                to.put_long(has_size ? -1 : 1);
                has_size ? to.put_bytes(block) : to.put_fixed(block);
              }
              to.put_count(0);
              expected.put_count(0);
              return fits;
            }};
  }

  random_source random_;
  int names_ = 0;
};

TEST_CASE("a value of a randomly evolved Avro schema is read as exactly itself, or else is incompatible") {
  int read = 0;
  int refused = 0;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    evolver random(seed);
    const evolution pair = random.record(0);
    CAPTURE(seed, pair.writer, pair.reader);
    avro<any_record> format(pair.reader);
    for (int round = 0; round < 3; ++round) {
      std::string written;
      std::string expected;
      if (pair.emit(output(written), output(expected))) {
        ++read;
        REQUIRE(format.write(format.read(written, pair.writer)) == expected);
      } else {
        ++refused;
        REQUIRE_THROWS_WITH(format.read(written, pair.writer), Catch::Matchers::StartsWith("incompatible_record"));
      }
    }
  }
  CHECK((read > 300 && refused > 50));
}

}  // namespace
}  // namespace kafka::typed
