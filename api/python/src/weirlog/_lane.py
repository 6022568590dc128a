"""Delivers the batches of one partition.

One request is in flight at a time, with a writer's name and a sequence number, so a retry can neither double nor
overtake records. The next batch grows meanwhile.

    the request ends        the next request
    stored                  continues the sequence
    refused                 reuses the numbers; halves go alone if one record may be the cause
    writer is forgotten     has the same records under a new name
    unknown                 has a new name, or the broker could take it for a repetition
    site is left            has the same records under a new name, unless they may be stored
"""

import asyncio
import random
import uuid
from collections import deque
from concurrent.futures import Future
from time import monotonic

from ._cluster import Cluster
from ._connection import Connection
from ._errors import ClosedError, OutcomeUnknownError, UnavailableError, WeirlogError
from ._partitions import written_of
from ._proto import producer_pb2
from ._records import Written
from ._sender import Append, Senders
from ._serialize import field

# The results of consecutive runs of a batch's records, each with the length of its run.
Results = list[tuple[int, Written | WeirlogError]]

_OF_ONE_RECORD = ("BATCH_TOO_LARGE", "RECORD_TOO_LARGE", "INVALID_RECORD", "INVALID_TIMESTAMP")


def unsent() -> ClosedError:
    return ClosedError("CLOSED", "the producer was closed before a broker had the record")


class Batch:
    def __init__(self) -> None:
        self.records: list[bytes] = []
        self.bytes = 0
        self.created = monotonic()
        self.future: Future[Results] = Future()
        self.future.set_running_or_notify_cancel()  # A cancelled waiter must not cancel the batch.


class Lane:
    def __init__(self, template: producer_pb2.ProduceAppend, leader: str, batch_bytes: int, site: int) -> None:
        self.template = template
        self.batch_bytes = batch_bytes
        # The first batch stays here until it has its results. Only the open one takes records.
        self.batches: deque[Batch] = deque()
        self.open: Batch | None = None
        self._leader = leader
        self._site = site
        self._sequence = 0
        self._rename()
        self._sending: asyncio.Task[object] | None = None
        self._aborted = False

    def abort(self) -> None:
        """Fails the request in flight and all later ones."""
        if self._sending and not self._aborted:
            self._sending.cancel()
        self._aborted = True

    async def deliver(self, cluster: Cluster, senders: Senders, records: list[bytes], deadline: float) -> Results:
        try:
            return [(len(records), await self._append(cluster, senders, records, deadline))]
        except WeirlogError as caught:
            error = type(caught)(*caught.args)  # The traceback would keep the records in memory.
        except Exception as cause:
            error = OutcomeUnknownError("INTERNAL", f"the records may be stored: the client failed with {cause!r}")
        if isinstance(error, OutcomeUnknownError):
            self._rename()
        elif "not_primary" in error.metadata and self._site != cluster.follower.site:
            return await self.deliver(cluster, senders, records, deadline)
        elif error.reason in ("UNKNOWN_PRODUCER", "OUT_OF_ORDER_SEQUENCE") and self._sequence:
            self._rename()
            return await self.deliver(cluster, senders, records, deadline)
        elif error.reason in _OF_ONE_RECORD and (half := len(records) // 2):
            if error.reason == "BATCH_TOO_LARGE":
                self.batch_bytes = min(self.batch_bytes, sum(map(len, records)) // 2)
            first = await self.deliver(cluster, senders, records[:half], deadline)
            return first + await self.deliver(cluster, senders, records[half:], deadline)
        return [(len(records), error)]

    async def _append(self, cluster: Cluster, senders: Senders, records: list[bytes], deadline: float) -> Written:
        if self._aborted:
            raise unsent()
        if monotonic() >= deadline:
            raise UnavailableError("TIMED_OUT", "the record was not sent within delivery_timeout: check the brokers")
        if self._site != cluster.follower.site:
            # The topic's copy has another id, which the next lookup brings.
            self._site, self._leader = cluster.follower.site, ""
            self.template.ClearField("topic_id")
            self._rename()
        head = self.template
        head.producer.base_sequence = self._sequence
        parts = [head.SerializeToString(), *field(head.RECORDS_FIELD_NUMBER, [b"".join(records)])]
        append = Append(parts, self._leader, deadline)

        async def attempt(to: Connection, timeout: float) -> Written:
            result = await senders.append(to, append, timeout)
            written = written_of(head.topic, head.partition, len(records), result)
            self._leader = result.leader.address
            return written

        self._sending = asyncio.current_task()
        try:
            written = await cluster.retry(
                attempt, deadline=deadline, prefer=self._leader, writes="repeatable", site=self._site
            )
        except asyncio.CancelledError:
            message = "the records may be stored: the producer was closed before a broker answered"
            raise (OutcomeUnknownError("CLOSED", message) if append.maybe_stored else unsent()) from None
        finally:
            self._sending = None
        self._sequence = (self._sequence + len(records)) % 2**31
        return written

    def _rename(self) -> None:
        self.template.producer.client_id = str(uuid.uuid4())
        self._sequence = 0


class Topic:
    def __init__(self, topic_id: bytes, site: int) -> None:
        self.id, self.site = topic_id, site
        self.lanes: list[Lane] = []
        self.looked_up = monotonic()
        self.doubted = False
        self._sticky = random.randrange(1 << 30)

    def choose(self, partition: int | None, hashed: int | None, size: int) -> Lane | None:
        """Records without a key fill one batch, and then go to a following partition with the shortest backlog."""
        count = len(self.lanes)
        if partition is not None:
            return self.lanes[partition] if 0 <= partition < count else None
        if hashed is not None:
            return self.lanes[hashed % count]
        lane = self.lanes[self._sticky % count]
        if lane.open and lane.open.bytes + size <= lane.batch_bytes:
            return lane
        following = range(self._sticky + 1, self._sticky + 1 + min(count, 8))
        self._sticky = min(following, key=lambda index: len(self.lanes[index % count].batches))
        return self.lanes[self._sticky % count]
