// SPDX-License-Identifier: Apache-2.0
// The product of all dimensions is too large to run. These functions choose from it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "guarantees/cell.hpp"

namespace kafka::test {

/// Further cells, with which each variant meets each way, mode, event and variant of another dimension, as far as
/// some cell allows that.
[[nodiscard]] std::vector<cell> pairwise_cells(const std::vector<cell>& usual);

/// `one` with these variants and, unless it is empty, this second event. Nothing if the cell does not allow them.
[[nodiscard]] std::optional<cell> varied_cell(cell one, unsigned changes, std::string_view second_event);

/// One of `cells`, with a random second event if one can follow, and with random variants besides `kept`.
[[nodiscard]] cell drawn_cell(const std::vector<cell>& cells, unsigned kept, std::uint64_t seed);

}  // namespace kafka::test
