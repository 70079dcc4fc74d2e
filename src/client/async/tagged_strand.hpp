// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/strand.hpp>
#include <cstdint>
#include <memory>
#include <utility>

namespace kafka::client {

/// Says for whom work on a strand runs. Executors may outlive `subject`, so use it only if `owner` is your unique id.
struct strand_tag {
  std::uint64_t owner = 0;
  void* subject = nullptr;
  bool operator==(const strand_tag&) const = default;

  /// The tag of the innermost work that runs on this thread; empty if there is none.
  [[nodiscard]] static strand_tag& current() noexcept {
    thread_local strand_tag running;
    return running;
  }
};

/// What a tagged_strand shares with all that are derived from it.
struct tagged_state {
  boost::asio::strand<boost::asio::any_io_executor> strand;
  std::uint64_t owner;
  /// Set if `strand` keeps its context from running out of work: the same state without that.
  std::shared_ptr<const tagged_state> untracked = {};
  /// The reverse, while anybody has it.
  std::weak_ptr<const tagged_state> tracked = {};

  [[nodiscard]] static std::shared_ptr<const tagged_state> track(const std::shared_ptr<const tagged_state>& of) {
    if (auto known = of->untracked ? of : of->tracked.lock()) return known;
    return std::make_shared<const tagged_state>(
        tagged_state{boost::asio::prefer(of->strand, boost::asio::execution::outstanding_work.tracked), of->owner, of});
  }
};

/// An executor that runs its work on a strand, and sets strand_tag::current() for it. Many coroutines can so share a
/// strand, and a function that one of them calls still knows its caller. Unlike a strand, it fits into an
/// any_io_executor, which would otherwise allocate several times for each operation.
template <bool NeverBlocks = false>
class tagged_strand {
  using blocking = boost::asio::execution::blocking_t;
  using work = boost::asio::execution::outstanding_work_t;

 public:
  tagged_strand(std::shared_ptr<const tagged_state> state, void* subject) noexcept
      : state_(std::move(state)), subject_(subject) {}
  /// The result has no subject, and tracks work. While it exists, the executors that are derived from it do not
  /// allocate.
  tagged_strand(const boost::asio::strand<boost::asio::any_io_executor>& strand, std::uint64_t owner) {
    const auto plain = std::make_shared<tagged_state>(tagged_state{strand, owner});
    state_ = tagged_state::track(plain);
    plain->tracked = state_;
  }

  /// The result tracks no work. It shares the state, which so stays in the processor's cache for any number of
  /// subjects.
  [[nodiscard]] tagged_strand for_subject(void* subject) const noexcept { return {untracked_state(), subject}; }

  template <class Function>
  void execute(Function&& function) const {
    auto tagged = [own = strand_tag{state_->owner, subject_}, call = std::forward<Function>(function)]() mutable {
      struct scope {
        strand_tag outer;
        ~scope() { strand_tag::current() = outer; }
      } const inside{std::exchange(strand_tag::current(), own)};
      std::move(call)();
    };
    if constexpr (NeverBlocks) {
      boost::asio::require(state_->strand, blocking::never).execute(std::move(tagged));
    } else {
      state_->strand.execute(std::move(tagged));
    }
  }
  [[nodiscard]] boost::asio::execution_context& query(boost::asio::execution::context_t what) const noexcept {
    return boost::asio::query(state_->strand, what);
  }
  [[nodiscard]] blocking query(blocking what) const noexcept {
    return NeverBlocks ? blocking::never : boost::asio::query(state_->strand, what);
  }
  [[nodiscard]] work query(work /*what*/) const noexcept {
    return state_->untracked ? work(work::tracked) : work(work::untracked);
  }
  [[nodiscard]] tagged_strand<true> require(blocking::never_t /*what*/) const noexcept {
    return tagged_strand<true>(state_, subject_);
  }
  [[nodiscard]] tagged_strand<false> require(blocking::possibly_t /*what*/) const noexcept {
    return tagged_strand<false>(state_, subject_);
  }
  [[nodiscard]] tagged_strand require(work::tracked_t /*what*/) const {
    return tagged_strand(tagged_state::track(state_), subject_);
  }
  [[nodiscard]] tagged_strand require(work::untracked_t /*what*/) const noexcept {
    return tagged_strand(untracked_state(), subject_);
  }
  bool operator==(const tagged_strand&) const noexcept = default;

 private:
  [[nodiscard]] const std::shared_ptr<const tagged_state>& untracked_state() const noexcept {
    return state_->untracked ? state_->untracked : state_;
  }

  // One more member would not fit into an any_io_executor.
  std::shared_ptr<const tagged_state> state_;
  void* subject_ = nullptr;
};

}  // namespace kafka::client
