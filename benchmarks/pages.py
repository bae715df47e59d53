#!/usr/bin/python3
"""Makes many queues in a running cluster, and times every page of its admin.

usage: benchmarks/pages.py [COUNT]

COUNT is 50000 by default. The cluster is that of `bin/leveret up`; take one that you can throw away. A second run finds the
queues there. Nine of ten queues are mirrored, all are bound to one exchange, every fifth holds a message, and every
hundredth has a name of 255 characters. Needs pika.

The script follows the links of the pages, one of each kind. "first" is the first visit, for which a new admin also loads
code and templates. Before each further visit a change empties the caches of the admin. The exit status is 1 if a page
fails, or if one of these visits takes a second.
"""
import base64
import html
import re
import statistics
import sys
import time
from urllib.error import HTTPError
from urllib.parse import parse_qsl, urlencode, urljoin, urlsplit
from urllib.request import HTTPCookieProcessor, Request, build_opener

import pika

from harness import request

ADMIN = "http://127.0.0.1:15672"
LOGIN = {"Authorization": "Basic " + base64.b64encode(b"guest:guest").decode(), "Content-Type": "application/json"}
BATCH = 2500
VISITS = 3
# The most costly cases, to which no link may lead.
STARTS = ["/", "/queues?name=499", "/queues?name=9.*9$&use_regex=on", "/queues?page_size=500", "/queues?page=400",
          "/exchanges/%2F/many", "/exchanges/%2F/amq.default", "/topology?in=%2F&exchange=many", "/topology?name=many",
          "/exchange/delete?in=%2F&name=many", "/api/queues?page=2", "/api/what-if?lose=rabbit1",
          "/api/health/checks/node-is-mirror-sync-critical", "/api/health/checks/node-is-quorum-critical"]
DOWNLOADS = ("/api/", "/cli/rabbitmqadmin", "/definitions/export")
browser = build_opener(HTTPCookieProcessor())


def api(method, path, body=None):
    return request(5672, method, path.removeprefix("/"), body)


def name(number):
    short = f"many.{'single' if number % 10 == 9 else 'mirrored'}.{number:06}"
    return short.ljust(255, "x") if number % 100 == 3 else short


def exists(queue):
    return len(api("GET", f"/queues/%2F/{queue}/bindings")) > 1


def fill(count, channel):
    spread = {"queue-master-locator": "min-masters"}
    mirrored = {"ha-mode": "exactly", "ha-params": 2, "ha-sync-mode": "automatic", "dead-letter-exchange": "amq.fanout"}
    api("PUT", "/policies/%2F/many-single", {"pattern": r"^many\.single", "definition": spread})
    api("PUT", "/policies/%2F/many-mirrored", {"pattern": r"^many\.mirrored", "definition": spread | mirrored})
    api("PUT", "/vhost-limits/%2F/max-queues", {"value": 2 * count})
    channel.exchange_declare("many", "direct", durable=True)
    began = time.monotonic()
    for first in range(0, count, BATCH):
        names = [name(number) for number in range(first, min(count, first + BATCH))]
        if exists(names[-1]):
            continue
        api("POST", "/definitions/%2F", {
            "queues": [{"name": each, "durable": True, "auto_delete": False, "arguments": {}} for each in names],
            "bindings": [{"source": "many", "destination": each, "destination_type": "queue", "routing_key": each,
                          "arguments": {}} for each in names]})
        for each in names[::5]:
            channel.basic_publish("many", each, b"x" * 100, pika.BasicProperties(delivery_mode=2))
        print(f"{first + len(names)} queues after {time.monotonic() - began:.0f} s", file=sys.stderr)


def visit(address, form=None):
    """Returns the milliseconds, the status and the text."""
    request = Request(ADMIN + address, form and urlencode(form).encode(), LOGIN if address.startswith("/api/") else {})
    began = time.monotonic()
    try:
        answer = browser.open(request)
    except HTTPError as refusal:
        answer = refusal
    text = answer.read().decode()
    return 1000 * (time.monotonic() - began), answer.status, text


def token(address):
    return {"_csrf": re.search(r'name="_csrf" value="([^"]+)"', visit(address)[2])[1]}


def kinds(address):
    """What is special about an address: its page, and each of its parameters."""
    parts = urlsplit(address)
    page = (parts.path.split("/")[1], parts.path.count("/"))
    is_long = parts.path in ("/queues", "/cluster")
    return {page} | {(page, key, is_long and key == "sort" and value) for key, value in parse_qsl(parts.query)}


def measure(address, form=None):
    """Prints a line. Returns the page, and whether it is good."""
    first, status, text = visit(address, form)
    times = []
    for _ in range(VISITS):
        api("PUT", "/global-parameters/pages-benchmark", {"value": time.time()})
        millis, again, _ = visit(address, form)
        times.append(millis)
        status = max(status, again)
    print(f"{first:6.0f} {statistics.median(times):6.0f} {max(times):6.0f} {len(text) // 1000:5} {status:6}  {address[:70]}",
          form["do"] if form else "", flush=True)
    return text, status == 200 and max(times) < 1000


def measure_all():
    print(" first median  worst    kB status  (times in ms)")
    results = [measure("/login")[1]]
    visit("/login", token("/login") | {"username": "guest", "password": "guest"})
    addresses = list(STARTS)
    seen = set()
    for address in addresses:
        text, is_good = measure(address)
        results.append(is_good)
        for link in re.findall(r'<a\b[^>]*\bhref="([/?][^"#]*)', text):
            link = urljoin(address, html.unescape(link))
            if not link.startswith(DOWNLOADS) and link not in addresses and not kinds(link) <= seen:
                seen |= kinds(link)
                addresses.append(link)
    preview = {"do": "preview", "in": "/", "name": "all", "pattern": "^many", "apply-to": "queues", "priority": 1,
               "key1": "ha-mode", "value1": "all"}
    results.append(measure("/policies", token("/policies") | preview)[1])
    print(f"{sum(results)} of {len(results)} pages always took less than a second")
    return all(results)


if __name__ == "__main__":
    with pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", heartbeat=0)) as connection:
        open_channel = connection.channel()
        fill(int(sys.argv[1]) if len(sys.argv) > 1 else 50000, open_channel)
        open_channel.basic_consume(name(1), lambda *delivery: None)
        print(api("GET", "/overview")["object_totals"])
        is_fast = measure_all()
    sys.exit(0 if is_fast else 1)
