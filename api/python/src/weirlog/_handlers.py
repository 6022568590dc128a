"""Checks a program's job handler, and turns its ends into settlements. None of this runs on the client's thread."""

import functools
import inspect
from numbers import Real
from typing import NamedTuple

from ._handover import log
from ._proto import queue_pb2 as pb
from ._queues import Job, name_of, settlement

_DELAY_SECONDS_MAX = 7 * 24 * 3600
_YIELDS = "a generator cannot be a handler, because calling it does not run its body"
_NOT_AWAITED = "the handler's coroutine is never awaited: use weirlog.aio.Client, and await each call in the handler"


class Retry(Exception):
    """A handler raises it to run the job again after `delay` seconds, up to 7 days, or after the queue's backoff."""

    delay: float | None = None

    def __init__(self, reason: str = "", *, delay: float | None = None) -> None:
        super().__init__(reason)
        self.delay = _checked(delay)


class Bury(Exception):
    """A handler raises it for a job that cannot succeed. The job is dead at once."""


class NotRunError(TypeError):
    """The handler has returned a generator or a coroutine instead of running it."""


class Handled(NamedTuple):
    result: pb.Settlement
    not_run: NotRunError | None = None


def _checked(delay: float | None) -> float | None:
    if not isinstance(delay, Real | None):
        raise TypeError(f"delay must be a number of seconds, not {delay!r}")
    if delay is not None and not 0 <= delay <= _DELAY_SECONDS_MAX:
        raise ValueError(f"delay must be between 0 and {_DELAY_SECONDS_MAX} seconds, not {delay}")
    return delay


def check_handler(handler: object, *, awaits: bool) -> None:
    """Does not look behind a decorator, which may run the body itself. `check_returned` covers that case."""
    while isinstance(handler, functools.partial):
        handler = handler.func
    if not callable(handler):
        raise TypeError(f"a handler must be a function, not {handler!r}")
    for function in handler, type(handler).__call__:
        yields = inspect.isgeneratorfunction(function)
        # `types.coroutine` makes a generator awaitable.
        if inspect.iscoroutinefunction(function) or (
            yields and function.__code__.co_flags & inspect.CO_ITERABLE_COROUTINE
        ):
            if not awaits:
                raise TypeError("an async handler needs weirlog.aio.Client")
        elif yields or inspect.isasyncgenfunction(function):
            raise TypeError(_YIELDS)


def check_returned(value: object) -> None:
    if inspect.iscoroutine(value) and inspect.getcoroutinestate(value) == inspect.CORO_CREATED:
        raise NotRunError(_NOT_AWAITED)
    if inspect.isasyncgen(value) or (
        inspect.isgenerator(value) and inspect.getgeneratorstate(value) == inspect.GEN_CREATED
    ):
        raise NotRunError(f"the handler returned {value!r}: {_YIELDS}")


def failed(job: Job, raised: BaseException) -> Handled:
    try:
        if isinstance(raised, Bury):
            return Handled(settlement(job, "bury", reason=str(raised)))
        if isinstance(raised, Retry):
            # The program may have changed the delay, and an invalid one would end the stream.
            return Handled(settlement(job, "retry", _checked(raised.delay), str(raised)))
        reason = repr(raised)
    except Exception as cause:
        raised, reason = cause, f"{type(raised).__name__} is not usable: {cause!r}"
    log.error("attempt %d of %s failed", job.attempt, name_of(job), exc_info=raised)
    return Handled(settlement(job, "retry", reason=reason), raised if isinstance(raised, NotRunError) else None)
