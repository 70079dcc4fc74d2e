// SPDX-License-Identifier: Apache-2.0
// HTML from untrusted text. Parameters named `text` are escaped; tags, classes and `markup` are taken as they are.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace kafka::bench::html {

/// Control characters and bytes that are not UTF-8 become `\xNN`.
[[nodiscard]] std::string escaped(std::string_view text);
[[nodiscard]] std::string element(std::string_view tag, std::string_view markup, std::string_view classes = {});
[[nodiscard]] std::string text_element(std::string_view tag, std::string_view text, std::string_view classes = {});

/// The class for a colour of the palette.
[[nodiscard]] std::string colour(std::size_t index);

struct cell {
  std::string text = {};
  std::string classes = {};
};
using row = std::vector<cell>;

/// Scrolls sideways if it is too wide. `heading` may be empty.
[[nodiscard]] std::string table(const row& heading, const std::vector<row>& rows, std::string_view classes = {});
/// A box with a title and an explanation, which may be empty.
[[nodiscard]] std::string card(std::string_view title_text, std::string_view note_text, std::string_view markup);

}  // namespace kafka::bench::html
