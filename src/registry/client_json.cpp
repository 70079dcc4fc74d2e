// SPDX-License-Identifier: Apache-2.0
// The blocking client's to_json, which is a serde whose type is the text.
#include <kafka/registry.hpp>
#include <kafka/serde_core.hpp>

#include "registry/json_states.hpp"
#include "registry/serde_state.hpp"

namespace kafka::registry {

std::string client::part_to_json(const record_view& record, bool is_key, error& failure, const std::stop_token& stop) {
  if (!json_) {
    failure = {client_errc::closed, "the schema registry client was moved from"};
    return {};
  }
  const auto make = [](const serde_config& settings) {
    return std::make_shared<serde_state>(settings, kafka::client::json_text_format(settings.is_key));
  };
  std::string out;
  kafka::client::serde_core(*this, json_->of(record.topic(), is_key, make)).read(record, &out, failure, stop);
  if (failure) out.clear();
  return out;
}

std::string client::to_json(const record_view& record, error& failure, const std::stop_token& stop) {
  return part_to_json(record, false, failure, stop);
}
std::string client::to_json(const record_view& record, const std::stop_token& stop) {
  error failure;
  std::string out = to_json(record, failure, stop);
  kafka::client::throw_if_set(failure);
  return out;
}

std::string client::key_to_json(const record_view& record, error& failure, const std::stop_token& stop) {
  return part_to_json(record, true, failure, stop);
}
std::string client::key_to_json(const record_view& record, const std::stop_token& stop) {
  error failure;
  std::string out = key_to_json(record, failure, stop);
  kafka::client::throw_if_set(failure);
  return out;
}

}  // namespace kafka::registry
