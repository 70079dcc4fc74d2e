// SPDX-License-Identifier: Apache-2.0
// Sends and processes a record with the functions of opentelemetry.cpp, and prints the two spans of its trace.
#include <opentelemetry/exporters/ostream/span_exporter_factory.h>
#include <opentelemetry/sdk/trace/simple_processor_factory.h>
#include <opentelemetry/sdk/trace/tracer_provider_factory.h>
#include <opentelemetry/trace/provider.h>
#include <iostream>
#include <kafka/kafka.hpp>

namespace trace = opentelemetry::trace;
namespace sdk = opentelemetry::sdk::trace;

opentelemetry::nostd::shared_ptr<trace::Span> start_span(const kafka::message& record, kafka::header_list* added);
kafka::record_observer trace_send(const kafka::message& record, kafka::header_list& added);

int main(int argc, char** argv) try {
  // A service uses a batch processor instead, because spans end on the IO thread.
  auto printer = opentelemetry::exporter::trace::OStreamSpanExporterFactory::Create();
  const std::shared_ptr<trace::TracerProvider> provider =
      sdk::TracerProviderFactory::Create(sdk::SimpleSpanProcessorFactory::Create(std::move(printer)));
  trace::Provider::SetTracerProvider(provider);

  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  kafka::producer producer({.bootstrap_servers = brokers, .on_send = trace_send});
  const kafka::delivery sent = producer.send("orders", "customer-7", "three apples");

  kafka::consumer consumer({.bootstrap_servers = brokers});
  consumer.assign({{.topic = "orders", .partition = sent.partition, .from = kafka::position::at(sent.offset)}});
  for (const kafka::record_view& record : consumer.poll(std::chrono::seconds(30))) {
    const auto span = start_span({.topic = record.topic(), .headers = record.headers()}, nullptr);
    const trace::Scope active(span);  // records sent from here on continue the trace
    std::cout << "processing " << record.value().view() << '\n';
    span->End();
  }
  return 0;
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
