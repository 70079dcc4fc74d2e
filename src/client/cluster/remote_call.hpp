// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include <kafka/api_key.hpp>
#include <kafka/error.hpp>

#include "base/shared_as.hpp"
#include "base/shared_bytes.hpp"
#include "protocol/codec.hpp"

namespace kafka::client {

/// A request with room for its response, whose type only the sender knows. Administration has dozens of APIs that are
/// rarely used. They share this one type, so that they do not increase the size of any_request.
class remote_call {
 public:
  remote_call() = default;
  remote_call(const remote_call&) = delete;
  remote_call& operator=(const remote_call&) = delete;
  virtual ~remote_call() = default;

  [[nodiscard]] virtual api_key key() const noexcept = 0;
  [[nodiscard]] virtual error encode(std::int16_t version, protocol::encoded_message& out) const = 0;
  /// Decodes the response, and stores it in this object.
  [[nodiscard]] virtual error decode(const shared_bytes& body, std::int16_t version) = 0;
  /// How long the broker wants no further requests.
  [[nodiscard]] virtual std::int32_t throttle_time_ms() const noexcept = 0;
};

template <class Request>
class typed_call : public remote_call {
 public:
  explicit typed_call(Request wanted) : request(std::move(wanted)) {}

  api_key key() const noexcept override { return Request::api.key; }
  error encode(std::int16_t version, protocol::encoded_message& out) const override {
    return protocol::encode(request, version, out);
  }
  error decode(const shared_bytes& body, std::int16_t version) override {
    return protocol::decode(body, version, response);
  }
  std::int32_t throttle_time_ms() const noexcept override {
    if constexpr (requires { response.throttle_time_ms; }) {
      return response.throttle_time_ms;
    } else {
      return 0;
    }
  }

  Request request;
  typename Request::response response;
};

/// The alternatives of any_request and any_response for remote calls. A request and its response point to the same
/// remote_call.
struct remote_response {
  std::shared_ptr<remote_call> call;
};
struct remote_request {
  using response = remote_response;
  std::shared_ptr<remote_call> call;
};

template <class Request>
[[nodiscard]] remote_request remote(Request request) {
  return {make_shared_as<remote_call, typed_call<Request>>(std::move(request))};
}

/// Casts `call` to the typed_call for `Request`. Null if the call is of another API. Each API has one type of request,
/// so the API key identifies the type.
template <class Request>
[[nodiscard]] typed_call<Request>* as_call_of(remote_call* call) noexcept {
  return call && call->key() == Request::api.key ? static_cast<typed_call<Request>*>(call) : nullptr;
}

/// The response to a remote call with this type of request; null if `response` belongs to any other request.
template <class Request, class Responses>
[[nodiscard]] typename Request::response* response_to(Responses& response) noexcept {
  auto* reported = get_if<remote_response>(&response);
  auto* call = reported ? as_call_of<Request>(reported->call.get()) : nullptr;
  return call ? &call->response : nullptr;
}

}  // namespace kafka::client
