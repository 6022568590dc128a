"""The blocking interface."""

import contextlib
import functools
from collections.abc import Callable, Sequence
from time import monotonic
from typing import Self, Unpack

from ._base import ProducerOptions
from ._base_consumer import ConsumerOptions
from ._blocking_consumer import Consumer
from ._closing import close_blocking, keep_interruption
from ._consumer import ConsumerCore
from ._delivery import Delivery, TracedSend
from ._handlers import Handled, check_handler, check_returned, failed
from ._handoff import HandlerThreads
from ._operations import Operations, run
from ._producer import ProducerCore
from ._queues import Job, settlement
from ._records import Data, Headers, Timestamp, encode, to_bytes
from ._serialize import entry
from ._session import Session
from ._subscription import Subscription
from ._worker import Worker


class Producer:
    """Batches records and stores each once, in the order of `send` within a partition. Threads may share it."""

    def __init__(self, session: Session, core: ProducerCore) -> None:
        self._session = session
        self._core = core
        self._tracing = session.cluster.tracing

    def send(
        self,
        topic: str,
        value: Data,
        *,
        key: Data = None,
        headers: Headers = (),
        partition: int | None = None,
        timestamp: Timestamp = None,
    ) -> Delivery:
        """Buffers a record. Waits only to look up a new topic, and while the buffer is full: see `max_block`."""
        if key is not None and type(key) is not bytes:
            key = to_bytes(key)
        if self._tracing:
            with TracedSend(self._tracing, topic, encode(value, key, headers, timestamp)) as traced:
                return traced.follow(self._buffer(topic, partition, key, traced.entry))
        record = entry(value, key, headers, timestamp)
        return self._core.offer(topic, partition, key, record) or self._buffer(topic, partition, key, record)

    def flush(self) -> None:
        """Waits for all records sent so far. Raises a failure that no Delivery has raised yet."""
        run(self._session, self._core.flush())

    def close(self, timeout: float | None = None) -> None:
        """Refuses further records, and flushes. Records that are not acknowledged within `timeout` fail."""
        close_blocking(self._session.runtime, self._core.close, timeout)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *raised: object) -> None:
        with keep_interruption(*raised):
            self.close()

    def _buffer(self, topic: str, partition: int | None, key: bytes | None, record: bytes) -> Delivery:
        prepare, park = None, False
        while not (delivery := self._core.offer(topic, partition, key, record, park)):
            prepare = prepare or functools.partial(self._core.prepare, topic, partition, monotonic())
            park = self._session.runtime.run(self._session.counted(prepare))
        return delivery


class Client(Operations):
    """The connections to one cluster. Threads may share it."""

    def producer(self, **options: Unpack[ProducerOptions]) -> Producer:
        """Creates a producer for any topics."""
        return Producer(self._session, ProducerCore(self._session, **options))

    def consumer(self, topics: str | Sequence[str], **options: Unpack[ConsumerOptions]) -> Consumer:
        """Opens a consumer of all partitions of the topics, or of its share in a `group`."""
        core = ConsumerCore(self._session, Subscription(topics, **options))
        self._session.runtime.run(core.open(close_if_cancelled=True))
        return Consumer(core)

    def work(self, queue: str, handler: Callable[[Job], object], *, concurrency: int = 1) -> None:
        """Calls the handler for each job, on `concurrency` threads, until the client stops.

        A job is done when the handler returns, and is retried when it raises. See also Retry and Bury.
        """
        check_handler(handler, awaits=False)

        def handle(job: Job) -> Handled:
            try:
                with self.process_span(job.record, queue):
                    check_returned(handler(job))
            except BaseException as raised:
                return failed(job, raised)
            return Handled(settlement(job, "done"))

        runtime = self._session.runtime
        with contextlib.closing(HandlerThreads(handle, concurrency)) as threads:
            worker = Worker(self._session, queue, threads.start, concurrency)
            running = runtime.submit(worker.run())
            try:
                runtime.wait(running)
            finally:
                if not running.done():
                    close_blocking(self._session.runtime, worker.close)

    def close(self, timeout: float | None = None) -> None:
        """Closes the client's workers, consumers and producers within `timeout`, and then its connections."""
        try:
            close_blocking(self._session.runtime, self._session.close, timeout)
        finally:
            self._session.runtime.join()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *raised: object) -> None:
        with keep_interruption(*raised):
            self.close()
