// SPDX-License-Identifier: Apache-2.0
// Linked only where libgcc is a private part of the file (KAFKA_SELF_CONTAINED).
#include <unwind.h>

namespace kafka {

namespace {

/// pthread_exit in a callback, which is how Python ends its daemon threads, unwinds our frames with the system's
/// libgcc. Our copy takes part in that, and aborts unless it has filled its table of registers by unwinding once
/// itself.
[[gnu::constructor]] void start_own_unwinder() {
  _Unwind_Backtrace([](_Unwind_Context*, void*) { return _URC_END_OF_STACK; }, nullptr);
}

}  // namespace

}  // namespace kafka
