"""Records and positions, and their forms in the contract."""

import struct
from collections.abc import Iterable, Mapping
from dataclasses import KW_ONLY, dataclass
from datetime import UTC, datetime, timedelta
from typing import Literal, NamedTuple

from google.protobuf.duration_pb2 import Duration

from ._proto import common_pb2, consumer_pb2

Data = bytes | bytearray | memoryview | str | None
Headers = Mapping[str, Data] | Iterable[tuple[str, Data]]
Position = Literal["earliest", "latest"] | int | datetime
# A number counts milliseconds since 1970.
Timestamp = datetime | int | None
Compression = Literal["gzip", "snappy", "lz4", "zstd"]

_EPOCH = datetime.fromtimestamp(0, UTC)
_MILLIS_MAX = 253_402_300_799_999


@dataclass(frozen=True, slots=True)
class NewRecord:
    """A record to write. Text is encoded as UTF-8. Without a timestamp it gets the broker's time."""

    value: Data
    _: KW_ONLY
    key: Data = None
    headers: Headers = ()
    timestamp: Timestamp = None


class Record(NamedTuple):
    """A record that was read."""

    topic: str
    partition: int
    offset: int
    key: bytes | None
    value: bytes | None
    headers: tuple[tuple[str, bytes | None], ...]
    timestamp_ms: int

    @property
    def text(self) -> str:
        """The value as UTF-8; empty if there is none."""
        return (self.value or b"").decode()

    @property
    def timestamp(self) -> datetime:
        return _EPOCH + timedelta(milliseconds=self.timestamp_ms)


@dataclass(frozen=True, slots=True)
class Written:
    """The location of `count` consecutive stored records.

    `repeated` means that an earlier attempt stored them. `offset` is None only if the broker no longer remembers that
    attempt's offset.
    """

    topic: str
    partition: int
    offset: int | None
    count: int = 1
    repeated: bool = False


def to_bytes(data: Data) -> bytes | None:
    if data is None or isinstance(data, bytes):
        return data
    if isinstance(data, str):
        return data.encode()
    if isinstance(data, bytearray | memoryview):
        return bytes(data)
    raise TypeError(f"keys and values must be bytes, str or None, not {type(data).__name__}: serialize it first")


def _millis(time: datetime | int) -> int:
    """A naive time is local, as everywhere in the standard library."""
    if hasattr(time, "astimezone"):
        return (time.astimezone(UTC) - _EPOCH) // timedelta(milliseconds=1)
    # A float is most likely the seconds of time.time().
    if isinstance(time, bool) or not isinstance(time, int):
        raise TypeError(f"a timestamp is a datetime or whole milliseconds since 1970, not {time!r}")
    if not 0 <= time <= _MILLIS_MAX:
        raise ValueError(f"a timestamp counts milliseconds from 1970 to the year 9999, not {time}")
    return time


def encode(value: Data, key: Data = None, headers: Headers = (), time: Timestamp = None) -> common_pb2.Record:
    record = common_pb2.Record(key=to_bytes(key), value=to_bytes(value))
    if headers:
        for name, data in headers.items() if isinstance(headers, Mapping) else headers:
            record.headers.add(key=name, value=to_bytes(data))
    if time is not None:
        record.timestamp.FromMilliseconds(_millis(time))
    return record


def encode_all(records: Iterable[NewRecord | Data]) -> list[common_pb2.Record]:
    if isinstance(records, str | bytes | Mapping):
        raise TypeError(f"expected a list of records, not {type(records).__name__}")
    return [
        encode(one.value, one.key, one.headers, one.timestamp) if isinstance(one, NewRecord) else encode(one)
        for one in records
    ]


def decode(topic: str, partition: int, record: common_pb2.ConsumedRecord) -> Record:
    time, headers = record.timestamp, record.headers
    return Record(
        topic,
        partition,
        record.offset,
        record.key if record.HasField("key") else None,
        record.value or (b"" if record.HasField("value") else None),
        tuple((one.key, one.value if one.HasField("value") else None) for one in headers) if headers else (),
        time.seconds * 1000 + time.nanos // 1_000_000,
    )


def start_position(position: Position) -> consumer_pb2.StartPosition:
    start = consumer_pb2.StartPosition()
    if position == "earliest":
        start.earliest.SetInParent()
    elif position == "latest":
        start.latest.SetInParent()
    elif isinstance(position, datetime):
        start.timestamp.FromMilliseconds(_millis(position))
    elif isinstance(position, int) and position >= 0:
        start.offset = position
    else:
        raise ValueError(f'a position is "earliest", "latest", an offset or a datetime, not {position!r}')
    return start


def isolation(read_committed: bool) -> common_pb2.Isolation:
    return common_pb2.ISOLATION_READ_COMMITTED if read_committed else common_pb2.ISOLATION_READ_UNCOMMITTED


def duration(seconds: float | None) -> Duration | None:
    try:
        return None if seconds is None else Duration(seconds=int(seconds), nanos=int((seconds - int(seconds)) * 1e9))
    except TypeError:
        raise TypeError(f"a duration must be a number of seconds, not {seconds!r}") from None


def key_hash(key: bytes) -> int:
    """Returns MurmurHash2 with Kafka's seed and without the sign bit, as the Java client and the broker do."""
    mix, mask = 0x5BD1E995, 0xFFFFFFFF
    whole = len(key) & ~3
    state = 0x9747B28C ^ len(key)
    for (word,) in struct.iter_unpack("<I", key[:whole]):
        word = word * mix & mask
        state = (state * mix ^ (word ^ word >> 24) * mix) & mask
    if whole < len(key):
        state = (state ^ int.from_bytes(key[whole:], "little")) * mix & mask
    state = (state ^ state >> 13) * mix & mask
    return (state ^ state >> 15) & 0x7FFFFFFF
