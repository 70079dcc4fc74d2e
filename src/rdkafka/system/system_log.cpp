// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/system/system_log.hpp"

#include <syslog.h>

#include "rdkafka/system/cancellation.hpp"

namespace kafka::rdkafka {

static_assert(severity::emergency == LOG_EMERG && severity::error == LOG_ERR && severity::warning == LOG_WARNING &&
              severity::notice == LOG_NOTICE && severity::info == LOG_INFO && severity::debug == LOG_DEBUG);

void write_to_syslog(int level, const char* facility, const char* client, const char* line) noexcept {
  const deferred_cancellation whole;
  ::syslog(level, "%s: %s: %s", facility, client, line);
}

}  // namespace kafka::rdkafka
