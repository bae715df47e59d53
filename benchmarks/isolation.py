"""Runs a measurement in a child process, so that a hanging or failing client cannot stop the comparison."""

import multiprocessing
import os
import signal
import time
from collections.abc import Callable, Iterable
from contextlib import suppress

from tables import FAILED, TIMED_OUT, Sample


class Measurement:
    """Starts the task immediately, in its own process group. The caller must close it."""

    def __init__(self, task: Callable[[], Iterable[Sample]], timeout_seconds: float) -> None:
        def send_samples() -> None:
            os.setsid()
            for sample in task():
                sender.send(sample)

        self.deadline = time.monotonic() + timeout_seconds
        self.receiver, sender = multiprocessing.Pipe(duplex=False)
        self.process = multiprocessing.get_context("fork").Process(target=send_samples)
        self.process.start()
        sender.close()

    def collect(self, count: int) -> list[Sample]:
        """Waits for the task to end. Samples that it did not produce are reported as failed or timed out."""
        samples: list[Sample] = []
        reason = TIMED_OUT
        try:
            while self.receiver.poll(max(0, self.deadline - time.monotonic())):
                samples.append(self.receiver.recv())
        except EOFError:
            reason = FAILED
        return samples + [reason] * (count - len(samples))

    def close(self) -> None:
        """Kills the task and the load generators that it started."""
        self.process.kill()
        if self.process.pid:
            with suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGKILL)
        self.process.join()
        self.receiver.close()
