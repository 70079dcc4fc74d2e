// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/schema.hpp"

namespace kafka::protocol {

struct alter_user_scram_credentials_response;

/// Creates and deletes SCRAM credentials (KIP-554).
struct alter_user_scram_credentials_request {
  static constexpr const char* name = "AlterUserScramCredentialsRequest";
  static constexpr api_spec api{.key = api_key::alter_user_scram_credentials, .versions = {0, 0}, .flexible_since = 0};
  using response = alter_user_scram_credentials_response;

  struct deletion {
    std::string name{};
    std::int8_t mechanism = 0;  // 1 SCRAM-SHA-256, 2 SCRAM-SHA-512
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Mechanism", self.mechanism);
    }
  };

  struct upsertion {
    std::string name{};
    std::int8_t mechanism = 0;  // 1 SCRAM-SHA-256, 2 SCRAM-SHA-512
    std::int32_t iterations = 0;
    shared_bytes salt{};
    shared_bytes salted_password{};  // computed by the client; the password itself is never sent
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Mechanism", self.mechanism);
      visit("Iterations", self.iterations);
      visit("Salt", self.salt);
      visit("SaltedPassword", self.salted_password);
    }
  };

  std::vector<deletion> deletions{};
  std::vector<upsertion> upsertions{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Deletions", self.deletions);
    visit("Upsertions", self.upsertions);
  }
};

struct alter_user_scram_credentials_response {
  static constexpr const char* name = "AlterUserScramCredentialsResponse";
  static constexpr api_spec api = alter_user_scram_credentials_request::api;

  struct result {
    std::string user{};
    std::int16_t error_code = 0;
    std::optional<std::string> error_message = std::string{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("User", self.user);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message, empty_by_default);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<result> results{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("Results", self.results);
  }
};

struct describe_user_scram_credentials_response;

/// SCRAM credentials of users, without secrets (KIP-554).
struct describe_user_scram_credentials_request {
  static constexpr const char* name = "DescribeUserScramCredentialsRequest";
  static constexpr api_spec api{
      .key = api_key::describe_user_scram_credentials, .versions = {0, 0}, .flexible_since = 0};
  using response = describe_user_scram_credentials_response;

  struct user {
    std::string name{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) { visit("Name", self.name); }
  };

  std::optional<std::vector<user>> users = std::vector<user>{};  // null or empty: all
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) { visit("Users", self.users, empty_by_default); }
};

struct describe_user_scram_credentials_response {
  static constexpr const char* name = "DescribeUserScramCredentialsResponse";
  static constexpr api_spec api = describe_user_scram_credentials_request::api;

  struct credential_info {
    std::int8_t mechanism = 0;  // 1 SCRAM-SHA-256, 2 SCRAM-SHA-512
    std::int32_t iterations = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Mechanism", self.mechanism);
      visit("Iterations", self.iterations);
    }
  };

  struct result {
    std::string user{};
    std::int16_t error_code = 0;
    std::optional<std::string> error_message = std::string{};
    std::vector<credential_info> credential_infos{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("User", self.user);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message, empty_by_default);
      visit("CredentialInfos", self.credential_infos);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::optional<std::string> error_message = std::string{};
  std::vector<result> results{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code);
    visit("ErrorMessage", self.error_message, empty_by_default);
    visit("Results", self.results);
  }
};

}  // namespace kafka::protocol
