// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <utility>

#include "client/admin/salted_change.hpp"
#include "net/sasl/sasl_scram.hpp"
#include "system/random.hpp"

namespace kafka::client {

/// Hashes each password with a new random salt, on the caller's thread. The request contains the salt and the hash in
/// place of the password.
admin_call<std::vector<user_result>> admin_calls::alter_scram_users(const std::vector<scram_change>& changes) {
  std::vector<salted_change> out;
  out.reserve(changes.size());
  for (const scram_change& one : changes) {
    salted_change& salted = out.emplace_back();
    salted.change = one;
    if (one.user.empty()) salted.failure = {client_errc::invalid_argument, "the name of a user is empty"};
    if (!one.password || salted.failure) continue;
    salted.salt = system::random_bytes(32);
    salted.failure = net::salt_password(to_string(one.mechanism), *one.password, salted.salt, one.iterations,
                                        salted.salted_password);
    salted.change.password = secret();
  }
  return client::alter_scram_users(std::move(out));
}

}  // namespace kafka::client
