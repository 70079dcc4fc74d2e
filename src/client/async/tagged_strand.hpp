// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/strand.hpp>
#include <cstdint>
#include <utility>

namespace kafka::client {

/// An executor that runs its work on a strand, and lets that work find out for whom it runs. Many coroutines can so
/// share a strand, and a function that one of them calls still knows its caller.
class tagged_strand {
 public:
  using strand = boost::asio::strand<boost::asio::any_io_executor>;
  /// Copies of the executor may outlive `subject`, so use that only if `owner` is your own unique id.
  struct tag {
    std::uint64_t owner = 0;
    void* subject = nullptr;
    bool operator==(const tag&) const = default;
  };

  tagged_strand(strand inner, tag of) noexcept : inner_(std::move(inner)), tag_(of) {}

  /// The tag of the innermost work that runs on this thread; empty if there is none.
  [[nodiscard]] static tag& current() noexcept {
    thread_local tag running;
    return running;
  }

  template <class Work>
  void execute(Work&& work) const {
    inner_.execute([own = tag_, call = std::forward<Work>(work)]() mutable {
      struct scope {
        tag outer;
        ~scope() { current() = outer; }
      } const inside{std::exchange(current(), own)};
      std::move(call)();
    });
  }
  template <class Property>
    requires boost::asio::can_query_v<const strand&, Property>
  [[nodiscard]] decltype(auto) query(const Property& property) const noexcept {
    return boost::asio::query(inner_, property);
  }
  template <class Property>
    requires boost::asio::can_require_v<const strand&, Property>
  [[nodiscard]] tagged_strand require(const Property& property) const {
    return {boost::asio::require(inner_, property), tag_};
  }
  template <class Property>
    requires boost::asio::can_prefer_v<const strand&, Property>
  [[nodiscard]] tagged_strand prefer(const Property& property) const {
    return {boost::asio::prefer(inner_, property), tag_};
  }
  bool operator==(const tagged_strand&) const noexcept = default;

 private:
  strand inner_;
  tag tag_;
};

}  // namespace kafka::client
