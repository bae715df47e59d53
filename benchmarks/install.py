"""Installs PerfTest and the brokers for run.py. Everything is cached, so only the first run needs a network."""

import hashlib
import os
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from tables import CHECKOUT

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "leveret")
PERF_TEST_VERSION = "2.22.1"
PERF_TEST_POM = f"""<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.leveret</groupId><artifactId>benchmarks</artifactId><version>1</version><packaging>pom</packaging>
  <dependencies><dependency>
    <groupId>com.rabbitmq</groupId><artifactId>perf-test</artifactId><version>{PERF_TEST_VERSION}</version>
  </dependency></dependencies>
</project>
"""


class Broker(NamedTuple):
    name: str
    specification: str  # for harness.started
    inter_node_ports: list[int]
    nodes: int = 3

    def with_environment(self, assignments: str) -> "Broker":
        name, address, command = self.specification.split("=", 2)
        return self._replace(specification=f"{name}={address}={assignments} {command}")

    def with_nodes(self, count: int) -> "Broker":
        return self.with_environment(f"NODES={count}")._replace(nodes=count)


def install_perf_test() -> str:
    """Returns the class path."""
    home = CACHE / "perf-test" / PERF_TEST_VERSION
    if not (home / "installed").exists():
        home.mkdir(parents=True, exist_ok=True)
        (home / "pom.xml").write_text(PERF_TEST_POM)
        subprocess.check_call(["mvn", "-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=lib"], cwd=home)
        (home / "installed").touch()
    return f"{home}/lib/*"


def install_rabbitmq(name: str, port: int, is_quorum: bool) -> Broker:
    version = name.split()[-1]
    subprocess.check_call([CHECKOUT / "system-tests/src/test/install-rabbitmq", version])
    command = shlex.join(map(str, [CHECKOUT / "benchmarks/rabbitmq.sh", port, CACHE / "rabbitmq" / version]))
    address = f"{port}:quorum" if is_quorum else port
    return Broker(name, f"{name}={address}={command}", [port + 20000 + node for node in range(3)])


def build_leveret() -> None:
    command = ["mvn", "-q", "-B", "-Dmaven.test.skip", "package", "-pl", "node-service,admin-ui", "-am"]
    subprocess.check_call(command, cwd=CHECKOUT)


def java_build() -> str:
    """Returns the version of the Java that runs the nodes."""
    script = '. bin/java-env; echo "$java_build"'
    return subprocess.check_output(["sh", "-c", script], cwd=CHECKOUT, text=True).strip()


def find_jar(checkout: Path, module: str) -> Path:
    """Returns the newest executable jar, ignoring those with a classifier."""
    target = checkout / module / "target"
    jars = [*target.glob(f"{module}-*[0-9].jar"), *target.glob(f"{module}-*-SNAPSHOT.jar")]
    if not jars:
        sys.exit(f"{target} has no jar. Run 'mvn -DskipTests package' in {checkout}")
    return max(jars, key=lambda jar: jar.stat().st_mtime)


def install_leveret(name: str, port: int, checkout: Path) -> Broker:
    """Unpacks the jars of a built checkout and writes their startup caches, as the packages do."""
    home = CACHE / "benchmarks" / name.lower()
    node, admin = find_jar(checkout, "node-service"), find_jar(checkout, "admin-ui")
    digest = hashlib.sha256(java_build().encode())
    for path in (node, admin, checkout / "bin/run-node", checkout / "bin/run-admin"):
        digest.update(path.read_bytes())
    marker = home / digest.hexdigest()
    if not marker.exists():
        shutil.rmtree(home, ignore_errors=True)
        home.mkdir(parents=True)
        steps = [[checkout / "bin/prepare-node", node, home], [checkout / "bin/prepare-admin", admin, home / "admin"]]
        with ThreadPoolExecutor() as pool:
            list(pool.map(subprocess.check_call, steps))
        if not (home / "node-service.stamp").exists():
            sys.exit(f"{name}: the node's startup cache was not written")
        marker.touch()
    command = shlex.join(map(str, [f"BIN={checkout}/bin", CHECKOUT / "benchmarks/cluster.sh", port, home]))
    ports = [port + offset + each for offset in (11000, 12000, 13000) for each in range(3)]
    return Broker(name, f"{name}={port}={command}", ports)
