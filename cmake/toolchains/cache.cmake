# SPDX-License-Identifier: Apache-2.0
# Sets kafka_cache to the folder in which scripts/targets/setup installs.
set(kafka_cache "$ENV{XDG_CACHE_HOME}")
if(NOT kafka_cache)
  set(kafka_cache "$ENV{HOME}/.cache")
endif()
string(APPEND kafka_cache /asio-kafka)
