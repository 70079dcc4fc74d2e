# SPDX-License-Identifier: Apache-2.0
"""A real Kerberos KDC on a loopback port, with all its files in one folder. scripts/setup provides the programs."""

import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from ports import unused_port

REALM = "TEST.EXAMPLE"
PROGRAMS = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "asio-kafka" / "kerberos"
PATIENCE = 90


class Kdc:
    def __init__(self, folder):
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        self.folder, self.port, self.process = folder, unused_port(), None
        self.config = self.client_config("krb5.conf")
        libraries = [*PROGRAMS.glob("usr/lib/*-linux-*"), *PROGRAMS.glob("lib/*-linux-*")]
        modules = f"[dbmodules]\ndb_module_dir={libraries[0]}/krb5/plugins/kdb\n" if libraries else ""
        (folder / "kdc.conf").write_text(
            f"[kdcdefaults]\nkdc_listen=127.0.0.1:{self.port}\nkdc_tcp_listen=127.0.0.1:{self.port}\n"
            f"[realms]\n{REALM}={{\ndatabase_name={folder}/principals\nkey_stash_file={folder}/stash\nmax_life=1h\n}}\n"
            f"[logging]\nkdc=FILE:{folder}/kdc.log\n{modules}", encoding="utf-8")
        self.environment = dict(os.environ, **self.client_environment(), KRB5_KDC_PROFILE=str(folder / "kdc.conf"),
                                PATH=f"{PROGRAMS}/usr/sbin:{PROGRAMS}/usr/bin:{os.environ['PATH']}",
                                LD_LIBRARY_PATH=":".join(map(str, libraries)))
        if not shutil.which("krb5kdc", path=self.environment["PATH"]):
            raise RuntimeError("krb5kdc was not found: run scripts/setup --for slow")
        self.run("kdb5_util", "create", "-s", "-r", REALM, "-P", "master-secret")

    def client_config(self, name, *defaults, port=None):
        """Writes a krb5.conf that never uses DNS, with more lines for [libdefaults]."""
        path = self.folder / name
        path.write_text("\n".join((
            "[libdefaults]", *defaults, f"default_realm={REALM}", "dns_lookup_kdc=false", "dns_lookup_realm=false",
            "dns_uri_lookup=false", "dns_canonicalize_hostname=false", "rdns=false", 'qualify_shortname=""', "udp_preference_limit=1",
            "[realms]", f"{REALM}={{", f"kdc=127.0.0.1:{port or self.port}", "}", "")), encoding="utf-8")
        return path

    def client_environment(self):
        """Variables that keep the Kerberos library away from the machine's own configuration, tickets and keys."""
        return {"KRB5_CONFIG": str(self.config), "KRB5CCNAME": f"FILE:{self.folder}/no.cache",
                "KRB5_CLIENT_KTNAME": f"FILE:{self.folder}/no.keytab"}

    def run(self, *command, stdin=""):
        done = subprocess.run(command, input=stdin, env=self.environment, capture_output=True, text=True, timeout=PATIENCE, check=False)
        if done.returncode != 0:
            raise RuntimeError(f"{command}: {done.stdout}{done.stderr}")
        return done.stdout

    def admin(self, *words):
        self.run("kadmin.local", *words)

    def add(self, principal, *options):
        """Creates a principal and returns its keytab."""
        keytab = self.folder / f"{principal.replace('/', '-')}.keytab"
        self.admin("addprinc", "-randkey", *options, principal)
        self.admin("ktadd", "-k", str(keytab), principal)
        return keytab

    def kinit(self, principal, cache, *options):
        self.run("kinit", "-k", "-t", str(self.folder / f"{principal}.keytab"), "-c", f"FILE:{cache}", *options, principal)

    def tickets_issued(self, principal):
        """How many ticket-granting tickets the principal has received."""
        lines = (self.folder / "kdc.log").read_text(encoding="utf-8").splitlines()
        return sum("AS_REQ" in line and "ISSUE" in line and f" {principal}@{REALM} for" in line for line in lines)

    def start(self):
        # setpriv ends the KDC if the test is killed.
        self.process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", "krb5kdc", "-n"], env=self.environment,
                                        stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        end = time.monotonic() + PATIENCE
        while self.process.poll() is None and time.monotonic() < end:
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", self.port)) == 0:
                    return
            time.sleep(0.02)
        raise RuntimeError(f"the KDC did not start: see {self.folder}/kdc.log")

    def stop(self):
        self.process.kill()
        self.process.wait()

    def pause(self):
        """Connections are still accepted, but get no response."""
        self.process.send_signal(signal.SIGSTOP)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)
