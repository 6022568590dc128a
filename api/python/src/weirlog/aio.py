"""The asyncio interface. Records, options and errors are those of the package `weirlog`."""

import asyncio
import contextlib
import functools
import inspect
from collections.abc import Awaitable, Callable, Sequence
from time import monotonic
from typing import Self, Unpack

from ._aio_consumer import Consumer
from ._base import ProducerOptions
from ._base_consumer import ConsumerOptions
from ._closing import close_async, keep_interruption
from ._consumer import ConsumerCore
from ._delivery import Delivery, TracedSend
from ._handlers import Handled, check_handler, check_returned, failed
from ._handoff import HandlerTasks
from ._operations import Operations, run_async
from ._producer import ProducerCore
from ._queues import Job, settlement
from ._records import Data, Headers, Timestamp, encode, to_bytes
from ._runtime import waking_for_signals
from ._serialize import entry
from ._session import Session
from ._subscription import Subscription
from ._worker import Worker

__all__ = ["Client", "Consumer", "Producer"]

# A loop that never has to wait lets other tasks run after so many records.
_RECORDS_PER_TURN = 256


class _Turns(asyncio.Lock):
    """The sends to one topic that have to wait take turns, so that none overtakes an earlier one."""

    users = 0


class Producer:
    """Batches records and stores each once, in the order of `send` within a partition. Tasks may share it."""

    def __init__(self, session: Session, core: ProducerCore) -> None:
        self._session = session
        self._core = core
        self._tracing = session.cluster.tracing
        self._turns: dict[str, _Turns] = {}
        self._sent = 0

    async def send(
        self,
        topic: str,
        value: Data,
        *,
        key: Data = None,
        headers: Headers = (),
        partition: int | None = None,
        timestamp: Timestamp = None,
    ) -> Delivery:
        """Buffers a record; await the Delivery for its result. A cancelled `send` has buffered nothing."""
        if key is not None and type(key) is not bytes:
            key = to_bytes(key)
        if self._tracing:
            with TracedSend(self._tracing, topic, encode(value, key, headers, timestamp)) as traced:
                return traced.follow(await self._buffer(topic, partition, key, traced.entry))
        return await self._buffer(topic, partition, key, entry(value, key, headers, timestamp))

    async def flush(self) -> None:
        """Waits for all records sent so far. Raises a failure that no Delivery has raised yet."""
        await run_async(self._session, self._core.flush())

    async def close(self, timeout: float | None = None) -> None:
        """Refuses further records, and flushes. Records that are not acknowledged within `timeout` fail."""
        await close_async(self._session.runtime, self._core.close, timeout, detach=True)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *raised: object) -> None:
        with keep_interruption(*raised):
            await self.close()

    async def _buffer(self, topic: str, partition: int | None, key: bytes | None, record: bytes) -> Delivery:
        self._sent += 1
        pause = self._sent % _RECORDS_PER_TURN == 0
        if not (pause or topic in self._turns) and (delivery := self._core.offer(topic, partition, key, record)):
            return delivery
        prepare, park = functools.partial(self._core.prepare, topic, partition, monotonic()), False
        turns = self._turns.setdefault(topic, _Turns())
        turns.users += 1
        try:
            async with turns:
                if pause:
                    await asyncio.sleep(0)
                while not (delivery := self._core.offer(topic, partition, key, record, park)):
                    park = await self._session.runtime.run_async(self._session.counted(prepare))
                return delivery
        finally:
            turns.users -= 1
            if not turns.users:
                del self._turns[topic]


class Client(Operations, awaits=True):
    """The connections to one cluster. Tasks may share it."""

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
        check_handler(handler, awaits=True)

        async def handle(job: Job) -> Handled:
            try:
                with self.process_span(job.record, queue):
                    running = handler(job)  # A plain function has done its job already.
                    check_returned(await running if inspect.isawaitable(running) else running)
            except (Exception, asyncio.CancelledError) as raised:
                return failed(job, raised)
            return Handled(settlement(job, "done"))

        with contextlib.closing(HandlerTasks(handle, concurrency)) as tasks:
            worker = Worker(self._session, queue, tasks.start, concurrency)
            running = self._session.runtime.submit(worker.run())
            try:
                with waking_for_signals():
                    await asyncio.shield(asyncio.wrap_future(running))
            finally:
                if not running.done():
                    await close_async(self._session.runtime, worker.close)

    async def close(self, timeout: float | None = None) -> None:
        """Closes the client's workers, consumers and producers within `timeout`, and then its connections."""
        try:
            await close_async(self._session.runtime, self._session.close, timeout)
        finally:
            await self._session.runtime.join_async()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *raised: object) -> None:
        with keep_interruption(*raised):
            await self.close()
