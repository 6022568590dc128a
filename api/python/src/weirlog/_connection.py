"""Calls and streams to one broker.

They use grpcio's threaded API: grpc.aio shares one poller among event loops, and would disturb a program's own use.
"""

import asyncio
import sys
from collections.abc import Callable
from math import inf
from time import monotonic
from typing import Any

import grpc
from google.protobuf.message import Message

from ._call import Call
from ._duplex import R, Receiver, Stream
from ._failure import Failure, of_call
from ._guest import is_guest, to_client_thread
from ._identity import Identity
from ._proto import cluster_pb2
from ._runtime import from_any_thread, under_gevent
from ._sites import SiteReport, report_of
from ._transport import Transport

Headers = list[tuple[str, str]]

_PROBE_SECONDS = 30.0
# A guest waits this long for its answer. Then the client's thread takes over, which notices a broker that hangs.
_GUEST_SECONDS = 0.1
# It needs no login, and a broker of another cluster refuses it like any call that names a cluster.
_HEALTH_CHECK = "/grpc.health.v1.Health/Check"
# A channel connects again unnoticed while it has no call. After this time, another process may be at its other end.
_IDLE_SECONDS_MAX = 1.0


def _blocks_gevent() -> bool:
    """gRPC's threads are greenlets under gevent. Unless gRPC knows that, a long call blocks the whole process."""
    return under_gevent() and not getattr(sys.modules.get("grpc._cython.cygrpc"), "g_gevent_activated", True)


class Connection:
    """Methods are named as in "AdminService/CreateTopic"."""

    def __init__(
        self, address: str, transport: Transport, on_call: Callable[[], None], on_close: Callable[["Connection"], None]
    ) -> None:
        self.address = address
        self.transport = transport
        self.token: str | None = None
        self.login_lock = asyncio.Lock()
        # The cluster that calls demand, and when the broker last proved to belong to it.
        self.expected: Identity | None = None
        self.verified_at = -inf
        # The address is only advertised, so it gets no token before `check_cluster`.
        self.is_learned = False
        self._checked: Identity | None = None
        self._last_call_ended = -inf
        self.tls_files = transport.tls_files()
        # The brokers that have named themselves in an answer. Behind a load balancer there may be several.
        self.seen: set[int] = set()
        self.answered = False
        self._noted: Headers | None = None
        # What the last answer has said about its site, and who learns of a change.
        self.report = SiteReport()
        self.on_report: Callable[[str, SiteReport], None] | None = None
        # Only a watch uses a spare connection.
        self.is_spare = True
        self.retired = False
        self._channel, self.route = transport.open(address, self.tls_files)
        self._probe: grpc.Future | None = None
        # The program's calls are in the order of their beginnings.
        self._calls: dict[Call, None] = {}
        self._watches: set[Call] = set()
        self._on_call, self._on_close = on_call, on_close
        self._closed = False

    @property
    def cluster_id(self) -> str:
        return self.expected.name if self.expected else ""

    @property
    def oldest_call_at(self) -> float:
        return next((call.began for call in list(self._calls)), inf)

    async def call(
        self, method: str, request: Message, response: type[R], timeout: float, *, pinned: bool = False
    ) -> R:
        """A `pinned` call stays at a shunned broker, because it must not be repeated."""
        headers = self._headers(self.expected)
        call = await self._unary(f"/weirlog.v1.{method}", request.SerializeToString(), headers, timeout, pinned=pinned)
        return response.FromString(call.result())

    async def check_cluster(self, timeout: float) -> None:
        """Raises a Failure unless the address may get the token. The check itself carries none."""
        if not (self._calls or self._watches) and monotonic() - self._last_call_ended > _IDLE_SECONDS_MAX:
            self._checked = None
        expected = self.expected
        if not self.is_learned or (expected and expected == self._checked):
            return
        if not expected:
            raise Failure("UNAVAILABLE", f"{self.address} is not used before a given address has answered")
        try:
            call = await self._unary(_HEALTH_CHECK, b"", expected.headers(), timeout)
            is_own = expected.is_named_in(call.initial_metadata())
        except Failure as failure:
            if failure.of_broker:
                raise
            if failure.reason not in ("CLUSTER_MISMATCH", "UNSUPPORTED"):
                raise Failure("UNAVAILABLE", f"{self.address} did not name its cluster: {failure.message}") from None
            is_own = False
        if not is_own:
            raise Failure("CLUSTER_MISMATCH", f"{self.address} does not belong to the cluster {expected}")
        self._checked = expected

    async def probe(self, timeout: float) -> SiteReport:
        """Asks for the broker's site, without a login."""
        await self._unary(_HEALTH_CHECK, b"", [], timeout)
        return self.report

    async def _unary(self, path: str, request: bytes, headers: Headers, timeout: float, *, pinned: bool = False) -> Any:
        """Returns gRPC's call, once it has succeeded."""
        ends: asyncio.Queue[Failure | None] = asyncio.Queue()
        entry, call, failure = Call(ends.put_nowait, pinned=pinned), None, None
        # A guest's call is listed first, so that the client's thread does not close the channel under it.
        self._calls[entry] = None
        try:
            call = self._start(path, request, headers, timeout)
            if is_guest() and self._is_answered_as_before(call):
                return call
            await to_client_thread()
            self._on_call()
            call.add_done_callback(from_any_thread(lambda _: ends.put_nowait(None)))
            failure = await ends.get()
            if not failure and call.code() != grpc.StatusCode.OK:
                failure = of_call(call, self.route)
        finally:
            if call:
                call.cancel()
            self.end_call(entry, failure)
        if failure:
            raise failure
        self.note_answer(entry, call.initial_metadata())
        return call

    def _start(self, path: str, request: bytes, headers: Headers, timeout: float) -> Any:
        self._check_open()
        try:
            call = self._channel.unary_unary(path).future(request, timeout=timeout, metadata=headers)
        except ValueError:
            self._check_open()  # The client may have closed meanwhile.
            raise
        call.add_callback(self.transport.note_thread)
        return call

    def _is_answered_as_before(self, call: Any) -> bool:
        """Waits on the guest's thread. Only the client's thread deals with failures, and with news in the headers."""
        try:
            return call.exception(_GUEST_SECONDS) is None and call.initial_metadata() == self._noted
        except (grpc.FutureTimeoutError, grpc.FutureCancelledError):
            return False

    def stream(self, method: str, response: type[R]) -> Stream[R]:
        stream = self._stream(method, response, self.expected)
        self.begin(stream.entry)
        return stream

    def carrier(self, method: str, response: type[R], receiver: Receiver[R], *, gzip: bool) -> Stream[R]:
        """Opens a stream that ends with the channel. Its user must `begin` and end a call for each of its requests."""
        stream = self._stream(method, response, self.expected, receiver, gzip=gzip)
        stream.entry.ended()  # `close` does not know this call, and its end may come after the loop has closed.
        return stream

    async def open(self, method: str, initial: Message, response: type[R], timeout: float) -> tuple[Stream[R], R]:
        """Returns a stream, and the answer to its first message."""
        stream = self.stream(method, response)
        try:
            stream.send(initial)
            while not (answer := await stream.receive(timeout)).HasField("initial"):
                pass
        except BaseException:
            stream.cancel()
            raise
        return stream, answer

    def watch(self, cluster: Identity | None) -> Stream[cluster_pb2.WatchBrokersResponse]:
        """Opens a stream that does not count as a call, and ends with the channel."""
        stream = self._stream("ClusterService/WatchBrokers", cluster_pb2.WatchBrokersResponse, cluster)
        stream.send(cluster_pb2.WatchBrokersRequest())
        stream.send(None)
        self._watches.add(stream.entry)
        return stream

    def begin(self, call: Call) -> Call:
        self._calls[call] = None
        self._on_call()
        return call

    def note_answer(self, call: Call, headers: Headers) -> None:
        self.answered, self._noted = True, headers
        if (broker := dict(headers).get("weirlog-broker-id", "")).isdecimal():
            call.at = int(broker)
            self.seen.add(call.at)
        before, self.report = self.report, report_of(headers)
        if self.on_report and self.report != before:
            self.on_report(self.address, self.report)

    def end_call(self, call: Call, failure: Failure | None) -> None:
        call.ended()
        self._calls.pop(call, None)
        self._watches.discard(call)
        self._last_call_ended = monotonic()
        if failure and failure.reason in ("UNAVAILABLE", "CLUSTER_MISMATCH"):
            self._checked = None
        if failure and failure.reason == "UNAVAILABLE":
            # The channel connects again by itself, perhaps to another broker.
            self.seen = {one.at for one in (*self._calls, *self._watches) if one.at is not None}
            self.answered, self._noted = bool(self.seen), None
        elif failure and failure.reason == "DEADLINE_EXCEEDED":
            # The last word of a broker that hangs must not keep the client from one that has returned.
            for watch in list(self._watches):
                watch.end(failure)
        if self.retired:
            self.retire()

    def keep_connecting(self) -> None:
        """Starts a call that waits for the broker, and ignores its answer.

        gRPC 1.51 polls its sockets only every 5 s unless a call is in flight, and calls fail at once during an outage.
        A TLS handshake would time out again and again.
        """
        if not (self.retired or _blocks_gevent() or (self._probe and not self._probe.done())):
            check = self._channel.unary_unary(_HEALTH_CHECK)
            self._probe = check.future(b"", timeout=_PROBE_SECONDS, wait_for_ready=True)
            self._probe.add_callback(self.transport.note_thread)

    def cut(self, broker: int, *, is_only_peer: bool) -> None:
        """Retires the connection, and ends the calls at a fenced broker as if that had been killed."""
        for call in (*self._calls, *self._watches):
            call.on_fenced(broker, self.route, is_only_peer)
        self.retire()

    def leave_site(self) -> None:
        for call in list(self._calls):
            call.on_site_left()
        self.retire()

    def move_calls(self, shunned: set[int]) -> None:
        for call in list(self._calls):
            brokers = self.seen if call.at is None else {call.at}
            if brokers and brokers <= shunned:
                call.on_shunned(self.address)

    def retire(self) -> None:
        """Closes the channel after its last call. Behind a load balancer the others outlive one that has failed."""
        self.retired = True
        if not (self._calls or self._closed):
            self._closed, self._probe = True, None
            self.transport.close_later(self._channel)
            self._on_close(self)

    def close(self) -> None:
        self.retired = self._closed = True
        self._channel.close()
        self._probe = None
        for call in (*self._calls, *self._watches):
            call.ended()
        self._on_close(self)

    def _stream(
        self,
        method: str,
        response: type[R],
        cluster: Identity | None,
        receiver: Receiver[R] | None = None,
        *,
        gzip: bool = False,
    ) -> Stream[R]:
        self._check_open()
        if _blocks_gevent():
            advice = "call grpc.experimental.gevent.init_gevent() after patching, and before creating a client"
            raise Failure("UNSUPPORTED", f"gevent has patched this process: {advice}")
        opener = self._channel.stream_stream(f"/weirlog.v1.{method}", response_deserializer=response.FromString)
        headers, compression = self._headers(cluster), grpc.Compression.Gzip if gzip else None
        return Stream(lambda requests: opener(requests, metadata=headers, compression=compression), self, receiver)

    def _headers(self, cluster: Identity | None) -> Headers:
        headers = [("weirlog-client-id", self.transport.client_id), *(cluster.headers() if cluster else ())]
        if self.transport.rehearsal:
            headers.append(("weirlog-rehearsal", "true"))
        return [*headers, ("authorization", f"Bearer {self.token}")] if self.token else headers

    def _check_open(self) -> None:
        if self.retired:
            raise Failure("UNAVAILABLE", f"the connection to {self.address} is closed")
