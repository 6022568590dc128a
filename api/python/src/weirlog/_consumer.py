"""Connects a consumer's state to its streams. The program takes records under a lock; the client's thread adds them."""

import asyncio
import contextlib
import threading
from time import monotonic

from ._closing import NO_LIMIT, CloseLimit
from ._cluster import METADATA_MAX_AGE
from ._connection import Stream
from ._errors import PartitionLostError, UnavailableError, WeirlogError, closed, is_outage
from ._failure import Failure, of_problem
from ._proto import consumer_pb2 as pb
from ._reading import Cursor, Offsets, Reading, lost
from ._records import Position, Record, decode
from ._runtime import Work, check_fork, log, wait_for
from ._session import Session
from ._subscription import Subscription, explicit

_COMMIT_SECONDS = 5.0
_RETRY_SECONDS = 0.25


class ConsumerCore:
    def __init__(self, session: Session, subscription: Subscription) -> None:
        self.session = session
        self.subscription = subscription
        self.member_id = ""
        self.reading = Reading(self._send, in_group=bool(subscription.group), auto_commit=subscription.auto_commit)
        self._cluster = session.cluster
        self._lock = threading.Lock()
        self._stream: Stream[pb.ConsumeResponse] | None = None
        self._runner: asyncio.Task[None] | None = None
        # These tasks end with the stream.
        self._helpers: set[asyncio.Task[None]] = set()
        self._commits: dict[int, asyncio.Future[WeirlogError | None]] = {}
        self._news = asyncio.Event()
        self._opened = asyncio.Event()
        self._fatal: WeirlogError | None = None
        self._outage: WeirlogError | None = None
        self._closed = False
        session.add(session.readers, self)

    @property
    def ended(self) -> bool:
        return self._closed or self.session.stopping

    def check_usable(self) -> None:
        check_fork()
        if self._closed:
            raise closed("consumer")
        if self._fatal:
            raise type(self._fatal)(*self._fatal.args)

    def take(self, limit: int) -> list[Record]:
        """Never waits. Records do not pass through `wait`, so a cancelled wait loses none."""
        check_fork()
        with self._lock:
            if self.ended:
                self.reading.confirm()
                return []
            if error := self._fatal or self._outage:
                self._outage = None
                raise type(error)(*error.args)
            return self.reading.take(limit)

    async def wait(self, seconds: float | None) -> None:
        self._news.clear()
        if not (self.reading.needs_take or self.ended or self._fatal or self._outage):
            await wait_for(self._news, seconds)

    def wake(self) -> None:
        self._news.set()

    async def open(self, *, close_if_cancelled: bool) -> None:
        self.check_usable()
        self._runner = self._runner or asyncio.create_task(self._run())
        try:
            await self._opened.wait()
            self.check_usable()
        except BaseException as raised:
            if close_if_cancelled or not isinstance(raised, asyncio.CancelledError):
                await self.close()
            raise

    def uncommitted(self) -> Offsets:
        self.check_usable()
        if not self.subscription.group:
            raise ValueError("only a consumer with a `group` can commit")
        with self._lock:
            self.reading.confirm()
            return self.reading.uncommitted()

    async def commit(self) -> None:
        offsets = self.uncommitted()
        with self._lock:
            commit_id = self.reading.commit(offsets)
        if commit_id is None:
            return
        answer = self._commits[commit_id] = asyncio.get_running_loop().create_future()
        await asyncio.wait([answer], timeout=self._cluster.timeout)
        if not answer.done():
            raise UnavailableError("TIMED_OUT", "the commit was not answered in time: commit again")
        if error := answer.result():
            raise error

    async def seek(self, topic: str, partition: int, position: Position) -> None:
        self.check_usable()
        offset = await self.subscription.resolve(self._cluster, topic, partition, position)
        with self._lock:
            if not (cursor := self.reading.cursors.get((topic, partition))):
                raise PartitionLostError(
                    "PARTITION_NOT_OWNED", f"{topic}-{partition} is not in this consumer's assignment"
                )
            cursor.reached = not isinstance(position, int)
            self.reading.seek(cursor, offset)

    def end_stream(self) -> None:
        """Makes a member join again, and read from the group's offsets."""
        with self._lock:
            stream, self._stream = self._stream, None
            self.reading.on_stream_end()
        if stream:
            stream.cancel()
        for helper in self._helpers:
            helper.cancel()
        while self._commits:
            self._commits.popitem()[1].set_result(lost())

    def lag(self) -> int:
        return 0

    async def close(self, limit: CloseLimit = NO_LIMIT) -> None:
        with self._lock:
            self._closed = True
            self.reading.leave()
        self.wake()
        self._opened.set()
        if self._runner:
            if self._stream and self.subscription.group:
                # The broker answers the last commit before it ends the stream.
                await asyncio.wait([self._runner], timeout=limit.left(self._cluster.timeout))
            self._runner.cancel()
            await asyncio.wait([self._runner])
        self.session.readers.discard(self)

    def _send(self, request: pb.ConsumeRequest | None) -> None:
        if self._stream:
            self._stream.send(request)

    def _spawn(self, work: Work[None]) -> None:
        task = asyncio.create_task(work)
        self._helpers.add(task)
        task.add_done_callback(self._helpers.discard)

    async def _run(self) -> None:
        try:
            if not self.subscription.group:
                await self._discover(self.subscription.start)
            while True:
                try:
                    await self._read_stream()
                except PartitionLostError:
                    self.member_id = ""
                except WeirlogError as error:
                    if not (self._opened.is_set() and is_outage(error)):
                        raise
                    self._outage = error
                self.wake()
                if self._closed:
                    return
                await asyncio.sleep(_RETRY_SECONDS)
        except WeirlogError as error:
            self._fatal = error
        except Exception as cause:
            self._fatal = WeirlogError("INTERNAL", f"the consumer failed with {cause!r}")
        finally:
            self._opened.set()
            self.wake()

    async def _read_stream(self) -> None:
        cursors = self.reading.cursors.values()
        stream, initial = await self.subscription.open_stream(self._cluster, cursors, self.member_id)
        self._stream, self.member_id, self._outage = stream, initial.member_id, None
        self._opened.set()
        self._spawn(self._commit_regularly() if self.subscription.group else self._discover_regularly())
        silence = max(4 * initial.heartbeat_interval.seconds, 10)
        try:
            while (response := await stream.receive(silence)) and self._stream:
                self._handle(response)
                self.wake()
        except Failure as failure:
            if not failure.transient:
                raise failure.error() from None
            if failure.of_broker and self._stream and not self._closed:
                log.info("the consumer connects again: %s", failure.message)
                self._cluster.avoid(stream.address)
        finally:
            self.end_stream()

    def _handle(self, response: pb.ConsumeResponse) -> None:
        kind, records = response.WhichOneof("response"), []
        if kind == "batch" and (cursor := self.reading.by_number.get(response.batch.assignment)):
            topic, partition, _ = cursor.name
            records = [decode(topic, partition, record) for record in response.batch.records.records]
        with self._lock:
            if kind == "batch":
                self.reading.on_batch(response.batch, records)
            elif kind == "end_of_partition":
                self.reading.on_end(response.end_of_partition)
            elif kind == "assigned":
                self.reading.on_assigned(response.assigned)
            elif kind == "revoking":
                self.reading.on_revoking(response.revoking)
            elif kind == "committed":
                self._on_committed(response.committed)
            elif kind == "draining":
                self.reading.commit_done()
                self.reading.on_draining()
            elif kind == "problem" and (cursor := self.reading.by_number.get(response.problem.assignment)):
                self._spawn(self._recover(cursor, cursor.seek_id, of_problem(response.problem.problem)))

    def _on_committed(self, answer: pb.Committed) -> None:
        self.reading.on_committed(answer)
        error = of_problem(answer.problem).error() if answer.HasField("problem") else None
        if waiter := self._commits.pop(answer.commit_id, None):
            waiter.set_result(error)
        elif error:
            log.warning("a commit of the group %s failed: %s", self.subscription.group, error)

    async def _recover(self, cursor: Cursor, seek_id: int, failure: Failure) -> None:
        """Continues a partition that the broker has stopped, or passes its problem to the program."""
        overdue = cursor.failed(monotonic()) >= self._cluster.timeout
        if overdue:
            cursor.failing_since = monotonic()
        lagging = False
        if failure.reason == "OFFSET_OUT_OF_RANGE":
            offset = int(failure.metadata.get("offset", 0))
            if seek_id and offset != cursor.received:
                lagging = True  # The problem is older than the seek.
            elif offset > int(failure.metadata.get("high_watermark", offset)):
                lagging = cursor.reached and not overdue  # A new leader may not know the log's end yet.
        retries = failure.transient or lagging
        if not retries or (overdue and failure.transient):
            await self._restart_or_fail(cursor, seek_id, failure)
        if retries:
            await asyncio.sleep(max(failure.retry_delay or 0, _RETRY_SECONDS))
            with self._lock:
                self.reading.resume(cursor)

    async def _restart_or_fail(self, cursor: Cursor, seek_id: int, failure: Failure) -> None:
        topic, partition, _ = cursor.name
        failure.metadata.update(topic=topic, partition=str(partition))
        offset = None
        if (restart := self._restart_position(failure)) is not None:
            log.warning("%s-%d is read from %s on: %s", topic, partition, restart, failure.message)
            with contextlib.suppress(WeirlogError):
                offset = await self.subscription.resolve(self._cluster, topic, partition, restart)
        with self._lock:
            if cursor.seek_id != seek_id or cursor.number is None:
                return
            if offset is None:
                self.reading.fail(cursor, failure.error())
            else:
                self.reading.restart(cursor, offset)
        self.wake()

    def _restart_position(self, failure: Failure) -> Position | None:
        """A group continues by itself, because each restart of the program would meet the same offset."""
        start = self.subscription.start
        if self.subscription.group and failure.reason == "OFFSET_OUT_OF_RANGE" and not isinstance(start, int):
            return start
        if self.subscription.group and failure.reason == "TRUNCATED" and "end_offset" in failure.metadata:
            return int(failure.metadata["end_offset"])
        return None

    async def _commit_regularly(self) -> None:
        while True:
            await asyncio.sleep(_COMMIT_SECONDS)
            with self._lock:
                self.reading.commit_done()

    async def _discover_regularly(self) -> None:
        while True:
            await asyncio.sleep(METADATA_MAX_AGE)
            with contextlib.suppress(WeirlogError):  # The stream reports a lasting failure.
                await self._discover("earliest")

    async def _discover(self, start: Position) -> None:
        found = await self.subscription.discover(self._cluster, self.reading.cursors, start)
        with self._lock:
            added = [self.reading.add(*partition) for partition in found]
            for cursor in added:
                cursor.reached = not isinstance(start, int)
            if added:
                self._send(pb.ConsumeRequest(assign=pb.Assign(partitions=map(explicit, added))))
