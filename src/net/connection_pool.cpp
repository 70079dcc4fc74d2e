// SPDX-License-Identifier: Apache-2.0
#include "net/connection_pool.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "net/connection.hpp"
#include "net/resolver.hpp"

namespace kafka::net {

namespace {

/// Idle blocks kept for large responses. Enough for two of the largest responses that a fetch requests by default (50
/// MiB, each in a block of 64 MiB), one being read while the other is used, and for the smaller blocks from which they
/// grew.
constexpr std::size_t retained_bytes_max = 144U << 20U;
/// When this many endpoints are known, all are forgotten, including those of brokers that moved. Only hints are lost.
constexpr std::size_t endpoints_remembered = 1'000;

std::shared_ptr<const connection_options> completed(connection_options options) {
  if (!options.session.buffers) options.session.buffers = std::make_shared<buffer_pool>(retained_bytes_max);
  return std::make_shared<const connection_options>(std::move(options));
}

}  // namespace

class connection_pool::implementation final : public connection_owner {
 public:
  implementation(io::executor_ptr executor, connection_options options, connection_observer& observer)
      : executor_(std::move(executor)),
        options_(completed(std::move(options))),
        observer_(observer),
        names_(executor_, options_->resolve) {}
  implementation(const implementation&) = delete;
  implementation& operator=(const implementation&) = delete;
  ~implementation() {
    for (auto& [id, one] : connections_) one->detach();
    for (const auto& one : overlapping_) one->detach();
  }

  void open(connection_id id, const std::string& host, std::int32_t port, broker_identity meant) {
    const auto [place, is_new] = connections_.try_emplace(id);
    if (!is_new) return;
    place->second =
        std::make_shared<connection>(executor_, options_, remembered(host, port), id, host, port, std::move(meant));
    place->second->open(*this, names_);
  }

  [[nodiscard]] connection* find(connection_id id) const {
    const auto found = connections_.find(id);
    return found == connections_.end() ? nullptr : found->second.get();
  }
  [[nodiscard]] buffer_pool& response_buffers() const noexcept { return *options_->session.buffers; }
  [[nodiscard]] std::size_t size() const noexcept { return connections_.size(); }
  [[nodiscard]] bool is_idle() const noexcept {
    return std::all_of(connections_.begin(), connections_.end(), [](const auto& one) { return one.second->is_idle(); });
  }

  void hold() { holding_ = true; }
  void release() {
    holding_ = false;
    for (std::size_t next = 0; next < held_.size(); ++next) held_[next]->run_held();
    held_.clear();
  }

  bool collect(connection& due) override {
    if (holding_) held_.push_back(due.shared_from_this());
    return holding_;
  }
  void on_event(connection_id id, connection_event& what) override {
    if (std::holds_alternative<event::closed>(what)) {
      if (const auto gone = connections_.extract(id)) gone.mapped()->detach();
    }
    observer_.on_event(id, what);
  }

  void on_overdue(connection& slow, dialer&& next) override {
    if (!observer_.allows_overlap(slow.id())) return;
    overlapping_.emplace_back(std::make_shared<connection>(slow, std::move(next)))->open(*this, names_);
  }
  void on_accepted(connection& first) override {
    const auto found = std::ranges::find(overlapping_, first.shared_from_this());
    if (found != overlapping_.end()) found->swap(connections_.at(first.id()));
    end_overlap(first.id());
  }
  bool replace(connection& ended) override {
    std::shared_ptr<connection>& leading = connections_.at(ended.id());
    const auto next = std::ranges::find_if(overlapping_, [&](const auto& one) { return ended.is_continued_by(*one); });
    if (leading.get() == &ended && next != overlapping_.end()) next->swap(leading);
    if (std::erase(overlapping_, ended.shared_from_this()) != 0) return true;
    end_overlap(ended.id());
    return false;
  }
  void end_overlap(connection_id id) {
    std::erase_if(overlapping_, [id](const auto& one) {
      if (one->id() == id) one->detach();
      return one->id() == id;
    });
  }

 private:
  std::shared_ptr<endpoint_memory> remembered(const std::string& host, std::int32_t port) {
    if (endpoints_.size() >= endpoints_remembered) endpoints_.clear();
    auto& memory = endpoints_[host + ":" + std::to_string(port)];
    if (!memory) memory = std::make_shared<endpoint_memory>();
    return memory;
  }

  io::executor_ptr executor_;
  std::shared_ptr<const connection_options> options_;
  connection_observer& observer_;
  resolver names_;
  std::unordered_map<connection_id, std::shared_ptr<connection>> connections_;
  std::vector<std::shared_ptr<connection>> overlapping_;  // further attempts for connections that no host has accepted
  std::unordered_map<std::string, std::shared_ptr<endpoint_memory>> endpoints_;
  bool holding_ = false;
  std::vector<std::shared_ptr<connection>> held_;
};

connection_pool::connection_pool(io::executor_ptr executor, connection_options options, connection_observer& observer)
    : implementation_(std::make_unique<implementation>(std::move(executor), std::move(options), observer)) {}

connection_pool::~connection_pool() = default;

void connection_pool::hold() {
  implementation_->hold();
}

void connection_pool::release() {
  implementation_->release();
}

void connection_pool::open(connection_id connection, std::string host, std::int32_t port, broker_identity meant) {
  implementation_->open(connection, host, port, std::move(meant));
}

void connection_pool::send(connection_id connection, request what) {
  if (auto* found = implementation_->find(connection)) found->send(std::move(what));
}

bool connection_pool::take_back(connection_id connection, request_id id) {
  auto* const found = implementation_->find(connection);
  return found && found->take_back(id);
}

void connection_pool::postpone(connection_id connection, std::chrono::milliseconds by) {
  if (auto* found = implementation_->find(connection)) found->postpone(by);
}

void connection_pool::close(connection_id connection, const error& why) {
  implementation_->end_overlap(connection);
  if (auto* found = implementation_->find(connection)) found->close(why);
}

bool connection_pool::is_idle() const noexcept {
  return implementation_->is_idle();
}

buffer_pool& connection_pool::response_buffers() const noexcept {
  return implementation_->response_buffers();
}

std::size_t connection_pool::size() const noexcept {
  return implementation_->size();
}

}  // namespace kafka::net
