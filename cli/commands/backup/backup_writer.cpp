// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/backup_writer.hpp"

#include <cerrno>
#include <fstream>
#include <utility>

#include "cli/system/user_files.hpp"
#include "cli/text/files/input_file.hpp"
#include "cli/text/gzip_member.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/notice.hpp"
#include "system/random.hpp"

namespace kafka::cli::backups {
namespace {

namespace fs = std::filesystem;
constexpr std::size_t piece_bytes = 1U << 20U;

/// Keeps no file open, because a cluster can have more partitions than a process has descriptors.
void append_to(const fs::path& path, std::string_view bytes) {
  std::ofstream file(path, std::ios::binary | std::ios::app);
  if (file << bytes) file.close();
  if (const int cause = errno; !file) throw std::system_error(cause, std::generic_category(), text_of_path(path));
}

}  // namespace

backup_writer::backup_writer(const std::string& directory, const interrupts& interrupted)
    : interrupted_(interrupted), final_(path_of_text(directory)) {
  if (!final_.has_filename()) final_ = final_.parent_path();
  if (fs::exists(fs::symlink_status(final_))) throw std::runtime_error(directory + " already exists");
  partial_ = fs::path(final_) +=
      ".partial." + std::to_string(100'000 + system::random_number<std::uint32_t>() % 900'000);
  parts_ = partial_ / "parts";
  create_private_directory(text_of_path(partial_));
}

backup_writer::~backup_writer() {
  if (written_.valid()) written_.wait();
  std::error_code ignored;
  fs::remove_all(partial_, ignored);
}

void backup_writer::add(std::size_t part, const record_view& record) {
  std::string& lines = lines_[part];
  const std::size_t before = lines.size();
  append_json_line(lines, shown_record(record));
  line_bytes_ += lines.size() - before;
  if (line_bytes_ >= piece_bytes) hand_over();
}

void backup_writer::hand_over() {
  if (written_.valid()) written_.get();
  if (std::exchange(line_bytes_, 0) == 0) return;
  written_ = std::async(std::launch::async, [this, all = std::exchange(lines_, {})] {
    fs::create_directory(parts_);
    for (const auto& [part, lines] : all) append_to(parts_ / std::to_string(part), gzip_member(lines));
  });
}

fs::path backup_writer::new_file(const std::string& name) const {
  // Some file systems do not tell the topics "a" and "A" apart.
  if (name.find_first_of(path_characters) != std::string::npos || fs::exists(partial_ / name))
    throw std::runtime_error("this file system cannot have a separate file " + name);
  return partial_ / name;
}

void backup_writer::write(const std::string& name, std::string_view text) const {
  append_to(new_file(name), text);
}

void backup_writer::join(const std::string& name, std::size_t first, std::size_t count) {
  while (line_bytes_ > 0 || written_.valid()) hand_over();
  const fs::path whole = new_file(name);
  std::string piece(128U << 10U, '\0');
  for (std::size_t index = first; index < first + count; ++index) {
    const fs::path part = parts_ / std::to_string(index);
    if (!fs::exists(part)) continue;
    if (fs::exists(whole)) {
      input_file from(text_of_path(part), interrupted_.stop(), input_file::form::unchanged);
      while (const std::size_t size = from.read(piece.data(), piece.size())) append_to(whole, {piece.data(), size});
      if (from.stopped()) throw std::runtime_error("interrupted");
    } else {
      fs::rename(part, whole);
    }
    fs::remove(part);
  }
  if (!fs::exists(whole)) append_to(whole, gzip_member({}));
}

void backup_writer::commit(settings::problem_log& problems) {
  if (written_.valid()) written_.get();
  fs::remove_all(parts_);  // those of deleted topics
  const std::vector<fs::path> files(fs::directory_iterator(partial_), {});
  // File systems combine concurrent requests into one flush of the disk.
  constexpr std::size_t threads = 32;
  std::vector<std::future<void>> synced(std::min(threads, files.size()));
  for (std::size_t first = 0; first < synced.size(); ++first) {
    synced[first] = std::async(std::launch::async, [this, &files, first] {
      for (std::size_t at = first; at < files.size() && !interrupted_; at += threads)
        sync_to_disk(text_of_path(files[at]));
    });
  }
  for (std::future<void>& each : synced) each.get();
  if (interrupted_) throw std::runtime_error("interrupted");
  sync_to_disk(text_of_path(partial_));
  fs::rename(partial_, final_);
  try {
    sync_to_disk(text_of_path(final_ / ".."));
  } catch (const std::system_error& failure) {
    const std::string text = std::string("the directory's new name may not be on the disk yet: ") + failure.what();
    // A user may be allowed to write a directory, but not to open it.
    if (failure.code() == std::errc::permission_denied) return print_warning("backup", text);
    problems.add(text);
  }
}

}  // namespace kafka::cli::backups
