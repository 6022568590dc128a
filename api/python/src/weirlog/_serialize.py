"""Writes a producer's records in protobuf's wire format.

A message object for each record would be copied into the request, and measured and copied again to serialize that.
"""

import functools

from ._proto import common_pb2
from ._records import Data, Headers, Timestamp, encode, to_bytes

_ENTRY = common_pb2.RecordList.RECORDS_FIELD_NUMBER
_KEY = common_pb2.Record.KEY_FIELD_NUMBER
_VALUE = common_pb2.Record.VALUE_FIELD_NUMBER
_LENGTH_DELIMITED = 2


@functools.lru_cache(4096)
def _prefix(field: int, length: int) -> bytes:
    """Returns the tag of a field below 16, and its length as a varint."""
    prefix = [field << 3 | _LENGTH_DELIMITED]
    while length > 0x7F:
        prefix.append(length & 0x7F | 0x80)
        length >>= 7
    prefix.append(length)
    return bytes(prefix)


@functools.lru_cache(4096)
def _value_prefix(length: int) -> bytes:
    inner = _prefix(_VALUE, length)
    return _prefix(_ENTRY, len(inner) + length) + inner


@functools.lru_cache(4096)
def _keyed_prefixes(key_length: int, length: int) -> tuple[bytes, bytes]:
    of_key, of_value = _prefix(_KEY, key_length), _prefix(_VALUE, length)
    return _prefix(_ENTRY, len(of_key) + key_length + len(of_value) + length) + of_key, of_value


def entry_of(record: common_pb2.Record) -> bytes:
    body = record.SerializeToString()
    return _prefix(_ENTRY, len(body)) + body


def entry(value: Data, key: bytes | None = None, headers: Headers = (), time: Timestamp = None) -> bytes:
    """Returns one entry of a RecordList."""
    data = value if type(value) is bytes else to_bytes(value)
    if headers or time is not None or data is None:
        return entry_of(encode(data, key, headers, time))
    if key is None:
        return _value_prefix(len(data)) + data
    of_key, of_value = _keyed_prefixes(len(key), len(data))
    return b"".join((of_key, key, of_value, data))


def field(number: int, parts: list[bytes]) -> list[bytes]:
    """Returns the parts of a message field. They stay apart, so that nested fields are copied only once."""
    return [_prefix(number, sum(map(len, parts))), *parts]
