"""Counts the system calls and allocations of running processes, with tools that work for any release."""

import shutil
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from subprocess import PIPE, Popen

from harness import Processes

PERF_STAT = ["perf", "stat", "-x,", "-e", "raw_syscalls:sys_enter"]


@cache
def can_count_system_calls() -> bool:
    return bool(shutil.which("perf")) and subprocess.run([*PERF_STAT, "true"], capture_output=True).returncode == 0


def request_line(process: Popen[str]) -> str:
    assert process.stdin and process.stdout
    print(file=process.stdin, flush=True)
    return str(process.stdout.readline())


@contextmanager
def system_calls(processes: Processes) -> Iterator[Callable[[], int]]:
    """Enters once perf is counting. Provides a function that stops it, and returns the count."""
    command = [*PERF_STAT, "-p", ",".join(processes.pids), "cat"]
    with Popen(command, stdin=PIPE, stdout=PIPE, stderr=PIPE, text=True) as perf:
        request_line(perf)
        yield lambda: int(perf.communicate()[1].splitlines()[-1].split(",")[0])


@contextmanager
def allocations(jvms: Processes) -> Iterator[Callable[[], int]]:
    """Provides a function that returns the bytes allocated so far. The JVMs keep the JMX agent that this starts."""
    command = ["java", "-XX:TieredStopAtLevel=1", str(Path(__file__).with_name("Allocations.java")), *jvms.pids]
    with Popen(command, stdin=PIPE, stdout=PIPE, text=True) as reader:
        request_line(reader)  # loads the agents' classes
        yield lambda: int(request_line(reader))
