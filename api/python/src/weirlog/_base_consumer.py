"""What the blocking and the asyncio consumer share."""

from collections.abc import Sequence
from typing import TypedDict

from ._consumer import ConsumerCore
from ._reading import Assignment
from ._records import Position


class ConsumerOptions(TypedDict, total=False):
    group: str | None
    start: Position
    partitions: Sequence[int] | None
    read_committed: bool
    idle_timeout: float | None
    auto_commit: bool
    instance_id: str | None
    session_timeout: float | None
    rebalance_timeout: float | None
    buffer_bytes: int


class BaseConsumer:
    """The part of the blocking and the asyncio consumer that never waits."""

    def __init__(self, core: ConsumerCore) -> None:
        self._core = core
        self._runtime = core.session.runtime

    @property
    def assignment(self) -> list[Assignment]:
        """The consumer's partitions when it was last asked for records."""
        return [cursor.name for cursor in self._core.reading.visible]
