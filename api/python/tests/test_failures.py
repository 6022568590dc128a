"""The library classifies failures as the table of the conformance kit does."""

import contextlib
import functools
import json
import socket
import struct
import tempfile
import threading
from collections.abc import Callable
from pathlib import Path
from unittest.mock import Mock, patch

import grpc

import weirlog
from fake_broker import FakeBrokerTest, refuse
from test_connections import certify
from weirlog._failure import of_problem
from weirlog._proto import common_pb2

Classified = tuple[bool, weirlog.WeirlogError]

TABLE = json.loads((Path(__file__).parents[2] / "conformance/failures.json").read_text())

DATA, HEADERS, SETTINGS = 0, 1, 4
END_STREAM, END_HEADERS = 1, 4


def frame(kind: int, flags: int, stream: int, body: bytes = b"") -> bytes:
    return len(body).to_bytes(3) + struct.pack(">BBI", kind, flags, stream) + body


def headers(stream: int, flags: int, fields: dict[bytes, bytes]) -> bytes:
    body = b"".join(b"\0%c%b%c%b" % (len(name), name, len(value), value) for name, value in fields.items())
    return frame(HEADERS, END_HEADERS | flags, stream, body)


def serve_as_proxy(listener: socket.socket, status: bytes) -> None:
    """Speaks HTTP/2 (RFC 9113). Answers the first call, and later ones with an error page, or by hanging up."""
    with contextlib.suppress(OSError), listener, listener.accept()[0] as peer, peer.makefile("rb") as incoming:
        incoming.read(24)
        peer.sendall(frame(SETTINGS, 0, 0))
        while head := incoming.read(9):
            incoming.read(int.from_bytes(head[:3]))
            kind, _, stream = struct.unpack(">BBI", head[3:])
            if kind == DATA and stream == 1:
                peer.sendall(headers(1, 0, {b":status": b"200", b"content-type": b"application/grpc"}))
                peer.sendall(frame(DATA, 0, 1, bytes(5)) + headers(1, END_STREAM, {b"grpc-status": b"0"}))
            elif kind == DATA and status:
                page = frame(DATA, END_STREAM, stream, b"<html>an error page</html>")
                peer.sendall(headers(stream, 0, {b":status": status, b"content-type": b"text/html"}) + page)
            elif kind == DATA:
                return


class FailuresTest(FakeBrokerTest):
    def test_reasons(self) -> None:
        for reason, kind in TABLE["reasons"].items():
            if kind in ("retry", "final"):
                failure = of_problem(common_pb2.Problem(reason=f"ERROR_REASON_{reason}"))
                self.assertEqual(kind == "retry", failure.transient, reason)

    def test_statuses(self) -> None:
        for row in TABLE["statuses"]:
            self.broker.before["Write"] = functools.partial(
                refuse,
                code=row["code"],
                reason=row["reason"],
                metadata=row.get("metadata"),
                delay_ms=row.get("retry_delay_ms", 0),
            )
            retry, error = self.classify(self.client(same_cluster=True))
            self.assertEqual((row["retry"], row["outcome"], row["reason"]), (retry, error.outcome, error.reason), row)

    def test_situations(self) -> None:
        for name, row in TABLE["situations"].items():
            with self.subTest(name):
                self.broker = self.start_broker("a", "1")
                retry, error = getattr(self, name.replace("-", "_"))()
                self.assertEqual((row["retry"], row["outcome"]), (retry, error.outcome), error)
                self.assertIn(error.reason, row.get("reasons", [error.reason]))

    def classify(self, client: weirlog.Client, call: Callable[[], object] | None = None) -> Classified:
        """Ends a call after its first failure, and returns whether the client would have retried."""
        cluster, retries = client._session.cluster, []
        may_pass = cluster._may_pass
        with (
            patch.object(cluster, "_may_pass", lambda *args: retries.append(may_pass(*args))),
            self.assertRaises(weirlog.WeirlogError) as raised,
        ):
            call() if call else client.write({"t": ["a"]})
        return retries[0], raised.exception

    def behind_proxy(self, status: bytes) -> Classified:
        listener = socket.create_server(("127.0.0.1", 0))
        with weirlog.Client(f"127.0.0.1:{listener.getsockname()[1]}") as client:
            threading.Thread(target=serve_as_proxy, args=(listener, status), daemon=True).start()
            return self.classify(client)

    def connection_refused(self) -> Classified:
        self.broker.stop()
        return self.classify(self.client())

    def connection_broken(self) -> Classified:
        return self.behind_proxy(b"")

    def no_answer(self) -> Classified:
        client = self.client()
        client.put("t", "a")
        self.broker.hold("Write")
        with patch("weirlog._cluster._ATTEMPT_SECONDS", 0.05):
            return self.classify(client)

    def http_413(self) -> Classified:
        return self.behind_proxy(b"413")

    def http_502(self) -> Classified:
        return self.behind_proxy(b"502")

    def message_too_large(self) -> Classified:
        text = "gRPC message exceeds maximum size 8388608: 9437184"
        self.broker.before["Write"] = lambda call: call.abort(grpc.StatusCode.RESOURCE_EXHAUSTED, text)
        return self.classify(self.client())

    def unknown_method(self) -> Classified:
        self.broker.before["Write"] = lambda call: call.abort(grpc.StatusCode.UNIMPLEMENTED, "Method not found")
        return self.classify(self.client())

    def token_function_fails(self) -> Classified:
        return self.classify(self.client(token=Mock(side_effect=OSError)))

    def tls_files_missing(self) -> Classified:
        self.broker.stop()
        with tempfile.TemporaryDirectory() as folder:
            client = self.client(tls=certify(Path(folder))[0])
        return self.classify(client)

    def foreign_learned_address(self) -> Classified:
        self.broker.advertised = self.start_broker("a", "2").address
        client = self.client()
        return self.classify(client, lambda: client.producer().send("t", "a").result())

    def foreign_given_address(self) -> Classified:
        client = self.client(same_cluster=True)
        client.put("t", "a")
        self.broker.identity = "2"
        return self.classify(client)
