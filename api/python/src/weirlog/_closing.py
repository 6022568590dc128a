"""How long a close may take, and how blocking and asyncio callers wait for it.

    the caller                 the close
    gives no timeout           waits for records until their `delivery_timeout`
    gives a timeout            gives up when that has passed
    was interrupted (Ctrl-C)   gives up after GRACE_SECONDS without an answer
    is interrupted again       gives up at once

Closes may overlap. The one with the shortest limit ends the others.
"""

import asyncio
import contextlib
import signal
import sys
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass
from math import inf
from time import monotonic

from ._errors import WeirlogError
from ._handover import drain, drain_async
from ._runtime import Runtime, Work, waking_for_signals

GRACE_SECONDS = 3.0
_INTERRUPTIONS = (KeyboardInterrupt, asyncio.CancelledError)


@dataclass(frozen=True)
class CloseLimit:
    deadline: float = inf
    interrupted: bool = False

    def left(self, most: float, silent: float = 0) -> float:
        """Returns how long to wait for brokers that have been `silent` for so many seconds."""
        return max(0, min(most, self.deadline - monotonic(), GRACE_SECONDS - silent if self.interrupted else inf))


NO_LIMIT = CloseLimit()
INTERRUPTED = CloseLimit(interrupted=True)
_AT_ONCE = CloseLimit(-inf)

Close = Callable[[CloseLimit], Work[None]]


def _follows_ctrl_c() -> bool:
    """A close in `__exit__`, `except` or `finally` sees the exception that led there.

    asyncio.run turns Ctrl-C into a cancellation of the main task, and only its runner knows that cause. It cancels the
    other tasks while it handles the KeyboardInterrupt. Any other cancellation must not cost records.
    """
    raised = sys.exception()
    handler = getattr(signal.getsignal(signal.SIGINT), "func", None)
    while isinstance(raised, asyncio.CancelledError):
        if getattr(getattr(handler, "__self__", None), "_interrupt_count", 0):
            return True
        raised = raised.__context__
    return isinstance(raised, KeyboardInterrupt)


def _limit(timeout: float | None) -> CloseLimit:
    if timeout is None:
        return INTERRUPTED if _follows_ctrl_c() else NO_LIMIT
    if not timeout >= 0:
        raise ValueError(f"timeout must not be negative, not {timeout}")
    return CloseLimit(monotonic() + timeout)


def keep_interruption(*raised: object) -> contextlib.AbstractContextManager[None]:
    """Keeps a failed close from replacing an interruption, which `except WeirlogError` would then swallow."""
    interrupted = any(isinstance(one, _INTERRUPTIONS) for one in raised)
    return contextlib.suppress(WeirlogError) if interrupted else contextlib.nullcontext()


def close_blocking(runtime: Runtime, close: Close, timeout: float | None = None) -> None:
    try:
        close_within(runtime, close, _limit(timeout))
    finally:
        drain()


def close_within(runtime: Runtime, close: Close, limit: CloseLimit) -> None:
    try:
        if not (future := runtime.begin_close(close(limit))).done():
            runtime.wait(future)
        future.result()
    except KeyboardInterrupt:
        if limit is not _AT_ONCE:
            with contextlib.suppress(WeirlogError):
                close_within(runtime, close, _AT_ONCE if limit.interrupted else INTERRUPTED)
        raise


async def close_async(runtime: Runtime, close: Close, timeout: float | None = None, *, detach: bool = False) -> None:
    """A close that is cancelled continues in the background.

    With `detach`, so does one that follows a cancellation and outlasts the grace period: the program may live on.
    """
    limit = _limit(timeout)
    detach &= timeout is None and isinstance(sys.exception(), _INTERRUPTIONS)
    future: Future[None] = runtime.begin_close(close(NO_LIMIT if detach else limit))
    waiting = asyncio.wrap_future(future)
    waiting.add_done_callback(asyncio.Future.exception)  # The failures of a close without a waiter are logged already.
    try:
        with waking_for_signals():
            await asyncio.wait([waiting], timeout=GRACE_SECONDS if detach else None)
    finally:
        if _follows_ctrl_c():
            runtime.abandoned.add(future)
            future.add_done_callback(runtime.abandoned.discard)
    await drain_async()
    if future.done():
        future.result()
