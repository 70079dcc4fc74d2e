// SPDX-License-Identifier: Apache-2.0
#include "base/fnv1a.hpp"

#include "support/catch.hpp"

using namespace kafka;

TEST_CASE("FNV-1a has the published values, on which stored checksums and partitioners depend") {
  CHECK(fnv1a_32("") == 0x811C9DC5U);
  CHECK(fnv1a_32("foobar") == 0xBF9CF968U);
  CHECK(fnv1a_64("") == 0xCBF29CE484222325U);
  CHECK(fnv1a_64("foobar") == 0x85944171F73967E8U);
  CHECK(fnv1a_64("bar", fnv1a_64("foo")) == 0x85944171F73967E8U);
}

TEST_CASE("FNV-1a reads bytes as unsigned") {
  CHECK(fnv1a_32("\xFF") == 0x7A0B824EU);
  CHECK(fnv1a_64("\xFF") == 0xAF64724C8602EB6EU);
}
