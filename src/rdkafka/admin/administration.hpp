// SPDX-License-Identifier: Apache-2.0
// What the functions of administration share: their options, and results that come as events.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <kafka/admin_calls.hpp>

#include "client/admin/item_operation.hpp"
#include "client/engine/admin_engine.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/handle/handle.hpp"

struct rd_kafka_AdminOptions_s {
  rd_kafka_admin_op_t call = RD_KAFKA_ADMIN_OP_ANY;
  /// The one that must answer; nothing: each call finds it.
  std::optional<std::int32_t> broker;
  bool wants_operations = false;
  int timeout_ms = 60'000;
  bool validate_only = false;
  bool require_stable = false;
  bool read_committed = false;
  std::vector<kafka::group_state> states;
  std::vector<kafka::group_type> types;
  void* opaque = nullptr;
};

struct rd_kafka_topic_result_s {
  std::string name;
  rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
  std::string text;
};

namespace kafka::rdkafka {

/// Starts an operation. `done` is called on the client's IO thread, or here if that cannot be started. `is_late`: the
/// time was over.
void begin_call(rd_kafka_t& client, std::shared_ptr<client::admin_operation> operation, int timeout_ms,
                const std::function<void(client::completed_call over, bool is_late)>& done);

/// Makes the call, and waits for its result for at most `timeout_ms`; negative: without a limit.
template <class Result>
error ask(rd_kafka_t& client, client::admin_call<Result> call, int timeout_ms, Result& out) {
  const auto over = std::make_shared<client::promised<client::completed_call>>();
  begin_call(client, std::move(call.operation), timeout_ms,
             [over](client::completed_call result, bool) { over->set(std::move(result)); });
  const client::completed_call result = over->get();
  out = client::admin_call<Result>::take(result.result);
  return result.failure;
}

/// Asks any broker for metadata. The result is its response.
[[nodiscard]] client::admin_call<protocol::metadata_response> metadata_call(protocol::metadata_request request);

/// The request of an operation, if it is a remote call of this type.
template <class Request>
[[nodiscard]] Request* request_in(client::admin_operation::addressed& sent) {
  auto* const remote = get_if<client::remote_request>(&sent.what.request);
  auto* const call = remote ? client::as_call_of<Request>(remote->call.get()) : nullptr;
  return call ? &call->request : nullptr;
}

/// What a client may do with a resource (KIP-430).
class authorized_operations {
 public:
  /// INT32_MIN: the broker was not asked.
  explicit authorized_operations(std::int32_t bits = INT32_MIN) : is_known_(bits != INT32_MIN) {
    for (unsigned one = RD_KAFKA_ACL_OPERATION_READ; one < RD_KAFKA_ACL_OPERATION__CNT; ++one) {
      if ((static_cast<unsigned>(bits) >> one & 1U) != 0) all_[count_++] = static_cast<rd_kafka_AclOperation_t>(one);
    }
  }
  [[nodiscard]] const rd_kafka_AclOperation_t* show(std::size_t* count) const noexcept {
    *count = count_;
    return is_known_ ? all_ : nullptr;
  }

 private:
  bool is_known_;
  std::size_t count_ = 0;
  rd_kafka_AclOperation_t all_[RD_KAFKA_ACL_OPERATION__CNT] = {};
};

template <class Item>
[[nodiscard]] bool has_duplicates(const std::vector<Item>& all) {
  return std::set<Item>(all.begin(), all.end()).size() != all.size();
}

/// The result of a call, as an event.
class result_op : public rd_kafka_op_s {
 public:
  result_op(rd_kafka_event_type_t type, void* opaque, rd_kafka_resp_err_t code, std::string text)
      : type_(type), opaque_(opaque), code_(code), text_(std::move(text)) {}

  [[nodiscard]] rd_kafka_event_type_t type() const noexcept override { return type_; }
  [[nodiscard]] rd_kafka_resp_err_t error_code() const noexcept override { return code_; }
  [[nodiscard]] const char* text() const noexcept override { return text_.c_str(); }
  [[nodiscard]] void* opaque() const noexcept override { return opaque_; }

  /// The items of an event, which C functions return as an array of pointers. None after an error.
  template <class Item>
  [[nodiscard]] static const Item** items_of(const rd_kafka_event_t* event, std::size_t* count) {
    auto* const self = static_cast<result_op*>(const_cast<rd_kafka_event_t*>(event));
    *count = self->items_.size();
    return reinterpret_cast<const Item**>(self->items_.data());
  }

 protected:
  std::vector<const void*> items_;

 private:
  rd_kafka_event_type_t type_;
  void* opaque_;
  rd_kafka_resp_err_t code_;
  std::string text_;
};

/// The same, with the items.
template <class Item>
class full_result_op final : public result_op {
 public:
  full_result_op(rd_kafka_event_type_t type, void* opaque, std::vector<Item> items)
      : result_op(type, opaque, RD_KAFKA_RESP_ERR_NO_ERROR, {}), owned_(std::move(items)) {
    items_.reserve(owned_.size());
    for (const Item& one : owned_) items_.push_back(&one);
  }

 private:
  std::vector<Item> owned_;
};

/// A call of the application: where its result goes, and as which event.
class admin_order {
 public:
  admin_order(rd_kafka_t* client, rd_kafka_event_type_t type, const rd_kafka_AdminOptions_t* options,
              const rd_kafka_queue_t* queue);

  [[nodiscard]] const rd_kafka_AdminOptions_t& options() const noexcept { return options_; }
  /// The call goes where it belongs, whatever the options say.
  void ignore_broker() noexcept { options_.broker.reset(); }
  void refuse(const std::string& why, rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR__INVALID_ARG) const {
    to_->push(std::make_unique<result_op>(type_, options_.opaque, code, why));
  }
  template <class Item>
  void finish(std::vector<Item> items) const {
    to_->push(std::make_unique<full_result_op<Item>>(type_, options_.opaque, std::move(items)));
  }
  /// `then` gets the result on the client's IO thread, unless the call fails as a whole.
  template <class Result, class Then>
  void run(client::admin_call<Result> call, const Then& then) const {
    run(std::move(call.operation),
        [then](const std::shared_ptr<void>& result) { then(client::admin_call<Result>::take(result)); });
  }
  /// The same; `convert` makes the items of the event.
  template <class Result, class Convert>
  void start(client::admin_call<Result> call, const Convert& convert) const {
    run(std::move(call), [order = *this, convert](const Result& result) { order.finish(convert(result)); });
  }

 private:
  void run(std::shared_ptr<client::admin_operation> operation,
           const std::function<void(const std::shared_ptr<void>&)>& then) const;
  void send(std::shared_ptr<client::admin_operation> operation, int timeout_ms,
            const std::function<void(const std::shared_ptr<void>&)>& then) const;

  rd_kafka_t* client_;
  rd_kafka_event_type_t type_;
  rd_kafka_AdminOptions_t options_;
  queue_ptr to_;
};

/// An error that C programs look at, but do not own. Null: no error.
class kept_error {
 public:
  kept_error() = default;
  kept_error(const error& why) : why_(new_error(why)) {}
  [[nodiscard]] const rd_kafka_error_t* get() const noexcept { return why_.get(); }

 private:
  std::shared_ptr<const rd_kafka_error_t> why_;
};

template <class Item>
const Item** show(const std::vector<const Item*>& from, size_t* count) {
  *count = from.size();
  return const_cast<const Item**>(from.data());
}

/// What `convert` makes of each object in an array.
template <class Value, class Item, class Convert = std::identity>
[[nodiscard]] std::vector<Value> copy_all(Item** items, std::size_t count, Convert convert = {}) {
  std::vector<Value> out;
  out.reserve(count);
  for (std::size_t index = 0; index < count; ++index) out.push_back(std::invoke(convert, *items[index]));
  return out;
}

/// For functions that end an array of objects.
template <class Item>
void delete_all(Item** items, std::size_t count) {
  for (std::size_t index = 0; index < count; ++index) delete items[index];
}

}  // namespace kafka::rdkafka
