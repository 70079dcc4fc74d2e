// SPDX-License-Identifier: Apache-2.0
// Functions that the application, or a library that it uses, adds to what a client does.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <librdkafka/rdkafka.h>

namespace kafka::rdkafka {

/// In the order in which they were added, which is the one of their calls.
template <class Function>
class interceptors {
 public:
  struct entry {
    std::string name;
    Function* call;
    void* opaque;
  };

  rd_kafka_resp_err_t add(const char* name, Function* function, void* opaque) {
    const auto is_same = [&](const entry& one) { return one.name == name && one.call == function; };
    if (std::any_of(all_.begin(), all_.end(), is_same)) return RD_KAFKA_RESP_ERR__CONFLICT;
    all_.push_back({name, function, opaque});
    return RD_KAFKA_RESP_ERR_NO_ERROR;
  }
  /// For functions whose last parameter is their opaque pointer. What they return makes no difference.
  template <class... Arguments>
  void call(Arguments... arguments) const {
    for (const entry& one : all_) (void)one.call(arguments..., one.opaque);
  }

  [[nodiscard]] auto begin() const noexcept { return all_.begin(); }
  [[nodiscard]] auto end() const noexcept { return all_.end(); }
  [[nodiscard]] bool empty() const noexcept { return all_.empty(); }

 private:
  std::vector<entry> all_;
};

struct conf_interceptors {
  interceptors<rd_kafka_interceptor_f_on_conf_set_t> on_set;
  interceptors<rd_kafka_interceptor_f_on_conf_dup_t> on_dup;
  interceptors<rd_kafka_interceptor_f_on_conf_destroy_t> on_destroy;
  interceptors<rd_kafka_interceptor_f_on_new_t> on_new;
  /// The properties that on_set took. Copies of the configuration get them, too.
  std::vector<std::pair<std::string, std::string>> taken;
};

/// They are added while the client is made, and never change then.
struct client_interceptors {
  interceptors<rd_kafka_interceptor_f_on_destroy_t> on_destroy;
  interceptors<rd_kafka_interceptor_f_on_send_t> on_send;
  interceptors<rd_kafka_interceptor_f_on_acknowledgement_t> on_acknowledgement;
  interceptors<rd_kafka_interceptor_f_on_consume_t> on_consume;
  interceptors<rd_kafka_interceptor_f_on_commit_t> on_commit;
  interceptors<rd_kafka_interceptor_f_on_request_sent_t> on_request_sent;
  interceptors<rd_kafka_interceptor_f_on_response_received_t> on_response_received;
  interceptors<rd_kafka_interceptor_f_on_broker_state_change_t> on_broker_state_change;
  interceptors<rd_kafka_interceptor_f_on_thread_start_t> on_thread_start;
  interceptors<rd_kafka_interceptor_f_on_thread_exit_t> on_thread_exit;
};

}  // namespace kafka::rdkafka
