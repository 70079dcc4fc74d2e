// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/record_writer.hpp"

#include <stdexcept>
#include <string>

#include "cli/text/escapes.hpp"
#include "cli/text/records/csv_record.hpp"

namespace kafka::cli {

record_writer::record_writer(const consume_options& options, context& work)
    : json_(options.json),
      csv_(options.csv),
      visible_(!options.raw && work.out.is_terminal()),
      filter_(options.filter),
      out_(work.out) {
  if (options.format) format_ = record_format(*options.format);
  const auto start = [&](const std::optional<std::string>& command, const char* option) {
    return command ? std::make_unique<value_program>(*command, option, options.cluster.timeout, work.interrupted.stop())
                   : nullptr;
  };
  decoder_ = start(options.decoder, "--decode-with");
  key_decoder_ = start(options.key_decoder, "--decode-keys-with");
}

bool record_writer::decode(value_program& program, const shown_record& record, bytes_view& part) {
  if (stopped_ || part.is_null()) return !stopped_;
  try {
    const auto text = program.answer_to(part.view());
    stopped_ = !text;
    if (text) part = bytes_view(*text);
    return !stopped_;
  } catch (const std::exception& wrong) {
    throw std::runtime_error(to_string(topic_partition{std::string(record.topic), record.partition}) + " offset " +
                             std::to_string(record.offset) + ": " + wrong.what());
  }
}

void record_writer::write_row(const shown_record& record) {
  if (!visible_) return append_csv_row(out_.text, record);
  std::string row;
  append_csv_row(row, record);
  append_visible(out_.text, row, "\n\t");
}

}  // namespace kafka::cli
