// SPDX-License-Identifier: Apache-2.0
// The functions that add interceptors to a configuration or a client.
#include "rdkafka/config/interceptors.hpp"
#include "rdkafka/handle/handle.hpp"

rd_kafka_resp_err_t rd_kafka_conf_interceptor_add_on_conf_set(rd_kafka_conf_t* conf, const char* name,
                                                              rd_kafka_interceptor_f_on_conf_set_t* call,
                                                              void* opaque) {
  return conf->interceptors.on_set.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_conf_interceptor_add_on_conf_dup(rd_kafka_conf_t* conf, const char* name,
                                                              rd_kafka_interceptor_f_on_conf_dup_t* call,
                                                              void* opaque) {
  return conf->interceptors.on_dup.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_conf_interceptor_add_on_conf_destroy(rd_kafka_conf_t* conf, const char* name,
                                                                  rd_kafka_interceptor_f_on_conf_destroy_t* call,
                                                                  void* opaque) {
  return conf->interceptors.on_destroy.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_conf_interceptor_add_on_new(rd_kafka_conf_t* conf, const char* name,
                                                         rd_kafka_interceptor_f_on_new_t* call, void* opaque) {
  return conf->interceptors.on_new.add(name, call, opaque);
}

rd_kafka_resp_err_t rd_kafka_interceptor_add_on_destroy(rd_kafka_t* client, const char* name,
                                                        rd_kafka_interceptor_f_on_destroy_t* call, void* opaque) {
  return client->interceptors.on_destroy.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_interceptor_add_on_send(rd_kafka_t* client, const char* name,
                                                     rd_kafka_interceptor_f_on_send_t* call, void* opaque) {
  return client->interceptors.on_send.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_interceptor_add_on_acknowledgement(rd_kafka_t* client, const char* name,
                                                                rd_kafka_interceptor_f_on_acknowledgement_t* call,
                                                                void* opaque) {
  return client->interceptors.on_acknowledgement.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_interceptor_add_on_consume(rd_kafka_t* client, const char* name,
                                                        rd_kafka_interceptor_f_on_consume_t* call, void* opaque) {
  return client->interceptors.on_consume.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_interceptor_add_on_commit(rd_kafka_t* client, const char* name,
                                                       rd_kafka_interceptor_f_on_commit_t* call, void* opaque) {
  return client->interceptors.on_commit.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_interceptor_add_on_thread_start(rd_kafka_t* client, const char* name,
                                                             rd_kafka_interceptor_f_on_thread_start_t* call,
                                                             void* opaque) {
  return client->interceptors.on_thread_start.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_interceptor_add_on_thread_exit(rd_kafka_t* client, const char* name,
                                                            rd_kafka_interceptor_f_on_thread_exit_t* call,
                                                            void* opaque) {
  return client->interceptors.on_thread_exit.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_interceptor_add_on_request_sent(rd_kafka_t* client, const char* name,
                                                             rd_kafka_interceptor_f_on_request_sent_t* call,
                                                             void* opaque) {
  return client->interceptors.on_request_sent.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_interceptor_add_on_response_received(rd_kafka_t* client, const char* name,
                                                                  rd_kafka_interceptor_f_on_response_received_t* call,
                                                                  void* opaque) {
  return client->interceptors.on_response_received.add(name, call, opaque);
}
rd_kafka_resp_err_t rd_kafka_interceptor_add_on_broker_state_change(
    rd_kafka_t* client, const char* name, rd_kafka_interceptor_f_on_broker_state_change_t* call, void* opaque) {
  return client->interceptors.on_broker_state_change.add(name, call, opaque);
}
