// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include <CLI/CLI.hpp>
#include <kafka/config.hpp>

#include "bench/program/single/cluster_choice.hpp"

namespace kafka::bench {

inline constexpr const char* payload_help =
    "Content of the values: random, json, or the name of a file to split into values";

/// The command line options that both producer benchmarks share. Unset: the properties file decides, or the default.
struct producer_options {
  cluster_choice cluster{};
  std::string topic{};
  std::uint64_t records = 0;
  std::uint64_t warm_up = 0;
  std::size_t size = 100;
  std::string payload = "json";
  std::string acks{};
  std::string compression{};
  std::string idempotence{};
  std::optional<double> linger_ms{};
  std::optional<std::size_t> batch_bytes{};
  std::optional<double> timeout_seconds{};
  bool first_ack = false;
  bool json = false;
};

/// Adds a command line option for each member. The values in `options` are the defaults.
void add_options(CLI::App& app, producer_options& options);

/// Throws cli::usage_error or kafka::error (invalid_config) for a property that does not exist or is out of range.
[[nodiscard]] producer_config make_config(const producer_options& options, producer_config defaults = {});

}  // namespace kafka::bench
