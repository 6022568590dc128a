"""The counters of a client."""

from dataclasses import dataclass


@dataclass(slots=True)
class Counters:
    """Only the client's thread changes them."""

    records_sent: int = 0
    records_received: int = 0
    retries: int = 0
    failures: int = 0


@dataclass(frozen=True, kw_only=True)
class Metrics:
    """A snapshot of one client. `buffered_bytes` and `lag` are gauges, and the other fields only grow."""

    buffered_bytes: int
    records_sent: int
    records_received: int
    retries: int
    failures: int
    lag: int
