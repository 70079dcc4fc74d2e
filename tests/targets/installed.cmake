# SPDX-License-Identifier: Apache-2.0
# cmake -DBUILD=DIR -DKIND=static|shared -DCONFIG=TYPE -DRUNS=ON|OFF -P installed.cmake
# Installs the libraries and builds tests/package/program with them. That project sets no flags, so the package must export all that
# the target needs. This is a CMake script because it also runs on Windows.
cmake_minimum_required(VERSION 3.25)
include("${BUILD}/tests/targets/settings.cmake")
set(work "${BUILD}/tests/targets/${KIND}")
file(REMOVE_RECURSE "${work}")

foreach(component IN ITEMS development ${KIND})
  execute_process(COMMAND "${CMAKE_COMMAND}" --install "${BUILD}" --config ${CONFIG} --prefix "${work}/prefix"
    --component asio_kafka_${component} OUTPUT_QUIET COMMAND_ERROR_IS_FATAL ANY)
endforeach()

set(tools "-DCMAKE_CXX_COMPILER=${compiler}")
if(toolchain)
  set(tools "-DCMAKE_TOOLCHAIN_FILE=${toolchain}")
endif()
# A cross build searches only below its root paths and its staging prefix.
execute_process(COMMAND "${CMAKE_COMMAND}" -S "${CMAKE_CURRENT_LIST_DIR}/../package/program" -B "${work}/build" -G "${generator}"
  "${tools}" "-DCMAKE_PREFIX_PATH=${prefixes}" "-DCMAKE_STAGING_PREFIX=${work}/prefix" "-DCMAKE_INSTALL_PREFIX=${work}/prefix"
  -DCMAKE_BUILD_TYPE=${CONFIG} "-DCMAKE_RUNTIME_OUTPUT_DIRECTORY=$<1:${work}/bin>" -DHOW=find_package -DKIND=${KIND}
  COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND "${CMAKE_COMMAND}" --build "${work}/build" --config ${CONFIG} COMMAND_ERROR_IS_FATAL ANY)
if(RUNS)
  file(GLOB program "${work}/bin/program" "${work}/bin/program.exe")
  execute_process(COMMAND ${emulator} "${program}" COMMAND_ERROR_IS_FATAL ANY)
endif()

file(READ "${work}/prefix/${libdir}/pkgconfig/asio_kafka.pc" pkg_config)
foreach(flag IN LISTS public_flags)
  if(flag AND NOT pkg_config MATCHES " (-D|-l)?${flag}[ \n]")
    message(FATAL_ERROR "asio_kafka.pc lacks ${flag}")
  endif()
endforeach()
