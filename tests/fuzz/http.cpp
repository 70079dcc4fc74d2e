// SPDX-License-Identifier: Apache-2.0
// HTTP responses. Any bytes give the same result in whatever pieces they arrive, and any body that is framed correctly
// is read back.
#include <charconv>
#include <chrono>
#include <string>

#include "fuzz/fuzz_input.hpp"
#include "net/http/http_answer.hpp"

namespace {

using namespace kafka;
using fuzz::require;

const std::chrono::sys_seconds now{std::chrono::seconds(1'800'000'000)};

struct result {
  bool ended_by_itself = false;
  error failure;
  int status = 0;
  std::string body;
  std::chrono::seconds retry_after{0};

  friend bool operator==(const result&, const result&) = default;
};

result read(std::string_view bytes, std::size_t piece, bool has_body) {
  net::http_answer response("peer", false);
  if (!has_body) response.expect_no_body();
  result out;
  for (; !out.ended_by_itself && !bytes.empty(); bytes.remove_prefix(std::min(piece, bytes.size())))
    out.ended_by_itself = response.received(bytes.substr(0, piece));
  response.ended();
  out.failure = response.failure();
  require(out.failure.message().size() < 300);
  if (out.failure) return out;
  out.status = response.status();
  out.body = response.body();
  out.retry_after = response.retry_after(now);
  require(out.status >= 200 && out.status <= 599 && (has_body || out.body.empty()));
  require(out.retry_after.count() >= 0 && out.retry_after <= net::http_answer::retry_after_max);
  require(response.is_good() == (out.status < 300));
  if (!response.is_good()) require(static_cast<bool>(response.refusal("", now)));
  return out;
}

std::string in_chunks(std::string_view body, std::size_t size) {
  std::string out = "Transfer-Encoding: chunked\r\n\r\n";
  for (; !body.empty(); body.remove_prefix(std::min(size, body.size()))) {
    char digits[16];
    const std::string_view chunk = body.substr(0, size);
    out.append(digits, std::to_chars(digits, digits + sizeof digits, chunk.size(), 16).ptr);
    out.append("\r\n").append(chunk).append("\r\n");
  }
  return out + "0\r\n\r\n";
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size > 64U << 10U) return -1;
  fuzz::input choices(data, size);
  const std::size_t piece = choices.number() + 1;
  const std::uint64_t form = choices.number();
  const std::string bytes(choices.rest());

  const bool has_body = (form & 1U) == 0;
  for (const char* const start : {"", "HTTP/1.1 200 OK\r\n", "HTTP/1.1 503 Busy\r\nRetry-After: ",
                                  "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"}) {
    const std::string whole = start + bytes;
    require(read(whole, piece, has_body) == read(whole, whole.size(), has_body));
  }

  const std::string head = (form & 2U) == 0 ? "HTTP/1.1 200 OK\r\n" : "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.0 200\r\n";
  const std::string sized = head + "Content-Length: " + std::to_string(bytes.size()) + "\r\n\r\n" + bytes;
  for (const std::string& whole : {sized, head + in_chunks(bytes, form / 4 + 1)}) {
    const result got = read(whole, piece, true);
    require(got.ended_by_itself && !got.failure && got.status == 200 && got.body == bytes);
    // A response that is cut off never passes for a shorter one.
    require(read(whole.substr(0, whole.size() - 3), piece, true).failure == client_errc::connection_lost);
  }
  require(read(head + "\r\n" + bytes, piece, true).body == bytes);
  return 0;
}
