// SPDX-License-Identifier: Apache-2.0
// An implementation detail of protobuf_serde.hpp, which may change in any release.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/language.hpp>
#include <kafka/registry.hpp>
#include <kafka/schema_frame.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::client {

/// The names of the messages in a registered schema, and their message indexes. It scans .proto text itself, because
/// many installations of Protobuf lack the parser's header. The registry has already validated that text.
class protobuf_outline {
 public:
  explicit protobuf_outline(const registry::registered_schema& source) {
    read(source.schema.text);
    // A file that has no messages and one `import public` stands for the imported file, so use that file's messages.
    // `dependencies` lists each import before the files that use it, so the loop goes backwards.
    for (auto each = source.dependencies.rbegin(); each != source.dependencies.rend(); ++each) {
      if (messages_.size() == 1 && public_imports_.size() == 1 && public_imports_[0] == each->reference.name)
        read(each->schema.text);
    }
  }

  /// The schema as Confluent's Python serializer registers it: a FileDescriptorProto in base64.
  [[nodiscard]] static std::string text_of(const google::protobuf::FileDescriptor& file) {
    google::protobuf::FileDescriptorProto copy;
    file.CopyTo(&copy);
    std::string out;
    std::uint32_t bits = 0;
    unsigned count = 0;
    for (const char byte : copy.SerializeAsString()) {
      bits = bits << 8U | static_cast<unsigned char>(byte);
      for (count += 8; count >= 6; count -= 6) out += base64_digits[bits >> (count - 6) & 63U];
    }
    if (count > 0) out += base64_digits[bits << (6 - count) & 63U];
    return out.append((4 - out.size() % 4) % 4, '=');
  }

  /// Sets `name` to the full name of the message with these message indexes. Returns false if there is no such message.
  [[nodiscard]] bool name_at(std::span<const std::int32_t> indexes, std::string& name) const {
    // Serializers disagree on whether the generated entry type of a map field has a message index. First count entry
    // types only if the schema declares them explicitly, as Java does. If that finds no message, try the opposite rule.
    return follow(indexes, shows_entries_, name) || follow(indexes, !shows_entries_, name);
  }

  /// The message indexes of the message with this full name. Empty if there is no such message.
  [[nodiscard]] std::vector<std::int32_t> indexes_of(std::string_view name) const {
    if (!package_.empty() && !name.starts_with(package_ + '.')) return {};
    name.remove_prefix(package_.empty() ? 0 : package_.size() + 1);
    std::vector<std::int32_t> out;
    for (std::size_t parent = file_scope; !name.empty();) {
      const std::string_view first = name.substr(0, name.find('.'));
      name.remove_prefix((std::min)(name.size(), first.size() + 1));
      const std::vector<std::size_t>& nested = messages_[parent].nested;
      const auto found = std::ranges::find_if(nested, [&](std::size_t each) { return messages_[each].name == first; });
      if (found == nested.end()) return {};
      const auto counts = [this](std::size_t each) { return shows_entries_ || !messages_[each].is_entry; };
      out.push_back(static_cast<std::int32_t>(std::count_if(nested.begin(), found, counts)));
      parent = *found;
    }
    return out;
  }

 private:
  struct message {
    std::string name = {};
    bool is_entry = false;
    /// The nested messages, as indexes into `messages_`.
    std::vector<std::size_t> nested = {};
  };
  static constexpr std::size_t file_scope = 0;
  /// The scope of a block that is not a message, such as the body of an enum, a service or an option.
  static constexpr std::size_t other_scope = SIZE_MAX;
  /// The tokens of a .proto statement beyond this number are dropped. The statements that this class interprets are
  /// much shorter.
  static constexpr std::size_t statement_tokens_max = 1024;
  static constexpr std::string_view base64_digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

  bool follow(std::span<const std::int32_t> indexes, bool counts_entries, std::string& name) const {
    name = package_;
    const message* at = &messages_[file_scope];
    for (std::int32_t left : indexes) {
      auto found = at->nested.begin();
      while (found != at->nested.end() && ((!counts_entries && messages_[*found].is_entry) || left-- > 0)) ++found;
      if (found == at->nested.end() || messages_[*found].is_entry) return false;
      at = &messages_[*found];
      name.append(name.empty() ? "" : ".").append(at->name);
    }
    return true;
  }

  std::size_t add(std::size_t parent, std::string_view name, bool is_entry) {
    messages_[parent].nested.push_back(messages_.size());
    messages_.push_back({std::string(name), is_entry});
    return messages_.size() - 1;
  }

  void read(std::string_view text) {
    messages_.assign(1, {});
    package_.clear();
    public_imports_.clear();
    shows_entries_ = read_descriptor(text);
    if (!shows_entries_) read_text(text);
  }

  bool read_descriptor(std::string_view text) {
    std::string bytes;
    std::uint32_t bits = 0;
    unsigned count = 0;
    for (const char letter : text) {
      if (letter == '=' || letter == '\n' || letter == '\r') continue;
      const std::size_t digit = base64_digits.find(letter);
      if (digit == std::string_view::npos) return false;
      bits = bits << 6U | static_cast<std::uint32_t>(digit);
      count += 6;
      if (count < 8) continue;
      count -= 8;
      bytes += static_cast<char>(bits >> count);
    }
    google::protobuf::FileDescriptorProto file;
    if (!file.ParseFromString(bytes)) return false;
    package_ = file.package();
    for (const int at : file.public_dependency()) {
      if (at >= 0 && at < file.dependency_size()) public_imports_.emplace_back(file.dependency(at));
    }
    for (const auto& each : file.message_type()) add_described(file_scope, each);
    return true;
  }

  /// Adds a message and its nested messages. The recursion is bounded, because Protobuf's parser limits the depth.
  void add_described(std::size_t parent, const google::protobuf::DescriptorProto& type) {
    const std::size_t added = add(parent, type.name(), type.options().map_entry());
    for (const auto& each : type.nested_type()) add_described(added, each);
  }

  void read_text(std::string_view text) {
    std::vector<std::size_t> scopes{file_scope};
    std::vector<std::string_view> statement;
    while (!text.empty()) {
      const std::string_view token = take_token(text);
      const std::size_t scope = scopes.back();
      if (token.empty()) continue;
      if (token == "<" && scope != other_scope && statement.size() == 1 && statement[0] == "map") add(scope, "", true);
      if (token != "{" && token != "}" && token != ";") {
        if (statement.size() < statement_tokens_max) statement.push_back(token);
        continue;
      }
      if (token == "{") scopes.push_back(scope == other_scope ? scope : open_scope(scope, statement));
      if (token == "}" && scopes.size() > 1) scopes.pop_back();
      if (token == ";" && scope != other_scope) read_statement(scope, statement);
      statement.clear();
    }
  }

  std::size_t open_scope(std::size_t parent, std::span<const std::string_view> words) {
    if (words.size() > 1 && (words[0] == "export" || words[0] == "local")) words = words.subspan(1);
    if (words.size() == 2 && words[0] == "message") return add(parent, words[1], false);
    return other_scope;
  }

  void read_statement(std::size_t scope, const std::vector<std::string_view>& words) {
    if (words.size() < 2) return;
    if (scope == file_scope && words[0] == "package") {
      for (std::size_t at = 1; at < words.size(); ++at) package_ += words[at];
    } else if (scope == file_scope && words.size() == 3 && words[0] == "import" && words[1] == "public") {
      public_imports_.emplace_back(words[2].substr(1, words[2].size() - 2));
    } else if (words.size() == 4 && words[0] == "option" && words[1] == "map_entry" && words[3] == "true") {
      messages_[scope].is_entry = shows_entries_ = true;
    }
  }

  /// Removes the next token from `text` and returns it: a word, a string with its quotes, or one other character. Empty
  /// for white space or a comment.
  static std::string_view take_token(std::string_view& text) {
    const auto take = [&text](std::size_t size) {
      const std::string_view out = text.substr(0, size);
      text.remove_prefix(out.size());
      return out;
    };
    if (text.starts_with("//")) return take(text.find('\n')).substr(0, 0);
    if (text.starts_with("/*")) return take((std::min)(text.find("*/", 2), text.size()) + 2).substr(0, 0);
    // Skip white space, and bytes outside ASCII, which here can only belong to a byte order mark.
    if (text[0] <= ' ' || text[0] > '~') return take(1).substr(0, 0);
    std::size_t size = 1;
    if (text[0] == '"' || text[0] == '\'') {
      while (size < text.size() && text[size] != text[0]) size += text[size] == '\\' ? 2U : 1U;
      return take(size + 1);
    }
    const auto is_of_word = [](char c) {
      return c == '_' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    };
    while (is_of_word(text[0]) && size < text.size() && is_of_word(text[size])) ++size;
    return take(size);
  }

  std::string package_;
  /// All messages of the file. The first element stands for the file itself.
  std::vector<message> messages_;
  std::vector<std::string> public_imports_;
  /// Whether the schema declares the entry types of map fields as nested messages. A FileDescriptorProto does, and so
  /// does .proto text that was generated from one.
  bool shows_entries_ = false;
};

}  // namespace kafka::client
KAFKA_END_EXPORTS
