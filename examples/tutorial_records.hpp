// SPDX-License-Identifier: Apache-2.0
// The records of the tutorial. Their Avro schemas follow from these structs.
#pragma once

#include <boost/describe/class.hpp>
#include <string>

struct Order {
  std::string item;
};
struct Invoice {
  std::string text;
};
BOOST_DESCRIBE_STRUCT(Order, (), (item))
BOOST_DESCRIBE_STRUCT(Invoice, (), (text))
