# SPDX-License-Identifier: Apache-2.0
import fcntl
import json
import os
import shlex
import shutil
from pathlib import Path
from subprocess import check_call, check_output, run


def program_for(commit, root, build):
    """Builds the jobs and the cluster of `build` into a program with the client libraries of `commit`, and returns its path."""
    commit = check_output(["git", "rev-parse", "--verify", commit + "^{commit}"], cwd=root, text=True).strip()
    tree = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "asio-kafka/behaviour", commit)
    tree.mkdir(parents=True, exist_ok=True)
    with open(tree / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (tree / "build/release/build.ninja").exists():
            run(["tar", "-x"], input=check_output(["git", "archive", commit], cwd=root), cwd=tree, check=True)
            check_output(["cmake", "--preset", "release", "-DKAFKA_BUILD_TESTS=ON"], cwd=tree)  # as scripts/test does, for ccache
        check_call(["cmake", "--build", "build/release", "--target", "asio_kafka_client_shared", "asio_kafka_rdkafka"], cwd=tree)

    work = build / "tests/behaviour" / commit
    shutil.copytree(tree / "include", work, dirs_exist_ok=True)
    for header in root.glob("include/kafka/fake_*.hpp"):
        shutil.copy2(header, work / "kafka")
    inputs, launcher = [], ["env", f"CCACHE_BASEDIR={root}", "ccache"] if shutil.which("ccache") else []
    for unit in json.loads((build / "compile_commands.json").read_text()):
        if "/behaviour.dir/" in unit["command"] or "/kafka_test_world.dir/" in unit["command"]:
            compiler, *options = shlex.split(unit["command"])
            options[options.index("-o") + 1] = output = work / f"{len(inputs)}.o"
            # Replaced, not preceded: a header that the commit lacks must not be found.
            options = [f"-I{work}" if option == f"-I{root}/include" else option for option in options]
            check_call([*launcher, compiler, *options, "-w"], cwd=build)
            inputs.append(output)
    for library in (work.parent / "libbehaviour_cluster.so", tree / "build/release/src/libasio_kafka.so", tree / "build/release/rdkafka/librdkafka.so"):
        inputs += [library, f"-Wl,-rpath,{library.parent}"]
    check_call([compiler, *inputs, "-pthread", "-ldl", "-o", work / "behaviour"])
    return work / "behaviour"
