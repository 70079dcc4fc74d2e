// SPDX-License-Identifier: Apache-2.0
// Replaces aws_login.cpp in builds without OpenSSL.
#include <utility>

#include "net/sasl/aws_login.hpp"

namespace kafka::net {

error check_aws_login() {
  return {client_errc::unsupported_feature, "AWS_MSK_IAM needs OpenSSL: build asio-kafka with KAFKA_WITH_TLS=ON"};
}

aws_login::aws_login(aws_login_settings settings, environment variables, std::string_view)
    : settings_(std::move(settings)), variables_(std::move(variables)), failure_(check_aws_login()) {}

aws_login::step aws_login::start(time, const std::function<std::string()>&) {
  return step::failed;
}

aws_login::step aws_login::unanswered(const error&) {
  return step::failed;
}

aws_login::step aws_login::answered(const http_answer&, time) {
  return step::failed;
}

}  // namespace kafka::net
