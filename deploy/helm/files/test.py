"""`helm test`: compares the running cluster with the release. The argument is what the release expects, as JSON."""
import json
import socket
import subprocess
import sys
from typing import Any, Iterator


def ask(*words: str) -> Any:
    result = subprocess.run(["rabbitmqctl", "-q", *words, "--formatter", "json"], stdout=subprocess.PIPE, check=False)
    if result.returncode != 0:
        sys.exit(f"FAILED: rabbitmqctl {words[0]} exited with {result.returncode}")
    return json.loads(result.stdout)


def problems(expected: dict[str, Any]) -> Iterator[str]:
    status = ask("cluster_status")
    if "running_nodes" not in status:
        yield f"the node of the first pod is not serving: {json.dumps(status)}"
        return
    for node in expected["nodes"]:
        if node not in status["running_nodes"]:
            yield f"{node} is not running in the cluster"
        elif status["maintenance_status"][node] != "not under maintenance":
            yield f"{node} is drained"
    for node in status["disk_nodes"]:
        if node not in expected["nodes"]:
            yield f"{node} has no pod, but still counts towards the majority. Remove it with forget_cluster_node"
    for key in "alarms", "partitions", "unreachable_ports":
        if status[key]:
            yield f"{key}: {json.dumps(status[key])}"
    vhost = expected["mirroredVhost"]
    if vhost and all(policy["name"] != "helm-mirroring" for policy in ask("list_policies", "-p", vhost)):
        yield f"the vhost {vhost} has no policy helm-mirroring. Each pod sets it when it starts"
    for port in expected["ports"]:
        try:
            socket.create_connection((expected["service"], port), timeout=10).close()
        except OSError as error:
            yield f"cannot connect to {expected['service']}:{port}: {error}"


release = json.loads(sys.argv[1])
found = list(problems(release))
if found:
    sys.exit("\n".join("FAILED: " + each for each in found))
print(f"OK: {len(release['nodes'])} of {len(release['nodes'])} nodes are running")
