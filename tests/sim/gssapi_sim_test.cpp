// SPDX-License-Identifier: Apache-2.0
// The GSSAPI exchange with a broker whose tokens are damaged or out of order, and with a library that fails.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "net/sasl/sasl_gssapi.hpp"
#include "sim/damage.hpp"
#include "sim/seeds.hpp"
#include "support/fake_gss.hpp"

namespace kafka::test {
namespace {

using namespace std::string_literals;
using Catch::Matchers::Contains;

/// Makes one call of the library fail after it has produced its output, which must then still be released.
struct failing_gss {
  using status = system::gss::status;

  failing_gss(int failing_call, net::kerberos_code failure) : calls_left(failing_call), code(failure) {
    current = this;
    library.init_sec_context = [](status* minor, auto... rest) {
      return outcome(minor, current->gss.library.init_sec_context(minor, rest...));
    };
    library.unwrap = [](status* minor, auto... rest) {
      return outcome(minor, current->gss.library.unwrap(minor, rest...));
    };
    library.wrap = [](status* minor, auto... rest) {
      return outcome(minor, current->gss.library.wrap(minor, rest...));
    };
  }
  static status outcome(status* minor, status major) {
    if (current->calls_left-- != 0) return major;
    current->has_failed = true;
    *minor = 0x96C73A00U + static_cast<status>(current->code);
    return 0x000D0000;
  }

  static inline failing_gss* current = nullptr;
  fake_gss gss;
  system::gss::library library = gss.library;
  int calls_left;
  net::kerberos_code code;
  bool has_failed = false;
};

/// Returns the login's error, and adds what the client has sent.
error run_gssapi(const system::gss::library& library, const std::vector<std::string>& responses,
                 std::vector<std::string>& sent) {
  net::gssapi_start start{std::make_unique<net::gss_context>(library)};
  REQUIRE_FALSE(start.context->acquire({}, {}, {}));
  REQUIRE_FALSE(start.context->initiate("kafka", "host", start.token));
  const std::unique_ptr<net::sasl_login> login = net::make_gssapi_login(std::move(start));
  sent.emplace_back(login->start().reveal());
  for (const std::string& response : responses) {
    const net::sasl_login::step step = login->answered(response);
    if (step.failure || step.is_done) return step.failure;
    sent.emplace_back(step.next.reveal());
  }
  FAIL("the login does not end");
  return {};
}

TEST_CASE("a GSSAPI login succeeds only with valid tokens, and otherwise fails with a typed error and leaks nothing",
          "[seeded]") {
  const std::vector<std::string> requests{"request kafka@host", "", "wrapped \1\0\0\0"s};
  const seeds all(2000);
  for (const std::uint64_t seed : all) {
    INFO(again(seed));
    random_source random(seed);
    const bool is_temporary = random.below(2) == 0;
    // A login makes three calls after the first.
    failing_gss stand_in(1 + static_cast<int>(random.below(9)),
                         is_temporary ? net::kerberos_code::replay : net::kerberos_code::ticket_expired);
    stand_in.gss.grants_mutual = random.below(8) != 0;
    std::vector<std::string> responses{"reply", "wrapped " + any_bytes(random, 4), ""};
    if (random.below(2) == 0) damage(random, responses[random.size_below(2)]);
    if (random.below(8) == 0) std::swap(responses[random.size_below(2)], responses[1 + random.size_below(2)]);
    const std::string& offer = responses[1];
    const bool is_authenticated = responses[0] == "reply" && stand_in.gss.grants_mutual;
    const bool is_offer_valid = offer.size() == 12 && offer.starts_with("wrapped ") && (offer[8] & 1) != 0;

    std::vector<std::string> sent;
    const error failure = run_gssapi(stand_in.library, responses, sent);
    REQUIRE(stand_in.gss.objects == 0);
    REQUIRE(!failure == (is_authenticated && is_offer_valid && !stand_in.has_failed));
    REQUIRE(sent.size() <= (is_authenticated ? (failure ? 2U : 3U) : 1U));
    REQUIRE(std::equal(sent.begin(), sent.end(), requests.begin()));
    if (!failure) {
      REQUIRE(sent == requests);
      continue;
    }
    const bool may_retry = stand_in.has_failed && is_temporary;
    REQUIRE(failure == (may_retry ? client_errc::connection_lost : client_errc::authentication_failed));
    REQUIRE_THAT(failure.message(), Contains("GSSAPI") && !Contains("request kafka") && !Contains("wrapped"));
  }
}

}  // namespace
}  // namespace kafka::test
