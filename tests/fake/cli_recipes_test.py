# SPDX-License-Identifier: Apache-2.0
"""The recipes of the pages about the tools, run as they are written."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import cli_test
from cli_documented_test import PAGE
from cli_test import PATIENCE, Fake


def recipe(page, words):
    """The block of shell commands that has these words."""
    text = (PAGE.parent / page).read_text(encoding="utf-8")
    (block,) = [each for each in re.findall(r"(?ms)^```sh\n(.*?)^```", text) if words in each]
    return block


class RecipeTest(unittest.TestCase):
    """Two clusters with profiles. The first has the topics orders and returns, and the group billing at offset 4."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        (self.folder / "kafka-cli").mkdir()
        old = self.cluster("old", "production", "prod")
        self.cluster("new", "spare")
        self.environment = dict(os.environ, KAFKA_BROKERS=old, XDG_CONFIG_HOME=folder.name,
                                PATH=f"{os.path.dirname(cli_test.CLI)}:{os.environ['PATH']}")
        self.environment.pop("KAFKA_PROFILE", None)
        self.sh("kafka-cli topics create orders returns -p 1; seq 10 | kafka-cli produce orders; seq 3 | kafka-cli produce returns\n"
                "kafka-cli consume orders -g billing -n 4")

    def cluster(self, *profiles):
        fake = Fake("--nodes", "3")
        self.addCleanup(fake.end)
        self.assertTrue(fake.brokers)
        for name in profiles:
            (self.folder / "kafka-cli" / f"{name}.properties").write_text(f"bootstrap.servers={fake.brokers}\n")
        return fake.brokers

    def sh(self, script):
        done = subprocess.run(["bash", "-ec", script], cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=4 * PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, script + done.stdout[-1500:] + done.stderr[-1500:])
        return done.stdout.split()

    def numbers(self, first, last):
        return [str(number) for number in range(first, last + 1)]


class YamlRecipes(RecipeTest):
    def test_a_restored_group_continues_and_a_lost_topic_returns(self):
        *steps, last = recipe("backup.md", "kafka-cli backup").splitlines()
        self.sh("\n".join([*steps, "kafka-cli topics delete returns --yes", last]))
        self.assertEqual(self.sh("kafka-cli consume orders -c spare -g billing -e"), self.numbers(5, 10))
        self.assertEqual(self.sh("kafka-cli consume returns -e"), self.numbers(1, 3))

    def test_an_export_shows_no_difference_when_it_is_applied(self):
        self.sh(recipe("cluster-settings.md", "kafka-cli export"))
        self.assertIn("orders", (self.folder / "billing.yaml").read_text())


class CliRecipes(RecipeTest):
    def test_a_migration_moves_the_group_and_the_way_back_returns_only_new_records(self):
        self.sh("kafka-cli topics create shop-orders shop-returns -p 1; seq 10 | kafka-cli produce shop-orders\n"
                "kafka-cli groups delete billing --yes; kafka-cli consume shop-orders -g billing -n 4\n"
                "kafka-cli groups reset-offsets billing -t shop-returns --to-earliest --yes")
        function, plan, follow, status, cut_over = recipe("copying.md", "--cut-over").splitlines()
        self.sh(f"{function}\n{plan}")
        follower = subprocess.Popen(["bash", "-c", f"{function}\n{follow}"], cwd=self.folder, env=self.environment,
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, start_new_session=True)
        self.addCleanup(follower.wait)
        self.addCleanup(os.killpg, follower.pid, signal.SIGKILL)
        self.sh(f"{function}\nuntil [[ $({status.split('#')[0].replace('--watch', '')} | grep -c current) == 2 ]]; do :; done")
        self.sh(f"{function}\n{cut_over}")
        function, first, _, second = recipe("copying.md", "back()").splitlines()
        self.sh(f"{function}\n{first}\nkafka-cli produce shop-orders -c new -v 11")
        self.assertEqual(self.sh("kafka-cli consume shop-orders -c new -g billing -e"), self.numbers(5, 11))
        self.sh(f"{function}\n{second}")
        self.assertEqual(self.sh("kafka-cli consume shop-orders -e --read-committed"), self.numbers(1, 11))
        self.assertEqual(self.sh("kafka-cli consume shop-orders -e -g billing"), [])

    def test_a_group_gets_the_offsets_of_another(self):
        self.sh(recipe("kafka-cli.md", "reset-offsets audit"))
        self.assertEqual(self.sh("kafka-cli consume orders -g audit -e"), self.numbers(5, 10))

    def test_a_profile_is_created_and_shown(self):
        self.sh("mv kafka-cli/production.properties client.properties")
        self.environment.update(HOME=str(self.folder), XDG_CONFIG_HOME=str(self.folder / ".config"))
        self.assertIn("orders", self.sh(recipe("kafka-cli.md", "profile check")))

    def test_a_plan_spreads_replicas_over_all_brokers(self):
        plan = {"partitions": [{"topic": "many", "partition": each, "replicas": [1]} for each in range(6)]}
        (self.folder / "uneven.json").write_text(json.dumps(plan))
        self.sh("kafka-cli topics create many -p 6 -r 1; kafka-cli reassign start uneven.json --yes; kafka-cli reassign status --watch")
        self.sh(recipe("kafka-cli.md", "reassign plan").replace("--save-rollback", "--yes --save-rollback"))
        self.assertEqual(sorted(self.sh("kafka-cli topics describe many | cut -f 3")), list("112233"))


class BenchRecipes(RecipeTest):
    def bench(self, page, words, more=""):
        """Runs a recipe with short runs, and with its remote commands on this machine."""
        # A busy machine may not sustain the rate, which is exit code 1.
        short = f"""kafka-bench() {{
          [[ $1 != run ]] || set -- "$@" --warm-up 1s -d 2s {more}
          command kafka-bench "$@" || (($? == 1))
        }}\n"""
        return self.sh(short + 'ssh() { shift 2; "$@"; }\n' + recipe(page, words).replace("--rate 50k", "--rate 200"))

    def test_a_sample_is_sent(self):
        self.bench("kafka-bench.md", ">orders.json", "--rate 200 -o result.json")
        self.assertGreater(json.loads((self.folder / "result.json").read_text())["records"]["read"], 0)

    def test_two_runs_are_compared(self):
        self.bench("kafka-bench.md", "lz4.json")
        self.assertIn("zstd", (self.folder / "comparison.html").read_text())

    def test_three_processes_give_one_report(self):
        self.bench("../bench/program/README.md", "--processes", "--rate 300 --producers 3 --members 3")
        self.assertTrue((self.folder / "report.html").exists())

    @unittest.skipUnless(shutil.which("jq"), "jq is not installed")
    def test_a_script_reads_the_lost_records(self):
        self.assertEqual(self.bench("kafka-bench.md", "jq")[1], "0")


if __name__ == "__main__":
    cli_test.CLI = os.path.abspath(sys.argv.pop(1))
    unittest.main(verbosity=2)
