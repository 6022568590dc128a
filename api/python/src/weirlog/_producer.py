"""Collects records into batches. Callers add them under a lock, and the client's thread sends them.

A record whose topic is not looked up in time is parked. Later records of that topic are parked behind it.
"""

import asyncio
import functools
import operator
from collections import deque
from collections.abc import Iterable
from time import monotonic
from typing import get_args

from ._closing import CloseLimit
from ._cluster import METADATA_MAX_AGE
from ._delivery import Delivery, Parked, Unreported
from ._errors import BufferFullError, NotFoundError, RecordTooLargeError, WeirlogError, closed
from ._handover import log
from ._lane import Batch, Lane, Topic, unsent
from ._lookups import Lookups
from ._outbox import LINGER_SECONDS, Outbox
from ._proto import cluster_pb2, producer_pb2
from ._records import Compression, key_hash
from ._runtime import Runtime, check_fork, check_positive, wait_for
from ._sender import Senders
from ._session import Session

# The memory of a buffered record beyond its bytes, roughly.
_RECORD_OVERHEAD = 200
# Records that are parked within this time share one deadline.
_PARKED_SECONDS = 0.1
# A lookup gets this long despite `max_block` unless all brokers have failed, so that `send` reports a missing topic.
_ANSWER_SECONDS = 2.0
_IDLE_TOPIC_SECONDS = 5 * METADATA_MAX_AGE
# Hashing a key costs more than all other work for a record. The cache takes at most about 10 MB.
_CACHED_KEY_BYTES_MAX = 128
_cached_key_hash = functools.lru_cache(1 << 15)(key_hash)


class ProducerCore:
    def __init__(
        self,
        session: Session,
        *,
        compression: Compression | None = None,
        linger: float | None = None,
        batch_bytes: int = 1_000_000,
        buffer_bytes: int = 32 << 20,
        max_block: float = 30,
        delivery_timeout: float = 120,
    ) -> None:
        check_positive(batch_bytes=batch_bytes, buffer_bytes=buffer_bytes, delivery_timeout=delivery_timeout)
        if not (0 <= (LINGER_SECONDS if linger is None else linger) < delivery_timeout and max_block >= 0):
            raise ValueError("linger and max_block must not be negative, and linger must be below delivery_timeout")
        if compression not in (None, *get_args(Compression)):
            raise ValueError(f"compression must be one of {get_args(Compression)} or None, not {compression!r}")
        self.runtime = session.runtime
        self._session = session
        self._compression = f"COMPRESSION_{(compression or 'unspecified').upper()}"
        self._max_block, self._delivery_timeout = max_block, delivery_timeout
        self._batch_bytes, self._buffer_bytes = batch_bytes, buffer_bytes
        self._room = asyncio.Event()
        self._lookups = Lookups(session.cluster, self._on_found)
        self._unreported = Unreported(session.runtime)
        self._closing: asyncio.Task[None] | None = None
        self._progress_at = 0.0
        self._gave_up = False
        self._senders = Senders(gzip=compression == "gzip")
        self._outbox = Outbox(session.runtime, linger, self._deliver)
        self.hurry = self._outbox.hurry
        # The lock also guards the fields below.
        self._lock = self._outbox.lock
        self._topics: dict[str, Topic] = {}
        self.buffered_bytes = 0
        self._parked: dict[str, deque[Parked]] = {}
        self._closed = False
        session.add(session.writers, self)

    def offer(
        self, name: str, partition: int | None, key: bytes | None, entry: bytes, park: bool = False
    ) -> Delivery | None:
        """Adds a serialized record, or returns None if the caller has to `prepare` first."""
        if Runtime.forked:
            check_fork()
        size = len(entry) + _RECORD_OVERHEAD
        if size > self._buffer_bytes:
            raise RecordTooLargeError("RECORD_TOO_LARGE", f"the record needs {size} bytes: raise buffer_bytes")
        hashed = None
        if key is not None and partition is None:
            hashed = _cached_key_hash(key) if len(key) <= _CACHED_KEY_BYTES_MAX else key_hash(key)
        with self._lock:
            if self._closed:
                raise closed("producer")
            # The last record may exceed the buffer, or small records could starve a large one.
            if self.buffered_bytes >= self._buffer_bytes:
                return None
            topic = self._topics.get(name)
            batch: Batch
            if (
                topic
                and not topic.doubted
                and name not in self._parked
                and (lane := topic.choose(partition, hashed, size))
            ):
                batch = (
                    lane.open
                    if lane.open and lane.open.bytes + size <= lane.batch_bytes
                    else self._open_batch(topic, lane)
                )
                delivery = Delivery(self._unreported, batch.future, len(batch.records))
            elif park or name in self._parked:
                batch = parked = self._open_parked(name)
                delivery = Delivery(self._unreported, batch.future, len(batch.records))
                parked.targets[len(batch.records)] = (partition and operator.index(partition), hashed, delivery)
            else:
                return None
            batch.bytes += size
            self.buffered_bytes += size
            batch.records.append(entry)
            return delivery

    async def prepare(self, name: str, partition: int | None, started: float) -> bool:
        """Waits for the topic and for room, until `max_block` after `started`. Returns whether to park the record."""
        topic = self._topics.get(name)
        known = name in self._parked or (topic and not topic.doubted and 0 <= (partition or 0) < len(topic.lanes))
        park = not known and not await self._await_topic(name, partition, started)
        while self.buffered_bytes >= self._buffer_bytes and not self._closed:
            self._room.clear()
            self.hurry()
            if not await wait_for(self._room, started + self._max_block - monotonic()):
                advice = "check the brokers, send more slowly, or raise buffer_bytes or max_block"
                raise BufferFullError("OVERLOADED", f"the producer's buffer is full: {advice}")
        return park

    async def flush(self) -> None:
        if parked := [waiting[-1].future for waiting in list(self._parked.values())]:
            for future in self.hurry() + parked:
                await asyncio.wrap_future(future)
        for future in self.hurry():
            await asyncio.wrap_future(future)
        self._unreported.raise_worst()

    async def close(self, limit: CloseLimit) -> None:
        with self._lock:
            self._closed = True
        self._room.set()
        if not self._closing or self._closing.done():
            self._closing, self._progress_at = asyncio.create_task(self.flush()), monotonic()
        closing = self._closing
        while not closing.done() and (left := limit.left(self._delivery_timeout, monotonic() - self._progress_at)):
            await asyncio.wait([closing], timeout=left)
        self._give_up()
        try:
            await closing
        finally:
            self._senders.close()
            self._session.writers.discard(self)

    def _give_up(self) -> None:
        queues: list[Iterable[Batch]] = [*self._parked.values(), *(lane.batches for lane in self._outbox.busy)]
        if not self._gave_up and (count := sum(len(batch.records) for queue in queues for batch in queue)):
            log.warning("the producer closes with %d records that no broker has acknowledged", count)
        self._gave_up = True
        self._lookups.close()
        self.hurry()
        for lane in self._outbox.busy:
            lane.abort()

    async def _await_topic(self, name: str, partition: int | None, started: float) -> bool:
        cluster = self._session.cluster
        finding = asyncio.create_task(self._lookups.find(name, started, started + cluster.timeout))
        try:
            left = started + self._max_block - monotonic()
            await asyncio.wait([finding], timeout=left if self._max_block < cluster.timeout else None)
            while not finding.done() and cluster.reachable and monotonic() < started + _ANSWER_SECONDS:
                await asyncio.wait([finding], timeout=0.01)
            if not finding.done():
                return False
        finally:
            finding.cancel()
        count = finding.result()
        if partition is not None and not 0 <= partition < count:
            raise NotFoundError("UNKNOWN_PARTITION", f"{name} has the partitions 0 to {count - 1}, not {partition}")
        return True

    def _open_parked(self, name: str) -> Parked:
        if not (waiting := self._parked.get(name)):
            waiting = deque([Parked()])
            self.runtime.submit(self._unpark(name, waiting))
            self._parked[name] = waiting
        elif monotonic() - waiting[-1].created > _PARKED_SECONDS:
            waiting.append(Parked())
        return waiting[-1]

    async def _unpark(self, name: str, waiting: deque[Parked]) -> None:
        while waiting:
            topic, since = None, waiting[0].created
            try:
                count = await self._lookups.find(name, since, since + self._delivery_timeout)
                topic = self._topics[name]
                error: WeirlogError = NotFoundError("UNKNOWN_PARTITION", f"{name} has only {count} partitions")
            except WeirlogError as caught:
                error = unsent() if self._gave_up else caught
            except Exception as cause:
                error = WeirlogError("INTERNAL", f"the lookup of {name!r} failed with {cause!r}")
            with self._lock:
                ended = [waiting.popleft() for _ in range(len(waiting) if topic else 1)]
                failed = sum(self._place(parked, topic) for parked in ended)
                if not waiting and self._parked.get(name) is waiting:
                    del self._parked[name]
            if failed:
                self._note_failure(name, failed, error)
            if self._closed:
                self.hurry()
            self._room.set()
            for parked in ended:
                parked.future.set_result([(len(parked.records), error)])

    def _place(self, parked: Parked, topic: Topic | None) -> int:
        """Moves records to their lanes. Returns the number of those that have none, and fail with `parked`."""
        failed = 0
        for index, entry in enumerate(parked.records):
            (partition, hashed, delivery), size = parked.targets[index], len(entry) + _RECORD_OVERHEAD
            if topic and (lane := topic.choose(partition, hashed, size)):
                batch = (
                    lane.open
                    if lane.open and lane.open.bytes + size <= lane.batch_bytes
                    else self._open_batch(topic, lane)
                )
                batch.created = min(batch.created, parked.created)
                delivery._move(batch.future, len(batch.records))
                batch.bytes += size
                batch.records.append(entry)
            else:
                self.buffered_bytes -= size
                failed += 1
        return failed

    def _open_batch(self, topic: Topic, lane: Lane) -> Batch:
        batch = self._outbox.open_batch(lane)
        if batch.created - topic.looked_up > METADATA_MAX_AGE:
            topic.looked_up = batch.created
            # If the lookup fails, the known partitions still serve.
            deadline = batch.created + self._session.cluster.timeout
            self.runtime.submit(self._lookups.find(lane.template.topic, batch.created, deadline))
        return batch

    async def _deliver(self, lane: Lane, batch: Batch) -> None:
        cluster, name = self._session.cluster, lane.template.topic
        results = await lane.deliver(cluster, self._senders, batch.records, batch.created + self._delivery_timeout)
        for count, result in results:
            if isinstance(result, WeirlogError):
                # The topic may have been replaced, and its successor forgotten.
                if (topic := self._topics.get(name)) and lane in topic.lanes:
                    topic.doubted |= result.reason in ("UNKNOWN_TOPIC", "TOPIC_ID_MISMATCH")
                self._note_failure(name, count, result)
            else:
                cluster.counters.add_sent(count)
                self._progress_at = monotonic()
        with self._lock:
            self._outbox.remove_batch(lane)
            self.buffered_bytes -= batch.bytes
        self._room.set()
        batch.future.set_result(results)

    def _note_failure(self, name: str, count: int, error: WeirlogError) -> None:
        if not self._gave_up:
            log.warning("%d records for %s failed: %s", count, name, error)
        self._session.cluster.counters.failures += count
        self._unreported.add(error)

    def _on_found(self, name: str, found: cluster_pb2.TopicLeaders) -> None:
        with self._lock:
            now = monotonic()
            for known, idle in list(self._topics.items()):
                if now - idle.looked_up > _IDLE_TOPIC_SECONDS and self._outbox.busy.isdisjoint(idle.lanes):
                    del self._topics[known]
            topic, site = self._topics.get(name), self._session.cluster.follower.site
            # After a move the lanes stay, so that no record overtakes those that wait in them.
            if not topic or (topic.id != found.topic_id and topic.site == site):
                topic = self._topics[name] = Topic(found.topic_id, site)
            topic.id, topic.site, topic.looked_up, topic.doubted = found.topic_id, site, now, False
            for lane in topic.lanes:
                lane.template.topic_id = topic.id
            for added in found.partitions[len(topic.lanes) :]:
                template = producer_pb2.ProduceAppend(
                    topic=name, topic_id=topic.id, partition=added.partition, compression=self._compression
                )
                topic.lanes.append(Lane(template, added.leader.address, self._batch_bytes, site))
