// SPDX-License-Identifier: Apache-2.0
// For builds without the Protobuf library.
#include "cli/schemas/json.hpp"
#include "cli/schemas/protobuf.hpp"

namespace kafka::cli {
namespace {

[[noreturn]] void reject_protobuf() {
  throw schema_error("this kafka-cli was built without Protobuf (KAFKA_WITH_PROTOBUF)");
}

}  // namespace

std::unique_ptr<compiled_schema> compile_protobuf(const registry::registered_schema& /*source*/) {
  reject_protobuf();
}

std::vector<std::string> protobuf_imports(const std::string& /*schema*/) {
  reject_protobuf();
}

std::vector<std::pair<std::string, std::string>> split_descriptor_set(std::string_view /*bytes*/) {
  reject_protobuf();
}

bool has_protobuf_message(const std::string& /*schema*/, std::string_view /*message*/) {
  reject_protobuf();
}

std::string protobuf_text(const registry::registered_schema& /*source*/) {
  reject_protobuf();
}

}  // namespace kafka::cli
