# SPDX-License-Identifier: Apache-2.0
"""The real broker of the contract scripts.

Usage: broker.py start|stop|run|alone SCRIPTS_BROKER FOLDER VERSION CONTRACT_SCRIPTS [API...]
`start` gives it the settings that the scripts expect; `run` runs the scripts of these APIs against it; `alone` does all three.
"""

import os
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "integration"))
from cluster import Cluster

# The embedded cluster answers as brokers do that neither change the protocol of a group with members nor put assignments off,
# and compacts at once.
OF_BROKERS = ("group.consumer.migration.policy=disabled", "group.consumer.assignment.interval.ms=0",
              "group.share.assignment.interval.ms=0", "group.share.min.session.timeout.ms=45000", "group.share.session.timeout.ms=45000",
              "group.share.heartbeat.interval.ms=5000", "log.cleaner.backoff.ms=200")


def main(command: str, script: str, folder: str, version: str, scripts: str, *apis: str) -> int:
    cluster = Cluster(script, folder, version)
    if command == "start":
        settings = subprocess.run([scripts, "--settings", *apis], stdout=subprocess.PIPE, text=True, check=True).stdout
        cluster.start(os.getppid(), settings=(*settings.split(), *OF_BROKERS))
        # Brokers create the topics of groups and transactions when somebody first asks for a coordinator.
        subprocess.run([scripts, cluster.brokers(), version, "FindCoordinator"], check=False)
    elif command == "stop":
        cluster.stop()
    elif command == "run":
        return subprocess.run([scripts, cluster.brokers(), version, *apis], check=False).returncode
    elif command == "alone":
        try:
            main("start", script, folder, version, scripts, *apis)
            return main("run", script, folder, version, scripts, *apis)
        finally:
            cluster.stop()
    else:
        sys.exit(__doc__)
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
