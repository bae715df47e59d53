"""The init container of a pod: `zone.py LABEL FILE` writes that label of its Kubernetes node as a line of rabbitmq.conf."""
import json
import os
import ssl
import sys
import urllib.request
from pathlib import Path

ACCOUNT = Path("/var/run/secrets/zone")


def labels_of(node: str) -> dict[str, str]:
    host = os.environ["KUBERNETES_SERVICE_HOST"]
    server = f"[{host}]" if ":" in host else host
    request = urllib.request.Request(
        f"https://{server}:{os.environ['KUBERNETES_SERVICE_PORT']}/api/v1/nodes/{node}",
        headers={"Authorization": "Bearer " + (ACCOUNT / "token").read_text()},
    )
    with urllib.request.urlopen(request, timeout=30, context=ssl.create_default_context(cafile=ACCOUNT / "ca.crt")) as response:
        return json.load(response)["metadata"].get("labels", {})


label, file = sys.argv[1:]
name = os.environ["NODE_NAME"]
try:
    zone = labels_of(name).get(label, "")
except OSError as error:
    sys.exit(f"cannot read the Kubernetes node {name}: {error}. The pod must reach the API server, and be allowed to get nodes")
Path(file).write_text(f"node_tags.zone = {zone}\n" if zone else "")
print(f"the zone is {zone}" if zone else f"no zone: the Kubernetes node {name} has no label {label}")
