// SPDX-License-Identifier: Apache-2.0
// OpenTelemetry spans for records, linked by W3C trace context headers. opentelemetry_main.cpp shows their use.
#include <opentelemetry/trace/propagation/http_trace_context.h>
#include <opentelemetry/trace/provider.h>
#include <kafka/send_hook.hpp>

namespace trace = opentelemetry::trace;
using w3c = trace::propagation::HttpTraceContext;
using text = opentelemetry::nostd::string_view;
struct carrier : opentelemetry::context::propagation::TextMapCarrier {
  text Get(text key) const noexcept override { return values[std::string(key)]; }
  void Set(text key, text value) noexcept override { added->add(std::string(key), std::string(value)); }
  mutable std::map<std::string, std::string> values;
  kafka::header_list* added = nullptr;
};

/// The parent is the trace context in the headers, or else the active span. `added` is null for a received record.
opentelemetry::nostd::shared_ptr<trace::Span> start_span(const kafka::message& record, kafka::header_list* added) {
  const std::string operation = added ? "send" : "process", topic(record.topic);
  carrier headers;
  headers.added = added;
  for (const kafka::header& one : record.headers) headers.values[std::string(one.key)] = one.value.view();
  auto context = opentelemetry::context::RuntimeContext::GetCurrent();
  trace::StartSpanOptions options;
  options.parent = w3c().Extract(headers, context);
  options.kind = added ? trace::SpanKind::kProducer : trace::SpanKind::kConsumer;
  auto span = trace::Provider::GetTracerProvider()->GetTracer("kafka")->StartSpan(
      operation + " " + topic, {{"messaging.system", "kafka"}, {"messaging.destination.name", topic}}, options);
  if (added && headers.Get("traceparent").empty()) w3c().Inject(headers, trace::SetSpan(context, span));
  return span;
}

kafka::record_observer trace_send(const kafka::message& record, kafka::header_list& added) {
  return [span = start_span(record, &added)](const kafka::record_observation& outcome) {
    if (outcome.failure) span->SetStatus(trace::StatusCode::kError, outcome.failure->what());
    if (outcome.failure) span->SetAttribute("error.type", outcome.failure->name());
    if (outcome.broker.port != 0) span->SetAttribute("server.address", std::string(outcome.broker.host));
    span->End();
  };
}
