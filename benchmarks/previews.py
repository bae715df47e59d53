#!/usr/bin/python3
"""Times policy previews in a running cluster with many queues and 100 policies.

usage: benchmarks/previews.py [COUNT]

COUNT is 50000 by default. The cluster is that of `bin/leveret up`; take one that you can throw away. One policy
mirrors all queues, and 99 inherit from it, a third of them with an unanchored pattern. "first" includes loading and
compiling code. The exit status is 1 if a median reaches a second. Needs pika.
"""

import statistics
import sys
import time
from collections.abc import Callable, Mapping
from typing import Any

import pages
from pages import BATCH

api: Callable[..., Any] = pages.api

TEAMS = 99
RUNS = 5
RETRY = {
    "delayed-retry-type": "all",
    "delayed-retry-min": 1000,
    "delivery-limit": 5,
    "dead-letter-exchange": "amq.fanout",
}


def policy(pattern: str, definition: Mapping[str, object], priority: int = 0) -> dict[str, object]:
    return {"pattern": pattern, "definition": definition, "priority": priority, "apply-to": "queues"}


CASES = [
    ("edit one team's policy", "PUT", "/policies/%2F/team01", policy(r"^team01\.", RETRY | {"inherit": True})),
    ("add retries to all queues", "PUT", "/policies/%2F/new", policy("^team", RETRY | {"inherit": True})),
    ("displace all policies", "PUT", "/policies/%2F/new", policy("^team", RETRY, 1)),
    ("add an operator policy", "PUT", "/operator-policies/%2F/new", policy("^team", {"max-length": 10})),
    ("delete the mirroring policy", "DELETE", "/policies/%2F/teams", None),
]


def fill(count: int) -> None:
    api("PUT", "/vhost-limits/%2F/max-queues", {"value": 2 * count})
    api(
        "PUT",
        "/policies/%2F/teams",
        policy("^team", {"ha-mode": "exactly", "ha-params": 2, "queue-master-locator": "min-masters"}),
    )
    for team in range(TEAMS):
        pattern = ("^" if team % 3 else "") + rf"team{team:02}\."
        api("PUT", f"/policies/%2F/team{team:02}", policy(pattern, {"inherit": True, "max-length": 1000 + team}))
    for first in range(0, count, BATCH):
        api(
            "POST",
            "/definitions/%2F",
            {
                "queues": [
                    {
                        "name": f"team{number % TEAMS:02}.orders.{number:06}",
                        "durable": True,
                        "auto_delete": False,
                        "arguments": {},
                    }
                    for number in range(first, min(count, first + BATCH))
                ]
            },
        )


def measure(label: str, method: str, path: str, body: object) -> float:
    """Prints a line, and returns the median in milliseconds."""
    times = []
    for _ in range(1 + RUNS):
        began = time.monotonic()
        preview = api(method, path + "?dry-run=true", body)
        times.append(1000 * (time.monotonic() - began))
    median = statistics.median(times[1:])
    counts = f"{preview['applied']:6} {len(preview['changes']):6}"
    print(f"{times[0]:6.0f} {median:6.0f} {max(times[1:]):6.0f} {counts}  {label}", flush=True)
    return median


if __name__ == "__main__":
    fill(int(sys.argv[1]) if len(sys.argv) > 1 else 50000)
    print(" first median  worst queues groups  (times in ms)")
    sys.exit(0 if max(measure(*case) for case in CASES) < 1000 else 1)
