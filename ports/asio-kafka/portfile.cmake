# SPDX-License-Identifier: Apache-2.0
# An overlay port: it builds the checkout that it is part of.
get_filename_component(SOURCE_PATH "${CURRENT_PORT_DIR}/../.." ABSOLUTE)
if(NOT EXISTS "${SOURCE_PATH}/include/kafka/kafka.hpp")
  message(FATAL_ERROR "This port cannot be copied out of asio-kafka's sources: add their directory 'ports' to the overlay ports")
endif()

if(VCPKG_TARGET_IS_WINDOWS)
  vcpkg_check_linkage(ONLY_STATIC_LIBRARY)
endif()

vcpkg_cmake_configure(
  SOURCE_PATH "${SOURCE_PATH}"
  OPTIONS
    -DKAFKA_BOTH_LIBRARIES=OFF
    -DKAFKA_BUILD_BENCH=OFF
    -DKAFKA_BUILD_CLI=OFF
    -DKAFKA_BUILD_EXAMPLES=OFF
    -DKAFKA_BUILD_RDKAFKA=OFF
    -DKAFKA_BUILD_TESTS=OFF
    -DKAFKA_CCACHE=OFF
    -DKAFKA_WERROR=OFF
    -DKAFKA_WITH_LIBDEFLATE=ON
    -DKAFKA_WITH_SNAPPY=ON
    -DKAFKA_WITH_TLS=ON)
vcpkg_cmake_install()
vcpkg_cmake_config_fixup(PACKAGE_NAME asio_kafka CONFIG_PATH lib/cmake/asio_kafka)
vcpkg_fixup_pkgconfig()

file(REMOVE_RECURSE "${CURRENT_PACKAGES_DIR}/debug/include" "${CURRENT_PACKAGES_DIR}/debug/share" "${CURRENT_PACKAGES_DIR}/share/doc")
file(INSTALL "${CURRENT_PORT_DIR}/usage" DESTINATION "${CURRENT_PACKAGES_DIR}/share/${PORT}")
vcpkg_install_copyright(FILE_LIST "${SOURCE_PATH}/LICENSE")
