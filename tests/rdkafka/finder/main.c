// SPDX-License-Identifier: Apache-2.0
// Runs the random program of one seed on the librdkafka.so.1 that the loader finds. The script `find` runs many.
#include <dlfcn.h>
#include <getopt.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "cluster.h"
#include "cluster_orders.h"
#include "families.h"
#include "injection.h"
#include "journal.h"
#include "telemetry.h"

typedef struct {
  const char* name;
  void (*run)(dice*);
} family;

/// Seeds take turns; a family with more to try has more turns.
static const family turns[] = {
    {"producer", run_producer}, {"reader", run_reader}, {"group", run_group}, {"transactions", run_transactions},
    {"producer", run_producer}, {"reader", run_reader}, {"group", run_group}, {"pollers", run_pollers},
    {"producer", run_producer}, {"reader", run_reader}, {"group", run_group}, {"memory", run_memory},
    {"admin", run_admin},       {"reader", run_reader}, {"fork", run_fork},   {"reader", run_reader}};

static int usage(void) {
  fputs(
      "usage: rdkafka_finder [--family NAME] [--reference] [--brokers LIBRARY_FOLDER] [--patience SECONDS]\n"
      "                      [--inject lost|repeated|premature] SEED\n",
      stderr);
  return 2;
}

static const family* family_of(uint64_t seed, const char* name) {
  if (!name) return &turns[seed % COUNT_OF(turns)];
  for (int at = 0; at < COUNT_OF(turns); ++at) {
    if (strcmp(turns[at].name, name) == 0) return &turns[at];
  }
  return NULL;
}

int main(int count, char** words) {
  static const struct option options[] = {{"family", required_argument, NULL, 'f'},
                                          {"reference", no_argument, NULL, 'r'},
                                          {"brokers", required_argument, NULL, 'b'},
                                          {"patience", required_argument, NULL, 'p'},
                                          {"serve", no_argument, NULL, 's'},
                                          {"inject", required_argument, NULL, 'i'},
                                          {0}};
  const char *name = NULL, *brokers_library = NULL;
  int patience_seconds = 60;
  for (int option; (option = getopt_long(count, words, "", options, NULL)) != -1;) {
    switch (option) {
      case 'f':
        name = optarg;
        break;
      case 'r':
        is_reference = true;
        break;
      case 'b':
        brokers_library = optarg;
        break;
      case 'p':
        patience_seconds = atoi(optarg);
        break;
      case 'i':
        if (!inject(optarg)) return usage();
        break;
      case 's':
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        unsetenv("FINDER_DEBUG");
        serve_orders(STDIN_FILENO);
        _exit(0);
      default:
        return usage();
    }
  }
  if (optind != count - 1) return usage();
  dice random = {strtoull(words[optind], NULL, 10)};
  const family* const chosen = family_of(random.state, name);
  if (!chosen) return usage();

  Dl_info library;
  dladdr(dlsym(RTLD_DEFAULT, "rd_kafka_new"), &library);
  dprintf(STDOUT_FILENO, "family %s\nlibrary %s\n", chosen->name, library.dli_fname);
  spawn_cluster(brokers_library);
  start_watchdog(patience_seconds);
  plan_telemetry(random.state);
  chosen->run(&random);
  judge_telemetry();
  expect("the brokers end");
  stop_cluster();
  return 0;
}
