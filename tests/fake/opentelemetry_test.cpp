// SPDX-License-Identifier: Apache-2.0
// The functions of examples/opentelemetry.cpp, with the OpenTelemetry SDK and the fake cluster.
#include <opentelemetry/exporters/memory/in_memory_span_exporter_factory.h>
#include <opentelemetry/sdk/trace/simple_processor_factory.h>
#include <opentelemetry/sdk/trace/tracer_provider_factory.h>
#include <opentelemetry/trace/provider.h>
#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>

#include "support/catch.hpp"

namespace trace = opentelemetry::trace;

opentelemetry::nostd::shared_ptr<trace::Span> start_span(const kafka::message& record, kafka::header_list* added);
kafka::record_observer trace_send(const kafka::message& record, kafka::header_list& added);

namespace kafka {
namespace {

namespace sdk = opentelemetry::sdk::trace;
namespace memory = opentelemetry::exporter::memory;
using namespace std::chrono_literals;
using stored_headers = decltype(fake_record::headers);

const std::string foreign_trace = "0123456789abcdef0123456789abcdef";
const std::string foreign_span = "00000000000000a7";
const std::string foreign_header = "00-" + foreign_trace + "-" + foreign_span + "-01";

template <class Id>
std::string hex(const Id& id) {
  char digits[2 * Id::kSize];
  id.ToLowerBase16(digits);
  return {digits, sizeof digits};
}

std::string attribute(const sdk::SpanData& span, const std::string& name) {
  return opentelemetry::nostd::get<std::string>(span.GetAttributes().at(name));
}

struct tracing_fixture {
  tracing_fixture() {
    const std::shared_ptr<trace::TracerProvider> provider = sdk::TracerProviderFactory::Create(
        sdk::SimpleSpanProcessorFactory::Create(memory::InMemorySpanExporterFactory::Create(ended)));
    trace::Provider::SetTracerProvider(provider);
    cluster.create_topic("t");
  }
  /// Processes the only record of the topic, and returns all spans that have ended.
  std::vector<std::unique_ptr<sdk::SpanData>> process() const {
    consumer reader({.bootstrap_servers = cluster.bootstrap_servers()});
    reader.assign({{"t", 0, position::oldest()}});
    for (const record_view& one : reader.poll(60s)) {
      start_span({.topic = one.topic(), .headers = one.headers()}, nullptr)->End();
    }
    return ended->GetSpans();
  }

  std::shared_ptr<memory::InMemorySpanData> ended;
  fake_cluster cluster;
  producer writer{{.bootstrap_servers = cluster.bootstrap_servers(), .on_send = trace_send}};
};

TEST_CASE_METHOD(tracing_fixture, "a record that is retried has one trace from the application to the consumer") {
  cluster.control(api_key::produce, [](fake_request& one) { return one.fail(broker_errc::not_enough_replicas); }, 2);
  const auto outer = trace::Provider::GetTracerProvider()->GetTracer("test")->StartSpan("order");
  {
    const trace::Scope active(outer);
    writer.enqueue({.topic = "t"});
  }
  REQUIRE_FALSE(writer.flush());
  const auto spans = process();
  REQUIRE(spans.size() == 2);
  const sdk::SpanData& sent = *spans[0];
  CHECK(sent.GetName() == "send t");
  CHECK(sent.GetSpanKind() == trace::SpanKind::kProducer);
  CHECK(sent.GetStatus() == trace::StatusCode::kUnset);
  CHECK(hex(sent.GetParentSpanId()) == hex(outer->GetContext().span_id()));
  CHECK(attribute(sent, "server.address") == "127.0.0.1");
  CHECK(cluster.records("t", 0).at(0).headers ==
        stored_headers{{"traceparent", "00-" + hex(sent.GetTraceId()) + "-" + hex(sent.GetSpanId()) + "-01"}});
  CHECK(spans[1]->GetName() == "process t");
  CHECK(hex(spans[1]->GetTraceId()) == hex(sent.GetTraceId()));
  CHECK(hex(spans[1]->GetParentSpanId()) == hex(sent.GetSpanId()));
}

TEST_CASE_METHOD(tracing_fixture, "a traceparent that the application has set is sent unchanged") {
  const header own[] = {{"traceparent", foreign_header}};
  writer.send({.topic = "t", .headers = own});
  CHECK(cluster.records("t", 0).at(0).headers == stored_headers{{"traceparent", foreign_header}});
  const auto spans = process();
  REQUIRE(spans.size() == 2);
  for (const auto& span : spans) CHECK(hex(span->GetTraceId()) == foreign_trace);
}

TEST_CASE_METHOD(tracing_fixture, "the span of a failed record has the type of the error") {
  cluster.control(api_key::produce, [](fake_request& one) { return one.fail(broker_errc::invalid_record); });
  CHECK_THROWS_AS(writer.send({.topic = "t"}), error);
  const auto spans = ended->GetSpans();
  REQUIRE(spans.size() == 1);
  CHECK(spans[0]->GetStatus() == trace::StatusCode::kError);
  CHECK(attribute(*spans[0], "error.type") == "INVALID_RECORD");
}

TEST_CASE_METHOD(tracing_fixture, "a record of another client continues the trace of its last traceparent") {
  const stored_headers headers{{"traceparent", "older"}, {"traceparent", foreign_header}, {"tracestate", "vendor=1"}};
  cluster.append("t", 0, {{.headers = headers}});
  const auto spans = process();
  REQUIRE(spans.size() == 1);
  CHECK(hex(spans[0]->GetTraceId()) == foreign_trace);
  CHECK(hex(spans[0]->GetParentSpanId()) == foreign_span);
  CHECK(spans[0]->GetSpanContext().trace_state()->ToHeader() == "vendor=1");
}

TEST_CASE_METHOD(tracing_fixture, "a record without a valid traceparent starts a new trace") {
  const stored_headers headers = GENERATE(stored_headers{}, stored_headers{{"traceparent", "00-\xff-damaged"}},
                                          stored_headers{{"traceparent", std::nullopt}});
  cluster.append("t", 0, {{.headers = headers}});
  const auto spans = process();
  REQUIRE(spans.size() == 1);
  CHECK(spans[0]->GetTraceId().IsValid());
  CHECK_FALSE(spans[0]->GetParentSpanId().IsValid());
}

}  // namespace
}  // namespace kafka
