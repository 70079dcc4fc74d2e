// SPDX-License-Identifier: Apache-2.0
#include "cli/session/progress.hpp"

#include "support/catch.hpp"

using namespace kafka::cli;

TEST_CASE("a count of one record is shown in the singular") {
  work_done one{.records = 1, .bytes = 100'000, .records_total = 1};
  const std::chrono::seconds elapsed(1);
  CHECK(summary_text(one, elapsed) == "1 record, 0.1 MB in 1.00 s: 1 record/s, 0.1 MB/s");
  CHECK(progress_text(one, elapsed) == "1 record, 0.1 MB, 100 % of 1 record: 1 record/s, 0.1 MB/s");
  one.records_total = 2;
  CHECK(progress_text(one, elapsed) == "1 record, 0.1 MB, 50 % of 2 records: 1 record/s, 0.1 MB/s");
}

TEST_CASE("the remaining time follows from the share that is done") {
  CHECK(time_left_text(0.25, std::chrono::seconds(1241)) == "1:02:03 left");
  CHECK(time_left_text(0, std::chrono::seconds(1)).empty());
  CHECK(time_left_text(1, std::chrono::seconds(1)).empty());
}

TEST_CASE("a search shows how many records were read and found") {
  const work_done searched{.records = 3000, .bytes = 1'500'000, .found = 2, .share = 0.305};
  CHECK(progress_text(searched, std::chrono::seconds(1)) ==
        "3000 records, 2 found, 1.5 MB, 30 %: 3000 records/s, 1.5 MB/s");
}

TEST_CASE("progress that is wider than the terminal loses its last parts") {
  const std::string text = "1000 records, 1.5 MB, 10 % of 10000 records: 500 records/s, 0.8 MB/s";
  CHECK(fitted_progress(text, text.size()) == text);
  CHECK(fitted_progress(text, text.size() - 1) == "1000 records, 1.5 MB, 10 % of 10000 records: 500 records/s");
  CHECK(fitted_progress(text, 44) == "1000 records, 1.5 MB, 10 % of 10000 records");
  CHECK(fitted_progress(text, 12) == "1000 records");
  CHECK(fitted_progress(text, 11).empty());
}
