// SPDX-License-Identifier: Apache-2.0
// An implementation detail of protobuf_serde.hpp and kafka-cli, which may change in any release.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/language.hpp>
#include <kafka/registry.hpp>
#include <kafka/serde_core.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::client {

/// The message that these message indexes name in a file, or null. A Message has `is_map_entry`, and pointers in
/// `parent` and `nested`. Serializers disagree on whether the generated entry type of a map field has an index.
template <class Message>
[[nodiscard]] const Message* message_at(const Message& file, std::span<const std::int32_t> indexes,
                                        bool counts_entries) {
  const Message* out = indexes.empty() ? nullptr : &file;
  for (std::int32_t left : indexes) {
    const auto found = std::ranges::find_if(
        out->nested, [&](const Message* each) { return (counts_entries || !each->is_map_entry) && left-- == 0; });
    if (found == out->nested.end() || (*found)->is_map_entry) return nullptr;
    out = *found;
  }
  return out;
}

/// The message that a reader takes. Like Java, it counts entry types only if the schema shows them. Python's serializer
/// always counts them, so if that finds no message, it tries the opposite rule.
template <class Message>
[[nodiscard]] const Message* message_to_read(const Message& file, std::span<const std::int32_t> indexes,
                                             bool shows_entries) {
  const Message* const found = message_at(file, indexes, shows_entries);
  return found ? found : message_at(file, indexes, !shows_entries);
}

/// The inverse of message_at.
template <class Message>
[[nodiscard]] std::vector<std::int32_t> message_indexes_of(const Message& message, bool counts_entries) {
  std::vector<std::int32_t> out;
  for (const Message* each = &message; each->parent; each = each->parent) {
    const auto& all = each->parent->nested;
    const auto before = std::count_if(all.begin(), std::ranges::find(all, each),
                                      [&](const Message* one) { return counts_entries || !one->is_map_entry; });
    out.insert(out.begin(), static_cast<std::int32_t>(before));
  }
  return out;
}

/// The names of the messages in a registered schema, and their message indexes. It scans .proto text itself, because
/// many installations of Protobuf lack the parser's header. The registry has already validated that text.
class protobuf_outline {
 public:
  /// A message, or the file.
  struct message {
    /// Without the names of its parents. For the file, its package.
    std::string name = {};
    bool is_map_entry = false;
    const message* parent = nullptr;
    std::vector<const message*> nested = {};

    [[nodiscard]] std::string full_name() const { return in_scope() ? parent->full_name() + '.' + name : name; }
    /// Allocates no memory.
    [[nodiscard]] bool has_full_name(std::string_view full) const noexcept {
      if (!in_scope() || !full.ends_with(name)) return full == name;
      full.remove_suffix(name.size());
      return full.ends_with('.') && parent->has_full_name(full.substr(0, full.size() - 1));
    }
    /// Whether its full name begins with that of its parent.
    [[nodiscard]] bool in_scope() const noexcept { return parent && (parent->parent || !parent->name.empty()); }
  };

  explicit protobuf_outline(const registry::registered_schema& source) {
    read(source.schema.text);
    // A file that has no messages and one `import public` stands for the imported file, so use that file's messages.
    // `dependencies` lists each import before the files that use it, so the loop goes backwards.
    for (auto each = source.dependencies.rbegin(); each != source.dependencies.rend(); ++each) {
      if (messages_.size() == 1 && public_imports_.size() == 1 && public_imports_[0] == each->reference.name)
        read(each->schema.text);
    }
  }
  protobuf_outline(const protobuf_outline&) = delete;
  protobuf_outline& operator=(const protobuf_outline&) = delete;

  /// The schema as Confluent's Python serializer registers it: a FileDescriptorProto in base64.
  [[nodiscard]] static std::string text_of(const google::protobuf::FileDescriptor& file) {
    google::protobuf::FileDescriptorProto copy;
    file.CopyTo(&copy);
    return text_of_descriptor(copy.SerializeAsString());
  }

  /// Null if there is no such message.
  [[nodiscard]] const message* at(std::span<const std::int32_t> indexes) const {
    return message_to_read(messages_.front(), indexes, shows_entries_);
  }

  /// The message indexes of the message with this full name. Empty if there is no such message.
  [[nodiscard]] std::vector<std::int32_t> indexes_of(std::string_view name) const {
    const auto found = std::ranges::find_if(messages_, [&](const message& each) { return each.has_full_name(name); });
    return found == messages_.end() ? std::vector<std::int32_t>() : message_indexes_of(*found, shows_entries_);
  }

 private:
  /// The tokens of a .proto statement beyond this number are dropped. The statements that this class interprets are
  /// much shorter.
  static constexpr std::size_t statement_tokens_max = 1024;

  message& add(message& parent, std::string_view name, bool is_map_entry) {
    messages_.push_back({std::string(name), is_map_entry, &parent});
    parent.nested.push_back(&messages_.back());
    return messages_.back();
  }

  void read(std::string_view text) {
    messages_.assign(1, {});
    public_imports_.clear();
    shows_entries_ = read_descriptor(text);
    if (!shows_entries_) read_text(text);
  }

  bool read_descriptor(std::string_view text) {
    const std::optional<std::string> bytes = descriptor_in(text);
    google::protobuf::FileDescriptorProto file;
    if (!bytes || !file.ParseFromString(*bytes)) return false;
    messages_.front().name = file.package();
    for (const int at : file.public_dependency()) {
      if (at >= 0 && at < file.dependency_size()) public_imports_.emplace_back(file.dependency(at));
    }
    for (const auto& each : file.message_type()) add_described(messages_.front(), each);
    return true;
  }

  /// Adds a message and its nested messages. The recursion is bounded, because Protobuf's parser limits the depth.
  void add_described(message& parent, const google::protobuf::DescriptorProto& type) {
    message& added = add(parent, type.name(), type.options().map_entry());
    for (const auto& each : type.nested_type()) add_described(added, each);
  }

  void read_text(std::string_view text) {
    // Null for a block that is not a message, such as the body of an enum, a service or an option.
    std::vector<message*> scopes{&messages_.front()};
    std::vector<std::string_view> statement;
    while (!text.empty()) {
      const std::string_view token = take_token(text);
      message* const scope = scopes.back();
      if (token.empty()) continue;
      if (token == "<" && scope && statement.size() == 1 && statement[0] == "map") add(*scope, "", true);
      if (token != "{" && token != "}" && token != ";") {
        if (statement.size() < statement_tokens_max) statement.push_back(token);
        continue;
      }
      if (token == "{") scopes.push_back(scope ? open_scope(*scope, statement) : nullptr);
      if (token == "}" && scopes.size() > 1) scopes.pop_back();
      if (token == ";" && scope) read_statement(*scope, statement);
      statement.clear();
    }
  }

  message* open_scope(message& parent, std::span<const std::string_view> words) {
    if (words.size() > 1 && (words[0] == "export" || words[0] == "local")) words = words.subspan(1);
    return words.size() == 2 && words[0] == "message" ? &add(parent, words[1], false) : nullptr;
  }

  void read_statement(message& scope, const std::vector<std::string_view>& words) {
    if (words.size() < 2) return;
    if (!scope.parent && words[0] == "package") {
      for (std::size_t at = 1; at < words.size(); ++at) scope.name += words[at];
    } else if (!scope.parent && words.size() == 3 && words[0] == "import" && words[1] == "public") {
      public_imports_.emplace_back(words[2].substr(1, words[2].size() - 2));
    } else if (words.size() == 4 && words[0] == "option" && words[1] == "map_entry" && words[3] == "true") {
      scope.is_map_entry = shows_entries_ = true;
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

  /// All messages of the file. The first element stands for the file itself.
  std::deque<message> messages_;
  std::vector<std::string> public_imports_;
  /// Whether the schema declares the entry types of map fields as nested messages. A FileDescriptorProto does, and so
  /// does .proto text that was generated from one.
  bool shows_entries_ = false;
};

}  // namespace kafka::client
KAFKA_END_EXPORTS
