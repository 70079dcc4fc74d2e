// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "cli/commands/copy/copy_cluster.hpp"
#include "cli/commands/copy/progress_page.hpp"

namespace kafka::cli::copying {

/// Reads the topic in which all copies to a cluster store their pages. Unlike a group's offsets, it never expires.
class progress_topic {
 public:
  using last_pages = std::map<std::int32_t, progress_page>;
  using page_visitor = std::function<void(std::string_view copy, const progress_page& page)>;

  /// Throws if the topic is unfit, or is missing and cannot be created. `target` must outlive this.
  progress_topic(copy_cluster& target, const std::string& name);

  void create_if_missing();
  /// Selects a copy whose pages are read. Call it before anything is read.
  void watch(const std::string& copy) { copies_[copy]; }

  /// Reads the new pages. Returns false if an open transaction may hide some.
  bool read_available();
  /// Reads the new pages, after the transactions that are open now have ended.
  void read_all();
  [[nodiscard]] const last_pages& pages_of(const std::string& copy) const { return copies_.at(copy).pages; }
  /// When the last of them was written.
  [[nodiscard]] timestamp_ms written_at(const std::string& copy) const { return copies_.at(copy).written_at; }

  /// Reads all pages again, including versions that compaction has not removed yet.
  void for_each_page(const page_visitor& visit);

 private:
  struct stored_copy {
    last_pages pages;
    timestamp_ms written_at = 0;
  };

  void create(bool validate_only);
  [[nodiscard]] offset_span log(copy_cluster::up_to end);
  [[nodiscard]] offset_span settled_log();
  void read_new(offset_span span);
  void read(offset_span span, const page_visitor& visit);

  copy_cluster& target_;
  const topic_partition place_;
  bool exists_ = false;
  std::int64_t position_ = 0;
  std::map<std::string, stored_copy, std::less<>> copies_;
};

}  // namespace kafka::cli::copying
