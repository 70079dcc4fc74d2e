# SPDX-License-Identifier: Apache-2.0
# The load test of `kafka-bench run`.
include(kafka_yaml)
kafka_sources(kafka_bench_parts GROUP generator
  load/generator.cpp
  load/member.cpp
  load/schedule.cpp
  load/sender.cpp
  load/worker.cpp)
kafka_sources(kafka_bench_parts GROUP load_test LEVEL COLD
  load/client_settings.cpp
  load/cluster_inquiry.cpp
  load/cpu_meter.cpp
  load/disk_budget.cpp
  load/disk_watch.cpp
  load/left_runs.cpp
  load/load_ending.cpp
  load/load_phases.cpp
  load/load_search.cpp
  load/load_setup.cpp
  load/load_test.cpp
  load/load_team.cpp
  load/omb_files.cpp
  load/rate_search.cpp
  load/recorder.cpp
  load/run_topics.cpp
  load/sample.cpp
  load/sizing.cpp
  load/team.cpp
  load/trial_share.cpp
  load/workload.cpp
  load/yaml_file.cpp)
target_link_libraries(kafka_bench_parts PRIVATE kafka_yaml)
