// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_options.hpp"

#include <algorithm>

#include "cli/commands/commands.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/name_filter.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli::copying {
namespace {

constexpr const char* copy_examples =
    "Examples:\n"
    "  kafka-cli copy orders --to-topic orders-2  within a cluster\n"
    "  kafka-cli copy orders --to-profile production --groups billing --cut-over\n"
    "  kafka-cli copy orders --to-topic recent -o -24h --dry-run\n"
    "  kafka-cli copy returns --to-topic orders --append  add to existing records\n"
    "  kafka-cli copy --pattern 'ord.*' --to-profile production --status\n"
    "Copies committed records with their bytes, headers, timestamps and partitions, and creates a missing target. If "
    "you run the command again, it continues where it stopped. Read the target with isolation.level=read_committed.\n"
    "Columns: topic, target, partition, the source offsets from and to, the records read and written, and the total "
    "of all runs. With --status: topic, target, state, lag and total.\n";

/// The options that select the target cluster. Unlike in cluster_options, an empty value differs from a missing option.
struct target_words {
  std::optional<std::string> brokers;
  std::optional<std::string> file;
  std::optional<std::string> profile;
  std::vector<std::string> properties;
};

cluster_options own_target(const cluster_options& source, const target_words& given) {
  if ((given.brokers && with_ports(*given.brokers).empty()) || given.file == "" || given.profile == "")
    throw usage_error("--to-brokers, --to-config-file and --to-profile must not be empty");
  cluster_options target{.brokers = given.brokers.value_or(""),
                         .properties = given.properties,
                         .properties_file = given.file.value_or(""),
                         .timeout = source.timeout,
                         .log_level = source.log_level,
                         .default_brokers = ",",  // an empty list, so that the local broker is not the default
                         .timeout_given = source.timeout_given,
                         .profile = given.profile.value_or(""),
                         .texts = source.texts};
  try {
    check_properties(target, true, true);
    if (make_producer_config(target).bootstrap_servers.empty())
      throw usage_error("its properties have no bootstrap.servers; use --to-brokers");
  } catch (const usage_error& wrong) {
    throw usage_error(std::string("target cluster: ") + wrong.what());
  }
  return target;
}

bool is_reversed(const reading_range& range) {
  const bool has_offsets =
      range.from.what == starting_point::kind::absolute && range.until.what == range_end::kind::absolute;
  const bool has_times =
      range.from.what == starting_point::kind::timestamp && range.until.what == range_end::kind::timestamp;
  return (has_offsets || has_times) && range.until.value < range.from.value;
}

void finish_copy(copy_options& options, const target_words& given) {
  if (options.topics.empty() == !options.pattern) throw usage_error("copy requires either topics or --pattern");
  (void)name_filter("--pattern", options.pattern);  // throws if the pattern is not a valid regular expression
  if (options.target_topic && options.topics.size() != 1) throw usage_error("--to-topic requires exactly one topic");
  if (std::ranges::count(options.groups, std::string()) > 0) throw usage_error("--groups: a name is empty");
  options.follows = options.follows || options.follows_new;
  options.range = parse_reading_range(options.range_text, wall_clock_now());
  if (options.follows && options.range.until != range_end{})
    throw usage_error("--follow cannot be used with a range that has an end");
  if (options.cuts_over && (options.follows || options.shows_status || options.appends || !options.partitions.empty() ||
                            options.range.until != range_end{}))
    throw usage_error("--cut-over cannot be used with --follow, --status, --append, -p or a range that has an end");
  if (is_reversed(options.range))
    throw usage_error("--from: the range " + options.range_text + " ends before it begins");
  if (options.follows_new && !options.pattern) throw usage_error("--follow-new requires --pattern");
  if (options.watch.watch && !options.shows_status) throw usage_error("--watch requires --status");
  options.watch.finish();

  options.has_own_target = given.brokers || given.file || given.profile || !given.properties.empty();
  if (options.has_own_target) {
    check_properties(options.cluster, false, true);
  } else if (!options.target_topic) {
    throw usage_error("copy requires a target: --to-topic, --to-brokers, --to-config-file or --to-profile");
  } else if (options.target_registry.url) {
    throw usage_error("--to-registry requires --to-brokers, --to-config-file or --to-profile");
  }
  options.target = options.has_own_target ? own_target(options.cluster, given) : options.cluster;
}

void declare_source(const command& copy, copy_options& options) {
  copy.add("TOPIC,-t,--topic", options.topics, "Topic names");
  copy.add("--pattern", options.pattern, "Copy all topics whose full name matches this regular expression");
  copy.repeatable("-p,--partition", options.partitions, "Copy only these partitions, such as 0,2 (default: all)")
      .split_at(',')
      .whole_from(0);
  copy.add("-o,--from,--offset", options.range_text,
           "The start or the range in each partition, as for consume, such as 5:9 or -48h:-24h (default: oldest)");
  copy.flag("--follow", options.follows, "Keep copying new records and partitions until interrupted");
  copy.flag("--follow-new", options.follows_new,
            "Like --follow, and also copy topics that match --pattern and are created later");
  copy.add("--rate", options.rate, "Copy at most this many records per second").between(1e-3, 1e9);
  copy.add("--registry", options.source_registry.url,
           "URL of the source's schema registry, for comparing schema IDs (default: schema.registry.url)");
}

void declare_target(const command& copy, copy_options& options, target_words& given) {
  constexpr const char* heading = "Target options";
  copy.add("--to-topic", options.target_topic, "Name of the target (default: that of the source)").under(heading);
  copy.add("--to-brokers", given.brokers,
           "Like -b, for the target cluster. With this or one of the next three options, none of the source's "
           "properties and credentials apply to the target.")
      .under(heading);
  const option file = copy.add("--to-config-file", given.file, "Like -F, for the target cluster").under(heading);
  copy.add("--to-profile", given.profile, "Like -c, for the target cluster").excludes(file).under(heading);
  copy.repeatable("--to-property", given.properties, "Like -X, for the target cluster").under(heading);
  copy.add("--to-registry", options.target_registry.url, "Like --registry, for the target cluster").under(heading);
  copy.add("-r,--replication-factor", options.replication_factor,
           "Number of replicas of a target that is created (default: that of the source)")
      .whole_from(1)
      .under(heading);
  copy.add("-z,--compression", options.codec,
           "Compression: none, gzip, snappy, lz4 or zstd (default: that of the source)")
      .one_of({"none", "gzip", "snappy", "lz4", "zstd"})
      .under(heading);
  copy.add("--progress-topic", options.progress_topic,
           "The compacted topic in the target cluster that stores the progress (default: _kafka-cli-copy). "
           "Transactional IDs begin with its name.")
      .under(heading);
  copy.flag("--no-transactions", options.without_transactions,
            "Write without transactions, so that the target has no markers and no aborted records. A run after a "
            "failure compares the end of the target with the source, and warns if it may repeat records.")
      .under(heading);
}

}  // namespace

}  // namespace kafka::cli::copying

void kafka::cli::declare_copy(command_set& program) {
  const shared_options<copying::copy_options> options;
  const shared_options<copying::target_words> given;
  const command copy =
      program.add("copy", "Copy topics and group offsets, also to another cluster", copying::copy_examples);
  copying::declare_source(copy, *options);
  const option groups = copy.repeatable("-g,--group,--groups", options->groups,
                                        "Translate the offsets of these groups, such as billing,audit, and commit them "
                                        "for the target. The groups must have no members.")
                            .split_at(',');
  copy.flag("--cut-over", options->cuts_over,
            "Copy the last records and move the groups. Exit with 0 only if the application can start on the target.");
  copy.flag("--append", options->appends, "Accept a target that has other records").excludes(groups);
  copy.flag("--force", options->forces,
            "Copy although records or groups may be missing, changed, rejected or misread in the target");
  copy.flag("--dry-run", options->dry_run, "Show the plan and its problems, and change nothing");
  copy.flag("--status", options->shows_status, "Show the state and the lag of each topic, and change nothing");
  declare_watch(copy, options->watch);
  copy.flag("--json", options->json, "Print one JSON object per partition, or with --status per topic");
  copying::declare_target(copy, *options, *given);
  copy.runs(copying::copy_topics, options, client_kind::both,
            [given](copying::copy_options& read) { copying::finish_copy(read, *given); });
}
