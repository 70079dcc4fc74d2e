// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_conf.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <list>
#include <memory>
#include <string_view>

namespace kafka::rdkafka::cpp {

namespace {

/// They have no text that get() could return.
constexpr auto callback_names = std::to_array<std::string_view>(
    {"consume_cb", "dr_cb", "event_cb", "oauthbearer_token_refresh_cb", "offset_commit_cb", "open_cb", "partitioner_cb",
     "partitioner_key_pointer_cb", "rebalance_cb", "socket_cb", "ssl_cert_verify_cb"});

class conf_object final : public RdKafka::Conf {
 public:
  explicit conf_object(ConfType type) : type_(type == CONF_GLOBAL ? CONF_GLOBAL : CONF_TOPIC) {
    if (type_ == CONF_GLOBAL) {
      client_.conf.reset(rd_kafka_conf_new());
    } else {
      topic_.conf.reset(rd_kafka_topic_conf_new());
    }
  }

  /// Null unless it has that type. A mock has neither.
  static const conf_object* of(const Conf& conf, ConfType type, std::string& errstr) {
    auto& asked = const_cast<Conf&>(conf);  // the accessors are not const
    if (type == CONF_GLOBAL ? asked.c_ptr_global() != nullptr : asked.c_ptr_topic() != nullptr)
      return static_cast<const conf_object*>(&conf);
    errstr = needs(type);
    return nullptr;
  }
  client_settings for_client() const {
    return {owned<rd_kafka_conf_t>(rd_kafka_conf_dup(client_.conf.get())), client_.callbacks};
  }
  topic_settings for_topic() const {
    return {owned<rd_kafka_topic_conf_t>(rd_kafka_topic_conf_dup(topic_.conf.get())), topic_.callbacks};
  }

  // --- properties

  ConfResult set(const std::string& name, const std::string& value, std::string& errstr) override {
    text_buffer why{};
    return checked(type_ == CONF_GLOBAL
                       ? rd_kafka_conf_set(c_ptr_global(), name.c_str(), value.c_str(), why.data(), why.size())
                       : rd_kafka_topic_conf_set(c_ptr_topic(), name.c_str(), value.c_str(), why.data(), why.size()),
                   why, errstr);
  }
  ConfResult get(const std::string& name, std::string& value) const override {
    if (std::ranges::find(callback_names, name) != callback_names.end()) return CONF_INVALID;
    std::size_t size = 0;  // with the zero byte
    const auto read = [&](char* to) {
      return type_ == CONF_GLOBAL ? rd_kafka_conf_get(client_.conf.get(), name.c_str(), to, &size)
                                  : rd_kafka_topic_conf_get(topic_.conf.get(), name.c_str(), to, &size);
    };
    if (const rd_kafka_conf_res_t found = read(nullptr); found != RD_KAFKA_CONF_OK)
      return static_cast<ConfResult>(found);
    std::string text(size, '\0');
    (void)read(text.data());
    value.assign(text, 0, text.find('\0'));
    return CONF_OK;
  }
  std::list<std::string>* dump() override {
    std::size_t count = 0;
    const auto release = [&count](const char** texts) { rd_kafka_conf_dump_free(texts, count); };
    const std::unique_ptr<const char*, decltype(release)> texts(type_ == CONF_GLOBAL
                                                                    ? rd_kafka_conf_dump(c_ptr_global(), &count)
                                                                    : rd_kafka_topic_conf_dump(c_ptr_topic(), &count),
                                                                release);
    return new std::list<std::string>(texts.get(), texts.get() + count);
  }
  ConfResult set(const std::string& name, const Conf* defaults, std::string& errstr) override {
    if (!accepts(CONF_GLOBAL, "default_topic_conf", name, errstr)) return CONF_INVALID;
    if (!defaults) return errstr = needs(CONF_TOPIC), CONF_INVALID;
    topic_settings copy = copy_for_topic(*defaults, errstr);
    if (!copy.conf) return CONF_INVALID;
    rd_kafka_conf_set_default_topic_conf(c_ptr_global(), copy.conf.release());
    return CONF_OK;
  }
  ConfResult set_ssl_cert(RdKafka::CertificateType type, RdKafka::CertificateEncoding encoding, const void* buffer,
                          size_t size, std::string& errstr) override {
    if (!has_type(CONF_GLOBAL, errstr)) return CONF_INVALID;
    text_buffer why{};
    return checked(
        rd_kafka_conf_set_ssl_cert(c_ptr_global(), static_cast<rd_kafka_cert_type_t>(type),
                                   static_cast<rd_kafka_cert_enc_t>(encoding), buffer, size, why.data(), why.size()),
        why, errstr);
  }
  ConfResult set_engine_callback_data(void* data, std::string& errstr) override {
    if (!has_type(CONF_GLOBAL, errstr)) return CONF_INVALID;
    rd_kafka_conf_set_engine_callback_data(c_ptr_global(), data);
    return CONF_OK;
  }
  ConfResult enable_sasl_queue(bool enable, std::string& errstr) override {
    if (!has_type(CONF_GLOBAL, errstr)) return CONF_INVALID;
    rd_kafka_conf_enable_sasl_queue(c_ptr_global(), enable ? 1 : 0);
    return CONF_OK;
  }
  rd_kafka_conf_t* c_ptr_global() override { return client_.conf.get(); }
  rd_kafka_topic_conf_t* c_ptr_topic() override { return topic_.conf.get(); }

  // --- callbacks

  ConfResult set(const std::string& name, RdKafka::ConsumeCb* callback, std::string& errstr) override {
    return copy_if(accepts(CONF_GLOBAL, "consume_cb", name, errstr), callback, client_.callbacks.consume);
  }
  ConfResult set(const std::string& name, RdKafka::DeliveryReportCb* callback, std::string& errstr) override {
    return copy_if(accepts(CONF_GLOBAL, "dr_cb", name, errstr), callback, client_.callbacks.delivery);
  }
  ConfResult set(const std::string& name, RdKafka::EventCb* callback, std::string& errstr) override {
    return copy_if(accepts(CONF_GLOBAL, "event_cb", name, errstr), callback, client_.callbacks.event);
  }
  ConfResult set(const std::string& name, RdKafka::OAuthBearerTokenRefreshCb* callback, std::string& errstr) override {
    return copy_if(accepts(CONF_GLOBAL, "oauthbearer_token_refresh_cb", name, errstr), callback,
                   client_.callbacks.token);
  }
  ConfResult set(const std::string& name, RdKafka::OffsetCommitCb* callback, std::string& errstr) override {
    return copy_if(accepts(CONF_GLOBAL, "offset_commit_cb", name, errstr), callback, client_.callbacks.commit);
  }
  ConfResult set(const std::string& name, RdKafka::OpenCb* callback, std::string& errstr) override {
    return copy_if(accepts(CONF_GLOBAL, "open_cb", name, errstr), callback, client_.callbacks.open);
  }
  ConfResult set(const std::string& name, RdKafka::RebalanceCb* callback, std::string& errstr) override {
    return copy_if(accepts(CONF_GLOBAL, "rebalance_cb", name, errstr), callback, client_.callbacks.rebalance);
  }
  ConfResult set(const std::string& name, RdKafka::SocketCb* callback, std::string& errstr) override {
    return copy_if(accepts(CONF_GLOBAL, "socket_cb", name, errstr), callback, client_.callbacks.socket);
  }
  ConfResult set(const std::string& name, RdKafka::SslCertificateVerifyCb* callback, std::string& errstr) override {
    // The C library knows whether it has TLS.
    const owned<rd_kafka_conf_t> trial(rd_kafka_conf_new());
    if (rd_kafka_conf_set_ssl_cert_verify_cb(trial.get(), nullptr) != RD_KAFKA_CONF_OK)
      return errstr = "ssl_cert_verify_cb needs TLS, which this build lacks", CONF_INVALID;
    return copy_if(accepts(CONF_GLOBAL, "ssl_cert_verify_cb", name, errstr), callback, client_.callbacks.verify);
  }
  ConfResult set(const std::string& name, RdKafka::PartitionerCb* callback, std::string& errstr) override {
    return copy_if(accepts(CONF_TOPIC, "partitioner_cb", name, errstr), callback, topic_.callbacks.by_string);
  }
  ConfResult set(const std::string& name, RdKafka::PartitionerKeyPointerCb* callback, std::string& errstr) override {
    return copy_if(accepts(CONF_TOPIC, "partitioner_key_pointer_cb", name, errstr), callback,
                   topic_.callbacks.by_pointer);
  }

  ConfResult get(RdKafka::DeliveryReportCb*& callback) const override {
    return copy_if(type_ == CONF_GLOBAL, client_.callbacks.delivery, callback);
  }
  ConfResult get(RdKafka::EventCb*& callback) const override {
    return copy_if(type_ == CONF_GLOBAL, client_.callbacks.event, callback);
  }
  ConfResult get(RdKafka::OAuthBearerTokenRefreshCb*& callback) const override {
    return copy_if(type_ == CONF_GLOBAL, client_.callbacks.token, callback);
  }
  ConfResult get(RdKafka::OffsetCommitCb*& callback) const override {
    return copy_if(type_ == CONF_GLOBAL, client_.callbacks.commit, callback);
  }
  ConfResult get(RdKafka::OpenCb*& callback) const override {
    return copy_if(type_ == CONF_GLOBAL, client_.callbacks.open, callback);
  }
  ConfResult get(RdKafka::RebalanceCb*& callback) const override {
    return copy_if(type_ == CONF_GLOBAL, client_.callbacks.rebalance, callback);
  }
  ConfResult get(RdKafka::SocketCb*& callback) const override {
    return copy_if(type_ == CONF_GLOBAL, client_.callbacks.socket, callback);
  }
  ConfResult get(RdKafka::SslCertificateVerifyCb*& callback) const override {
    return copy_if(type_ == CONF_GLOBAL, client_.callbacks.verify, callback);
  }
  ConfResult get(RdKafka::PartitionerCb*& callback) const override {
    return copy_if(type_ == CONF_TOPIC, topic_.callbacks.by_string, callback);
  }
  ConfResult get(RdKafka::PartitionerKeyPointerCb*& callback) const override {
    return copy_if(type_ == CONF_TOPIC, topic_.callbacks.by_pointer, callback);
  }

 private:
  static std::string needs(ConfType type) {
    return std::string("a configuration of the type ") + (type == CONF_GLOBAL ? "CONF_GLOBAL" : "CONF_TOPIC") +
           " is needed";
  }
  static ConfResult checked(rd_kafka_conf_res_t result, const text_buffer& why, std::string& errstr) {
    if (result != RD_KAFKA_CONF_OK) errstr = why.data();
    return static_cast<ConfResult>(result);
  }
  template <class Callback>
  static ConfResult copy_if(bool is_valid, Callback* from, Callback*& to) noexcept {
    if (is_valid) to = from;
    return is_valid ? CONF_OK : CONF_INVALID;
  }

  bool has_type(ConfType type, std::string& errstr) const {
    if (type != type_) errstr = needs(type);
    return type == type_;
  }
  bool accepts(ConfType type, const char* expected, const std::string& name, std::string& errstr) const {
    if (name == expected) return has_type(type, errstr);
    errstr = "a value of this type belongs to \"" + std::string(expected) + "\", not to \"" + name + "\"";
    return false;
  }

  /// Must be first: node-rdkafka 2 casts a Conf to a class of its own, whose two pointers are then here.
  std::array<void*, 2> for_application_{};
  static_assert(sizeof(for_application_) == 2 * sizeof(void*));  // a use for clang: g++ 11 warns of [[maybe_unused]]
  ConfType type_;
  client_settings client_;
  topic_settings topic_;
};

}  // namespace

client_settings copy_for_client(const RdKafka::Conf& from, std::string& errstr) {
  const conf_object* const ours = conf_object::of(from, RdKafka::Conf::CONF_GLOBAL, errstr);
  return ours ? ours->for_client() : client_settings();
}

topic_settings copy_for_topic(const RdKafka::Conf& from, std::string& errstr) {
  const conf_object* const ours = conf_object::of(from, RdKafka::Conf::CONF_TOPIC, errstr);
  return ours ? ours->for_topic() : topic_settings();
}

}  // namespace kafka::rdkafka::cpp

RdKafka::Conf* RdKafka::Conf::create(ConfType type) {
  return new kafka::rdkafka::cpp::conf_object(type);
}
