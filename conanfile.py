# SPDX-License-Identifier: Apache-2.0
"""The Conan 2 recipe. Boost, the codecs and OpenSSL are those of the system: the package requires no other Conan package."""
import re
from pathlib import Path
from typing import Any

from conan import ConanFile
from conan.tools.cmake import CMake, CMakeToolchain, cmake_layout
from conan.tools.files import copy


class AsioKafka(ConanFile):
    name = "asio-kafka"
    description = "An Apache Kafka client for C++20 on Boost.Asio"
    license = "Apache-2.0"
    topics = ("kafka", "asio")
    package_type = "library"
    settings = "os", "arch", "compiler", "build_type"
    options: Any = {"shared": [True, False], "fPIC": [True, False]}
    default_options = {"shared": False, "fPIC": True}
    implements = ["auto_shared_fpic"]
    exports_sources = "CMakeLists.txt", "LICENSE", "cmake/*", "include/*", "src/*", "cli/text/boost_json.cpp"

    def set_version(self) -> None:
        text = Path(self.recipe_folder, "CMakeLists.txt").read_text(encoding="utf-8")
        found = re.search(r"project\(asio_kafka VERSION ([\d.]+)", text)
        assert found is not None
        self.version = found[1]

    def layout(self) -> None:
        cmake_layout(self)

    def generate(self) -> None:
        toolchain = CMakeToolchain(self)
        toolchain.user_presets_path = False  # leaves nothing beside our own presets
        # The same features on every machine, because package_info names their libraries.
        parts = ("BUILD_CLI", "BUILD_BENCH", "BUILD_EXAMPLES", "BUILD_RDKAFKA", "BUILD_TESTS")
        for switch in ("BOTH_LIBRARIES", "WERROR", *parts):
            toolchain.cache_variables[f"KAFKA_{switch}"] = "OFF"
        for switch in ("SNAPPY", "TLS"):
            toolchain.cache_variables[f"KAFKA_WITH_{switch}"] = "ON"
        toolchain.generate()

    def build(self) -> None:
        cmake = CMake(self)
        cmake.configure()
        cmake.build()

    def package(self) -> None:
        CMake(self).install()
        copy(self, "LICENSE", self.source_folder, str(Path(self.package_folder, "licenses")))

    def package_info(self) -> None:
        # find_package finds the installed CMake package, which checks the version of Boost; what follows is for others.
        self.cpp_info.set_property("cmake_find_mode", "none")
        client = self.cpp_info.components["client"]
        client.builddirs = ["lib/cmake/asio_kafka"]
        client.set_property("pkg_config_name", "asio_kafka")
        client.libs = ["asio_kafka"]
        client.system_libs = ["pthread"]
        if not self.options.shared:
            client.system_libs += ["z", "lz4", "zstd", "snappy", "ssl", "crypto"]
        fake = self.cpp_info.components["fake"]
        fake.set_property("pkg_config_name", "asio_kafka_fake")
        fake.libs = ["asio_kafka_fake"]
        fake.requires = ["client"]
