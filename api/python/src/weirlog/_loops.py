"""Follows a program's loops over a consumer, to learn whether the last record of a loop was handled.

Python tells an iterator nothing when its loop ends. The only evidence is the instruction that releases the iterator.
`islice` releases it within the instruction that asks for the next record, so the program has finished the last one.
After a `break` or an exception another instruction releases it, or a traceback keeps it, and the record counts as
unfinished. A function that returns a result from its loop has done its work, like `next`. This relies on CPython's
reference counts.
"""

import contextlib
import dis
import inspect
import weakref
from types import CodeType, FrameType
from typing import NamedTuple

from ._consumer import ConsumerCore
from ._records import Record
from ._runtime import log

_REPETITIONS_UNTIL_WARNING = 3


class _Place(NamedTuple):
    code: CodeType
    instruction: int

    def is_statement(self, *operations: str) -> bool:
        """Excludes generators, whose loops can be abandoned without being left."""
        suspends = self.code.co_flags & (inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR)
        return not suspends and dis.opname[self.code.co_code[self.instruction]] in operations

    def returns_result(self) -> bool:
        """Recognizes `return result` in a loop, which moves the iterator above the result and then drops it."""
        before = dis.opname[self.code.co_code[self.instruction - 2]]
        return before == "SWAP" and self.is_statement("POP_TOP", "POP_ITER")


def _caller(frame: FrameType | None) -> _Place | None:
    return _Place(frame.f_back.f_code, frame.f_back.f_lasti) if frame and frame.f_back else None


class Loops:
    """The loops of one consumer."""

    def __init__(self, core: ConsumerCore) -> None:
        self.core = core
        # The loop that asked for the record in hand; None after `next` or `poll`.
        self.current: Loop | None = None
        self._repeated: Record | None = None
        self._repetitions = 0

    def repeat_last(self) -> None:
        if self.core.subscription.commits_automatically and (record := self.core.repeat_last()):
            self._repetitions = self._repetitions + 1 if record == self._repeated else 1
            self._repeated = record
            if self._repetitions == _REPETITIONS_UNTIL_WARNING:
                log.warning("each loop leaves %s-%d at offset %d unfinished: commit() skips that record", *record[:3])


class Loop:
    """Outlives its iterator. Each `frame` is that of the special method that the program has called."""

    def __init__(self, loops: Loops, frame: FrameType | None) -> None:
        self.loops = loops
        self.tracing = loops.core.session.cluster.tracing
        self.span = contextlib.ExitStack()
        self._previous = loops.current
        self._created = _caller(frame)
        self._asked: _Place | None = None
        self._finished = False
        self.iterator: weakref.ref[object] | None = None

    def become_current(self, frame: FrameType | None) -> None:
        if self._previous and self._previous is self.loops.current and self._previous._was_left():
            self.loops.repeat_last()
        self.loops.current, self._previous, self._asked = self, None, _caller(frame)

    def trace(self, record: Record) -> None:
        """Begins the record's span. It is the current span only in a statement that is sure to end it."""
        if self.tracing:
            group = self.loops.core.subscription.group
            if self._asked and self._asked.is_statement("FOR_ITER", "GET_ANEXT"):
                self.span.enter_context(self.tracing.process(record, group))
            else:
                self.span.callback(self.tracing.start_process(record, group).end)

    def release(self, frame: FrameType | None) -> None:
        if self._asked and (place := _caller(frame)):
            self._finished = place == self._asked or (place.code is self._asked.code and place.returns_result())
        self.span.close()

    def _was_left(self) -> bool:
        if not (self.iterator and self.iterator() and self._created and self._asked):
            return not self._finished
        # A `for` statement holds the only reference. Until it releases that, any new loop is part of its body.
        return not (self._created.code is self._asked.code and self._created.is_statement("GET_ITER", "GET_AITER"))
