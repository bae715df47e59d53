"""An MQTT 3.1.1 client with QoS 1 and 2, cheap enough to share two cores with the brokers."""

import select
import socket
import struct
import time
from collections.abc import Callable, Iterable

CONNECT, CONNACK, PUBLISH, PUBACK, SUBSCRIBE, SUBACK = 0x10, 0x20, 0x30, 0x40, 0x82, 0x90
PUBREC, PUBREL, PUBCOMP = 0x50, 0x62, 0x70
RETAIN = 0x01
CLEAN_SESSION, RETAINED_QOS_1_WILL, CREDENTIALS = 0x02, 0x2C, 0xC0
KEEP_ALIVE_SECONDS = 600
MAX_PACKET_ID = 65535
TIMEOUT_SECONDS = 60


def check(condition: bool, error: str) -> None:
    if not condition:
        raise RuntimeError(error)


def encode_strings(*strings: bytes) -> bytes:
    return b"".join(len(each).to_bytes(2) + each for each in strings)


class Reactor:
    """Runs the I/O of many clients on the calling thread. The caller must close it."""

    def __init__(self) -> None:
        self.epoll = select.epoll()
        self.clients: dict[int, Client] = {}
        self.unflushed: set[Client] = set()

    def flush(self) -> None:
        while self.unflushed:
            self.unflushed.pop().flush()

    def poll(self, timeout_seconds: float = 0.01) -> None:
        self.flush()
        for client in [self.clients[descriptor] for descriptor, _ in self.epoll.poll(max(0, timeout_seconds))]:
            client.read()
        self.flush()

    def run_until(self, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while not condition():
            check(time.monotonic() < deadline, f"responses are still missing after {TIMEOUT_SECONDS} s")
            self.poll()

    def close(self) -> None:
        for client in list(self.clients.values()):
            client.abort()
        self.epoll.close()


class Client:
    """Connects, and subscribes if it has a filter. Writes block, so the caller must limit the publishes in flight."""

    def __init__(
        self,
        reactor: Reactor,
        port: int,
        client_id: bytes,
        topic_filter: bytes = b"",
        is_persistent: bool = False,
        will_topic: bytes = b"",
        qos: int = 1,
    ) -> None:
        self.reactor = reactor
        self.client_id = client_id
        self.topic_filter = topic_filter
        self.qos = qos
        self.is_ready = self.is_resumed = self.is_closed = False
        self.may_be_refused = False
        self.packet_id = 0
        self.unacked: set[int] = set()
        self.on_message: Callable[[bytes, bytes], None] = lambda topic, payload: None
        self.input = b""
        self.output = bytearray()
        self.socket = socket.socket()
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # Closing with a reset leaves no ports in TIME_WAIT.
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.socket.connect(("127.0.0.1", port))
        reactor.clients[self.socket.fileno()] = self
        reactor.epoll.register(self.socket, select.EPOLLIN)
        flags = CREDENTIALS | (0 if is_persistent else CLEAN_SESSION) | (RETAINED_QOS_1_WILL if will_topic else 0)
        header = encode_strings(b"MQTT") + struct.pack(">BBH", 4, flags, KEEP_ALIVE_SECONDS)
        will = [will_topic, b"offline"] if will_topic else []
        self.send(CONNECT, header + encode_strings(client_id, *will, b"guest", b"guest"))

    def next_id(self) -> bytes:
        self.packet_id = self.packet_id % MAX_PACKET_ID + 1
        self.unacked.add(self.packet_id)
        return self.packet_id.to_bytes(2)

    def publish(self, topic: bytes, payload: bytes, flags: int = 0) -> None:
        self.send(PUBLISH | self.qos << 1 | flags, len(topic).to_bytes(2) + topic + self.next_id() + payload)

    def subscribe(self, filters: Iterable[bytes]) -> None:
        self.send(SUBSCRIBE, self.next_id() + b"".join(encode_strings(each) + bytes([self.qos]) for each in filters))

    def send(self, header: int, content: bytes) -> None:
        self.output.append(header)
        length = len(content)
        while length > 0x7F:
            self.output.append(length & 0x7F | 0x80)
            length >>= 7
        self.output.append(length)
        self.output += content
        self.reactor.unflushed.add(self)

    def flush(self) -> None:
        try:
            self.socket.sendall(self.output)
        except ConnectionError as error:
            self.on_failure(str(error))
        self.output.clear()

    def read(self) -> None:
        try:
            received = self.socket.recv(65536)
        except ConnectionError:
            received = b""
        if not received:
            self.on_failure("the broker closed the connection")
        data, start = self.input + received, 0
        while not self.is_closed and (content := find_content(data, start)):
            self.on_packet(data[start], data[content])
            start = content.stop
        self.input = data[start:]

    def on_packet(self, header: int, content: bytes) -> None:
        if header in (PUBACK, PUBCOMP):
            self.unacked.remove(int.from_bytes(content))
        elif header & 0xF6 == PUBLISH | self.qos << 1:
            topic_end = 2 + int.from_bytes(content[:2])
            self.send(PUBACK if self.qos == 1 else PUBREC, content[topic_end : topic_end + 2])
            self.on_message(content[2:topic_end], content[topic_end + 2 :])
        elif header in (PUBREC, PUBREL):
            self.send(PUBREL if header == PUBREC else PUBCOMP, content)
        elif header == CONNACK and content[1] == 0:
            self.is_resumed, self.is_ready = bool(content[0]), not self.topic_filter
            if self.topic_filter:
                self.subscribe([self.topic_filter])
        elif header == SUBACK and set(content[2:]) == {self.qos}:
            self.unacked.remove(int.from_bytes(content[:2]))
            self.is_ready = True
        else:
            self.on_failure(f"unexpected packet {header:#x} {content[:40]!r}")

    def on_failure(self, cause: str) -> None:
        check(self.may_be_refused and not self.is_ready, f"{self.client_id.decode()}: {cause}")
        self.abort()

    def abort(self) -> None:
        """Closes the socket without a DISCONNECT, which triggers the will. Idempotent."""
        self.is_closed = True
        self.reactor.clients.pop(self.socket.fileno(), None)
        self.reactor.unflushed.discard(self)
        self.socket.close()


def find_content(data: bytes, start: int) -> slice | None:
    """Returns the range after the fixed header of the packet at start, or None if the packet is incomplete."""
    length = shift = 0
    for index in range(start + 1, len(data)):
        length |= (data[index] & 0x7F) << shift
        shift += 7
        if data[index] <= 0x7F:
            return slice(index + 1, index + 1 + length) if index + length < len(data) else None
    return None
