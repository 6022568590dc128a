"""Follows a program's loops over a consumer, to learn whether the last record of a loop was handled.

Python tells an iterator nothing when its loop ends. The only evidence is the instruction that releases the iterator.
`islice` releases it within the instruction that asks for the next record, so the program has finished the last one.
After a `break` or an exception another instruction releases it, or a traceback keeps it, and the record counts as
unfinished. A function that returns a computed value or True from its loop has done its work, like `next`. Other
constants often report a failure. This relies on CPython's reference counts.

These guesses are released, and must not change. No rule can tell what every program meant: `takewhile` drops a record
and looks like `islice`. So the first guess that goes on after a record warns, and `always_repeat` makes no guess.
"""

import contextlib
import dis
import functools
import inspect
import weakref
from types import CodeType, FrameType
from typing import NamedTuple

from ._consumer import ConsumerCore
from ._handover import log
from ._records import Record

_REPETITIONS_UNTIL_WARNING = 3
# The jumps of an `await`, as at the end of `async with`, each with the instruction before it.
_AWAITING = {("LOAD_CONST", "SEND"), ("RESUME", "JUMP_BACKWARD_NO_INTERRUPT")}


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
        return self.is_statement("POP_TOP", "POP_ITER") and (before == "SWAP" or _returns_true(self))


@functools.lru_cache(maxsize=64)
def _returns_true(release: _Place) -> bool:
    """Recognizes `return True` in a loop, which drops the iterator before it loads the constant.

    A `break` with `return True` after the loop has the same instructions, but reaches a later line.
    """
    before, *following = (one for one in dis.get_instructions(release.code) if one.offset >= release.instruction)
    line = _line(before)
    for one in following:
        if _line(one) > line or (one.opcode in dis.hasjrel and (before.opname, one.opname) not in _AWAITING):
            return False
        if one.opname.startswith(("RETURN", "RAISE", "RERAISE")):
            return (before if one.opname == "RETURN_VALUE" else one).argval is True
        before = one
    return False


def _line(instruction: dis.Instruction) -> int:
    return (instruction.positions and instruction.positions.lineno) or 0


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
        self._warned_of_guess = False

    def leave(self) -> None:
        """Precedes a `poll` or `next`, which by default confirms the record of a loop however that has ended."""
        ended, self.current = self.current, None
        if ended and ended.is_over():
            self.settle(finished=True)

    def settle(self, *, finished: bool) -> None:
        """Decides about the last record of a loop that is over, unless the program has confirmed it."""
        subscription = self.core.subscription
        if not subscription.repeats_records:
            return
        if subscription.always_repeat or not finished:
            self._repeat_last()
        elif not self._warned_of_guess and (record := self.core.unconfirmed()):
            self._warned_of_guess = True
            log.warning(
                "a loop ended at %s-%d, offset %d, and that record counts as handled: "
                "to get it again, set always_repeat=True; to confirm it, call commit()",
                *record[:3],
            )

    def _repeat_last(self) -> None:
        if record := self.core.repeat_last():
            self._repetitions = self._repetitions + 1 if record == self._repeated else 1
            if self._repeated is None or self._repetitions == _REPETITIONS_UNTIL_WARNING:
                log.warning(
                    "a loop was left at %s-%d, offset %d, so that record comes again: "
                    "to go on after it, call commit()%s",
                    *record[:3],
                    "" if self.core.subscription.always_repeat else " or set repeat_unfinished=False",
                )
            self._repeated = record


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
        if self._previous and self._previous is self.loops.current and self._previous.is_over():
            self.loops.settle(finished=self._previous._finished)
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

    def is_over(self) -> bool:
        if not (self.iterator and self.iterator() and self._created and self._asked):
            return True
        # A `for` statement holds the only reference. Until it releases that, any new loop is part of its body.
        return not (self._created.code is self._asked.code and self._created.is_statement("GET_ITER", "GET_AITER"))
