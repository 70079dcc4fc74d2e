# SPDX-License-Identifier: Apache-2.0
# Only connection, connection_pool, resolver, stream, stream_loan and http_fetch do IO; the rest is pure and runs in the simulation as well.
kafka_sources(asio_kafka_fast GROUP client
  connection.cpp
  connection_pool.cpp
  connection_workers.cpp
  inflight.cpp
  session.cpp
  stream.cpp
  stream_loan.cpp)
kafka_sources(asio_kafka_small GROUP drivers
  connection_proxy.cpp
  dialer.cpp
  handshake.cpp
  resolver.cpp
  route.cpp
  socks_exchange.cpp
  http/http_fetch.cpp)
kafka_sources(asio_kafka_small GROUP settings
  sasl/dates.cpp
  sasl/gss_context.cpp
  http/http_answer.cpp
  http/http_proxy.cpp
  http/request_writer.cpp
  sasl/jwt_assertion.cpp
  sasl/oidc_request.cpp
  sasl/oidc_settings.cpp
  sasl/sasl.cpp
  sasl/sasl_gssapi.cpp
  sasl/sasl_oauthbearer.cpp
  sasl/sasl_plain.cpp
  sasl/secret_file.cpp)

# SCRAM computes with OpenSSL's hashes.
if(KAFKA_HAVE_TLS)
  kafka_sources(asio_kafka_fast GROUP client tls/tls_channel.cpp)
  kafka_sources(asio_kafka_small GROUP settings
    sasl/aws_answer.cpp
    sasl/aws_login.cpp
    sasl/aws_profile.cpp
    sasl/aws_regions.cpp
    sasl/aws_signature.cpp
    sasl/jwt_signature.cpp
    sasl/sasl_scram.cpp
    sasl/scram_hash.cpp
    tls/certificates.cpp
    tls/cipher_suites.cpp
    tls/java_store.cpp
    tls/jks.cpp
    tls/key_files.cpp
    tls/made_certificates.cpp
    tls/openssl_objects.cpp
    tls/pem_text.cpp
    tls/pkcs12.cpp
    tls/providers.cpp
    tls/revocation_lists.cpp
    tls/system_bundle.cpp
    tls/tls_context.cpp
    tls/tls_failure.cpp
    tls/tls_library.cpp
    tls/tls_source.cpp
    tls/trusted_certificates.cpp)
  if(KAFKA_STATIC)
    target_compile_definitions(asio_kafka_small PRIVATE KAFKA_OWN_OPENSSL)
  endif()
else()
  kafka_sources(asio_kafka_small GROUP settings
    sasl/aws_login_off.cpp
    sasl/jwt_signature_off.cpp
    sasl/sasl_scram_off.cpp
    tls/tls_off.cpp)
endif()
