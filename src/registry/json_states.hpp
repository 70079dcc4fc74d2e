// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <tuple>

#include <kafka/serde_core.hpp>

#include "registry/bounded_cache.hpp"

namespace kafka::registry {

/// What a client's to_json has learned, for the keys and the values of each topic. Topics are kept apart, because their
/// subjects choose among schema contexts. Thread-safe.
template <class State>
class json_states {
 public:
  /// For a new topic, calls `make(serde_config)`, which returns a shared_ptr to its state.
  template <class Make>
  [[nodiscard]] std::shared_ptr<State> of(std::string_view topic, bool is_key, const Make& make) {
    const std::lock_guard lock(mutex_);
    if (const std::shared_ptr<State>* const known = states_.find(std::tuple(topic, is_key))) return *known;
    std::shared_ptr<State> made = make(serde_config{.topic = std::string(topic), .is_key = is_key});
    states_.put({std::string(topic), is_key}, made, state_bytes);
    return made;
  }

 private:
  /// An estimate for a state with a small schema. What is dropped is compiled again from the client's cache.
  static constexpr std::size_t state_bytes = std::size_t{16} << 10U;
  static constexpr std::size_t states_max = 4000;

  std::mutex mutex_;
  bounded_cache<std::tuple<std::string, bool>, std::shared_ptr<State>> states_{states_max * state_bytes};
};

}  // namespace kafka::registry
