"""The counters of a client."""

from dataclasses import dataclass


@dataclass(slots=True)
class Counters:
    """The client's thread changes them, and so do its guests."""

    records_sent: int = 0
    records_received: int = 0
    retries: int = 0
    failures: int = 0

    def add_sent(self, records: int) -> None:
        """The interpreter switches threads only at calls and loops, so no call may stand within the addition."""
        self.records_sent += records


@dataclass(frozen=True, kw_only=True)
class Metrics:
    """A snapshot of one client. `buffered_bytes` and `lag` are gauges, and the other fields only grow."""

    buffered_bytes: int
    records_sent: int
    records_received: int
    retries: int
    failures: int
    lag: int
