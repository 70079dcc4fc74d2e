# SPDX-License-Identifier: Apache-2.0
# The HTML report.
kafka_sources(kafka_bench_parts GROUP reports LEVEL COLD
  page/chart.cpp
  page/markup.cpp
  page/page.cpp
  page/run_charts.cpp
  page/run_tables.cpp)
