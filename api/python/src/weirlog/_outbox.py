"""Decides when a producer's batches leave. A lane has one in flight, and the next one grows meanwhile.

A batch leaves when it is full, has lingered, or is hurried. Unless the program has set a linger, it also leaves if the
producer was quiet, or if the program seems to wait for each record: the last one went alone, and has its result.
"""

import asyncio
import threading
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from math import inf
from time import monotonic

from ._lane import Batch, Lane, Results
from ._runtime import Runtime

LINGER_SECONDS = 0.002
# A shorter time would cut a steady flow into many more batches.
_QUIET_SECONDS = 1.6 * LINGER_SECONDS


class Outbox:
    """`lock` guards this object, and the batches of all lanes."""

    def __init__(
        self, runtime: Runtime, linger: float | None, deliver: Callable[[Lane, Batch], Coroutine[None, None, None]]
    ) -> None:
        self.lock = threading.Lock()
        # The lanes that have batches, and the tasks of those that have one in flight.
        self.busy: set[Lane] = set()
        self._flights: dict[Lane, asyncio.Task[None]] = {}
        self._waiting: dict[Lane, None] = {}
        self._runtime, self._deliver = runtime, deliver
        self._linger, self._is_eager = LINGER_SECONDS if linger is None else linger, linger is None
        self._sent_at, self._was_alone = -inf, False
        self._is_woken = False
        self._timer: asyncio.TimerHandle | None = None

    def open_batch(self, lane: Lane) -> Batch:
        """Needs the lock. Its order of steps loses no batch to a KeyboardInterrupt."""
        if lane not in self._flights:
            # A running timer is due before the new batch is.
            if lane.batches or not self._timer:
                self._wake()
            self._waiting[lane] = None
        self.busy.add(lane)
        lane.batches.append(batch := Batch())
        lane.open = batch
        return batch

    def remove_batch(self, lane: Lane) -> None:
        """Needs the lock. The lane's first batch has its results."""
        lane.batches.popleft()
        del self._flights[lane]
        if lane.batches:
            self._waiting[lane] = None
            self._wake()
        else:
            self.busy.discard(lane)

    def hurry(self) -> list[Future[Results]]:
        """Ends the lingering of all batches, and returns the last future of each lane."""
        with self.lock:
            for lane in self.busy:
                lane.open = None
            if self._waiting:
                self._wake()
            return [lane.batches[-1].future for lane in self.busy if lane.batches]

    def _wake(self) -> None:
        if not self._is_woken:
            self._runtime.soon(self._send_due)
            self._is_woken = True

    def _send_due(self) -> None:
        with self.lock:
            now, first_due, records = monotonic(), inf, 0
            at_once = self._is_eager and (
                now - self._sent_at > _QUIET_SECONDS or (self._was_alone and not self._flights)
            )
            waiting, self._waiting = self._waiting, {}
            for lane in (one for one in waiting if one.batches):
                batch = lane.batches[0]
                if batch is lane.open:
                    if not at_once and (due := batch.created + self._linger) > now:
                        self._waiting[lane], first_due = None, min(first_due, due)
                        continue
                    lane.open = None
                records += len(batch.records)
                self._flights[lane] = asyncio.create_task(self._deliver(lane, batch))
            if records:
                self._sent_at, self._was_alone = now, records == 1
            if self._timer:
                self._timer.cancel()
            loop = asyncio.get_running_loop()
            self._timer = loop.call_later(first_due - now, self._send_due) if self._waiting else None
            self._is_woken = False
