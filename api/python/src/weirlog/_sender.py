"""Carries a producer's appends to each broker on one Produce stream. Those that are ready together share a message.

The connection treats each unanswered append as a call, so it leaves a silent or fenced broker as any call does. Once an
append is abandoned, its stream takes no more, and is cancelled after the other answers. A refusal also renews the
stream: behind a proxy the next one may reach a sound broker, or the site that has become the primary.
"""

import asyncio
import dataclasses
import itertools
from collections import deque
from math import inf
from time import monotonic

from ._call import Call
from ._connection import Connection
from ._failure import Failure, unanswered
from ._proto import common_pb2
from ._proto import producer_pb2 as pb
from ._runtime import wait_for
from ._serialize import field

# A broker may refuse a message with more than 100,000 records and headers, and each takes at least two bytes.
_GROUP_BYTES_MAX = 200_000
# A stream costs two threads, so it ends after this time without an append.
_IDLE_SECONDS = 10.0
# A younger stream outlasts refusals, so that the retries of many partitions do not start threads for each.
_RENEW_SECONDS = 0.5


@dataclasses.dataclass
class Append:
    """A serialized ProduceAppend without its correlation id. It is the same for all attempts."""

    parts: list[bytes]
    leader: str
    deadline: float
    maybe_stored: bool = False


class _Attempt:
    def __init__(self, append: Append, *, pinned: bool) -> None:
        self.append, self.call = append, Call(self.end, pinned=pinned)
        self.is_sent = False
        self.outcome: pb.AppendResult | Failure | None = None
        self.ended = asyncio.Event()

    def end(self, outcome: pb.AppendResult | Failure) -> None:
        if isinstance(outcome, Failure):
            # A stream that ends says nothing about the appends that it has carried, whatever its reason is.
            outcome = dataclasses.replace(outcome, uncertain=self.is_sent)
        if self.outcome is None:
            self.outcome = outcome
            self.ended.set()


class Senders:
    """Belongs to the client's thread."""

    def __init__(self, *, gzip: bool) -> None:
        self._gzip = gzip
        self._latest: dict[Connection, _Sender] = {}

    async def append(self, to: Connection, append: Append, timeout: float) -> pb.AppendResult:
        """Makes one attempt. Raises a Failure if the broker gives no result."""
        sender = self._latest.get(to)
        if to.retired or not (sender and sender.is_open and sender.login == (to.token, to.expected)):
            if sender:
                sender.close()
            self._latest = {at: one for at, one in self._latest.items() if one.is_open}
            sender = self._latest[to] = _Sender(to, gzip=self._gzip)
        return await sender.append(append, timeout)

    def close(self) -> None:
        while self._latest:
            self._latest.popitem()[1].close()


class _Sender:
    def __init__(self, to: Connection, *, gzip: bool) -> None:
        self.login, self.is_open = (to.token, to.expected), True
        self._to, self._loop = to, asyncio.get_running_loop()
        self._stream = to.carrier("ProducerService/Produce", pb.ProduceResponse, self._receive, gzip=gzip)
        self._stream.send(pb.ProduceRequest(initial={"client_id": to.transport.client_id, "grouped": True}))
        self._limits: pb.ProduceInitialized | None = None
        self._numbers = itertools.count(1)
        # The attempts that a lane waits for. The broker still counts abandoned ones, so they stay in `_sent`.
        self._awaited: set[_Attempt] = set()
        self._queued: deque[_Attempt] = deque()
        self._sent: dict[int, _Attempt] = {}
        self._opened, self._throttled_until = monotonic(), -inf
        self._idle = self._loop.call_later(_IDLE_SECONDS, self.close)

    async def append(self, append: Append, timeout: float) -> pb.AppendResult:
        attempt, before = _Attempt(append, pinned=self._to.address == append.leader), append.maybe_stored
        began = self._to.begin(attempt.call).began
        self._idle.cancel()
        self._awaited.add(attempt)
        self._queued.append(attempt)
        if len(self._queued) == 1:
            self._loop.call_soon(self._write)
        try:
            while (outcome := attempt.outcome) is None:
                left = min(max(began, self._throttled_until) + timeout, append.deadline) - monotonic()
                if left > 0:
                    await wait_for(attempt.ended, left)
                else:
                    attempt.end(unanswered(self._to.route))
        finally:
            self._forget(attempt)
        if isinstance(outcome, Failure):
            raise outcome
        if outcome.failure.outcome == common_pb2.APPEND_OUTCOME_NOT_APPENDED:
            append.maybe_stored = before
        return outcome

    def close(self) -> None:
        """Takes no more appends, and ends the stream once no lane waits for it."""
        self.is_open = False
        if not self._awaited:
            self._idle.cancel()
            self._queued.clear()
            if self._sent or not self._limits:
                self._stream.cancel()
            self._stream.send(None)

    def _forget(self, attempt: _Attempt) -> None:
        self._awaited.remove(attempt)
        self._to.end_call(attempt.call, attempt.outcome if isinstance(attempt.outcome, Failure) else None)
        if not (self.is_open and isinstance(attempt.outcome, pb.AppendResult)):
            self.close()
        elif not self._awaited:
            self._idle = self._loop.call_later(_IDLE_SECONDS, self.close)

    def _write(self) -> None:
        group: list[bytes] = []
        room = 0
        while (limits := self._limits) and self._queued and len(self._sent) < limits.max_in_flight_appends:
            attempt, number = self._queued.popleft(), next(self._numbers)
            if attempt.outcome is not None or attempt not in self._awaited:
                continue
            kind = pb.ProduceRequest.APPENDS_FIELD_NUMBER if limits.grouped else pb.ProduceRequest.APPEND_FIELD_NUMBER
            parts = field(kind, [pb.ProduceAppend(correlation_id=number).SerializeToString(), *attempt.append.parts])
            if (size := sum(map(len, parts))) > limits.max_request_bytes:
                attempt.end(self._too_large(size, limits.max_request_bytes))  # It would end the stream.
                continue
            if size > room:
                self._send(group)
                room = min(_GROUP_BYTES_MAX, limits.max_request_bytes) if limits.grouped else 0
            group += parts
            room -= size
            self._sent[number], attempt.call.at = attempt, self._stream.entry.at
            attempt.is_sent = attempt.append.maybe_stored = True
        self._send(group)

    def _send(self, group: list[bytes]) -> None:
        if group:
            self._stream.send(b"".join(group))
            group.clear()

    def _too_large(self, size: int, limit: int) -> pb.AppendResult:
        advice = "send less at once, or raise the broker's max.request.bytes"
        message = f"the request has {size} bytes, and {self._to.address} takes at most {limit}: {advice}"
        problem = common_pb2.Problem(reason=common_pb2.ERROR_REASON_BATCH_TOO_LARGE, message=message)
        return pb.AppendResult(failure={"problem": problem, "outcome": common_pb2.APPEND_OUTCOME_NOT_APPENDED})

    def _receive(self, response: pb.ProduceResponse | Failure) -> None:
        if isinstance(response, Failure):
            for attempt in self._awaited:
                attempt.end(response)
            self.close()
            return
        match response.WhichOneof("response"):
            case "initial":
                self._limits = response.initial
            case "result" | "results":
                for result in response.results.results or [response.result]:
                    if answered := self._sent.pop(result.correlation_id, None):
                        answered.end(result)
                    if result.HasField("failure") and monotonic() - self._opened >= _RENEW_SECONDS:
                        self.close()
            case "throttled":
                self._throttled_until = monotonic() + response.throttled.delay.ToMilliseconds() / 1000
            case "draining":
                self._limits = None
                self.close()
        self._write()
