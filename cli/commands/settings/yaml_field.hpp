// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "cli/commands/settings/yaml_tree.hpp"

namespace kafka::cli::settings {

/// A value of a document with its key, or the absence of one. An absent or null value counts as an empty map or list.
/// All calls throw usage_error, with the line and the key, if the value has another form than they need.
class yaml_field {
 public:
  explicit yaml_field(const yaml_node& document) : yaml_field("the document", &document, document.where) {}

  /// Whether it is neither absent nor null.
  explicit operator bool() const noexcept { return node_ && node_->type != yaml_node::kind::null; }
  [[nodiscard]] bool is_absent() const noexcept { return !node_; }
  [[nodiscard]] bool is_list() const noexcept { return node_ && node_->type == yaml_node::kind::list; }
  [[nodiscard]] bool is_plain() const noexcept { return node_ && node_->is_plain; }
  [[nodiscard]] std::string key() const { return std::string(key_); }
  [[nodiscard]] const origin& where() const noexcept { return where_; }

  /// `key` must outlive the result.
  [[nodiscard]] yaml_field operator[](std::string_view key) const;
  [[nodiscard]] std::vector<yaml_field> members() const { return children(yaml_node::kind::map); }
  [[nodiscard]] std::vector<yaml_field> items() const { return children(yaml_node::kind::list); }
  [[nodiscard]] yaml_field required() const;
  [[nodiscard]] std::string text() const;
  /// A text that is not empty.
  [[nodiscard]] std::string name() const;

  /// Rejects all other keys of this map.
  void allow(std::initializer_list<std::string_view> keys) const;
  /// `predicate` continues a sentence that begins with the key.
  [[noreturn]] void reject(std::string_view predicate) const;
  /// Says that the text is not what is `expected`.
  [[noreturn]] void reject_value(std::string_view expected) const;

 private:
  yaml_field(std::string_view key, const yaml_node* node, const origin& where)
      : key_(key), node_(node), where_(where) {}

  [[nodiscard]] std::vector<yaml_field> children(yaml_node::kind expected) const;

  std::string_view key_;
  const yaml_node* node_;
  origin where_;
};

}  // namespace kafka::cli::settings
