"""Runs a consumer's streams on the client's thread, and passes their messages to its state."""

import asyncio
import contextlib
import threading
from collections.abc import Callable
from time import monotonic

from ._cluster import METADATA_MAX_AGE
from ._columns import decode_batch
from ._connection import Connection
from ._cursor import Cursor, Link
from ._duplex import Stream
from ._errors import PartitionLostError, WeirlogError, is_outage
from ._failure import Failure, of_problem
from ._handover import log
from ._partitions import find_ends
from ._proto import consumer_pb2 as pb
from ._reading import Reading, lost
from ._records import Position
from ._recovery import RETRY_SECONDS, Recovery
from ._routes import Routes
from ._runtime import Work
from ._session import Session
from ._subscription import Opened, Subscription

_COMMIT_SECONDS = 5.0
_REFRESH_SECONDS = 5.0
_ROUTE_SECONDS = 0.5


class Streams:
    def __init__(self, session: Session, subscription: Subscription) -> None:
        self._session = session
        self._cluster = session.cluster
        self._subscription = subscription
        self._routes = Routes(subscription.buffer_bytes, self._cluster.usable, self._connect)
        self.reading = Reading(subscription, self._routes)
        # Guards `reading`, which the program's thread changes too.
        self.lock = threading.Lock()
        self.member_id = ""
        # The site to which the member and the partitions' ids belong.
        self.site = self._cluster.follower.site
        self.main: Stream[pb.ConsumeResponse] | None = None
        self.commits: dict[int, asyncio.Future[WeirlogError | None]] = {}
        self.news = asyncio.Event()
        self.opened = asyncio.Event()
        self.fatal: WeirlogError | None = None
        self.outage: WeirlogError | None = None
        self.closed = False
        self.assigned_at = 0.0
        # The time of the last batch, or the end of a quota's delay.
        self.progress_at = 0.0
        self._recovery = Recovery(self._cluster, subscription, self._routes, self.lock, self.news.set)
        self._helpers: set[asyncio.Task[None]] = set()

    async def run(self) -> None:
        try:
            await self._guard(self._stay_connected)
        finally:
            self.opened.set()
            self.news.set()

    def spawn(self, work: Callable[[], Work[None]]) -> asyncio.Task[None]:
        """Starts a task that ends with the main stream."""
        task = asyncio.create_task(self._guard(work))
        self._helpers.add(task)
        task.add_done_callback(self._helpers.discard)
        return task

    def end(self) -> None:
        """Ends all streams. A member joins again, and reads from the group's offsets."""
        with self.lock:
            stream, self.main = self.main, None
            moved = stream is not None and stream.entry.was_moved
            self.reading.on_stream_end(moved=moved)
        if stream:
            stream.cancel()
        for helper in self._helpers:
            helper.cancel()
        while self.commits:
            self.commits.popitem()[1].set_result(None if moved else lost())

    async def _guard(self, work: Callable[[], Work[None]]) -> None:
        try:
            await work()
        except WeirlogError as error:
            self.fatal = error
        except Exception as cause:
            self.fatal = WeirlogError("INTERNAL", f"the consumer failed with {cause!r}")
        self.news.set()

    async def _stay_connected(self) -> None:
        if not self._subscription.group:
            await self._discover(self._subscription.start)
        while True:
            try:
                await self._read_main()
            except PartitionLostError:
                self.member_id = ""
            except WeirlogError as error:
                if not (is_outage(error) and self.opened.is_set()):
                    raise
                self.outage = error
            self.news.set()
            if self.closed:
                return
            self._cluster.counters.retries += 1
            await asyncio.sleep(RETRY_SECONDS)

    async def _open_main(self, to: Connection, timeout: float) -> Opened:
        with self.lock:
            if self.site != self._cluster.follower.site:
                self.site, self.member_id = self._cluster.follower.site, ""
                for cursor in self.reading.cursors.values():
                    cursor.change_site()
            partitions = [cursor.explicit() for cursor in self.reading.cursors.values()]
        return await self._subscription.open_main(self._cluster, partitions, self.member_id)(to, timeout)

    async def _read_main(self) -> None:
        stream, initial = await self._cluster.retry(self._open_main)
        self.main, self.member_id, self.outage = stream, initial.member_id, None
        self._routes.main.send, self.reading.broker_id = stream.send, initial.broker_id
        self.opened.set()
        self._repeat(_ROUTE_SECONDS, self._update_routes)
        self._repeat(_REFRESH_SECONDS, self._refresh_lag)
        if self._subscription.group:
            self._repeat(_COMMIT_SECONDS, self._commit)
        else:
            self._repeat(METADATA_MAX_AGE, lambda: self._discover("earliest"))
            self._repeat(_REFRESH_SECONDS, self._refresh_leaders)
        try:
            await self._receive(self._routes.main, stream, initial)
        except Failure as failure:
            self._cluster.follower.advise(failure)
            if not failure.transient:
                self._cluster.counters.failures += 1
                raise failure.error() from None
            if failure.of_broker and self.main and not self.closed:
                log.info("the consumer connects again: %s", failure.message)
                self._cluster.avoid(stream.connection)
        finally:
            self.end()

    def _connect(self, link: Link, first: pb.ExplicitPartition) -> None:
        self._session.runtime.soon(lambda: self.main and self.spawn(lambda: self._read_direct(link, first)))

    async def _read_direct(self, link: Link, first: pb.ExplicitPartition) -> None:
        try:
            stream, initial = await self._subscription.open_direct(self._cluster, link.address, first)
            stream.entry.pinned = True
            try:
                while not (response := await stream.receive(self._cluster.timeout)).HasField("assigned"):
                    pass
                with self.lock:
                    self._routes.on_direct_open(link, stream.send, response.assigned)
                await self._receive(link, stream, initial)
            finally:
                stream.cancel()
        except Failure as failure:
            if self._routes.direct.get(link.address) is link:
                log.info("the consumer's own broker forwards the records of %s: %s", link.address, failure.message)
                self._cluster.counters.retries += 1
        finally:
            with self.lock:
                self._routes.on_direct_end(link)

    async def _receive(self, link: Link, stream: Stream[pb.ConsumeResponse], initial: pb.ConsumeInitialized) -> None:
        silence = max(4 * initial.heartbeat_interval.seconds, 10)
        while (response := await stream.receive(silence)) and self.main:
            self._routes.now = monotonic()
            if response.HasField("batch"):
                self._on_batch(link, response.batch)
            else:
                with self.lock:
                    self._handle(link, response)
            self.news.set()

    def _on_batch(self, link: Link, batch: pb.Batch) -> None:
        cursor = link.by_number.get(batch.assignment)
        records = decode_batch(*cursor.key, batch) if cursor else []
        self._cluster.counters.records_received += len(records)
        self.progress_at = self._routes.now
        with self.lock:
            self._routes.on_batch(link, batch, records)

    def _handle(self, link: Link, response: pb.ConsumeResponse) -> None:
        kind = response.WhichOneof("response")
        if kind == "end_of_partition":
            self._routes.on_end(link, response.end_of_partition)
        elif kind == "problem":
            self._on_problem(link, response.problem)
        elif kind == "throttled":
            self.progress_at = self._routes.now + response.throttled.delay.ToMilliseconds() / 1000
        elif kind == "preferred":
            if cursor := link.by_number.get(response.preferred.assignment):
                self.reading.on_leader(cursor, response.preferred.replica)
        elif link is not self._routes.main:
            if kind == "assigned":
                self._routes.on_direct_assigned(link, response.assigned)
            elif kind == "draining":
                raise Failure("SHUTTING_DOWN", "the broker is stopping")
        elif kind == "assigned":
            self.assigned_at = self._routes.now
            self.reading.on_assigned(response.assigned)
        elif kind == "revoking":
            self.reading.on_revoking(response.revoking)
        elif kind == "committed":
            self._on_committed(response.committed)
        elif kind == "draining":
            self.reading.on_draining()
        elif response.HasField("sources"):
            self._routes.on_sources(response.sources)

    def _on_problem(self, link: Link, report: pb.PartitionProblem) -> None:
        cursor = link.by_number.get(report.assignment)
        if not cursor or cursor.link is not link:
            return
        if link is self._routes.main:
            moves = cursor.moves
            self.spawn(lambda: self._recovery.recover(cursor, moves, of_problem(report.problem)))
        else:
            self._routes.relay([cursor])

    def _on_committed(self, answer: pb.Committed) -> None:
        self.reading.on_committed(answer)
        error = of_problem(answer.problem).error() if answer.HasField("problem") else None
        if waiter := self.commits.pop(answer.commit_id, None):
            waiter.set_result(error)
        elif error:
            self._cluster.counters.failures += 1
            log.warning("a commit of the group %s failed: %s", self._subscription.group, error)

    def _repeat(self, seconds: float, step: Callable[[], Work[None]]) -> None:
        async def repeat() -> None:
            while True:
                await asyncio.sleep(seconds)
                with contextlib.suppress(WeirlogError):  # The main stream reports a lasting failure.
                    await step()

        self.spawn(repeat)

    async def _commit(self) -> None:
        with self.lock:
            self.reading.commit_done()

    async def _update_routes(self) -> None:
        with self.lock:
            self._routes.now = monotonic()
            self._routes.update()

    async def _refresh_lag(self) -> None:
        """Batches carry the high watermark, but none come while a partition is paused or the buffer is full."""
        cursors = list(self.reading.cursors.values())
        if self._routes.prefetch.chunks or not all(cursor.link and not cursor.halted for cursor in cursors):
            for cursor, end in zip(cursors, await find_ends(self._cluster, [one.key for one in cursors]), strict=True):
                if isinstance(end, int):
                    cursor.high_watermark = end

    async def _refresh_leaders(self) -> None:
        """Only the metadata names the new leader of a partition that has returned to the main stream."""
        if self._cluster.bootstrap_only:
            return
        for topic in await self._subscription.leaders(self._cluster):
            with self.lock:
                for one in topic.partitions:
                    if cursor := self.reading.cursors.get((topic.topic, one.partition)):
                        self.reading.on_leader(cursor, one.leader)

    async def _discover(self, start: Position) -> None:
        found = await self._subscription.discover(self._cluster, self.reading.cursors, start)
        with self.lock:
            added = [self.reading.add(*partition) for partition in found]
            for cursor in added:
                cursor.reached = not isinstance(start, int)
            if added:
                self._routes.main.request(pb.ConsumeRequest(assign=pb.Assign(partitions=map(Cursor.explicit, added))))
