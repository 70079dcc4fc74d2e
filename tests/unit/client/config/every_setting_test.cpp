// SPDX-License-Identifier: Apache-2.0
// No name is dropped in silence: in every layout of files, a property that this client knows takes effect, is accepted
// because nothing is to be done, or is refused by name.
#include <cstdlib>

#include "client/config/property_names.hpp"
#include "support/catch.hpp"
#include "unit/client/config/layouts.hpp"

using namespace kafka;

namespace {

/// A value that the row accepts and that is not its default.
template <class Config>
std::string other_value(const client::config_row<Config>& row) {
  const std::string standard = client::member_text(row, Config{}).value_or("");
  for (const client::config_word& word : row.words) {
    Config changed;
    if (!client::set_member(row, changed, word.text) && !client::same_member(row, changed, Config{}))
      return std::string(word.text);
  }
  if (std::holds_alternative<double Config::*>(row.member)) return std::to_string(static_cast<double>(row.min) / 1000);
  if (row.min == row.max) return "x";
  return standard == std::to_string(row.max) || standard == "default"
             ? std::to_string(std::max<std::int64_t>(row.min, 7))
             : std::to_string(std::max<std::int64_t>(row.min, std::atoll(standard.c_str()) + 1));
}

template <class Config, class Owner>
void check_rows_in_layouts() {
  for (const client::config_row<Owner>& row : client::config_rows<Owner>()) {
    if (row.key.empty()) continue;
    const std::string value = other_value(row);
    CHECK(surprises<Config>(row.key, value, outcome::effect) == "");
    for (const client::property_alias& alias : client::property_aliases()) {
      if (alias.key == row.key)
        CHECK(surprises<Config>(alias.name, alias.factor == 1 ? value : "7", outcome::effect) == "");
    }
  }
}

template <class Config>
void check_client() {
  check_rows_in_layouts<Config, Config>();
  check_rows_in_layouts<Config, connection_config>();
  check_rows_in_layouts<Config, security_config>();
  for (const client::memberless_property& each : client::memberless_properties()) {
    // One kind of client has a member for it, or it declares what the file itself needs.
    if (has_property(Config{}, each.name) || each.name == "config.providers") continue;
    std::string name(each.name);
    if (name.ends_with('*')) name.replace(name.size() - 1, 1, "name");
    if (has_property(producer_config{}, name) || has_property(admin_config{}, name)) continue;
    const bool is_producer = std::is_same_v<Config, producer_config>;
    const bool is_consumer = std::is_same_v<Config, consumer_config>;
    const bool is_own = each.client.empty() || (each.client == "producer" ? is_producer : is_consumer);
    CHECK(surprises<Config>(name, "x", is_own && !each.refusal.empty() ? outcome::refused : outcome::nothing) == "");
  }
}

}  // namespace

TEST_CASE("every setting of a producer takes effect in every layout of files") {
  check_client<producer_config>();
}

TEST_CASE("every setting of a consumer takes effect in every layout of files") {
  check_client<consumer_config>();
}

TEST_CASE("every setting of an admin client takes effect in every layout of files") {
  check_client<admin_config>();
}
