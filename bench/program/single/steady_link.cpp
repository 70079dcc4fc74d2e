// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/steady_link.hpp"

#include <array>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "bench/program/single/report.hpp"
#include "bench/program/system/process.hpp"

namespace kafka::bench {
namespace {

constexpr std::string_view ready_line = "ready\n";

std::vector<std::string> with_own_program(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), own_program());
  arguments.emplace_back(child_flag);
  return arguments;
}

std::string with_length(const std::string& text) {
  return std::to_string(text.size()) + '\n' + text;
}

}  // namespace

consumer_process::consumer_process(std::vector<std::string> arguments, const std::map<std::string, std::string>& files)
    : child_(with_own_program(std::move(arguments)), "the consumer's process") {
  for (const auto& [path, text] : files) unsent_ += with_length(path) + with_length(text);
  unsent_ += with_length("");
}

bool consumer_process::exchange(const std::stop_token& stop, bool until_ready) {
  using outcome = cli::child_program::outcome;
  cli::stop_event stopped;
  const std::stop_callback on_stop(stop, [&stopped] { stopped.set(); });
  while (!(until_ready && is_ready_)) {
    std::string_view left = unsent_;
    const outcome result = child_.transfer(left, received_, std::chrono::hours(1), &stopped);
    unsent_.erase(0, unsent_.size() - left.size());
    for (std::size_t end = 0; (end = received_.find('\n')) != std::string::npos; received_.erase(0, end + 1)) {
      const std::string line = received_.substr(0, end + 1);
      if (line == ready_line) {
        is_ready_ = true;
      } else {
        print_now(line);
      }
    }
    if (result == outcome::closed) return false;
    if (result == outcome::stopped) break;
  }
  return true;
}

bool consumer_process::await_ready(const std::stop_token& stop) {
  return exchange(stop, true) && is_ready_;
}

bool consumer_process::forward(const std::stop_token& stop) {
  return exchange(stop, false);
}

int consumer_process::finish(producer_totals totals, const std::stop_token& stop) {
  unsent_ += std::to_string(totals.due) + ' ' + std::to_string(totals.acknowledged) + '\n';
  if (forward(stop)) {
    unsent_ += "stop\n";
    forward({});
  }
  const std::string ending = child_.finish().value_or("did not exit");
  for (const int code : {0, 1, 2}) {
    if (ending == "exited with code " + std::to_string(code)) return code;
  }
  if (stop.stop_requested()) return 1;
  throw std::runtime_error("the consumer's process " + ending);
}

producer_link::producer_link(std::map<std::string, std::string>& files) {
  for (std::string path; !(path = read_text()).empty();) files[path] = read_text();
}

producer_link::~producer_link() {
  destroyed_.set();
}

void producer_link::listen(std::stop_source stop) {
  thread_ = std::jthread([this, source = std::move(stop)]() mutable {
    if (const std::optional<std::string> line = read_line()) {
      producer_totals sent;
      std::istringstream(*line) >> sent.due >> sent.acknowledged;
      {
        const std::lock_guard lock(mutex_);
        totals_ = sent;
      }
      (void)read_line();
    }
    source.request_stop();
  });
}

void producer_link::report_ready() {
  print_now(std::string(ready_line));
}

std::optional<producer_totals> producer_link::totals() const {
  const std::lock_guard lock(mutex_);
  return totals_;
}

bool producer_link::read_more() {
  std::array<char, 4096> piece{};
  try {
    const std::size_t size =
        cli::read_some(cli::input_descriptor, piece.data(), piece.size(), &destroyed_, "standard input").value_or(0);
    input_.append(piece.data(), size);
    return size != 0;
  } catch (const std::system_error&) {
    return false;  // the same as the end of the input: the parent cannot be heard
  }
}

std::optional<std::string> producer_link::read_line() {
  while (input_.find('\n') == std::string::npos) {
    if (!read_more()) return std::nullopt;
  }
  std::string line = input_.substr(0, input_.find('\n'));
  input_.erase(0, line.size() + 1);
  return line;
}

std::string producer_link::read_text() {
  const std::optional<std::string> line = read_line();
  const std::size_t size = line ? std::stoul(*line) : 0;
  while (input_.size() < size && read_more()) continue;
  if (!line || input_.size() < size) throw std::runtime_error("the producer's process has ended");
  std::string text = input_.substr(0, size);
  input_.erase(0, size);
  return text;
}

}  // namespace kafka::bench
