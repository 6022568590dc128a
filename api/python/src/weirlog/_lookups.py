"""Looks up the topics of a producer. All who wait for one topic share one lookup, and its failure."""

import asyncio
from collections.abc import Callable
from time import monotonic
from typing import NamedTuple

from ._cluster import Cluster
from ._errors import UnavailableError, WeirlogError, closed, is_outage
from ._proto import cluster_pb2

# Deadlines that are this close count as the same.
_SLACK_SECONDS = 0.25


class _Failed(NamedTuple):
    error: WeirlogError
    ended: float
    deadline: float

    def answers(self, since: float, deadline: float) -> bool:
        """An outage does not end the wait of a caller with a later deadline."""
        return self.ended >= since and (not is_outage(self.error) or deadline <= self.deadline + _SLACK_SECONDS)


class Lookups:
    """Belongs to the client's thread."""

    def __init__(self, cluster: Cluster, on_found: Callable[[str, cluster_pb2.TopicLeaders], None]) -> None:
        self._cluster = cluster
        self._on_found = on_found
        self._running: dict[str, asyncio.Task[int | _Failed]] = {}
        self._failed: dict[str, _Failed] = {}
        self._closed = False

    async def find(self, name: str, since: float, deadline: float) -> int:
        """Returns the number of partitions to a caller that has waited `since` then. Cancelling ends only the wait."""
        result: int | _Failed | None = self._failed.get(name)
        while not isinstance(result, int):
            if self._closed:
                raise closed("producer")
            if result and result.answers(since, deadline):
                raise type(result.error)(*result.error.args)
            end = max(deadline, monotonic() + _SLACK_SECONDS)
            if not (task := self._running.get(name)):
                task = self._running[name] = asyncio.create_task(self._look_up(name, end))
            await asyncio.wait([task], timeout=end + _SLACK_SECONDS - monotonic())
            if not task.done():
                raise UnavailableError(
                    "TIMED_OUT", f"no broker described {name} in time: check the brokers and the login"
                )
            result = None if self._closed else task.result()
        return result

    def close(self) -> None:
        self._closed = True
        for task in self._running.values():
            task.cancel()

    async def _look_up(self, name: str, deadline: float) -> int | _Failed:
        try:
            found = await self._cluster.leaders(name, deadline)
        except WeirlogError as error:
            failed = self._failed[name] = _Failed(type(error)(*error.args), monotonic(), deadline)
            asyncio.get_running_loop().call_later(self._cluster.timeout, self._forget, name, failed)
            return failed
        finally:
            del self._running[name]
        self._failed.pop(name, None)
        self._on_found(name, found)
        return len(found.partitions)

    def _forget(self, name: str, failed: _Failed) -> None:
        if self._failed.get(name) is failed:
            del self._failed[name]
