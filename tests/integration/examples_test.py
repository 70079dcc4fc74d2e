# SPDX-License-Identifier: Apache-2.0
"""The loops that users copy, on a real broker: after an exception, and after SIGKILL. The programs are beside kafka-cli."""

import json
import subprocess
import tempfile
import time
from pathlib import Path

from support import PATIENCE, ClusterTest, main

# A restart takes a fraction of a second. After a member that did not leave, it would wait for the session timeout of 45 s.
RESTART_SECONDS_MAX = 20


class ExampleTest(ClusterTest):
    def command(self, program, *arguments):
        return [Path(self.cli).with_name(program), self.brokers, *arguments]

    def run_program(self, *command):
        return subprocess.run(self.command(*command), capture_output=True, text=True, timeout=PATIENCE, check=False)

    def restart(self, *command):
        began = time.monotonic()
        done = self.run_program(*command)
        seconds = time.monotonic() - began
        print(f"{command[0]} restarted and finished in {seconds:.2f} s")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertLess(seconds, RESTART_SECONDS_MAX)
        return done

    def create_anew(self, topic, *configs, partitions=1):
        """An example has fixed names, which an earlier run on this broker may have used."""
        self.run_cli("topics", "delete", topic, "--yes", code=None)
        self.create(topic, *configs, partitions=partitions)

    def produce(self, topic, values):
        self.run_cli("produce", topic, stdin="".join(f"{value}\n" for value in values).encode())


class ExampleRestarts(ExampleTest):
    def test_a_run_loop_restarts_at_once_after_an_exception_and_processes_the_failed_batch(self):
        self.create_anew("clicks")
        self.create_anew("archive", "max.message.bytes=20000")
        large = "x" * 50_000
        self.produce("clicks", [large])
        failed = self.run_program("example_process_batches")
        self.assertEqual(failed.returncode, 1)
        self.assertIn("MESSAGE_TOO_LARGE", failed.stderr)
        self.run_cli("configs", "set", "archive", "max.message.bytes=1000000")
        self.wait_until(lambda: not self.run_cli("produce", "archive", "-q", "-v", large.upper(), code=None)[1], "the new limit")
        self.restart("example_process_batches")
        self.assertIn(large.encode(), {record.value for record in self.cli_records("archive")})

    def test_a_poll_loop_with_a_guard_skips_nothing_after_an_exception_in_the_middle_of_a_poll(self):
        topic = "guarded-polls"
        self.create_anew(topic)
        values = [*map(str, range(29)), "last"]
        self.produce(topic, values)
        failed = self.run_program("guarded_poll_loop", topic, "15")
        self.assertEqual((failed.returncode, failed.stdout.split()), (1, values[:15]), failed.stderr)
        # A poll has ten records. The first poll is committed, and the second one is repeated.
        self.assertEqual(self.restart("guarded_poll_loop", topic, "none").stdout.split(), values[10:])


class RetryTopic(ExampleTest):
    def setUp(self):
        for topic in ("payments", "payments.retry", "payments.failed"):
            self.create_anew(topic, partitions=3)

    def start(self, backoff_ms):
        """Returns the process and the file with its output."""
        path = Path(self.enterContext(tempfile.TemporaryDirectory()), "output")
        with path.open("w") as output:
            process = self.enterContext(subprocess.Popen(self.command("example_retry_topic", str(backoff_ms)), stdout=output))
        self.addCleanup(process.kill)
        return process, path

    @staticmethod
    def paid(*outputs):
        lines = [line for output in outputs for line in output.read_text().split("\n")[:-1]]
        return {line.removeprefix("paid ") for line in lines if line.startswith("paid ")}

    def end(self, process):
        process.terminate()
        self.assertEqual(process.wait(PATIENCE), 0)
        self.assertEqual(json.loads(self.out("groups", "describe", "payments", "--json"))["members"], 0)

    def test_no_payment_is_lost_if_the_process_is_killed_while_retries_wait(self):
        values = [f"fail {number % 3} {number}" for number in range(3000)]
        self.produce("payments", values)
        first, first_output = self.start(backoff_ms=3_600_000)
        self.wait_until(lambda: len(self.paid(first_output)) >= 500, "half of the payments that need no retry")
        first.kill()
        first.wait()
        second, second_output = self.start(backoff_ms=100)  # it waits for the example's session timeout of 10 s
        self.wait_until(lambda: self.paid(first_output, second_output) == set(values), "all payments")
        self.end(second)

    def test_it_fetches_at_most_ten_times_what_it_processes_while_retries_wait(self):
        values = [f"fail 1 {number} ".ljust(1000, "x") for number in range(2000)]
        process, output = self.start(backoff_ms=3000)
        for first in range(0, len(values), 100):  # so that the retries become due one after the other
            self.produce("payments", values[first:first + 100])
        self.wait_until(lambda: self.paid(output) == set(values), "all payments")
        self.end(process)
        fetched, processed = int(output.read_text().split()[-2]), sum(map(len, values))
        print(f"fetched {fetched} bytes to process {processed}")
        self.assertGreaterEqual(fetched, 2 * processed)  # once from each topic
        self.assertLessEqual(fetched, 10 * processed)


if __name__ == "__main__":
    main()
