// SPDX-License-Identifier: Apache-2.0
// The guarantees and exceptions of docs/guarantees.md. page_test.py compares the two.
#pragma once

#include <string_view>

namespace kafka::test {

/// Each is named after the anchor of its heading.
namespace guarantee {
constexpr std::string_view one_true_outcome = "one-true-outcome";
constexpr std::string_view written_once_and_in_order = "written-once-and-in-order";
constexpr std::string_view flush_tells = "flush-tells";
constexpr std::string_view all_or_nothing = "all-or-nothing";
constexpr std::string_view at_least_once = "at-least-once";
constexpr std::string_view processed_in_order = "processed-in-order";
constexpr std::string_view no_needless_repeats = "no-needless-repeats";
constexpr std::string_view exactly_once = "exactly-once";
constexpr std::string_view letters_are_the_last_resort = "letters-are-the-last-resort";
constexpr std::string_view stops_take_effect = "stops-take-effect";
constexpr std::string_view commits_follow_processing = "commits-follow-processing";
constexpr std::string_view commits_keep_up = "commits-keep-up";
constexpr std::string_view commits_stay = "commits-stay";
constexpr std::string_view seek_and_pause_apply_at_once = "seek-and-pause-apply-at-once";
constexpr std::string_view partitions_are_independent = "partitions-are-independent";
constexpr std::string_view latest_skips_the_past = "latest-skips-the-past";
constexpr std::string_view latest_misses_nothing_new = "latest-misses-nothing-new";
constexpr std::string_view rejected_logins_are_retried = "rejected-logins-are-retried";
constexpr std::string_view the_end_comes_last = "the-end-comes-last";
constexpr std::string_view moves_are_reported = "moves-are-reported";
constexpr std::string_view stalls_are_real = "stalls-are-real";
}  // namespace guarantee

/// A way that does not keep a guarantee. At least one cell must show that.
struct exception {
  std::string_view guarantee;
  std::string_view way;
  /// The events or modes in which the guarantee may be broken, separated by commas. Empty: all.
  std::string_view only = {};
};

constexpr exception exceptions[] = {
    {guarantee::flush_tells, "async_try_send_detached", "late_flush"},
    {guarantee::no_needless_repeats, "concurrent_processor"},
    {guarantee::commits_follow_processing, "async_poll", "commit_in_callback"},
    {guarantee::latest_misses_nothing_new, "poll_commit", "assign,assign_topics"},
    {guarantee::latest_misses_nothing_new, "send_offsets",
     "write_while_stopped,write_after_crash,crash_at_first_record,topic_before_close,grow_while_stopped,"
     "grow_before_deployment,assign_topics"},
    {guarantee::latest_misses_nothing_new, "rdkafka"},
    {guarantee::latest_misses_nothing_new, "rdkafka_store"},
    {guarantee::moves_are_reported, "rdkafka"},
    {guarantee::moves_are_reported, "rdkafka_store"},
    {guarantee::stalls_are_real, "rdkafka"},
    {guarantee::stalls_are_real, "rdkafka_store"},
};

}  // namespace kafka::test
