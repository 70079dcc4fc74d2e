// SPDX-License-Identifier: Apache-2.0
// What the tested process asks of the process with the brokers, over a socket.
#pragma once

#include <stdint.h>

typedef enum {
  ORDER_START,
  ORDER_SESSION_TIMEOUT,
  ORDER_DOWN,
  ORDER_UP,
  ORDER_LATENCY,
  ORDER_LEADER,
  ORDER_UNKNOWN,
  ORDER_ERROR,
  ORDER_HEAL,
  ORDER_APPEND,
  ORDER_READ_LOG,
  ORDER_COMMITTED,
  ORDER_TELEMETRY,
  ORDER_REQUESTS,
} order_kind;

/// Each gets one packet in response.
typedef struct {
  order_kind kind;
  int values[3];  ///< the arguments of the function in cluster.h
} order;

enum { LOGGED_MAX = 4096 };

/// Runs brokers until the socket is closed.
void serve_orders(int socket);
