"""The exceptions that programs see."""

from collections.abc import Mapping
from typing import Literal

TOKEN_FUNCTION_FAILED = {"source": "token_function"}


class WeirlogError(Exception):
    """A failed operation. A write that raises anything but OutcomeUnknownError has stored nothing.

    `reason` is a name from the contract's ErrorReason, such as "UNKNOWN_TOPIC", and `metadata` has its details.
    """

    outcome: Literal["NOT_APPENDED", "UNKNOWN"] = "NOT_APPENDED"

    def __init__(self, reason: str, message: str, metadata: Mapping[str, str] | None = None) -> None:
        self.reason = reason
        self.message = message
        self.metadata = dict(metadata or {})
        super().__init__(reason, message, self.metadata)

    def __str__(self) -> str:
        return f"{self.message} ({self.reason})"


class OutcomeUnknownError(WeirlogError):
    """The records may be stored. Writing them again can store them twice."""

    outcome = "UNKNOWN"


class UnavailableError(WeirlogError):
    """No broker could serve the request in time. It may succeed later."""


class TlsError(WeirlogError):
    """The TLS files are unusable, or the broker's certificate was not accepted."""


class AccessError(WeirlogError):
    """The login is missing or wrong, or the user lacks a right."""


class NotFoundError(WeirlogError):
    """The topic, partition, group or queue does not exist."""


class AlreadyExistsError(WeirlogError):
    """The topic or queue exists."""


class RecordTooLargeError(WeirlogError):
    """The record exceeds a limit of the topic, the broker or the producer."""


class BufferFullError(WeirlogError):
    """The producer's buffer had no room within `max_block`."""


class OffsetOutOfRangeError(WeirlogError):
    """The log does not have the offset. `metadata` has its `log_start_offset` and `high_watermark`."""


class PartitionLostError(WeirlogError):
    """The consumer no longer has the partition. Its next owner reads from the last commit."""


class FencedError(WeirlogError):
    """Another process has joined the group with this consumer's instance id."""


class ClosedError(WeirlogError):
    """The client, producer or consumer is closed."""


class ForkedError(WeirlogError):
    """The process was forked while a client was connected."""


def closed(what: str) -> ClosedError:
    return ClosedError("CLOSED", f"the {what} is closed: create a new one")


def is_outage(error: WeirlogError) -> bool:
    """Returns whether the error may pass, so that workers and consumers keep trying."""
    return isinstance(error, UnavailableError) or TOKEN_FUNCTION_FAILED.items() <= error.metadata.items()
