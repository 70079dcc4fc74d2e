// SPDX-License-Identifier: Apache-2.0
#pragma once

/// The benchmarks of kafka-bench. Each takes the arguments after its own name (argv[0] is that name), prints its
/// results to standard output and returns the exit code: 0 success, 1 failure, 2 usage error, or 128
/// plus the number of the signal that ended it. It may throw instead: cli::usage_error means 2.
namespace kafka::bench {

int clean(int argc, char** argv);
int codec(int argc, char** argv);
int consume(int argc, char** argv);
int growth(int argc, char** argv);
int produce(int argc, char** argv);
int latency(int argc, char** argv);
int report_results(int argc, char** argv);
int run(int argc, char** argv);
int steady(int argc, char** argv);
int trace(int argc, char** argv);

}  // namespace kafka::bench
