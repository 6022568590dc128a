"""The client of Weirlog: `Client` blocks, and `aio.Client` is for asyncio. Durations are seconds."""

import pkgutil

from . import aio
from ._admin import GroupInfo, PartitionInfo, TopicInfo
from ._blocking import Client, Producer
from ._blocking_consumer import Consumer
from ._cursor import Assignment
from ._delivery import Delivery
from ._errors import (
    AccessError,
    AlreadyExistsError,
    BufferFullError,
    ClosedError,
    FencedError,
    ForkedError,
    NotFoundError,
    OffsetOutOfRangeError,
    OutcomeUnknownError,
    PartitionLostError,
    RecordTooLargeError,
    TlsError,
    UnavailableError,
    WeirlogError,
)
from ._handlers import Bury, Retry
from ._metrics import Metrics
from ._partitions import Fetched
from ._queue_control import QueueInfo
from ._queues import Job
from ._records import NewRecord, Position, Record, Written
from ._transport import Tls

# Stubs that a program generates from the contract are named weirlog.v1. This package must not hide them.
__path__ = pkgutil.extend_path(__path__, __name__)

__all__ = [
    "AccessError",
    "AlreadyExistsError",
    "Assignment",
    "BufferFullError",
    "Bury",
    "Client",
    "ClosedError",
    "Consumer",
    "Delivery",
    "FencedError",
    "Fetched",
    "ForkedError",
    "GroupInfo",
    "Job",
    "Metrics",
    "NewRecord",
    "NotFoundError",
    "OffsetOutOfRangeError",
    "OutcomeUnknownError",
    "PartitionInfo",
    "PartitionLostError",
    "Position",
    "Producer",
    "QueueInfo",
    "Record",
    "RecordTooLargeError",
    "Retry",
    "Tls",
    "TlsError",
    "TopicInfo",
    "UnavailableError",
    "WeirlogError",
    "Written",
    "aio",
]
