// SPDX-License-Identifier: Apache-2.0
#include "client/share/acquisition.hpp"

#include "protocol/crc32c.hpp"
#include "protocol/records/record_batch_writer.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

struct share_response {
  /// Three records with these offset deltas, whatever the header's last offset delta is.
  std::string batch(char base, std::array<int, 3> deltas = {0, 1, 2}, char last_delta = 2) {
    protocol::record_batch_writer writer(pool, {.bytes_max = 1000, .base_timestamp = {}});
    for (std::size_t at = 0; at < deltas.size(); ++at) REQUIRE(writer.append(0, "k", "v", {}));
    protocol::sealed_batch sealed;
    REQUIRE_FALSE(writer.seal({}, sealed));
    sealed.stamp({});
    std::string out(reinterpret_cast<const char*>(sealed.bytes().data()), sealed.bytes().size());
    REQUIRE(out.size() == 61 + 3 * 9);  // the header and the records
    out[7] = base;
    out[26] = last_delta;
    for (std::size_t at = 0; at < deltas.size(); ++at) out[61 + at * 9 + 3] = static_cast<char>(2 * deltas[at]);
    const std::uint32_t crc = protocol::crc32c(std::as_bytes(std::span(out)).subspan(21));
    for (std::size_t at = 0; at < 4; ++at) out[20 - at] = static_cast<char>(crc >> (8 * at));
    return out;
  }

  /// One character per offset: the delivery count of a record, or `g`ap, `r`eleased, re`j`ected. Then `!` per problem.
  std::string outcome(const std::string& bytes, std::vector<protocol::share_fetch_response::acquired_range> ranges) {
    protocol::share_fetch_response::partition fetched;
    fetched.records = shared_bytes::copy_of(bytes);
    fetched.acquired_records = std::move(ranges);
    const acquisition got =
        read_acquisition(fetched, std::make_shared<share_lease::origin>(), {}, opened_batches({}, {}, pool, {}));
    std::string out(10, ' ');
    const auto mark = [&](std::int64_t first, std::int64_t last, int with) {
      for (; first <= last; ++first) out.at(static_cast<std::size_t>(first)) = static_cast<char>(with);
    };
    for (const auto& one : got.records) mark(one.first_offset(), one.lease->last_offset(), '0' + one.lease->deliveries);
    const std::map<acknowledgement, char> letters{
        {acknowledgement::gap, 'g'}, {acknowledgement::implicit_release, 'r'}, {acknowledgement::implicit_reject, 'j'}};
    for (const auto& one : got.without_records) mark(one.offsets.first, one.offsets.last, letters.at(one.type));
    return out.erase(out.find_last_not_of(' ') + 1).append(got.problems.size(), '!');
  }

  buffer_pool pool{1U << 20U};
};

TEST_CASE_METHOD(share_response, "only acquired offsets are delivered, and those without a record are gaps") {
  CHECK(outcome(batch(0) + batch(3), {{4, 4, 2}, {1, 1, 1}, {2, 2, 2}}) == " 12 2");
  CHECK(outcome(batch(1, {0, 2, 3}, 5), {{0, 7, 1}}) == "g1g11ggg");
  CHECK(outcome(batch(0, {0, 2, 3}, 3), {{0, 1, 1}}) == "1g");
}

TEST_CASE_METHOD(share_response, "the offsets of damaged or missing batches are never acknowledged as gaps") {
  std::string corrupt = batch(3);
  corrupt.back() = 'x';
  CHECK(outcome(batch(0) + corrupt + batch(6), {{0, 8, 1}}) == "111jjj111!");
  CHECK(outcome(batch(0) + corrupt, {{0, 8, 1}}) == "111jjjrrr!!");
  CHECK(outcome(batch(0) + corrupt, {{0, 5, 1}}) == "111jjj!");
  CHECK(outcome(corrupt + batch(6), {{6, 8, 1}}) == "      111");
  CHECK(outcome(batch(0) + batch(3).substr(0, 70), {{0, 5, 1}}) == "111rrr!");
  CHECK(outcome(batch(0, {0, 1, 5}, 3) + batch(4), {{0, 6, 1}}) == "11jj111!");
}

TEST_CASE_METHOD(share_response, "impossible acquired ranges are reported, and nothing is acknowledged") {
  CHECK(outcome(batch(0), {{0, 1, 1}, {1, 2, 1}}) == "!");
  CHECK(outcome(batch(0), {{2, 1, 1}}) == "!");
  CHECK(outcome(batch(0), {{0, INT64_MAX - 1, 1}}) == "!");
  CHECK(outcome(batch(0), {{INT64_MAX, INT64_MAX, 1}}) == "!");
}

}  // namespace
}  // namespace kafka::client
