"""The lifetime of a client: what it has opened, and the order in which that stops and closes."""

import asyncio
import atexit
import contextlib
import sys
import threading
from collections.abc import Callable
from dataclasses import asdict
from typing import Protocol

from ._closing import INTERRUPTED, NO_LIMIT, CloseLimit, close_within
from ._cluster import Cluster
from ._errors import WeirlogError, closed
from ._metrics import Metrics
from ._runtime import Runtime, T, Work, check_fork


class Member(Protocol):
    async def close(self, limit: CloseLimit) -> None: ...


class Writer(Member, Protocol):
    buffered_bytes: int

    def hurry(self) -> object: ...


class Reader(Member, Protocol):
    def wake(self) -> None: ...

    def lag(self) -> int: ...


class Session:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.runtime = Runtime(cluster.transport.join_threads)
        self.stopping = False
        self.readers: set[Reader] = set()
        self.writers: set[Writer] = set()
        self._lock = threading.Lock()
        self._closed = False
        atexit.register(self._at_exit)

    def add(self, members: set[T], member: T) -> None:
        check_fork()
        with self._lock:
            if self._closed:
                raise closed("client")
            members.add(member)

    def metrics(self) -> Metrics:
        check_fork()
        return Metrics(
            buffered_bytes=sum(writer.buffered_bytes for writer in list(self.writers)),
            lag=sum(reader.lag() for reader in list(self.readers)),
            **asdict(self.cluster.counters),
        )

    async def counted(self, call: Callable[[], Work[T]]) -> T:
        """Runs a call of the program, and counts its failure."""
        try:
            return await call()
        except WeirlogError:
            self.cluster.counters.failures += 1
            raise

    def stop(self) -> None:
        self.stopping = True
        for reader in list(self.readers):
            self.runtime.soon(reader.wake)

    async def close(self, limit: CloseLimit) -> None:
        """Closes readers first, because the handlers of running jobs may still write."""
        self.stop()
        for writer in list(self.writers):
            writer.hurry()  # The readers may use up the limit.
        results = await asyncio.gather(*(one.close(limit) for one in list(self.readers)), return_exceptions=True)
        with self._lock:
            self._closed = True
        rest: list[Member] = [*self.readers, *self.writers]
        results += await asyncio.gather(*(one.close(limit) for one in rest), return_exceptions=True)
        self.cluster.close()
        self.runtime.stop()
        atexit.unregister(self._at_exit)
        for result in results:
            if result is not None:
                raise result

    def _at_exit(self) -> None:
        if not self.runtime.started:
            return
        if self.runtime.abandoned or isinstance(getattr(sys, "last_value", None), KeyboardInterrupt):
            with contextlib.suppress(WeirlogError):  # The log has the number of the records that failed.
                close_within(self.runtime, self.close, INTERRUPTED)
        else:
            close_within(self.runtime, self.close, NO_LIMIT)
