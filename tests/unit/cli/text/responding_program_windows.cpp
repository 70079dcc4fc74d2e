// SPDX-License-Identifier: Apache-2.0
// Stands in for cat, head, echo and false in the tests of value_program on Windows. The first argument says what it
// does: copy [BYTES], discard, print, fail, or respond with its other arguments.
#include <cstdio>
#include <cstdlib>
#include <string>

#include <fcntl.h>
#include <io.h>

int main(int argc, char** argv) {
  (void)::_setmode(0, _O_BINARY);
  (void)::_setmode(1, _O_BINARY);
  const std::string mode = argc > 1 ? argv[1] : "fail";
  if (mode == "fail") return 1;
  if (mode == "print") return std::puts("decoding") < 0 ? 1 : 0;
  long left = mode == "copy" && argc > 2 ? std::atol(argv[2]) : 1L << 30;
  static char piece[64U << 10U];
  while (left > 0) {
    const int taken = ::_read(0, piece, sizeof piece);
    if (taken <= 0) break;
    left -= taken;
    if (mode == "copy") ::_write(1, piece, static_cast<unsigned>(taken));
    if (mode != "respond") continue;
    std::string response(4, '\0');
    for (int index = 2; index < argc; ++index) response += '<' + std::string(argv[index]) + '>';
    response[3] = static_cast<char>(response.size() - 4);
    ::_write(1, response.data(), static_cast<unsigned>(response.size()));
  }
  return 0;
}
