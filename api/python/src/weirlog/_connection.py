"""Calls and streams to one broker.

They use grpcio's threaded API: grpc.aio shares one poller among event loops, and would disturb a program's own use.
"""

import asyncio
import queue
import sys
import threading
from collections.abc import Callable, Iterator
from math import inf
from typing import Generic, TypeVar

import grpc
from google.protobuf.message import Message

from ._failure import Failure, of_call
from ._identity import Identity
from ._runtime import from_any_thread, under_gevent
from ._transport import Transport

R = TypeVar("R", bound=Message)

_PROBE_SECONDS = 30.0


def _blocks_gevent() -> bool:
    """gRPC's threads are greenlets under gevent. Unless gRPC knows that, a long call blocks the whole process."""
    return under_gevent() and not getattr(sys.modules.get("grpc._cython.cygrpc"), "g_gevent_activated", True)


class Stream(Generic[R]):
    """A bidirectional call. Any thread may send. The credit that the caller grants bounds the inbox."""

    def __init__(self, method: grpc.StreamStreamMultiCallable, connection: "Connection") -> None:
        self.address = connection.address
        self._route, self._transport = connection.route, connection.transport
        self._outbox: queue.SimpleQueue[bytes | None] = queue.SimpleQueue()
        self._inbox: asyncio.Queue[R | Failure] = asyncio.Queue()
        self._deliver = from_any_thread(self._inbox.put_nowait)
        self._ended = from_any_thread(connection.end_call)
        self._call = method(self._requests(), metadata=connection.metadata())
        self._call.add_callback(self._transport.note_thread)
        threading.Thread(target=self._read, name="weirlog-stream", daemon=True).start()

    def send(self, request: Message | None) -> None:
        """None ends the client's side."""
        self._outbox.put(None if request is None else request.SerializeToString())

    async def receive(self, timeout: float) -> R:
        try:
            async with asyncio.timeout(timeout):
                received = await self._inbox.get()
        except TimeoutError:
            raise Failure("DEADLINE_EXCEEDED", f"{self._route} did not answer in time: check the broker") from None
        if isinstance(received, Failure):
            raise received
        return received

    def cancel(self) -> None:
        self._call.cancel()
        self.send(None)

    def _requests(self) -> Iterator[bytes]:
        self._transport.note_thread()
        while (request := self._outbox.get()) is not None:
            yield request

    def _read(self) -> None:
        self._transport.note_thread()
        end = Failure("UNAVAILABLE", f"{self.address} has ended the stream")
        try:
            for response in self._call:
                self._deliver(response)
        except grpc.RpcError as call:
            end = of_call(call, self._route)
        except ValueError:
            pass  # The channel was closed between two reads.
        finally:
            self.send(None)  # gRPC's thread would wait for further requests.
            self._deliver(end)
            self._ended(self)


class Connection:
    """Methods are named as in "AdminService/CreateTopic"."""

    def __init__(self, address: str, transport: Transport, on_close: Callable[["Connection"], object]) -> None:
        self.address = address
        self.transport = transport
        self.token: str | None = None
        self.login_lock = asyncio.Lock()
        # The cluster that calls demand, and when the broker last proved to belong to it.
        self.expected: Identity | None = None
        self.verified_at = -inf
        self.tls_files = transport.tls_files()
        self._channel, self.route = transport.open(address, self.tls_files)
        self._probe: grpc.Future | None = None
        self._calls: set[object] = set()
        self._on_close = on_close
        self._retired = self._closed = False

    @property
    def cluster_id(self) -> str:
        return self.expected.name if self.expected else ""

    async def call(
        self, method: str, request: Message | bytes, response: type[R], timeout: float, gzip: bool = False
    ) -> R:
        self._check_open()
        call = self._channel.unary_unary(f"/weirlog.v1.{method}").future(
            request if isinstance(request, bytes) else request.SerializeToString(),
            timeout=timeout,
            metadata=self.metadata(),
            compression=grpc.Compression.Gzip if gzip else None,
        )
        ended = asyncio.Event()
        call.add_callback(self.transport.note_thread)
        call.add_done_callback(from_any_thread(lambda _: ended.set()))
        self._calls.add(call)
        try:
            await ended.wait()
        finally:
            call.cancel()
            self.end_call(call)
        if call.code() != grpc.StatusCode.OK:
            raise of_call(call, self.route)
        return response.FromString(call.result())

    def stream(self, method: str, response: type[R]) -> Stream[R]:
        self._check_open()
        if _blocks_gevent():
            advice = "call grpc.experimental.gevent.init_gevent() after patching, and before creating a client"
            raise Failure("UNSUPPORTED", f"gevent has patched this process: {advice}")
        opener = self._channel.stream_stream(f"/weirlog.v1.{method}", response_deserializer=response.FromString)
        self._calls.add(stream := Stream[R](opener, self))
        return stream

    def end_call(self, call: object) -> None:
        self._calls.discard(call)
        if self._retired:
            self.retire()

    def keep_connecting(self) -> None:
        """Starts a call that waits for the broker, and ignores its answer.

        gRPC 1.51 polls its sockets only every 5 s unless a call is in flight, and calls fail at once during an outage.
        A TLS handshake would time out again and again.
        """
        if not (self._closed or _blocks_gevent() or (self._probe and not self._probe.done())):
            describe = self._channel.unary_unary("/weirlog.v1.ClusterService/DescribeCluster")
            self._probe = describe.future(b"", timeout=_PROBE_SECONDS, metadata=self.metadata(), wait_for_ready=True)
            self._probe.add_callback(self.transport.note_thread)

    def metadata(self) -> list[tuple[str, str]]:
        headers = [("weirlog-client-id", self.transport.client_id), *(self.expected.headers() if self.expected else ())]
        return [*headers, ("authorization", f"Bearer {self.token}")] if self.token else headers

    def retire(self) -> None:
        """Closes the channel after its last call. Behind a load balancer the others outlive one that has failed."""
        self._retired = True
        if not (self._calls or self._closed):
            self.close()

    def close(self) -> None:
        self._closed = True
        self._channel.close()
        self._probe = None
        self._on_close(self)

    def _check_open(self) -> None:
        if self._closed:
            raise Failure("UNAVAILABLE", f"the connection to {self.address} is closed")
