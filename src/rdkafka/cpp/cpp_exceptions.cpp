// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_exceptions.hpp"

#include <string>

#include <librdkafka/rdkafkacpp.h>

namespace kafka::rdkafka::cpp {

namespace {

/// pthread_cancel unwinds with a foreign exception, which has no exception_ptr and must not be stopped.
void pass_cancellation() {
  if (!std::current_exception()) throw;
}

}  // namespace

void serving_call::take_exception(rd_kafka_t* client, const char* callback) {
  pass_cancellation();
  if (!innermost || innermost->thrown_) return log_exception(client, callback);
  innermost->thrown_ = std::current_exception();
  rd_kafka_yield(client);
}

void log_exception(const rd_kafka_t* client, const char* callback) {
  pass_cancellation();
  std::string line = std::string(callback) + " threw an exception";
  try {
    throw;
  } catch (const std::exception& thrown) {
    line.append(": ").append(thrown.what());
  } catch (...) {
    line.append(" that is no std::exception");
  }
  rd_kafka_log_print(client, RdKafka::Event::EVENT_SEVERITY_ERROR, "CALLBACK", line.c_str());
}

}  // namespace kafka::rdkafka::cpp
