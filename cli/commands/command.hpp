// SPDX-License-Identifier: Apache-2.0
// How a command of kafka-cli declares its name, options, help and work. Keeps the parser, CLI11, out of its file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "cli/session/cluster_options.hpp"
#include "cli/session/interrupts.hpp"
#include "cli/session/live_view.hpp"
#include "cli/text/output.hpp"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace kafka::cli {

/// What a running command uses. Commands throw kafka::error, usage_error, std::system_error and closed_pipe.
struct context {
  output& out;
  interrupts& interrupted;
  /// The command's words, such as `topics list`.
  std::string command = {};
};

/// Rules for an option that was declared.
class option {
 public:
  explicit option(CLI::Option& of) : of_(&of) {}

  const option& required() const;
  /// A whole number in decimal digits, of at least `least`.
  const option& whole_from(std::int64_t least) const;
  /// The same without a lower limit.
  const option& whole() const;
  template <class Number>
  const option& between(Number least, Number most) const;
  const option& one_of(std::initializer_list<const char*> words) const;
  /// Accepts upper and lower case. The value becomes the word as it is written here.
  const option& one_of_any_case(std::initializer_list<const char*> words) const;
  /// One argument may hold several values, separated by `delimiter`.
  const option& split_at(char delimiter) const;
  const option& excludes(const option& other) const;
  /// The heading under which --help lists it.
  const option& under(const char* heading) const;
  /// For the words of other tools: understood, but in no list.
  const option& hidden() const { return under(""); }

 private:
  CLI::Option* of_;
};

/// The client that a command creates in addition to an admin client. -X accepts the properties of both.
enum class client_kind : std::uint8_t { admin, producer, consumer, both };

using command_work = std::function<void(context&)>;

/// The values that the options of a command are parsed into. Copies refer to the same. There are fifty such types, and
/// a std::shared_ptr of each would take seconds to compile.
template <class Options>
class shared_options {
 public:
  shared_options() : owner_(static_cast<void*>(new Options()), &destroy) {}

  Options* operator->() const noexcept { return static_cast<Options*>(owner_.get()); }
  Options& operator*() const noexcept { return *operator->(); }
  [[nodiscard]] const std::shared_ptr<void>& owner() const noexcept { return owner_; }

 private:
  static void destroy(void* options) { delete static_cast<Options*>(options); }

  std::shared_ptr<void> owner_;
};

/// What a command has declared.
struct command_parts {
  /// The function that does the work, without the type of its options. `call` knows that type.
  struct any_work {
    void (*function)() = nullptr;
    void (*call)(void (*function)(), const void* options, context& with) = nullptr;
  };

  /// Call it after the command line was parsed. `common` returns the options that all commands share. Throws
  /// usage_error.
  [[nodiscard]] command_work choose(const std::function<cluster_options()>& common) const;

  CLI::App* app = nullptr;
  std::string examples = {};
  any_work work = {};
  std::shared_ptr<void> options = {};
  /// A member of the options, or null.
  cluster_options* cluster = nullptr;
  std::function<void()> finish = {};
  client_kind makes = client_kind::admin;
  /// The command replaces one of Kafka's own tools. Without arguments it prints its help, and usage errors have exit
  /// code 1.
  bool stands_for_tool = false;
};

class command {
 public:
  explicit command(command_parts& of) : of_(&of) {}

  /// `names` is, for example, `-n,--count`, or `TOPIC` for a positional argument. `TOPIC,-t,--topic` is both; --help
  /// lists the argument only. `to` is a text, a number, a list, or an optional text or number. It keeps its value
  /// unless the option is given.
  template <class Value>
  option add(const char* names, Value& to, const char* doc) const;
  option flag(const char* names, bool& to, const char* doc) const;
  /// May be given several times, with one value each time.
  template <class Value>
  option repeatable(const char* names, std::vector<Value>& to, const char* doc) const;

  void stands_for_tool() const { of_->stands_for_tool = true; }
  /// Hides the command from the program's --help.
  void hidden() const;

  /// Makes the command run `work` with `options`. If they have a member `cluster`, it gets the values of -b, -X and the
  /// other shared options. `finish` converts and checks the options after parsing, and may throw usage_error.
  template <class Options, class Finish = std::nullptr_t>
  void runs(void (*work)(const Options&, context&), const shared_options<Options>& options,
            client_kind makes = client_kind::admin, Finish finish = nullptr) const {
    of_->makes = makes;
    of_->options = options.owner();
    of_->work = {.function = reinterpret_cast<void (*)()>(work),
                 .call = [](void (*function)(), const void* read, context& with) {
                   reinterpret_cast<decltype(work)>(function)(*static_cast<const Options*>(read), with);
                 }};
    if constexpr (requires { options->cluster; }) takes_cluster(options->cluster);
    if constexpr (!std::is_null_pointer_v<Finish>)
      of_->finish = [finish = std::move(finish), &read = *options] { finish(read); };
  }

 private:
  /// Also adds to the help how to name a cluster.
  void takes_cluster(cluster_options& to) const;

  command_parts* of_;
};

/// Declares --watch and --interval. Call finish() of the options after parsing.
void declare_watch(const command& of, watch_options& to);

/// What can follow the words of a command line.
struct completion {
  enum class live : std::uint8_t { nothing, topics, groups, profiles };
  std::vector<std::string> words = {};
  /// Names that the cluster has to be asked for.
  live names = live::nothing;
};

/// The commands of the program. Each declares itself; see commands/commands.hpp.
class command_set {
 public:
  explicit command_set(CLI::App& program) : program_(program) {}
  command_set(const command_set&) = delete;
  command_set& operator=(const command_set&) = delete;

  /// Sets the heading under which the program's --help lists the commands that are added next.
  void begin_group(const char* heading) { heading_ = heading; }
  /// Adds the first word of several commands, such as `topics`. Must be called before these commands are added.
  void add_family(const char* word, const char* doc, const char* examples);
  /// `words` are all words of the command, such as `topics list`. The result must not outlive this.
  command add(const std::string& words, const char* doc, const char* examples);

  /// The command on the command line. Null if none was parsed yet, or if it names no command.
  [[nodiscard]] const command_parts* chosen() const;
  [[nodiscard]] const command_parts* find(std::string_view word) const;
  /// Words of a command line that are meant alike, in the form and order that the parser needs: `-topic` becomes
  /// `--topic`, and an argument that is given by its name comes before those that are not.
  [[nodiscard]] std::vector<std::string> arranged(std::vector<std::string> words) const;
  /// What the last of these words, which may be empty or incomplete, can become.
  [[nodiscard]] completion complete(const std::vector<std::string>& words) const;

 private:
  CLI::App& program_;
  const char* heading_ = "Commands";
  std::deque<command_parts> commands_;
};

}  // namespace kafka::cli
