// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace kafka::system {

/// Calls `function(argument)` when the calling thread ends. It may be used while the thread's objects are being
/// destroyed, but such a late function is not called on every system. With MinGW, `function` may find the thread's
/// thread_local variables reset, so it must get what it needs from `argument`.
void at_thread_exit(void (*function)(void*), void* argument);

}  // namespace kafka::system
