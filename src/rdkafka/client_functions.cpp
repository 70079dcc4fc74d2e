// SPDX-License-Identifier: Apache-2.0
// The functions that make, destroy and describe clients.

#include <cstdlib>
#include <memory>
#include <string>
#include <utility>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/client.hpp"
#include "rdkafka/consume/consumer_role.hpp"
#include "rdkafka/system/cancellation.hpp"
#include "rdkafka/system/system_log.hpp"
#include "system/module.hpp"
#include "system/thread.hpp"

using namespace kafka::rdkafka;

const char* rd_kafka_get_debug_contexts(void) {
  return RD_KAFKA_DEBUG_CONTEXTS;
}

rd_kafka_t* rd_kafka_new(rd_kafka_type_t type, rd_kafka_conf_t* conf, char* text, size_t text_size) {
  kafka::system::keep_module_loaded();
  try {
    const rd_kafka_conf_t standard;
    auto made = std::make_unique<client_instance>(type, conf ? *conf : standard);
    made->start((conf ? *conf : standard).interceptors);
    if (conf) made->conf->interceptors = std::move(conf->interceptors);
    delete conf;
    report(RD_KAFKA_RESP_ERR_NO_ERROR);
    return made.release();
  } catch (const std::exception& wrong) {
    write_text(wrong.what(), text, text_size);
    report(RD_KAFKA_RESP_ERR__INVALID_ARG);
    return nullptr;
  }
}
void rd_kafka_destroy(rd_kafka_t* client) {
  rd_kafka_destroy_flags(client, 0);
}
void rd_kafka_destroy_flags(rd_kafka_t* client, int flags) {
  if (!client || client->origin.is_inherited()) return;
  if (announced_thread::owner == client) {
    client->log(severity::error, "DESTROY",
                "rd_kafka_destroy() was called on one of this client's threads: the client is destroyed after the "
                "callback returns");
    const auto destroy = [=] { rd_kafka_destroy_flags(client, flags | RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE); };
    return kafka::system::thread(destroy).detach();
  }
  if (calling_back::of == client)
    return client->log(severity::error, "DESTROY", "rd_kafka_destroy() inside a callback of this client has no effect");
  if (consumer_of(*client) && (flags & RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE) == 0) (void)consumer_of(*client)->close();
  const deferred_cancellation whole;  // destructors wait for the threads
  client->interceptors.on_destroy.call(client);
  const auto of_conf = client->conf->interceptors.on_destroy;
  delete &client_instance::of(*client);
  of_conf.call();
}

const char* rd_kafka_name(const rd_kafka_t* client) {
  return client->name.c_str();
}
rd_kafka_type_t rd_kafka_type(const rd_kafka_t* client) {
  return client->type;
}
const rd_kafka_conf_t* rd_kafka_conf(rd_kafka_t* client) {
  return client->conf.get();
}
void* rd_kafka_opaque(const rd_kafka_t* client) {
  return client->conf->opaque;
}
rd_kafka_mock_cluster_t* rd_kafka_handle_mock_cluster(const rd_kafka_t* client) {
  return static_cast<const client_instance*>(client)->mock();
}
int rd_kafka_brokers_add(rd_kafka_t* client, const char* addresses) {
  return addresses ? brokers_of(*client).add(addresses) : 0;
}

rd_kafka_resp_err_t rd_kafka_fatal_error(rd_kafka_t* client, char* text, size_t text_size) {
  std::string why;
  const rd_kafka_resp_err_t code = client->fatal_error(&why);
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) write_text(why, text, text_size);
  return code;
}
rd_kafka_resp_err_t rd_kafka_test_fatal_error(rd_kafka_t* client, rd_kafka_resp_err_t code, const char* why) {
  return client->fail(code, std::string("test_fatal_error: ") + why) ? RD_KAFKA_RESP_ERR_NO_ERROR
                                                                     : RD_KAFKA_RESP_ERR__PREV_IN_PROGRESS;
}

int rd_kafka_poll(rd_kafka_t* client, int timeout_ms) {
  return serve(*client, *client->main, timeout_ms);
}
void rd_kafka_yield(rd_kafka_t*) {
  yields = true;
}
int rd_kafka_outq_len(rd_kafka_t* client) {
  return static_cast<int>(client->main->size() + client->background->size() + client->role->waiting());
}
int rd_kafka_wait_destroyed(int timeout_ms) {
  if (client_instance::wait_for_all(until(timeout_ms))) return 0;
  report(RD_KAFKA_RESP_ERR__TIMED_OUT);
  return -1;
}
int rd_kafka_thread_cnt(void) {
  return announced_thread::count();
}

void* rd_kafka_mem_malloc(rd_kafka_t*, size_t size) {
  return std::malloc(size);
}
void* rd_kafka_mem_calloc(rd_kafka_t*, size_t count, size_t size) {
  return std::calloc(count, size);
}
void rd_kafka_mem_free(rd_kafka_t*, void* memory) {
  std::free(memory);
}
