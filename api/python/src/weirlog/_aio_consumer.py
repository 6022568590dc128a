"""The asyncio consumer."""

import asyncio
import contextlib
from time import monotonic
from typing import Self

from ._base_consumer import BaseConsumer
from ._closing import close_async
from ._errors import ClosedError
from ._records import Position, Record
from ._runtime import check_positive

_RECORDS_PER_TURN = 256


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
        await close_async(self._core.session, self._core.close)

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
