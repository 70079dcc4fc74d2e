// SPDX-License-Identifier: Apache-2.0
// Builds the tree from yaml-cpp's events, because YAML::Load has no limits and accepts duplicate keys.
#include "cli/commands/settings/yaml_tree.hpp"

#include <algorithm>
#include <forward_list>
#include <istream>

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "base/syntax/utf8.hpp"
#include "cli/commands/settings/report.hpp"

namespace kafka::cli::settings {
namespace {

constexpr std::size_t depth_max = 32;
constexpr std::size_t values_max = 4'000'000;
constexpr std::ptrdiff_t lookahead_max = 1 << 20;

/// Limits how far the parser reads without reporting a value. It holds all that is in brackets as tokens, at up to 250
/// bytes for each character, before any other limit can apply.
class bounded_input final : public std::streambuf {
 public:
  // Without a document marker after it, yaml-cpp lets an unclosed quote take the rest of the file.
  bounded_input(std::string_view text, std::string_view file) : text_(std::string(text) + "\n---\n"), last_{file, 1} {
    setg(text_.data(), text_.data(), text_.data());
    advance(1);
  }

  /// Notes that the parser has reported a value on this line.
  void advance(int line) {
    last_.line = line;
    setg(eback(), gptr(), gptr() + std::min(lookahead_max, unread()));
  }
  [[nodiscard]] const origin& last() const noexcept { return last_; }

 private:
  [[nodiscard]] std::ptrdiff_t unread() const { return text_.data() + text_.size() - gptr(); }

  int_type underflow() override {
    if (unread() > 0) reject(last_, "a value, a comment or the text in brackets exceeds the limit of 1 MiB");
    return traits_type::eof();
  }

  std::string text_;
  origin last_;
};

/// Rejects duplicate keys, and replaces `<<` with the entries that it names and the map lacks.
void resolve_keys(yaml_node& map) {
  std::set<std::string> keys;
  std::vector<yaml_node::child> entries;
  std::vector<yaml_node::child> merged;
  for (const yaml_node::child& each : map.children) {
    if (!keys.insert(each.key->text).second) reject(each.key->where, "the key " + each.key->text + " appears twice");
    if (!each.key->is_plain || each.key->text != "<<") {
      entries.push_back(each);
    } else if (each.value->type == yaml_node::kind::list) {
      merged = each.value->children;
    } else {
      merged.push_back(each);
    }
  }
  for (const yaml_node::child& source : merged) {
    if (source.value->type != yaml_node::kind::map) reject(source.value->where, "<< can only merge maps");
    for (const yaml_node::child& each : source.value->children) {
      if (keys.insert(each.key->text).second) entries.push_back(each);
    }
  }
  map.children = std::move(entries);
}

class tree_builder final : public YAML::EventHandler {
 public:
  explicit tree_builder(bounded_input& input) : input_(input) {}

  [[nodiscard]] const yaml_node& document() const { return *document_; }
  /// The line on which the innermost unfinished list or map begins.
  [[nodiscard]] const origin& innermost() const { return open_.empty() ? input_.last() : open_.back().node->where; }

  void OnDocumentStart(const YAML::Mark& mark) override {
    input_.advance(mark.line + 1);
    // At a stray comma, yaml-cpp reports empty documents without end.
    if (mark.pos == document_position_) reject(input_.last(), "invalid YAML: unexpected character");
    document_position_ = mark.pos;
    nodes_.clear();
    anchors_.clear();
  }
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    open(yaml_node::kind::null, mark, "?", anchor);
    close();
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    open(yaml_node::kind::scalar, mark, tag, anchor).text = value;
    if (!is_utf8(value)) reject(input_.last(), "the text is not UTF-8; save the file in that encoding");
    count(0, value.size());
    close();
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    input_.advance(mark.line + 1);
    if (anchor >= anchors_.size() || !anchors_[anchor].node)
      reject(input_.last(), "an alias refers to the value that contains it");
    count(anchors_[anchor].values, anchors_[anchor].bytes);
    attach(*anchors_[anchor].node);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    open(yaml_node::kind::list, mark, tag, anchor);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open(yaml_node::kind::map, mark, tag, anchor);
  }
  void OnMapEnd() override {
    resolve_keys(*open_.back().node);
    close();
  }

 private:
  struct measured_node {
    yaml_node* node = nullptr;
    YAML::anchor_t anchor = YAML::NullAnchor;
    /// While the node is open, the file's totals before it. Afterwards, its own size.
    std::size_t values = 0;
    std::size_t bytes = 0;
  };

  yaml_node& open(yaml_node::kind type, const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor) {
    input_.advance(mark.line + 1);
    if (open_.size() == depth_max) reject(input_.last(), "the nesting exceeds the limit of 32 levels");
    if (tag.size() > 1 && tag != "tag:yaml.org,2002:str") reject(input_.last(), "the tag " + tag + " is not supported");
    nodes_.push_front({.type = type, .is_plain = tag == "?", .where = input_.last()});
    open_.push_back({&nodes_.front(), anchor, values_, bytes_});
    count(1, 0);
    return nodes_.front();
  }

  void close() {
    const measured_node closed = open_.back();
    open_.pop_back();
    if (closed.anchor != YAML::NullAnchor) {
      anchors_.resize(std::max(anchors_.size(), closed.anchor + 1));
      anchors_[closed.anchor] = {closed.node, closed.anchor, values_ - closed.values, bytes_ - closed.bytes};
    }
    attach(*closed.node);
  }

  void attach(const yaml_node& node) {
    if (open_.empty()) {
      document_ = &node;
      return;
    }
    yaml_node& parent = *open_.back().node;
    if (parent.type == yaml_node::kind::list) {
      parent.children.push_back({nullptr, &node});
    } else if (!parent.children.empty() && !parent.children.back().value) {
      parent.children.back().value = &node;
    } else if (node.type == yaml_node::kind::scalar) {
      parent.children.push_back({&node, nullptr});
    } else {
      reject(node.where, "a key must be text");
    }
  }

  void count(std::size_t values, std::size_t bytes) {
    values_ += values;
    bytes_ += bytes;
    if (values_ > values_max || bytes_ > file_bytes_max)
      reject(input_.last(), "with its aliases expanded, the file exceeds the limit of 4 million values or 32 MiB");
  }

  bounded_input& input_;
  std::forward_list<yaml_node> nodes_;
  std::vector<measured_node> open_;
  std::vector<measured_node> anchors_;
  const yaml_node* document_ = nullptr;
  int document_position_ = -1;
  std::size_t values_ = 0;
  std::size_t bytes_ = 0;
};

bool is_indented_with_tab(std::string_view text, const YAML::Mark& mark) {
  const std::size_t first = text.find_first_not_of(' ', static_cast<std::size_t>(mark.pos - mark.column));
  return first != std::string_view::npos && text[first] == '\t';
}

}  // namespace

void parse_yaml(std::string_view text, std::string_view file, const std::function<void(const yaml_node&)>& visit) {
  bounded_input input(text, file);
  std::istream stream(&input);
  tree_builder builder(input);
  try {
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
      if (builder.document().type != yaml_node::kind::null) visit(builder.document());
    }
  } catch (const YAML::Exception& invalid) {
    namespace causes = YAML::ErrorMsg;
    // For these, the parser's own position is where it gave up, which may be far away.
    if (invalid.msg == causes::DOC_IN_SCALAR) reject(input.last(), "invalid YAML: a quote is not closed");
    if (invalid.msg == causes::END_OF_SEQ_FLOW || invalid.msg == causes::END_OF_MAP_FLOW)
      reject(builder.innermost(), "invalid YAML: a bracket is not closed, or a comma is missing");
    const origin where{file, invalid.mark.line + 1};
    if (is_indented_with_tab(text, invalid.mark)) reject(where, "invalid YAML: indent with spaces, not with tabs");
    const bool is_misplaced =
        invalid.msg == causes::END_OF_MAP || invalid.msg == causes::END_OF_SEQ || invalid.msg == causes::MAP_VALUE;
    reject(where, "invalid YAML: " + invalid.msg +
                      (is_misplaced ? "; check the indentation, colons and quotes up to here" : ""));
  }
}

}  // namespace kafka::cli::settings
