"""The asyncio interface. Records, options and errors are those of the package `weirlog`."""

import asyncio
import functools
import inspect
from collections.abc import Awaitable, Callable, Sequence
from datetime import datetime
from time import monotonic
from typing import Concatenate, ParamSpec, Self, Unpack

from . import _admin, _partitions, _queue_control, _queues, _write
from ._aio_consumer import Consumer
from ._base import BaseClient, ProducerOptions
from ._base_consumer import ConsumerOptions
from ._cluster import Cluster
from ._consumer import ConsumerCore
from ._producer import Delivery, ProducerCore
from ._queues import Job
from ._records import Data, Headers, encode
from ._runtime import T, Work
from ._session import Session, close_async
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
        await close_async(self._session, self._core.close())

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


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
                await close_async(self._session, worker.close())

    async def close(self) -> None:
        """Closes the client's workers, consumers and producers, and then its connections."""
        await close_async(self._session, self._session.close())

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
