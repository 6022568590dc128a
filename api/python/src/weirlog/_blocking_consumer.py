"""The blocking consumer."""

import contextlib
from time import monotonic
from typing import Self

from ._base_consumer import BaseConsumer
from ._closing import close_blocking
from ._errors import ClosedError
from ._records import Position, Record
from ._runtime import check_positive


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
        close_blocking(self._core.session, self._core.close)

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
