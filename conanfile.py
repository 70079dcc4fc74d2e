# SPDX-License-Identifier: Apache-2.0
"""The Conan 2 recipe. Boost, the codecs and OpenSSL come from the system on Linux, and from Conan packages elsewhere; the option
system_libraries overrides that. The option rdkafka adds librdkafka's API under librdkafka's names."""
import re
from pathlib import Path
from typing import Any

from conan import ConanFile
from conan.errors import ConanInvalidConfiguration
from conan.tools.cmake import CMake, CMakeDeps, CMakeToolchain, cmake_layout
from conan.tools.files import copy, rm, save

# The package and target names under which cmake/kafka_dependencies.cmake looks for each codec.
CODECS = {"zlib": ("ZLIB", "ZLIB::ZLIB"), "lz4": ("lz4", "LZ4::lz4"), "zstd": ("zstd", "zstd::libzstd"),
          "snappy": ("Snappy", "Snappy::snappy"), "libdeflate": ("libdeflate", "libdeflate::libdeflate")}
RDKAFKA_PREFIX = "lib/asio-kafka"


class AsioKafka(ConanFile):
    name = "asio-kafka"
    description = "An Apache Kafka client for C++20 on Boost.Asio"
    license = "Apache-2.0"
    topics = ("kafka", "asio")
    package_type = "library"
    settings: Any = "os", "arch", "compiler", "build_type"
    options: Any = {"shared": [True, False], "fPIC": [True, False], "system_libraries": [True, False], "rdkafka": [True, False]}
    default_options = {"shared": False, "fPIC": True, "rdkafka": False}
    exports_sources = "CMakeLists.txt", "LICENSE", "cmake/*", "include/*", "src/*", "cli/text/boost_json.cpp"

    def set_version(self) -> None:
        text = Path(self.recipe_folder, "CMakeLists.txt").read_text(encoding="utf-8")
        found = re.search(r"project\(asio_kafka VERSION ([\d.]+)", text)
        assert found is not None
        self.version = found[1]

    def config_options(self) -> None:
        self.options.system_libraries = self.settings.os == "Linux"
        if self.settings.os == "Windows":
            del self.options.fPIC

    def configure(self) -> None:
        if self.options.shared:
            self.options.rm_safe("fPIC")

    def validate(self) -> None:
        if self.settings.os == "Windows" and self.options.shared:
            raise ConanInvalidConfiguration("asio-kafka has only static libraries on Windows")
        if self.settings.os == "Windows" and self.options.rdkafka:
            raise ConanInvalidConfiguration("asio-kafka does not have librdkafka's API on Windows")

    def requirements(self) -> None:
        if self.options.system_libraries:
            return
        # Asio's types cross the library's ABI, so each version of Boost needs its own binary.
        self.requires("boost/[>=1.81 <2]", transitive_headers=True, libs=False, package_id_mode="patch_mode")
        for reference in ("openssl/[>=3 <5]", "zlib/[>=1.2.11 <2]", "lz4/[>=1.9 <2]", "zstd/[>=1.5 <2]", "snappy/[>=1.1.9 <2]",
                          "libdeflate/[>=1.19 <2]"):
            self.requires(reference)

    def layout(self) -> None:
        cmake_layout(self)

    def generate(self) -> None:
        toolchain = CMakeToolchain(self)
        toolchain.user_presets_path = False  # leaves nothing beside our own presets
        # The same features on every machine, because package_info names their libraries.
        parts = ("BUILD_CLI", "BUILD_BENCH", "BUILD_EXAMPLES", "BUILD_TESTS")
        for switch in ("BOTH_LIBRARIES", "WERROR", *parts):
            toolchain.cache_variables[f"KAFKA_{switch}"] = "OFF"
        for switch in ("SNAPPY", "TLS"):
            toolchain.cache_variables[f"KAFKA_WITH_{switch}"] = "ON"
        toolchain.cache_variables["KAFKA_WITH_LIBDEFLATE"] = "AUTO" if self.options.system_libraries else "ON"
        toolchain.cache_variables["KAFKA_BUILD_RDKAFKA"] = bool(self.options.rdkafka)
        if self.options.rdkafka:
            toolchain.cache_variables["RDKAFKA_BUILD_STATIC"] = not self.options.shared
        toolchain.generate()
        if not self.options.system_libraries:
            # As find modules, which take precedence over those in cmake/find.
            dependencies = CMakeDeps(self)
            for name, (package, target) in CODECS.items():
                dependencies.set_property(name, "cmake_find_mode", "module")
                dependencies.set_property(name, "cmake_module_file_name", package)
                dependencies.set_property(name, "cmake_module_target_name", target)
            dependencies.set_property("openssl", "cmake_find_mode", "both")
            dependencies.generate()

    def build(self) -> None:
        cmake = CMake(self)
        cmake.configure()
        cmake.build()

    def package(self) -> None:
        CMake(self).install()
        copy(self, "LICENSE", self.source_folder, str(Path(self.package_folder, "licenses")))
        if not self.options.rdkafka:
            return
        libraries = Path(self.package_folder, RDKAFKA_PREFIX, "lib")
        if not self.options.shared:  # so that -lrdkafka finds the archive
            for pattern in ("*.so", "*.dylib"):
                rm(self, pattern, str(libraries))
        if not self.options.system_libraries:  # Conan defines the targets, but in a package with one name
            save(self, str(libraries / "cmake/RdKafka/RdKafkaConfig.cmake"),
                 "include(CMakeFindDependencyMacro)\nfind_dependency(asio_kafka CONFIG)\n")

    def package_info(self) -> None:
        client = self.cpp_info.components["client"]
        client.set_property("cmake_target_name", "asio_kafka::client")
        client.set_property("cmake_target_aliases", ["asio_kafka::minimal", "asio_kafka::producer"])
        client.set_property("pkg_config_name", "asio_kafka")
        client.libs = ["asio_kafka"]
        # The build has written what this compiler and system need into the pkg-config file.
        words = Path(self.package_folder, "lib/pkgconfig/asio_kafka.pc").read_text(encoding="utf-8").split()
        client.defines = [word[2:] for word in words if word.startswith("-D")]
        client.cxxflags = [word for word in words if word.startswith("-f")]
        client.system_libs = [word[2:] for word in words if word.startswith("-l") and word != "-lasio_kafka"]
        if self.settings.os in ("Linux", "FreeBSD"):
            client.system_libs.append("pthread")

        if self.options.system_libraries:
            # find_package finds the installed CMake package, which looks for Boost.
            self.cpp_info.set_property("cmake_find_mode", "none")
            client.builddirs = ["lib/cmake/asio_kafka"]
            if not self.options.shared:
                client.system_libs += ["z", "lz4", "zstd", "snappy", "ssl", "crypto"]
                client.system_libs += ["deflate" for word in words if word.rstrip(",") == "libdeflate"]
        else:
            self.cpp_info.set_property("cmake_file_name", "asio_kafka")
            client.requires = ["boost::headers", "openssl::openssl", *(f"{name}::{name}" for name in CODECS)]

        for name in ("fake", "registry"):
            component = self.cpp_info.components[name]
            component.set_property("cmake_target_name", f"asio_kafka::{name}")
            component.set_property("pkg_config_name", f"asio_kafka_{name}")
            component.libs = [f"asio_kafka_{name}"]
            component.requires = ["client"]
        if self.options.rdkafka:
            self._rdkafka_info()

    def _rdkafka_info(self) -> None:
        components = self.cpp_info.components
        for name in ("rdkafka", "rdkafka++"):
            component = components[name]
            component.set_property("cmake_target_name", f"RdKafka::{name}")
            component.set_property("pkg_config_name", name)
            component.set_property("component_version", "2.17.0")
            component.libs = [name]
            component.includedirs = [f"{RDKAFKA_PREFIX}/include"]
            component.libdirs = [f"{RDKAFKA_PREFIX}/lib"]
            if not self.options.shared:
                component.set_property("pkg_config_aliases", [f"{name}-static"])
        components["rdkafka++"].requires = ["rdkafka"]
        library = components["rdkafka"]
        library.builddirs = [f"{RDKAFKA_PREFIX}/lib/cmake/RdKafka"]
        if not self.options.shared:  # the archive contains the client, and the C compiler may link it
            runtime = "stdc++" if "stdc++" in str(self.settings.get_safe("compiler.libcxx")) else "c++"
            library.system_libs = [*components["client"].system_libs, runtime, "m"]
            library.requires = [name for name in components["client"].requires if name != "boost::headers"]
