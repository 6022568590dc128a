"""The blocking interface."""

import contextlib
import functools
import inspect
from collections.abc import Callable, Sequence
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
from ._worker import HandlerThreads, Worker

P = ParamSpec("P")


class Producer:
    """Batches records and stores each once, in the order of `send` within a partition. Threads may share it."""

    def __init__(self, session: Session, core: ProducerCore) -> None:
        self._session = session
        self._core = core

    def send(
        self,
        topic: str,
        value: Data,
        *,
        key: Data = None,
        headers: Headers = (),
        partition: int | None = None,
        timestamp: datetime | None = None,
    ) -> Delivery:
        """Buffers a record. Waits only to look up a new topic, and while the buffer is full."""
        record, started = encode(value, key, headers, timestamp), 0.0
        while not (delivery := self._core.offer(topic, partition, record)):
            started = started or monotonic()
            self._session.runtime.run(self._core.prepare(topic, partition, started))
        return delivery

    def flush(self) -> None:
        """Waits for all records sent so far. Raises a failure that no Delivery has raised yet."""
        self._session.runtime.run(self._core.flush())

    def close(self) -> None:
        """Refuses further records, and flushes."""
        _close(self._session, self._core.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Consumer(BaseConsumer):
    """Iterates over records. Requesting more marks the earlier ones as processed.

    Only one thread may read, but any thread may close the consumer.
    """

    def __iter__(self) -> Self:
        self._core.check_usable()
        return self

    def __next__(self) -> Record:
        if records := self._core.take(1) or self._wait(1, self._core.subscription.idle_timeout):
            return records[0]
        raise StopIteration

    def poll(self, timeout: float | None = None, *, max_records: int = 500) -> list[Record]:
        """Waits for the next records. Returns an empty list after `timeout` seconds, or when the client stops."""
        check_positive(max_records=max_records)
        self._core.check_usable()
        return self._wait(max_records, timeout)

    def commit(self) -> None:
        """Commits all records that the consumer has returned."""
        self._runtime.run(self._core.commit())

    def seek(self, topic: str, partition: int, position: Position) -> None:
        """Sets the position from which an assigned partition is read."""
        self._runtime.run(self._core.seek(topic, partition, position))

    def close(self) -> None:
        """Commits the processed records, unless `auto_commit` is off, and leaves the group."""
        _close(self._core.session, self._core.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _wait(self, limit: int, timeout: float | None) -> list[Record]:
        started = monotonic()
        while not (records := self._core.take(limit)) and not self._core.ended:
            left = None if timeout is None else started + timeout - monotonic()
            if left is not None and left <= 0:
                break
            with contextlib.suppress(ClosedError):
                self._runtime.run(self._core.wait(left))
        return records


def _close(session: Session, closing: Work[None]) -> None:
    if not (future := session.begin_close(closing)).done():
        session.runtime.wait(future)
    future.result()


def _method(call: Callable[Concatenate[Cluster, P], Work[T]]) -> Callable[Concatenate[BaseClient, P], T]:
    @functools.wraps(call)
    def method(client: BaseClient, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return client._session.runtime.run(call(client._session.cluster, *args, **kwargs))

    return method


class Client(BaseClient):
    """The connections to one cluster. Threads may share it."""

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
        """Opens a consumer of all partitions of the topics, or of its share in a `group`."""
        core = ConsumerCore(self._session, Subscription(topics, **options))
        self._session.runtime.run(core.open(close_if_cancelled=True))
        return Consumer(core)

    def work(self, queue: str, handler: Callable[[Job], object], *, concurrency: int = 1) -> None:
        """Calls the handler for each job, on `concurrency` threads, until the client stops.

        A job is done when the handler returns, and is retried when it raises. See also Retry and Bury.
        """
        not_awaited = "an async handler needs weirlog.aio.Client"
        if inspect.iscoroutinefunction(handler):
            raise TypeError(not_awaited)

        def handle(job: Job) -> BaseException | None:
            try:
                return TypeError(not_awaited) if inspect.iscoroutine(handler(job)) else None
            except BaseException as raised:
                return raised

        runtime = self._session.runtime
        with contextlib.closing(HandlerThreads(handle, concurrency)) as threads:
            worker = Worker(self._session, queue, threads.start, concurrency)
            running = runtime.submit(worker.run())
            try:
                runtime.wait(running)
            finally:
                if not running.done():
                    _close(self._session, worker.close())

    def close(self) -> None:
        """Closes the client's workers, consumers and producers, and then its connections."""
        _close(self._session, self._session.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
