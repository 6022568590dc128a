"""Builds the records of a batch. With columns, all work for a record runs in the interpreter's own C loops."""

import sys
from array import array
from collections.abc import Iterable
from io import BytesIO
from itertools import islice, repeat

from ._proto import consumer_pb2 as pb
from ._records import Record, decode


def decode_batch(topic: str, partition: int, batch: pb.Batch) -> list[Record]:
    if not batch.HasField("columns"):
        return [decode(topic, partition, record) for record in batch.records.records]
    columns, count = batch.columns, batch.record_count
    rows = zip(
        repeat(topic, count),
        repeat(partition, count),
        _numbers("q", columns.offsets) or range(batch.base_offset, batch.base_offset + count),
        _split(columns.keys, columns.keys.data, count),
        _split(columns.values, batch.batches, count),
        _headers(columns, count),
        _numbers("q", columns.timestamps_ms),
        strict=True,
    )
    return list(map(tuple.__new__, repeat(Record), rows))


def _numbers(code: str, data: bytes) -> "array[int]":
    numbers = array(code, data)
    if sys.byteorder == "big":
        numbers.byteswap()
    return numbers


def _split(column: pb.BytesColumn, data: bytes, count: int) -> Iterable[bytes | None]:
    if not (lengths := _numbers("i", column.lengths)):
        return repeat(None, count)
    if sum(lengths) != len(data):
        raise ValueError("the lengths of a column do not match its bytes")
    entries: list[bytes | None] = list(map(BytesIO(data).read, lengths))
    for index in column.nulls:
        entries[index] = None
    return entries


def _headers(columns: pb.RecordColumns, count: int) -> Iterable[tuple[tuple[str, bytes | None], ...]]:
    if not (counts := _numbers("i", columns.header_counts)):
        return repeat((), count)
    names = map(list(columns.header_names).__getitem__, _numbers("i", columns.header_name_indexes))
    pairs = zip(names, _split(columns.header_values, columns.header_values.data, sum(counts)), strict=True)
    return map(tuple, map(islice, repeat(pairs), counts))
