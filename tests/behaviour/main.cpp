// SPDX-License-Identifier: Apache-2.0
// `behaviour JOB SITUATION [SEED]` prints a trace, and then the row's columns. Without arguments, it lists the rows.
#include <cstdlib>
#include <iostream>

#include "behaviour/scene.hpp"
#include "random/world/world.hpp"

int main(int count, char** words) {
  using namespace kafka::test;
  using namespace behaviour;
  constexpr int hangs = 3;  // record.py knows this exit status
  const std::vector<situation> all = situations();
  for (const auto jobs : {consuming_jobs, producing_jobs, querying_jobs}) {
    for (const job& what : jobs()) {
      for (const situation& where : all) {
        if (count == 1 && (what.kinds & where.kinds) == where.kinds)
          std::cout << what.name << ' ' << where.name << '\n';
        if (count < 3 || what.name != words[1] || where.name != words[2]) continue;
        const std::uint64_t seed = count > 3 ? std::stoull(words[3]) : 1;
        world::enter(seed, world::threading::serial, 1h / 1ns, [] { std::_Exit(hangs); });
        world::forbid_preemption();
        world::seed_getrandom(seed);
        scene at(where);
        what.run(at);
        at.report();
        end_cell();
      }
    }
  }
  if (count == 1) return 0;
  std::cerr << "usage: behaviour [JOB SITUATION [SEED]], with the names of results.txt\n";
  return 2;
}
