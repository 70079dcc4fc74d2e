// SPDX-License-Identifier: Apache-2.0
#include "cli/text/records/record_filter.hpp"

#include <algorithm>
#include <stdexcept>

#include "cli/text/usage_error.hpp"

namespace kafka::cli {

void record_filter::add(part of, const std::string& expression, std::string_view option) {
  try {
    conditions_.push_back({of, extended_regex(expression)});
  } catch (const std::invalid_argument& why) {
    throw usage_error(std::string(option) + ": \"" + expression +
                      "\" is not a valid regular expression: " + why.what());
  }
}

bool record_filter::passes(const shown_record& record) const {
  return std::all_of(conditions_.begin(), conditions_.end(), [&](const auto& one) { return matches(one, record); });
}

bool record_filter::matches(const condition& one, const shown_record& record) {
  const auto finds = [&](bytes_view in) { return !in.is_null() && one.expression.finds(in.view()); };
  switch (one.of) {
    case part::content:
      return finds(record.value) || finds(record.key);
    case part::key:
      return finds(record.key);
    case part::header:
      break;
  }
  for (const header& each : record.headers) {
    const std::string text = std::string(each.key) + "=" + each.value.str();
    if (one.expression.finds(text)) return true;
  }
  return false;
}

}  // namespace kafka::cli
