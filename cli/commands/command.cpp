// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/command.hpp"

#include <algorithm>
#include <cstring>
#include <optional>
#include <utility>

#include <CLI/CLI.hpp>

#include "base/text.hpp"
#include "cli/text/whole_number.hpp"

namespace kafka::cli {
namespace {

template <class Value>
CLI::Option* add_to(CLI::App& app, const char* names, Value& to, const char* doc) {
  return app.add_option(names, to, doc);
}

/// CLI11's own options of this type do not accept an empty text.
template <class Value>
CLI::Option* add_to(CLI::App& app, const char* names, std::optional<Value>& to, const char* doc) {
  return app.add_option_function<Value>(names, [&to](const Value& given) { to = given; }, doc);
}

/// An option whose value may be omitted, which gives an empty list. It may be repeated.
CLI::Option* add_to(CLI::App& app, const char* names, std::optional<std::vector<std::string>>& to, const char* doc) {
  const CLI::callback_t take = [&to](const CLI::results_t& given) {
    std::erase(to.emplace(given), "");
    return true;
  };
  return app.add_option(names, take, doc)->type_name("[TEXT]")->expected(0, 1)->take_all();
}

/// What the value of an option, or a word in its place, names.
completion::live names_of(std::string_view name) {
  for (const std::string_view topic : {"--topic", "--like", "TOPIC", "NAME", "RESOURCE", "LEFT", "RIGHT"}) {
    if (name == topic) return completion::live::topics;
  }
  if (name == "--profile" || name == "PROFILE") return completion::live::profiles;
  return name == "--group" || name == "GROUP" ? completion::live::groups : completion::live::nothing;
}

/// The option of this command, or of one above it.
const CLI::Option* option_of(const CLI::App* app, const std::string& word) {
  for (; app; app = app->get_parent()) {
    if (const CLI::Option* found = app->get_option_no_throw(word)) return found;
  }
  return nullptr;
}

/// Where reading the words of a command line has led.
class place {
 public:
  explicit place(const CLI::App& program) : command_(&program) {}

  void take(const std::string& word) {
    if (std::exchange(open_, nullptr)) return;
    if (word.starts_with('-')) {
      open_ = option_of(command_, word);
      given_.push_back(open_);
      if (open_ && open_->get_items_expected_max() == 0) open_ = nullptr;
      return;
    }
    given_.push_back(argument());
    for (const CLI::App* each : command_->get_subcommands(nullptr)) {
      if (each->check_name(word)) command_ = each;
    }
  }
  [[nodiscard]] const CLI::App* command() const { return command_; }
  /// The option whose value comes next.
  [[nodiscard]] const CLI::Option* open() const { return open_; }
  /// The argument that a word without a name would be; null if there is none.
  [[nodiscard]] const CLI::Option* argument() const {
    for (const CLI::Option* each : command_->get_options()) {
      if (!each->get_positional()) continue;
      if (each->get_items_expected_max() > 1 || std::find(given_.begin(), given_.end(), each) == given_.end())
        return each;
    }
    return nullptr;
  }

 private:
  const CLI::App* command_;
  const CLI::Option* open_ = nullptr;
  std::vector<const CLI::Option*> given_;
};

CLI::App& add_app(CLI::App& parent, const char* heading, const std::string& name, const char* doc,
                  const char* examples) {
  CLI::App& added = *parent.add_subcommand(name, doc);
  added.group(heading);
  added.fallthrough();
  added.footer(examples);
  return added;
}

}  // namespace

const option& option::required() const {
  of_->required();
  return *this;
}
const option& option::whole_from(std::int64_t least) const {
  of_->check(whole_number_from(least));
  return *this;
}
const option& option::whole() const {
  of_->check(whole_number());
  return *this;
}
template <class Number>
const option& option::between(Number least, Number most) const {
  of_->check(CLI::Range(least, most));
  return *this;
}
template const option& option::between(int, int) const;
template const option& option::between(double, double) const;
const option& option::one_of(std::initializer_list<const char*> words) const {
  of_->check(CLI::IsMember(std::vector<std::string>(words.begin(), words.end())));
  return *this;
}
const option& option::one_of_any_case(std::initializer_list<const char*> words) const {
  of_->transform(CLI::IsMember(std::vector<std::string>(words.begin(), words.end()), CLI::ignore_case));
  return *this;
}
const option& option::split_at(char delimiter) const {
  of_->delimiter(delimiter);
  // `0, 2` is written as often as `0,2`.
  of_->transform([](const std::string& value) { return std::string(trimmed(value, " ")); });
  return *this;
}
const option& option::excludes(const option& other) const {
  of_->excludes(other.of_);
  return *this;
}
const option& option::under(const char* heading) const {
  of_->group(heading);
  return *this;
}

template <class Value>
option command::add(const char* names, Value& to, const char* doc) const {
  return option(*add_to(*of_->app, names, to, doc));
}
template option command::add(const char*, std::string&, const char*) const;
template option command::add(const char*, std::int16_t&, const char*) const;
template option command::add(const char*, std::int32_t&, const char*) const;
template option command::add(const char*, std::int64_t&, const char*) const;
template option command::add(const char*, std::uint16_t&, const char*) const;
template option command::add(const char*, std::uint64_t&, const char*) const;
template option command::add(const char*, std::vector<std::string>&, const char*) const;
template option command::add(const char*, std::optional<std::string>&, const char*) const;
template option command::add(const char*, std::optional<std::int32_t>&, const char*) const;
template option command::add(const char*, std::optional<std::int64_t>&, const char*) const;
template option command::add(const char*, std::optional<std::uint64_t>&, const char*) const;
template option command::add(const char*, std::optional<double>&, const char*) const;
template option command::add(const char*, std::optional<std::vector<std::string>>&, const char*) const;

option command::flag(const char* names, bool& to, const char* doc) const {
  return option(*of_->app->add_flag(names, to, doc));
}

template <class Value>
option command::repeatable(const char* names, std::vector<Value>& to, const char* doc) const {
  // By default, CLI11 would also take the next word of the command line, and read `[a,b]` as a list.
  return option(*of_->app->add_option(names, to, doc)->allow_extra_args(false)->expected(1)->take_all());
}
template option command::repeatable(const char*, std::vector<std::string>&, const char*) const;
template option command::repeatable(const char*, std::vector<std::int32_t>&, const char*) const;

void declare_watch(const command& of, watch_options& to) {
  of.flag("-w,--watch", to.watch, "Refresh the output continuously");
  of.add("--interval", to.interval_text, "Time between refreshes with --watch (default: 2s)");
}

void command::hidden() const {
  of_->app->group("");
}

command_work command_parts::choose(const std::function<cluster_options()>& common) const {
  if (cluster) *cluster = common();
  if (finish) finish();
  return [work = work, options = options](context& with) { work.call(work.function, options.get(), with); };
}

void command::takes_cluster(cluster_options& to) const {
  of_->cluster = &to;
  of_->app->footer(of_->examples + "See kafka-cli --help for common options, such as -b to select the brokers.\n");
}

void command_set::add_family(const char* word, const char* doc, const char* examples) {
  CLI::App& family = *add_app(program_, heading_, word, doc, examples).require_subcommand(1);
  // `topic list` is how rpk says it.
  if (std::string_view(word).ends_with('s')) family.alias(std::string(word, std::strlen(word) - 1));
}

command command_set::add(const std::string& words, const char* doc, const char* examples) {
  const std::size_t space = words.find(' ');
  CLI::App& parent = space == std::string::npos ? program_ : *program_.get_subcommand(words.substr(0, space));
  const std::string own = space == std::string::npos ? words : words.substr(space + 1);
  const char* heading = space == std::string::npos ? heading_ : "Commands";
  return command(commands_.emplace_back(command_parts{&add_app(parent, heading, own, doc, examples), examples}));
}

const command_parts* command_set::chosen() const {
  const auto found =
      std::find_if(commands_.begin(), commands_.end(), [](const command_parts& one) { return one.app->parsed(); });
  return found == commands_.end() ? nullptr : &*found;
}

const command_parts* command_set::find(std::string_view word) const {
  const auto found = std::find_if(commands_.begin(), commands_.end(),
                                  [&](const command_parts& one) { return one.app->get_name() == word; });
  return found == commands_.end() ? nullptr : &*found;
}

std::vector<std::string> command_set::arranged(std::vector<std::string> words) const {
  std::vector<std::string> out;
  // Where the arguments of the command begin.
  std::ptrdiff_t begin = 0;
  place at(program_);
  for (auto word = words.begin(); word != words.end(); ++word) {
    if (*word == "--") {
      out.insert(out.end(), word, words.end());
      break;
    }
    const bool is_value = at.open() != nullptr;
    const std::string name = word->substr(0, word->find('='));
    if (!is_value && name.size() > 2 && name[0] == '-' && option_of(at.command(), '-' + name)) word->insert(0, 1, '-');
    const CLI::App* before = at.command();
    at.take(*word);
    const CLI::Option* named =
        is_value || name[0] != '-' ? nullptr : option_of(at.command(), word->substr(0, word->find('=')));
    if (named && named->get_positional() && named->get_items_expected_max() == 1) {
      out.insert(out.begin() + begin++, std::move(*word));
      if (!at.open() || std::next(word) == words.end()) continue;
      at.take(*++word);
      out.insert(out.begin() + begin++, std::move(*word));
      continue;
    }
    out.push_back(std::move(*word));
    if (at.command() != before) begin = std::ssize(out);
  }
  return out;
}

completion command_set::complete(const std::vector<std::string>& words) const {
  place reached(program_);
  for (std::size_t index = 0; index + 1 < words.size(); ++index) reached.take(words[index]);
  const CLI::App* at = reached.command();
  if (const CLI::Option* open = reached.open())
    return {{}, names_of(open->get_lnames().empty() ? "" : "--" + open->get_lnames().front())};
  completion out;
  if (!words.empty() && words.back().starts_with('-')) {
    for (const CLI::App* app = at; app; app = app->get_parent()) {
      for (const CLI::Option* each : app->get_options()) {
        if (each->get_group().empty()) continue;
        for (const std::string& name : each->get_lnames()) out.words.push_back("--" + name);
      }
    }
    return out;
  }
  for (const CLI::App* each : at->get_subcommands(nullptr)) {
    if (!each->get_group().empty()) out.words.push_back(each->get_name());
  }
  if (const CLI::Option* next = reached.argument()) out.names = names_of(next->get_name(true));
  return out;
}

}  // namespace kafka::cli
