// SPDX-License-Identifier: Apache-2.0
// The definitions behind codec.hpp; included by the instantiating files only. A source that is compiled together with
// one of them compiles the codecs that it calls a second time.
#pragma once

#include "protocol/codec.hpp"
#include "protocol/decoder.hpp"
#include "protocol/encoder.hpp"

namespace kafka::protocol {

namespace codec_detail {

template <class M>
void write(encoder& to, const void* message) {
  to.message(*static_cast<const M*>(message));
}

template <class M>
void read(decoder& from, void* message) {
  M& out = *static_cast<M*>(message);
  out = M{};
  from.message(out);
}

}  // namespace codec_detail

template <class M>
error encode(const M& message, std::int16_t version, encoded_message& out) {
  return codec_detail::encode(M::name, M::api, codec_detail::write<M>, &message, version, out);
}

template <class M>
error decode(const shared_bytes& body, std::int16_t version, M& out, trailing_bytes trailing, std::size_t* consumed) {
  return codec_detail::decode(M::name, M::api, codec_detail::read<M>, body, version, &out, trailing, consumed);
}

}  // namespace kafka::protocol

#define KAFKA_INSTANTIATE_ENCODER(M) \
  template ::kafka::error kafka::protocol::encode<M>(const M&, std::int16_t, encoded_message&);
#define KAFKA_INSTANTIATE_DECODER(M)                                                                        \
  template ::kafka::error kafka::protocol::decode<M>(const shared_bytes&, std::int16_t, M&, trailing_bytes, \
                                                     std::size_t*);

/// What a client needs of an API, and what a broker needs of it.
#define KAFKA_INSTANTIATE_FOR_CLIENT(Request) \
  KAFKA_INSTANTIATE_ENCODER(Request) KAFKA_INSTANTIATE_DECODER(Request::response)
#define KAFKA_INSTANTIATE_FOR_BROKER(Request) \
  KAFKA_INSTANTIATE_DECODER(Request) KAFKA_INSTANTIATE_ENCODER(Request::response)
