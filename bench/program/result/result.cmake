# SPDX-License-Identifier: Apache-2.0
# What a run measured: its file, its verdict and its reports.
kafka_sources(kafka_bench_parts GROUP common
  result/distribution.cpp
  result/ledger.cpp)
kafka_sources(kafka_bench_parts GROUP reports LEVEL COLD
  result/bottlenecks.cpp
  result/result.cpp
  result/result_file.cpp
  result/summary.cpp
  result/verdict.cpp)
