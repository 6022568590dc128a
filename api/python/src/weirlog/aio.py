"""The asyncio interface. Records, options and errors are those of the package `weirlog`."""

import asyncio
import contextlib
import functools
import inspect
from collections.abc import Awaitable, Callable, Sequence
from datetime import datetime
from time import monotonic
from typing import Concatenate, ParamSpec, Self, Unpack

from . import _admin, _partitions, _queue_control, _queues, _write
from ._base import BaseClient, BaseConsumer, ConsumerOptions, ProducerOptions
from ._cluster import Cluster
from ._consumer import ConsumerCore
from ._errors import ClosedError
from ._producer import Delivery, ProducerCore
from ._queues import Job
from ._records import Data, Headers, Position, Record, encode
from ._runtime import T, Work, check_positive
from ._session import Session
from ._subscription import Subscription
from ._worker import Worker

P = ParamSpec("P")

__all__ = ["Client", "Consumer", "Producer"]

# A loop that never has to wait lets other tasks run after so many records.
_RECORDS_PER_TURN = 256


class Producer:
    """Batches records and stores each once, in the order of `send` within a partition. Tasks may share it."""

    def __init__(self, session: Session, core: ProducerCore) -> None:
        self._session = session
        self._core = core
        # Calls that have to wait take turns, so that none overtakes an earlier one.
        self._turn = asyncio.Lock()
        self._waiting = 0
        self._sent = 0

    async def send(
        self,
        topic: str,
        value: Data,
        *,
        key: Data = None,
        headers: Headers = (),
        partition: int | None = None,
        timestamp: datetime | None = None,
    ) -> Delivery:
        """Buffers a record; await the Delivery for its result. A cancelled `send` has buffered nothing."""
        record = encode(value, key, headers, timestamp)
        self._sent += 1
        pause = self._sent % _RECORDS_PER_TURN == 0
        if not (pause or self._waiting) and (delivery := self._core.offer(topic, partition, record)):
            return delivery
        started = monotonic()
        self._waiting += 1
        try:
            async with self._turn:
                if pause:
                    await asyncio.sleep(0)
                while not (delivery := self._core.offer(topic, partition, record)):
                    await self._session.runtime.run_async(self._core.prepare(topic, partition, started))
                return delivery
        finally:
            self._waiting -= 1

    async def flush(self) -> None:
        """Waits for all records sent so far. Raises a failure that no Delivery has raised yet."""
        await self._session.runtime.run_async(self._core.flush())

    async def close(self) -> None:
        """Refuses further records, and flushes."""
        await _close(self._session, self._core.close())

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


class Consumer(BaseConsumer):
    """Iterates over records. Requesting more marks the earlier ones as processed.

    Only one task may read, but any task may close the consumer.
    """

    _opened = False
    _taken = 0

    def __aiter__(self) -> Self:
        self._core.check_usable()
        return self

    async def __anext__(self) -> Record:
        if records := await self._wait(1, self._core.subscription.idle_timeout):
            return records[0]
        raise StopAsyncIteration

    async def poll(self, timeout: float | None = None, *, max_records: int = 500) -> list[Record]:
        """Waits for the next records. Returns an empty list after `timeout` seconds, or when the client stops."""
        check_positive(max_records=max_records)
        self._core.check_usable()
        return await self._wait(max_records, timeout)

    async def commit(self) -> None:
        """Commits all records that the consumer has returned."""
        await self._runtime.run_async(self._core.commit())

    async def seek(self, topic: str, partition: int, position: Position) -> None:
        """Sets the position from which an assigned partition is read."""
        await self._open()
        await self._runtime.run_async(self._core.seek(topic, partition, position))

    async def close(self) -> None:
        """Commits the processed records, unless `auto_commit` is off, and leaves the group."""
        await _close(self._core.session, self._core.close())

    async def __aenter__(self) -> Self:
        await self._open(close_if_cancelled=True)
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _open(self, *, close_if_cancelled: bool = False) -> None:
        await self._runtime.run_async(self._core.open(close_if_cancelled=close_if_cancelled))
        self._opened = True

    async def _wait(self, limit: int, timeout: float | None) -> list[Record]:
        if not self._opened:
            await self._open()
        if self._taken >= _RECORDS_PER_TURN:
            self._taken = 0
            await asyncio.sleep(0)
        started = monotonic()
        while not (records := self._core.take(limit)) and not self._core.ended:
            left = None if timeout is None else started + timeout - monotonic()
            if left is not None and left <= 0:
                break
            with contextlib.suppress(ClosedError):
                await self._runtime.run_async(self._core.wait(left))
        self._taken += len(records) or 1
        return records


async def _close(session: Session, closing: Work[None]) -> None:
    await asyncio.shield(asyncio.wrap_future(session.begin_close(closing)))


def _method(call: Callable[Concatenate[Cluster, P], Work[T]]) -> Callable[Concatenate[BaseClient, P], Work[T]]:
    @functools.wraps(call)
    async def method(client: BaseClient, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return await client._session.runtime.run_async(call(client._session.cluster, *args, **kwargs))

    return method


class Client(BaseClient):
    """The connections to one cluster. Tasks may share it."""

    write = _method(_write.write)
    append = _method(_partitions.append)
    fetch = _method(_partitions.fetch)
    find_offset = _method(_partitions.find_offset)
    create_topic = _method(_admin.create_topic)
    list_topics = _method(_admin.list_topics)
    describe_topic = _method(_admin.describe_topic)
    alter_topic = _method(_admin.alter_topic)
    grow_topic = _method(_admin.grow_topic)
    delete_topic = _method(_admin.delete_topic)
    list_groups = _method(_admin.list_groups)
    describe_group = _method(_admin.describe_group)
    seek_group = _method(_admin.seek_group)
    delete_group = _method(_admin.delete_group)
    create_queue = _method(_queues.create_queue)
    delete_queue = _method(_queues.delete_queue)
    describe_queue = _method(_queue_control.describe_queue)
    pause_queue = _method(_queue_control.pause_queue)
    resume_queue = _method(_queue_control.resume_queue)
    kick_queue = _method(_queue_control.kick_queue)
    drop_job = _method(_queue_control.drop_job)
    retry_job = _method(_queue_control.retry_job)
    retry_all_jobs = _method(_queue_control.retry_all_jobs)
    put = _method(_queues.put)
    take = _method(_queues.take)
    settle = _method(_queues.settle)

    def producer(self, **options: Unpack[ProducerOptions]) -> Producer:
        """Creates a producer for any topics."""
        return Producer(self._session, ProducerCore(self._session, **options))

    def consumer(self, topics: str | Sequence[str], **options: Unpack[ConsumerOptions]) -> Consumer:
        """Creates a consumer of all partitions of the topics, or of its share in a `group`. Its first use opens it."""
        return Consumer(ConsumerCore(self._session, Subscription(topics, **options)))

    async def work(self, queue: str, handler: Callable[[Job], Awaitable[object]], *, concurrency: int = 1) -> None:
        """Awaits the handler for each job, in `concurrency` tasks, until the client stops or this call is cancelled.

        A job is done when the handler returns, and is retried when it raises. See also Retry and Bury.
        """

        async def handle(job: Job) -> BaseException | None:
            try:
                if inspect.isawaitable(running := handler(job)):  # A plain function has done its job already.
                    await running
            except (Exception, asyncio.CancelledError) as raised:
                return raised
            return None

        loop = asyncio.get_running_loop()
        worker = Worker(
            self._session, queue, lambda job: asyncio.run_coroutine_threadsafe(handle(job), loop), concurrency
        )
        running = self._session.runtime.submit(worker.run())
        try:
            await asyncio.shield(asyncio.wrap_future(running))
        finally:
            if not running.done():
                await _close(self._session, worker.close())

    async def close(self) -> None:
        """Closes the client's workers, consumers and producers, and then its connections."""
        await _close(self._session, self._session.close())

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
