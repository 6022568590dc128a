"""Shares a worker's time between suspects and other jobs, by the rules of the broker's class SuspectTurns."""

from time import monotonic

_PATIENCE_SECONDS_MIN = 1
_REMEMBERED_MAX = 64


class SuspectTurns:
    """A turn is the wait for the running jobs, and the suspects after it. Other jobs then go first for as long."""

    def __init__(self) -> None:
        self.job_seconds = 0.0
        self._waited: dict[str, float] = {}
        self._began: float | None = None
        self._suspects_end = self._others_end = 0.0

    def patience(self, suspect: str) -> float:
        """Returns how long a suspect waits for running jobs. That is short at first, as another worker may be idle."""
        waited = self._waited.get(suspect)
        return _PATIENCE_SECONDS_MIN if waited is None else 2 * max(waited, self.job_seconds)

    def gave_up(self, suspect: str, waited: float) -> None:
        self._waited[suspect] = waited
        if len(self._waited) > _REMEMBERED_MAX:
            del self._waited[next(iter(self._waited))]
        self._others_end = monotonic() + waited

    def drained(self, waited: float) -> None:
        """After a long wait, further suspects may follow for as long."""
        if self._began is None:
            self._began = monotonic() - waited
            self._suspects_end = monotonic() + (0 if waited < _PATIENCE_SECONDS_MIN else waited)

    def begin_take(self, *, busy: bool) -> bool:
        """Returns whether the take passes over suspects."""
        now = monotonic()
        if self._began is not None and (busy or now >= self._suspects_end):
            self._others_end = now + (now - self._began)
            self._began = None
        return now < self._others_end

    def idle(self) -> None:
        """Notes that the worker is idle and the queue has no other job for it."""
        self._began, self._others_end = None, 0.0
