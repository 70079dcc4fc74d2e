// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <chrono>
#include <fstream>
#include <future>
#include <map>
#include <string>
#include <vector>

#include "client/diagnosis/diagnosis.hpp"
#include "client/runtime/canonical_names.hpp"
#include "client/runtime/kerberos_login.hpp"
#include "client/runtime/kerberos_tickets.hpp"
#include "io/loop.hpp"
#include "support/catch.hpp"
#include "support/fake_gss.hpp"
#include "support/scratch_file.hpp"

using namespace kafka;
using namespace std::chrono_literals;
using namespace std::string_literals;
using Catch::Matchers::Contains;
using net::kerberos_code;

namespace {

constexpr client::kerberos_tickets::time_point start_time{1000h};
constexpr kerberos_code success = kerberos_code::other;

std::string name_of(const std::string& address) {
  return address == "192.0.2.1" ? "one.example" : address == "192.0.2.2" ? "two.example" : address;
}

test::fake_gss::kdc_request failing(kerberos_code code) {
  return [code](const std::string&) { return code; };
}

struct keytab_client {
  test::fake_gss gss;
  scratch_file keytab{"\x05\x02"};
  client::kerberos_tickets tickets{
      gss.library, {.principal = "alice", .keytab = keytab.path(), .uses_cache = false}, name_of};

  error attempt(std::chrono::seconds after = 0s, const std::string& host = "one.example") {
    net::gssapi_start start;
    return tickets.start_login(host, start_time + after, start);
  }
  std::unique_ptr<net::sasl_login> login(const std::string& host = "one.example") {
    net::gssapi_start start;
    REQUIRE_FALSE(tickets.start_login(host, start_time, start));
    return net::make_gssapi_login(std::move(start));
  }
};

/// A KDC that does not respond until it is released.
struct slow_kdc {
  std::promise<void> entered;
  std::promise<void> released;

  kerberos_code wait() {
    entered.set_value();
    released.get_future().wait();
    return kerberos_code::kdc_unreachable;
  }
};

}  // namespace

TEST_CASE_METHOD(keytab_client, "GSSAPI establishes a context and chooses no security layer") {
  const auto machine = login();
  CHECK(machine->start().reveal() == "request kafka@one.example");
  auto step = machine->answered("reply");
  CHECK((!step.failure && !step.is_done && step.next.empty()));
  step = machine->answered(GENERATE("wrapped \x01\x01\0\0"s, "wrapped \x07\0\0\0"s));
  CHECK((!step.failure && !step.is_done));
  CHECK(step.next.reveal() == "wrapped \x01\0\0\0"s);
  CHECK(machine->answered("").is_done);
}

TEST_CASE_METHOD(keytab_client, "GSSAPI fails if the broker does not authenticate itself") {
  gss.grants_mutual = GENERATE(true, false);
  const error failure = login()->answered(gss.grants_mutual ? "" : "reply").failure;
  CHECK(failure == client_errc::authentication_failed);
  CHECK_THAT(failure.cause(), Contains("as alice") && Contains("kafka/one.example") && !Contains("request"));
}

TEST_CASE_METHOD(keytab_client, "GSSAPI fails if the offer of security layers is invalid") {
  const auto machine = login();
  REQUIRE_FALSE(machine->answered("reply").failure);
  const std::string offer = GENERATE(""s, "\x01\0\0\0"s, "wrapped "s, "wrapped \x01\0\0\0\0"s, "wrapped \x06\x01\0\0"s);
  CHECK(machine->answered(offer).failure == client_errc::authentication_failed);
}

TEST_CASE("successful and failed Kerberos logins release all objects of the library") {
  test::fake_gss gss;
  const scratch_file keytab("\x05\x02");
  {
    client::kerberos_tickets tickets(gss.library, {.principal = "alice", .keytab = keytab.path()}, name_of);
    int completed = 0;
    for (int round = 0; round != 1000; ++round) {
      gss.on_cache = [round](const std::string& cache) {
        return cache.empty() && round % 2 == 0 ? kerberos_code::ticket_expired : success;
      };
      gss.on_target = failing(round % 5 == 0 ? kerberos_code::server_unknown : success);
      net::gssapi_start start;
      if (tickets.start_login("192.0.2.1", start_time + round * 10s, start)) continue;
      const auto machine = net::make_gssapi_login(std::move(start));
      completed += !machine->answered("reply").failure && !machine->answered("wrapped \x01\0\0\0"s).failure;
    }
    CHECK(completed == 800);
    CHECK(gss.keytab_logins == 100);
  }
  CHECK(gss.objects == 0);
}

TEST_CASE_METHOD(keytab_client, "a ticket from a keytab is refreshed after half of its lifetime") {
  REQUIRE_FALSE(attempt());
  CHECK_FALSE(tickets.refresh(start_time + 49s));
  CHECK(gss.keytab_logins == 1);
  CHECK_FALSE(tickets.refresh(start_time + 50s));
  CHECK_FALSE(attempt(139s));
  CHECK(gss.keytab_logins == 2);
  CHECK_FALSE(attempt(140s));
  CHECK(gss.keytab_logins == 3);
}

TEST_CASE_METHOD(keytab_client, "after a failed refresh, the old ticket is used until shortly before it expires") {
  REQUIRE_FALSE(attempt());
  gss.on_keytab = failing(kerberos_code::kdc_unreachable);
  CHECK(tickets.refresh(start_time + 50s));
  CHECK_FALSE(tickets.refresh(start_time + 58s));
  CHECK(tickets.refresh(start_time + 59s));
  CHECK_FALSE(attempt(89s));
  CHECK(attempt(90s).retriable());
  gss.on_keytab = {};
  CHECK_FALSE(attempt(91s));
}

TEST_CASE_METHOD(keytab_client, "logins with a cached ticket do not wait for other requests to the KDC") {
  REQUIRE_FALSE(attempt());
  slow_kdc kdc;
  const bool refreshes = GENERATE(true, false);
  gss.on_keytab = [&](const std::string&) { return kdc.wait(); };
  gss.on_target = [&](const std::string& name) { return name == "kafka@two.example" ? kdc.wait() : success; };
  auto blocked = std::async(
      std::launch::async, [&] { return refreshes ? tickets.refresh(start_time + 50s) : attempt(50s, "two.example"); });
  kdc.entered.get_future().wait();
  CHECK_FALSE(attempt(70s));
  if (refreshes) CHECK_FALSE(tickets.refresh(start_time + 70s));
  kdc.released.set_value();
  CHECK(blocked.get().retriable());
}

TEST_CASE_METHOD(keytab_client, "tickets are replaced after a broker has rejected one") {
  (void)login()->explain("invalid credentials");
  CHECK_FALSE(attempt(4s));
  CHECK(gss.keytab_logins == 1);
  CHECK_FALSE(attempt(5s));
  CHECK_FALSE(attempt(20s));
  CHECK(gss.keytab_logins == 2);
}

TEST_CASE_METHOD(keytab_client, "valid tickets stay in use if they cannot be replaced") {
  std::string first_cache;
  std::string used_cache;
  gss.on_cache = [&](const std::string& name) { return used_cache = name, success; };
  (void)login()->explain("invalid credentials");
  first_cache = used_cache;
  gss.on_keytab = failing(kerberos_code::realm_unknown);
  CHECK_FALSE(attempt(10s));
  CHECK(attempt(90s).retriable());
  gss.on_keytab = {};
  REQUIRE_FALSE(tickets.refresh(start_time + 50s));
  gss.on_target = [&](const std::string&) {
    return used_cache == first_cache ? success : kerberos_code::realm_unknown;
  };
  CHECK_FALSE(attempt(60s));
  CHECK(attempt(90s).retriable());
}

TEST_CASE_METHOD(keytab_client, "a ticket that expires early is replaced without failing calls") {
  REQUIRE_FALSE(attempt());
  gss.on_target = [&](const std::string&) { return gss.keytab_logins == 1 ? kerberos_code::ticket_expired : success; };
  CHECK(attempt(40s).retriable());
  CHECK_FALSE(attempt(40s));
  gss.on_target = failing(kerberos_code::ticket_expired);
  const error failure = attempt(41s);
  CHECK((failure && !failure.retriable()));
}

TEST_CASE_METHOD(keytab_client, "an unusable keytab is retriable only if it has worked before") {
  const bool has_worked = GENERATE(true, false);
  if (has_worked) REQUIRE_FALSE(attempt());
  std::ofstream(keytab.path(), std::ios::trunc).close();
  const error failure = attempt(200s);
  CHECK(failure == client_errc::authentication_failed);
  CHECK(failure.retriable() == has_worked);
}

TEST_CASE("a ticket cache without a valid ticket is retriable only if it has worked before") {
  test::fake_gss gss;
  client::kerberos_tickets tickets(gss.library, {}, name_of);
  net::gssapi_start start;
  const bool has_worked = GENERATE(true, false);
  if (has_worked) REQUIRE_FALSE(tickets.start_login("one.example", start_time, start));
  gss.on_cache = failing(GENERATE(kerberos_code::ticket_expired, kerberos_code::cache_not_found));
  const error failure = tickets.start_login("one.example", start_time, start);
  CHECK_THAT(failure.cause(), Contains("run kinit"));
  CHECK(failure.retriable() == has_worked);
}

TEST_CASE_METHOD(keytab_client, "the name of a literal address is used if the KDC has no principal with the address") {
  std::vector<std::string> asked;
  gss.on_target = [&](const std::string& name) {
    asked.push_back(name);
    return name == "kafka@192.0.2.1" ? kerberos_code::server_unknown : success;
  };
  CHECK(login("192.0.2.1")->start().reveal() == "request kafka@one.example");
  CHECK(login("192.0.2.1")->start().reveal() == "request kafka@one.example");
  CHECK(login("192.0.2.2")->start().reveal() == "request kafka@192.0.2.2");
  CHECK(asked.size() == 4);
}

TEST_CASE_METHOD(keytab_client, "each Kerberos error has advice, and only temporary ones are retriable") {
  const auto [code, is_retriable, advice] = GENERATE(table<kerberos_code, bool, std::string>({
      {kerberos_code::client_unknown, false, "create it"},
      {kerberos_code::client_revoked, false, "unlock"},
      {kerberos_code::no_common_encryption, false, "permitted_enctypes"},
      {kerberos_code::no_permitted_ticket, false, "permitted_enctypes"},
      {kerberos_code::preauthentication_failed, false, "export the keytab"},
      {kerberos_code::clock_skew, false, "clock"},
      {kerberos_code::clock_skew_in_reply, false, "clock"},
      {kerberos_code::ticket_expired, false, "clock"},
      {kerberos_code::realm_unknown, false, "KRB5_CONFIG"},
      {kerberos_code::kdc_unreachable, true, "port 88"},
      {kerberos_code::replay, true, "KRB5_TRACE"},
  }));
  gss.on_keytab = failing(code);
  const error failure = attempt();
  CHECK(failure.retriable() == is_retriable);
  const finding found = client::explain_missing_token({-1, "one.example", 9092}, failure, {.mechanism = "GSSAPI"});
  CHECK_THAT(found.text,
             Contains("alice") && Contains("error " + std::to_string(static_cast<int>(code))) && !Contains(advice));
  CHECK_THAT(found.mend, Contains(advice));
}

TEST_CASE("the strand continues while the KDC is slow, and a login that outlives its client is dropped") {
  test::fake_gss gss;
  slow_kdc kdc;
  gss.on_target = [&](const std::string& name) { return name == "kafka@slow" ? kdc.wait() : success; };
  std::vector<std::string> results;
  // The threads own the handler, so this reports that the last of them has ended.
  auto ended = std::make_shared<std::promise<void>>();
  const std::future<void> threads = ended->get_future();
  {
    io::loop loop;
    const client::login_supply supply = client::make_kerberos_supply(gss.library, {}, loop.executor(), {},
                                                                     [held = std::move(ended)](std::string_view) {});
    error awaited;
    supply.tokens->on_wait([&](const error& why, bool) { awaited = why; });
    for (const char* host : {"slow", "fast"}) {
      supply.source({host, 9092}, [&](const error& why, const net::login_attempt& login) {
        results.emplace_back(why ? why.cause() : login.machine->start().reveal());
      });
    }
    kdc.entered.get_future().wait();
    while (results.empty()) loop.run_one();
    CHECK_THAT(awaited.cause(), Contains("the KDC has not responded"));
  }
  kdc.released.set_value();
  threads.wait();
  CHECK(results == std::vector<std::string>{"request kafka@fast"});
  CHECK(gss.objects == 0);
}

TEST_CASE("a missing GSS-API library is reported, not loaded") {
  const std::array<const char*, 1> names{"libasio-kafka-no-such-library.so"};
  system::gss::library library;
  CHECK_FALSE(system::gss::load(names, false, library).empty());
  CHECK(library.import_name == nullptr);
}

TEST_CASE("an alias is replaced with the confirmed name of each of its addresses") {
  const std::map<std::string, std::vector<std::string>> hosts{{"alias", {"192.0.2.1", "192.0.2.2", "192.0.2.3"}},
                                                              {"one.example", {"192.0.2.1"}},
                                                              {"two.example", {GENERATE("192.0.2.2", "192.0.2.9")}}};
  const auto resolve = [&](const std::string& host) {
    return hosts.contains(host) ? net::resolution{hosts.at(host), {}} : net::resolution{{}, "unknown"};
  };
  const std::string second = hosts.at("two.example")[0] == "192.0.2.2" ? "two.example" : "192.0.2.2";
  CHECK(client::canonical_names("alias", resolve, name_of) ==
        std::vector<std::string>{"one.example", second, "192.0.2.3"});
  CHECK(client::canonical_names("missing", resolve, name_of) == std::vector<std::string>{"missing"});
}

TEST_CASE("each canonical name becomes one bootstrap server with the port of its alias") {
  io::loop loop;
  // Not literal addresses, so there is no reverse lookup.
  const auto resolve = [](const std::string& host) {
    return net::resolution{{"one", host == "alias" ? "two" : "one"}, {}};
  };
  std::vector<std::string> servers;
  int reports = 0;
  const auto lookups = client::look_up_canonical_names(loop.executor(), resolve, "alias:1,other:1,other:2",
                                                       [&](const std::vector<node>& found) {
                                                         ++reports;
                                                         servers.clear();
                                                         for (const node& each : found)
                                                           servers.push_back(client::address_of(each));
                                                       });
  while (reports != 3) loop.run_one();
  CHECK_THAT(servers, Catch::Matchers::UnorderedEquals(std::vector<std::string>{"one:1", "two:1", "one:2"}));
}
