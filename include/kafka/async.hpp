// SPDX-License-Identifier: Apache-2.0
// The same clients for Boost.Asio programs. Every operation takes a completion token (use_awaitable, use_future,
// deferred, a callback) and runs on the executor passed to the client's constructor. The clients start no threads,
// except to resolve host names, because the operating system offers only a blocking call for that. Literal addresses
// need no such thread.
#pragma once

#include <kafka/async_abi.hpp>
#include <kafka/async_admin.hpp>
#include <kafka/async_consumer.hpp>
#include <kafka/async_producer.hpp>
#include <kafka/async_share_consumer.hpp>
#include <kafka/async_transactional_processor.hpp>
