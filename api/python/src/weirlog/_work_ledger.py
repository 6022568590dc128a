"""Tracks a worker's jobs until a broker has confirmed their results. It does no I/O.

a job is                              when its stream ends
leased, but not received              the next stream gives it back, by the resume token
running, or waiting for a handler     the next stream takes over its lease
finished, and unsent or unconfirmed   the next stream sends its result
"""

from collections import deque
from typing import NamedTuple

from ._proto import common_pb2
from ._proto import queue_pb2 as pb
from ._queues import Job, name_of, settlement

# An update with long reasons must stay below the smallest request limit of brokers.
_UPDATE_BYTES_MAX = 60_000
_SETTLEMENT_FRAME_BYTES = 4


class _Entry(NamedTuple):
    job_name: str
    settlement: pb.Settlement

    @property
    def is_result(self) -> bool:
        return self.settlement.outcome != pb.JOB_OUTCOME_EXTEND


class WorkLedger:
    def __init__(self, concurrency: int) -> None:
        self.stopping = False
        # Waiting jobs were released. So are those that still arrive, until the cancellation of the credit is confirmed.
        self.releasing = False
        self.resume_token = b""
        self.concurrency = concurrency
        self._running: dict[int, Job] = {}
        self._unsent: deque[_Entry] = deque()
        self._unconfirmed: dict[int, list[_Entry]] = {}
        # It is negative if the broker has leased ahead of it.
        self._credit = 0
        # The broker may send jobs, which it may do even without credit.
        self._granted = False
        self._last_update_id = self._last_cancel_id = 0
        # A stream with credit has ended, and neither a job nor a heartbeat has arrived since.
        self._stalled = False

    @property
    def is_idle(self) -> bool:
        """Whether the worker has stopped and its handlers have returned."""
        return self.stopping and not self._running

    @property
    def is_drained(self) -> bool:
        """Whether the worker has stopped, holds no job, and can get no more."""
        return self.is_idle and not (self._granted or self._unsent or self._unconfirmed)

    def count_running(self) -> int:
        return len(self._running)

    def count_unsettled(self) -> int:
        return len(self._running) + len(self._results())

    def received(self, response: pb.WorkResponse) -> None:
        """Must get each response before its jobs run. An outdated token would give running jobs to other workers."""
        if response.resume_token or response.HasField("jobs"):
            self.resume_token = response.resume_token
        if response.HasField("jobs") or response.HasField("heartbeat"):
            self._stalled = False

    def arrived(self, job: Job) -> None:
        if self._granted:
            self._credit -= 1
        self._running[id(job)] = job

    def congested(self) -> None:
        """Takes no more jobs until a handler is free."""
        self.releasing |= self._granted

    def finished(self, job: Job, result: pb.Settlement) -> None:
        del self._running[id(job)]
        self._unsent.append(_Entry(name_of(job), result))

    def next_update(self) -> pb.WorkUpdate | None:
        entries, size = [], 0
        while self._unsent:
            size += _SETTLEMENT_FRAME_BYTES + self._unsent[0].settlement.ByteSize()
            if size > _UPDATE_BYTES_MAX:
                break
            entries.append(self._unsent.popleft())
        pauses = self.stopping or self.releasing
        # Credit follows the last result, so the broker never counts on a handler whose job it still holds.
        credit = 0 if pauses or self._unsent else max(0, self.concurrency - len(self._running) - self._credit)
        cancels = pauses and self._granted
        if not (entries or credit or cancels):
            return None
        self._credit = 0 if cancels else self._credit + credit
        self._granted = not cancels and (self._granted or credit > 0)
        self._last_update_id += 1
        if cancels:
            self._last_cancel_id = self._last_update_id
        self._unconfirmed[self._last_update_id] = entries
        settlements = [entry.settlement for entry in entries]
        return pb.WorkUpdate(
            update_id=self._last_update_id, settlements=settlements, credit=credit, cancel_credit=cancels
        )

    def confirmed(self, answer: pb.WorkSettled) -> list[tuple[str, common_pb2.Problem]]:
        """Returns the names of the jobs whose results were refused, with the causes."""
        self.releasing &= self._granted or answer.update_id < self._last_cancel_id
        # The handler's own `write` may still hold its job.
        held = common_pb2.ERROR_REASON_TRANSACTION_IN_PROGRESS
        refused = {one.receipt: one.problem for one in answer.refused if one.problem.reason != held}
        return [
            (entry.job_name, refused[entry.settlement.receipt])
            for update_id in [one for one in self._unconfirmed if one <= answer.update_id]
            for entry in self._unconfirmed.pop(update_id)
            if entry.is_result and entry.settlement.receipt in refused
        ]

    def stream_ended(self) -> None:
        if self._credit > 0:
            if self._stalled:
                # A job that breaks each stream must use up its attempts, or it would block the worker for ever.
                self.resume_token = b""
            self._stalled = True
        takeovers = [_Entry(name_of(job), settlement(job, "extend")) for job in self._running.values()]
        self._unsent = deque(self._results() + takeovers)
        self._unconfirmed.clear()
        self._granted = self.releasing = False
        self._credit = 0

    def _results(self) -> list[_Entry]:
        return [
            entry for entries in (*self._unconfirmed.values(), self._unsent) for entry in entries if entry.is_result
        ]
