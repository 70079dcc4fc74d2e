// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "client/config/login_settings.hpp"
#include "client/runtime/runtime_login.hpp"
#include "system/gssapi.hpp"

namespace kafka::client {

/// The system's GSS-API library, which the first call loads. Throws kafka::error (invalid_config) if there is none
/// that supports these settings.
[[nodiscard]] const system::gss::library& kerberos_library(const kerberos_settings& settings);

/// Creates the supply of GSSAPI logins. Each login is prepared on a detached thread, so an unresponsive KDC delays
/// neither the strand nor the end of the client. `library` must outlive those threads.
[[nodiscard]] login_supply make_kerberos_supply(const system::gss::library& library, kerberos_settings settings,
                                                const io::executor_ptr& strand, const log_handler& log,
                                                const thread_start_handler& on_thread_start);

}  // namespace kafka::client
