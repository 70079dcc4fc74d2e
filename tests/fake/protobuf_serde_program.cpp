// SPDX-License-Identifier: Apache-2.0
// Calls protobuf_serde for each line of standard input, and prints the result or the error. All bytes are hexadecimal.
// Usage: protobuf_serde_program URL TYPE read [SUBJECT]    a line is a value, and optionally a space and its id header
//        protobuf_serde_program URL TYPE find|register SUBJECT                                     a line is a payload
//        protobuf_serde_program URL TYPE threads SUBJECT    a line is a payload, which its own thread writes and reads
//        protobuf_serde_program URL TYPE async TOPIC        the same on one thread, with the latest version
#include <boost/asio/io_context.hpp>
#include <future>
#include <iostream>
#include <latch>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <kafka/async_serde.hpp>
#include <kafka/protobuf_serde.hpp>

#include "store.pb.h"

namespace {

std::string bytes_of(const std::string& hex) {
  std::string out;
  for (std::size_t at = 0; at < hex.size(); at += 2)
    out += static_cast<char>(std::stoi(hex.substr(at, 2), nullptr, 16));
  return out;
}

std::string hex_of(const std::string& bytes) {
  std::string out;
  for (const char byte : bytes) {
    for (const unsigned shift : {4U, 0U}) out += "0123456789abcdef"[static_cast<unsigned>(byte) >> shift & 15U];
  }
  return out;
}

template <class T>
std::string read_line(kafka::registry::protobuf_serde<T>& serde, const std::string& line) {
  if (line == "null") return serde.deserialize(nullptr, std::nullopt).SerializeAsString();
  const std::size_t space = line.find(' ');
  const std::string data = bytes_of(line.substr(0, space));
  if (space == std::string::npos) return serde.deserialize(data, std::nullopt).SerializeAsString();
  const std::string header = bytes_of(line.substr(space + 1));
  return serde.deserialize(data, kafka::bytes_view(header)).SerializeAsString();
}

/// Prints each different result of a thread: the value that it wrote, a space, and the payload that it read from that.
template <class T>
void convert_in_threads(kafka::registry::protobuf_serde<T>& serde) {
  std::vector<std::string> lines;
  for (std::string line; std::getline(std::cin, line);) lines.push_back(line);
  std::latch start(std::ssize(lines));
  const auto convert = [&](const std::string& line) {
    start.arrive_and_wait();
    T message;
    std::set<std::string> results;
    for (int round = 0; round < 200 && message.ParseFromString(bytes_of(line)); ++round) {
      const std::string value = hex_of(serde.serialize(message));
      results.insert(value + ' ' + hex_of(read_line(serde, value)));
    }
    return results;
  };
  std::vector<std::future<std::set<std::string>>> threads;
  threads.reserve(lines.size());
  for (const std::string& line : lines) threads.push_back(std::async(std::launch::async, convert, line));
  for (auto& thread : threads) {
    for (const std::string& result : thread.get()) std::cout << result << '\n';
  }
}

void convert_asynchronously(const std::string& url, const std::string& topic) {
  using boost::system::error_code;
  using typed::store::Order;
  boost::asio::io_context context;
  kafka::registry::async_client schemas(context.get_executor(), {.url = url});
  const kafka::registry::async_protobuf_serde<Order> serde(schemas, {.topic = topic, .use_latest = true});
  Order message;
  for (std::string line; std::getline(std::cin, line) && message.ParseFromString(bytes_of(line)); message.Clear()) {
    serde.async_serialize(message, [&](error_code, const std::string& value) {
      serde.async_deserialize(value, std::nullopt, [value](error_code, const Order& read) {
        std::cout << hex_of(value) << ' ' << hex_of(read.SerializeAsString()) << '\n';
      });
    });
  }
  context.run();
}

template <class T>
void convert_lines(const std::vector<std::string>& words) {
  if (words[2] == "async") return convert_asynchronously(words[0], words[3]);
  kafka::registry::client schemas({.url = words[0]});
  kafka::registry::protobuf_serde<T> serde(schemas, {words.size() > 3 ? words[3] : "", words[2] == "register"});
  if (words[2] == "threads") return convert_in_threads(serde);
  for (std::string line; std::getline(std::cin, line);) {
    try {
      T message;
      if (words[2] == "read") {
        std::cout << hex_of(read_line(serde, line)) << '\n';
      } else if (message.ParsePartialFromString(bytes_of(line))) {
        std::cout << hex_of(serde.serialize(message)) << '\n';
      }
    } catch (const kafka::error& failure) {
      std::cout << failure.name() << ": " << failure.cause() << '\n';
    }
  }
}

}  // namespace

int main(int argc, char** argv) try {
  const std::vector<std::string> words(argv + 1, argv + argc);
  if (words.size() < 3) return 2;
  if (words[1] == "Order") convert_lines<typed::store::Order>(words);
  if (words[1] == "Order.Line") convert_lines<typed::store::Order::Line>(words);
  if (words[1] == "Refund") convert_lines<typed::store::Refund>(words);
  if (words[1] == "Unit") convert_lines<common::Unit>(words);
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
