"""The lifetime of a client: what it has opened, and the order in which that stops and closes."""

import asyncio
import atexit
import contextlib
import threading
from concurrent.futures import Future
from typing import Protocol

from ._cluster import Cluster
from ._errors import ClosedError, closed
from ._runtime import Runtime, T, Work, check_fork


class Writer(Protocol):
    async def close(self) -> None: ...


class Reader(Writer, Protocol):
    def wake(self) -> None: ...


class Session:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.runtime = Runtime()
        self.stopping = False
        self.readers: set[Reader] = set()
        self.writers: set[Writer] = set()
        self._lock = threading.Lock()
        self._closing = asyncio.Lock()
        self._closed = False
        atexit.register(self._at_exit)

    def add(self, members: set[T], member: T) -> None:
        check_fork()
        with self._lock:
            if self._closed:
                raise closed("client")
            members.add(member)

    def stop(self) -> None:
        self.stopping = True
        for reader in list(self.readers):
            self.runtime.soon(reader.wake)

    def begin_close(self, closing: Work[None]) -> Future[None]:
        """Starts to close something. Nothing is left to close in a forked process, or after the client's close."""
        if not Runtime.forked:
            with contextlib.suppress(ClosedError):
                return self.runtime.submit(closing)
        closing.close()
        nothing: Future[None] = Future()
        nothing.set_result(None)
        return nothing

    async def close(self) -> None:
        """Closes readers first, because the handlers of running jobs may still write."""
        async with self._closing:
            self.stop()
            results = await asyncio.gather(*(one.close() for one in list(self.readers)), return_exceptions=True)
            with self._lock:
                self._closed = True
            rest = [*self.readers, *self.writers]
            results += await asyncio.gather(*(one.close() for one in rest), return_exceptions=True)
            self.cluster.close()
            self.runtime.stop()
            atexit.unregister(self._at_exit)
        for result in results:
            if result is not None:
                raise result

    def _at_exit(self) -> None:
        if self.runtime.started:
            self.begin_close(self.close()).result()


def close_blocking(session: Session, closing: Work[None]) -> None:
    if not (future := session.begin_close(closing)).done():
        session.runtime.wait(future)
    future.result()


async def close_async(session: Session, closing: Work[None]) -> None:
    await asyncio.shield(asyncio.wrap_future(session.begin_close(closing)))
