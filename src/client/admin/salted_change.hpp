// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include <kafka/admin.hpp>

namespace kafka::client {

/// A change of a SCRAM credential, with the salt and the salted password that are sent instead of the password.
struct salted_change {
  scram_change change;
  std::string salt;
  secret salted_password;
  /// Why the password could not be salted.
  error failure;
};

/// The second half of admin_calls::alter_scram_users: prepares the call after the passwords have been salted.
[[nodiscard]] admin_call<std::vector<user_result>> alter_scram_users(std::vector<salted_change> changes);

}  // namespace kafka::client
