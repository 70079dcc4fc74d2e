# SPDX-License-Identifier: Apache-2.0
# asio-kafka-run, the auditor that it gives to the loader, and rdkafka.pc; in the build folder and as they are installed.
include(CheckCXXSymbolExists)
check_cxx_symbol_exists(__GLIBC__ features.h KAFKA_HAS_GLIBC)

set(uses_dyld false)
if(APPLE)
  set(uses_dyld true)
endif()

set(has_auditor false)
if(KAFKA_HAS_GLIBC)
  set(has_auditor true)
  add_library(asio_kafka_audit MODULE audit.cpp elf_file.cpp static_tls.cpp)
  set_target_properties(asio_kafka_audit PROPERTIES
    PREFIX ""
    OUTPUT_NAME asio-kafka-audit
    LIBRARY_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/rdkafka"
    INSTALL_RPATH ""
    CXX_VISIBILITY_PRESET hidden
    VISIBILITY_INLINES_HIDDEN ON
    CXX_EXTENSIONS OFF)
  target_compile_features(asio_kafka_audit PRIVATE cxx_std_20)
  # Every process below the launcher loads it, so it needs the C library alone: no C++ runtime, and no sanitizer.
  target_compile_options(asio_kafka_audit PRIVATE -fno-exceptions -fno-rtti -fno-sanitize=all -U_GLIBCXX_ASSERTIONS)
  target_link_options(asio_kafka_audit PRIVATE -fno-sanitize=all -static-libstdc++ -static-libgcc
    LINKER:--as-needed,--gc-sections,--exclude-libs,ALL,-z,now,-z,defs)
  target_link_libraries(asio_kafka_audit PRIVATE asio_kafka_internal ${CMAKE_DL_LIBS})
  add_dependencies(asio_kafka_rdkafka asio_kafka_audit)
endif()

# write_launcher(TO PROGRAMS LIBRARY HEADERS [FOLDER]): asio-kafka-run and rdkafka.pc below TO, for these folders; they may move
# together. The linker searches FOLDER, which is in LIBRARY, first.
function(write_launcher to programs library headers)
  set(first_folders "")
  if(ARGN)
    set(first_folders "-L\${libdir}/${ARGN} ")
  endif()
  file(RELATIVE_PATH library_from_program "${programs}" "${library}")
  file(RELATIVE_PATH headers_from_library "${library}" "${headers}")
  configure_file(asio-kafka-run.in "${to}/bin/asio-kafka-run" @ONLY)
  configure_file(rdkafka.pc.in "${to}/rdkafka/pkgconfig/rdkafka.pc" @ONLY)
endfunction()
# Beside the archives, the script would make builds that link them with -lrdkafka++ load a shared library.
file(MAKE_DIRECTORY "${CMAKE_BINARY_DIR}/rdkafka/wrapper")
kafka_write_wrapper_script("${CMAKE_BINARY_DIR}/rdkafka/wrapper")
write_launcher("${CMAKE_BINARY_DIR}" "${CMAKE_BINARY_DIR}/bin" "${CMAKE_BINARY_DIR}/rdkafka" "${PROJECT_SOURCE_DIR}/src/rdkafka" wrapper)
# That folder of headers has our rdkafkacpp.h, which does not fit the system's librdkafka++.so.1.
configure_file(rdkafka++.pc.in "${CMAKE_BINARY_DIR}/rdkafka/pkgconfig/rdkafka++.pc" @ONLY)

# Into folders where no loader, compiler or pkg-config looks by itself: the system's librdkafka stays in use.
if(KAFKA_INSTALL)
  set(library "${CMAKE_INSTALL_LIBDIR}/asio-kafka")
  set(made "${PROJECT_BINARY_DIR}/package")
  write_launcher("${made}" "${CMAKE_INSTALL_FULL_BINDIR}" "${CMAKE_INSTALL_FULL_LIBDIR}/asio-kafka" "${CMAKE_INSTALL_FULL_INCLUDEDIR}/asio-kafka")
  set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME asio_kafka_rdkafka)
  install(TARGETS asio_kafka_rdkafka LIBRARY DESTINATION "${library}")
  if(TARGET asio_kafka_audit)
    install(TARGETS asio_kafka_audit LIBRARY DESTINATION "${library}")
  endif()
  install(FILES "${made}/rdkafka/pkgconfig/rdkafka.pc" DESTINATION "${library}/pkgconfig")
  # Under the launcher, builds link the system's librdkafka++, so they need its header.
  install(DIRECTORY ../librdkafka DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}/asio-kafka" PATTERN rdkafkacpp.h EXCLUDE)
  install(PROGRAMS "${made}/bin/asio-kafka-run" DESTINATION "${CMAKE_INSTALL_BINDIR}")
endif()
