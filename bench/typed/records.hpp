// SPDX-License-Identifier: Apache-2.0
// The three records of bench/serdes, as in data.py. Peers.java has the same for Jackson.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <kafka/described.hpp>

namespace shop {

BOOST_DEFINE_ENUM_CLASS(Status, NEW, PAID, SHIPPED)
struct Line {
  std::string sku;
  std::int32_t quantity;
  std::int64_t unit_cents;
};
struct Address {
  std::string street, city, postcode, country;
};
template <class Id, class State, class Time, class Day, class Sum>
struct basic_order {
  Id id;
  std::int64_t customer_id;
  State status;
  Time created_at;
  Day deliver_on;
  std::string currency;
  Sum total;
  std::vector<Line> lines;
  Address shipping;
  std::optional<std::string> note, coupon;
  bool gift;
  double weight_kg;
  std::int32_t priority;
  std::map<std::string, std::string> attributes;

  BOOST_DESCRIBE_CLASS(basic_order, (),
                       (id, customer_id, status, created_at, deliver_on, currency, total, lines, shipping, note, coupon,
                        gift, weight_kg, priority, attributes),
                       (), ())
};
using Order = basic_order<kafka::uuid, Status, std::chrono::sys_time<std::chrono::milliseconds>, std::chrono::sys_days,
                          kafka::decimal>;
/// With the types that Jackson has without modules.
using JsonOrder = basic_order<std::string, std::string, std::int64_t, std::int32_t, double>;

struct Tick {
  std::string symbol;
  std::int64_t time;
  double price;
  std::int32_t size;
  bool is_buy;
};
struct Series {
  std::string sensor;
  std::vector<std::int64_t> times;
  std::vector<double> values;
  std::vector<std::string> labels;
};
BOOST_DESCRIBE_STRUCT(Line, (), (sku, quantity, unit_cents))
BOOST_DESCRIBE_STRUCT(Address, (), (street, city, postcode, country))
BOOST_DESCRIBE_STRUCT(Tick, (), (symbol, time, price, size, is_buy))
BOOST_DESCRIBE_STRUCT(Series, (), (sensor, times, values, labels))

}  // namespace shop
