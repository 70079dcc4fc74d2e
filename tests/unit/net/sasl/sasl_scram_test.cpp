// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/sasl_scram.hpp"

#include <memory>
#include <string>
#include <string_view>

#include "support/catch.hpp"
#include "unit/net/sasl_support.hpp"

using namespace kafka;
using namespace kafka::net_test;

namespace {

/// One login, message by message.
struct transcript {
  std::string mechanism;
  std::string name;
  std::string password;
  std::string nonce;
  std::string first;
  std::string salt;
  std::string proof;
  std::string signature;
};

// The example of RFC 7677, and what Kafka's own client and server said to each other.
const transcript transcripts[] = {
    {"SCRAM-SHA-256", "user", "pencil", "rOprNGfwEbeRWgbNEkqO", "n,,n=user,r=rOprNGfwEbeRWgbNEkqO",
     "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096",
     "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=",
     "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="},
    {"SCRAM-SHA-256", "a=b,c=2C", " p,=\"'\\\xEF\xAC\x81\xC3\xA9 ", "sp830n1ebo8f29bcegovvyin2",
     "n,,n=a=3Db=2Cc=3D2C,r=sp830n1ebo8f29bcegovvyin2",
     "r=sp830n1ebo8f29bcegovvyin21azvcnpz17abptdd0z8yd5tv1k,s=MTRrZDkzb2RoOW9pZzJubWptY2I1MzJ6eWQ=,i=4096",
     "c=biws,r=sp830n1ebo8f29bcegovvyin21azvcnpz17abptdd0z8yd5tv1k,p=q2nOaMN91aMEp62lCqA/dCwOKiG5k4tRlgzYSFzH4k4=",
     "v=KKi3g6c2a/tGstWMlQUS2VDOvisEcLFRnh4XXEY1UIU="},
    {"SCRAM-SHA-512", "alice", "pencil", "xc5v8t7ax1y0un3ny4qgfj63d", "n,,n=alice,r=xc5v8t7ax1y0un3ny4qgfj63d",
     "r=xc5v8t7ax1y0un3ny4qgfj63d1542s7m39e47cbmhqi3zivmr3t,s=MWc1bG9ieTZ6dnZpZ3Zzd3A2azM1Y28xZ2k=,i=8192",
     "c=biws,r=xc5v8t7ax1y0un3ny4qgfj63d1542s7m39e47cbmhqi3zivmr3t,"
     "p=cGaLzpPoe0KTR8qaZyCtsydyXUb2vwFyYWi+8FgVkkNVvH1lwFeCIM/2jRspY+P/taFKDb/7BBOP15pqoFKZ3w==",
     "v=yRaVDWTpLLPhPPNwnpKUsJTgqJskVI4l5RHjD8qsg4ZM6spmdkv9KoMMpOrKWHuMQ4y27mRrxcsobPiKuzEDng=="},
};

net::sasl_login::step answer_to(const transcript& one, std::string_view salt) {
  const auto login = login_of(user(one.mechanism, one.name, one.password), one.nonce);
  (void)login->start();
  return login->answered(salt);
}

}  // namespace

TEST_CASE("SCRAM messages match the RFC and Kafka's own client byte for byte") {
  for (const transcript& one : transcripts) {
    CAPTURE(one.first);
    const auto login = login_of(user(one.mechanism, one.name, one.password), one.nonce);
    CHECK(login->start().reveal() == one.first);
    auto step = login->answered(one.salt);
    CHECK_FALSE(step.failure);
    CHECK(step.next.reveal() == one.proof);
    step = login->answered(one.signature);
    CHECK_FALSE(step.failure);
    CHECK(step.is_done);
  }
}

TEST_CASE("a password is salted once for all connections with the same salt") {
  const transcript& one = transcripts[0];
  const net::credentials who = user(one.mechanism, one.name, one.password);
  auto login = login_of(who, one.nonce);
  (void)login->start();
  (void)login->answered(one.salt);
  CHECK(who.salted->iterations == 4096);
  // Another key there shows in the proof: it is not computed again.
  who.salted->key = std::string(32, 'k');
  login = login_of(who, one.nonce);
  (void)login->start();
  const auto step = login->answered(one.salt);
  CHECK_FALSE(step.failure);
  CHECK(step.next.reveal() != one.proof);
}

TEST_CASE("SCRAM fails if the broker does not know the password") {
  const transcript& one = transcripts[0];
  for (const char* last : {"", "v=", "v=AAAA", "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G5=", "x=y", "e=other-error",
                           "v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="}) {
    CAPTURE(last);
    const auto login = login_of(user(one.mechanism, one.name, one.password), one.nonce);
    (void)login->start();
    (void)login->answered(one.salt);
    const auto step = login->answered(last);
    CHECK_FALSE(step.is_done);
    CHECK(step.failure == client_errc::authentication_failed);
    CHECK(login->answered(one.signature).failure);
  }
}

TEST_CASE("a first SCRAM response with a foreign nonce or out-of-range parameters is rejected") {
  const transcript& one = transcripts[0];
  const auto refused = [](const std::string& salt) {
    const auto step = answer_to(transcripts[0], salt);
    CAPTURE(salt.substr(0, 100));
    CHECK(step.failure == client_errc::authentication_failed);
    CHECK(step.failure.cause().starts_with("SCRAM-SHA-256 authentication as user: "));
    CHECK(step.next.empty());
    return step.failure.cause();
  };
  refused("");
  for (const std::string& partial :
       {"r=" + one.nonce + "1,s=W22Z", "r=" + one.nonce + "1,i=4096", std::string("s=W22Z,i=4096")})
    CHECK(refused(partial).ends_with("not a valid SCRAM message"));
  refused("r=" + one.nonce + "1,s=W22Z,i=4096,x=" + std::string(9000, 'A'));
  refused("r=other,s=W22Z,i=4096");
  refused("r=" + one.nonce + ",s=W22Z,i=4096");  // the broker adds nothing
  refused("m=x,r=" + one.nonce + "1,s=W22Z,i=4096");
  refused("r=" + one.nonce + "1,s=,i=4096");
  refused("r=" + one.nonce + "1,s=W2,i=4096");
  refused("r=" + one.nonce + "1,s=" + std::string(1368, 'A') + ",i=4096");
  refused("r=" + one.nonce + "1,s=" + std::string(100'000, 'A') + ",i=4096");
  for (const char* count : {"4095", "1000001", "-4096", "4096x", "", "99999999999999999999", "0x1000"}) {
    refused("r=" + one.nonce + "1,s=W22Z,i=" + count);
  }
  CHECK(refused("e=no-resources") == "SCRAM-SHA-256 authentication as user: no-resources");
  CHECK_FALSE(answer_to(one, "r=" + one.nonce + "1,s=W22Z,i=4096,x=later").failure);
}

TEST_CASE("the error for a rejected non-ASCII user name explains the restriction") {
  const auto login = login_of(user("SCRAM-SHA-256", "andr\xC3\xA9", "pencil"));
  (void)login->start();
  CHECK(login->explain("Authentication failed").ends_with("only ASCII characters in SCRAM user names"));
}

TEST_CASE("a password is salted again when the salt or the iteration count changes") {
  const transcript& one = transcripts[0];
  const net::credentials who = user(one.mechanism, one.name, one.password);
  const auto proof_for = [&](const std::string& salt) {
    const auto login = login_of(who, one.nonce);
    (void)login->start();
    return login->answered(salt).next;
  };
  REQUIRE_FALSE(
      proof_for("r=" + one.nonce + GENERATE("1,s=W22Z,i=4096", "1,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4097")).empty());
  CHECK(proof_for(one.salt).reveal() == one.proof);
}

TEST_CASE("a new SCRAM credential with too few or too many iterations is rejected") {
  secret salted;
  CHECK(net::salt_password("SCRAM-SHA-256", "pencil", "salt", GENERATE(4095, 1'000'001), salted) ==
        client_errc::invalid_argument);
}
