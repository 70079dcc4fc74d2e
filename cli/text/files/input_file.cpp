// SPDX-License-Identifier: Apache-2.0
#include "cli/text/files/input_file.hpp"

#include "cli/system/user_files.hpp"

namespace kafka::cli {

std::string shown_name(const std::string& file) {
  return file == standard_input ? "standard input" : file;
}

input_file::input_file(const std::string& name, const stop_event* stop, form read_as)
    : name_(shown_name(name)),
      form_(read_as),
      descriptor_(name == standard_input ? input_descriptor : open_for_reading(name)),
      raw_(descriptor_, stop, name_),
      unpacked_(raw_, name_),
      text_(unpacked_, name_) {}

input_file::~input_file() {
  if (descriptor_ != input_descriptor) close_descriptor(descriptor_);
}

}  // namespace kafka::cli
