# SPDX-License-Identifier: Apache-2.0
# KAFKA_HARDENED: how the binaries of a release are built. scripts/binaries.py checks the result.
if(NOT KAFKA_HARDENED)
  return()
endif()

# The defaults of Debian 12's dpkg-buildflags, and immediate binding. The compilers of a release make position-independent programs
# by default. Without Debian's -g, the symbol table still names each function.
add_compile_options(-fstack-protector-strong -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2 -Wformat -Werror=format-security -Wdate-time)
add_link_options(LINKER:-z,relro,-z,now,--build-id)
foreach(folder IN LISTS CMAKE_PREFIX_PATH PROJECT_BINARY_DIR PROJECT_SOURCE_DIR)
  add_compile_options("-ffile-prefix-map=${folder}=.")
endforeach()
