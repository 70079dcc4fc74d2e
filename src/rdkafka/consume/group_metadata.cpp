// SPDX-License-Identifier: Apache-2.0
// What transactions need to know of a consumer's group.
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/consume/consumer_role.hpp"

using namespace kafka::rdkafka;

namespace {

/// Serialized group metadata begins so, in librdkafka as well: one may read what the other wrote.
constexpr std::string_view written_mark = "CGMDv2:";

void append(std::string& to, std::string_view text) {
  to.append(text).push_back('\0');
}

/// The text up to the next zero; removes it from the rest. False: there is none.
bool take(std::string_view& rest, std::string& to) {
  const std::size_t end = rest.find('\0');
  if (end == std::string_view::npos) return false;
  to = rest.substr(0, end);
  rest.remove_prefix(end + 1);
  return true;
}

}  // namespace

rd_kafka_consumer_group_metadata_t* rd_kafka_consumer_group_metadata(rd_kafka_t* client) {
  if (!consumer_of(*client) || !client->conf->texts.is_set("group.id")) return nullptr;
  return new rd_kafka_consumer_group_metadata_t{consumer_of(*client)->group()};
}
rd_kafka_consumer_group_metadata_t* rd_kafka_consumer_group_metadata_new(const char* group_id) {
  return rd_kafka_consumer_group_metadata_new_with_genid(group_id, -1, "", nullptr);
}
rd_kafka_consumer_group_metadata_t* rd_kafka_consumer_group_metadata_new_with_genid(const char* group_id,
                                                                                    int32_t generation_id,
                                                                                    const char* member_id,
                                                                                    const char* group_instance_id) {
  if (!group_id) return nullptr;
  auto* const out = new rd_kafka_consumer_group_metadata_t;
  out->group_id = group_id;
  out->generation_id = generation_id;
  out->member_id = member_id ? member_id : "";
  if (group_instance_id) out->group_instance_id = group_instance_id;
  return out;
}
void rd_kafka_consumer_group_metadata_destroy(rd_kafka_consumer_group_metadata_t* group) {
  delete group;
}
const char* rd_kafka_consumer_group_metadata_group_id(const rd_kafka_consumer_group_metadata_t* group) {
  return group->group_id.c_str();
}
const char* rd_kafka_consumer_group_metadata_group_instance_id(const rd_kafka_consumer_group_metadata_t* group) {
  return group->group_instance_id ? group->group_instance_id->c_str() : nullptr;
}
const char* rd_kafka_consumer_group_metadata_member_id(const rd_kafka_consumer_group_metadata_t* group) {
  return group->member_id.c_str();
}
int32_t rd_kafka_consumer_group_metadata_generation_id(const rd_kafka_consumer_group_metadata_t* group) {
  return group->generation_id;
}
rd_kafka_error_t* rd_kafka_consumer_group_metadata_write(const rd_kafka_consumer_group_metadata_t* group, void** buffer,
                                                         size_t* size) {
  std::string text(written_mark);
  text.append(reinterpret_cast<const char*>(&group->generation_id), sizeof group->generation_id);
  append(text, group->group_id);
  append(text, group->member_id);
  text += group->group_instance_id ? '\0' : '\1';
  if (group->group_instance_id) append(text, *group->group_instance_id);
  char* const copy = static_cast<char*>(std::malloc(text.size()));
  if (!copy) return new_error(RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE, "cannot allocate memory for group metadata");
  std::memcpy(copy, text.data(), text.size());
  *buffer = copy;
  *size = text.size();
  return nullptr;
}
rd_kafka_error_t* rd_kafka_consumer_group_metadata_read(rd_kafka_consumer_group_metadata_t** group, const void* buffer,
                                                        size_t size) {
  const auto refuse = [] {
    return new_error(RD_KAFKA_RESP_ERR__BAD_MSG, "The buffer does not contain serialized group metadata");
  };
  std::string_view rest(static_cast<const char*>(buffer), size);
  auto out = std::make_unique<rd_kafka_consumer_group_metadata_t>();
  if (rest.substr(0, written_mark.size()) != written_mark) return refuse();
  rest.remove_prefix(written_mark.size());
  if (rest.size() < sizeof out->generation_id) return refuse();
  std::memcpy(&out->generation_id, rest.data(), sizeof out->generation_id);
  rest.remove_prefix(sizeof out->generation_id);
  if (!take(rest, out->group_id) || !take(rest, out->member_id) || rest.empty()) return refuse();
  const bool has_instance = rest.front() == '\0';
  rest.remove_prefix(1);
  if (has_instance && !take(rest, out->group_instance_id.emplace())) return refuse();
  if (!rest.empty()) return refuse();
  *group = out.release();
  return nullptr;
}
