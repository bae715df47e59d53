#!/usr/bin/python3
"""Times the previews of policies, deletions, imports and plans in a running cluster with many queues.

usage: benchmarks/previews.py [COUNT]

COUNT is 50000 by default. The cluster is that of `bin/leveret up`; take one that you can throw away. One policy
mirrors all queues, and 99 inherit from it, a third of them with an unanchored pattern. Each queue has a binding, and
its own dead-letter routing key with a binding for that. "first" includes loading and compiling code. The exit status
is 1 if a median reaches a second. Needs pika.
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


def queue_name(number: int) -> str:
    return f"team{number % TEAMS:02}.orders.{number:06}"


INHERITED = RETRY | {"inherit": True}
FILE = {"policies": [policy("^team", INHERITED) | {"name": "new"}]}
POLICY = "/policies/%2F/{}?dry-run=true"
DELETION = "/deletion-previews"
FIRST = queue_name(0)
CASES = [
    ("edit one team's policy", "PUT", POLICY.format("team01"), policy(r"^team01\.", INHERITED)),
    ("add retries to all queues", "PUT", POLICY.format("new"), policy("^team", INHERITED)),
    ("displace all policies", "PUT", POLICY.format("new"), policy("^team", RETRY, 1)),
    ("add an operator policy", "PUT", "/operator-policies/%2F/new?dry-run=true", policy("^team", {"max-length": 10})),
    ("delete the mirroring policy", "DELETE", POLICY.format("teams"), None),
    ("delete one queue", "GET", f"{DELETION}/queues/%2F/{FIRST}", None),
    ("delete one binding", "GET", f"{DELETION}/bindings/%2F/e/orders/q/{FIRST}/{FIRST}", None),
    ("delete the exchange of all queues", "GET", f"{DELETION}/exchanges/%2F/orders", None),
    ("delete the dead-letter exchange", "GET", f"{DELETION}/exchanges/%2F/failures", None),
    ("delete the dead-letter queue", "GET", f"{DELETION}/queues/%2F/failed", None),
    ("delete the vhost", "GET", f"{DELETION}/vhosts/%2F", None),
    ("delete a user", "GET", f"{DELETION}/users/guest", None),
    ("import a policy for all queues", "POST", "/definitions/%2F?dry-run=true", FILE),
    ("plan a policy for all queues", "POST", "/definitions-plan/%2F", FILE),
]


def queue(name: str) -> dict[str, object]:
    arguments = {"x-dead-letter-exchange": "failures", "x-dead-letter-routing-key": name}
    return {"name": name, "durable": True, "auto_delete": False, "arguments": arguments}


def binding(source: str, destination: str, key: str) -> dict[str, object]:
    return {"source": source, "destination": destination, "destination_type": "queue", "routing_key": key}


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
    for exchange in ("orders", "failures"):
        api("PUT", f"/exchanges/%2F/{exchange}", {"type": "direct", "durable": True})
    api("PUT", "/queues/%2F/failed", {"durable": True})
    for first in range(0, count, BATCH):
        names = [queue_name(number) for number in range(first, min(count, first + BATCH))]
        bindings = [binding("orders", name, name) for name in names]
        bindings += [binding("failures", "failed", name) for name in names]
        api("POST", "/definitions/%2F", {"queues": [queue(name) for name in names], "bindings": bindings})


def measure(label: str, method: str, path: str, body: object) -> float:
    """Prints a line, and returns the median in milliseconds."""
    times = []
    for _ in range(1 + RUNS):
        began = time.monotonic()
        preview = api(method, path, body)
        times.append(1000 * (time.monotonic() - began))
    median = statistics.median(times[1:])
    effects = preview["effects"] if "effects" in preview else preview["changes"]
    counts = f"{max((effect['count'] for effect in effects), default=0):7} {len(effects):7}"
    print(f"{times[0]:6.0f} {median:6.0f} {max(times[1:]):6.0f} {counts}  {label}", flush=True)
    return median


if __name__ == "__main__":
    fill(int(sys.argv[1]) if len(sys.argv) > 1 else 50000)
    print(" first median  worst largest entries  (times in ms)")
    sys.exit(0 if max(measure(*case) for case in CASES) < 1000 else 1)
