// SPDX-License-Identifier: Apache-2.0
#pragma once

/// Marks a definition that another one replaces, if the linker includes that one's object for another reason.
#define KAFKA_WEAK [[gnu::weak]]
