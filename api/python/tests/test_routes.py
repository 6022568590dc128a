"""Plays seeded histories against a consumer's state, with messages that are delayed in both directions."""

import random
import unittest
from collections import Counter, deque

from model_broker import TOPIC, Log, ModelStream
from weirlog._columns import decode_batch
from weirlog._cursor import Link
from weirlog._proto import consumer_pb2 as pb
from weirlog._reading import Reading
from weirlog._routes import Routes
from weirlog._subscription import Subscription

PARTITIONS, RECORDS, WINDOW_RECORDS = 3, 80, 16
SOURCES = ["", "a", "b", "silent", "forbidden"]


class Wire:
    def __init__(self, link: Link, logs: list[Log]) -> None:
        self.link = link
        self.opened = False
        self.requests: deque[pb.ConsumeRequest | None] = deque()
        self.responses: deque[pb.ConsumeResponse] = deque()
        self.broker = ModelStream(logs, self.responses.append)


class History:
    def __init__(self, seed: int) -> None:
        self.chance = random.Random(seed)
        self.group = "g" if seed % 2 else None
        self.logs = [Log([offset // 7 for offset in range(RECORDS)]) for _ in range(PARTITIONS)]
        self.routes = Routes(WINDOW_RECORDS * 256, lambda address: address != "forbidden", self.connect)
        self.reading = Reading(Subscription(TOPIC, group=self.group), self.routes)
        self.expected = [0] * PARTITIONS
        self.paused = [False] * PARTITIONS
        self.batches: Counter[str] = Counter()
        self.lease_end = float("inf")
        for number in range(0 if self.group else PARTITIONS):
            self.reading.add(TOPIC, number, b"", None)
        self.open()

    def open(self) -> None:
        self.reading.on_stream_end()
        main = Wire(self.routes.main, self.logs)
        self.wires, main.link.send = [main], main.requests.append
        if self.group:
            self.expected = [log.committed.next_offset for log in self.logs]
            self.reading.take(1)
            self.renew()
            main.broker.join(self.chance.choice(SOURCES))
        else:
            named = [cursor.explicit() for cursor in self.reading.cursors.values()]
            main.requests.append(pb.ConsumeRequest(assign={"partitions": named}))

    def renew(self) -> None:
        if self.group:
            self.lease_end = self.routes.now + 10
            self.routes.on_sources(pb.Sources(lease={"seconds": 10}))

    def connect(self, link: Link, first: pb.ExplicitPartition) -> None:
        if link.address != "silent":
            self.wires.append(wire := Wire(link, self.logs))
            wire.requests.append(pb.ConsumeRequest(assign={"partitions": [first]}))

    def exchange(self) -> None:
        wire = self.chance.choice(self.wires)
        if wire.requests and self.chance.random() < 0.5:
            if request := wire.requests.popleft():
                wire.broker.handle(request)
                wire.broker.pump()
            else:
                self.end(wire)
        elif wire.responses:
            self.receive(wire, wire.responses.popleft())

    def end(self, wire: Wire) -> None:
        if wire.link is self.routes.main:
            self.open()
        else:
            self.wires.remove(wire)
            self.routes.on_direct_end(wire.link)

    def receive(self, wire: Wire, response: pb.ConsumeResponse) -> None:
        kind, link = response.WhichOneof("response"), wire.link
        assert kind != "problem", "an offset came with the wrong epoch"
        if kind == "batch":
            cursor = link.by_number.get(response.batch.assignment)
            self.batches[link.address] += 1
            self.routes.on_batch(link, response.batch, decode_batch(*cursor.key, response.batch) if cursor else [])
        elif kind == "end_of_partition":
            self.routes.on_end(link, response.end_of_partition)
        elif kind == "committed":
            self.reading.on_committed(response.committed)
        elif link is self.routes.main:
            self.reading.on_assigned(response.assigned)
        elif wire.opened:
            self.routes.on_direct_assigned(link, response.assigned)
        else:
            wire.opened = True
            self.routes.on_direct_open(link, wire.requests.append, response.assigned)

    def take(self, limit: int) -> None:
        following = limit == 1 and not self.reading.changed and self.reading.prefetch.take_following()
        records = [following] if following else self.reading.take(limit)
        assert isinstance(records, list)
        for record in records:
            assert record.offset == self.expected[record.partition] and not self.paused[record.partition], record
            self.expected[record.partition] += 1

    def pause(self, number: int, paused: bool) -> None:
        self.paused[number] = paused
        self.routes.set_paused((TOPIC, number), paused)

    def disturb(self) -> None:
        number = self.chance.randrange(PARTITIONS)
        cursor = self.reading.cursors.get((TOPIC, number))
        match self.chance.randrange(9):
            case 0:
                self.pause(number, self.chance.random() < 0.4)
            case 1 if cursor:
                self.expected[number] = self.chance.randrange(RECORDS)
                self.routes.seek(cursor, self.expected[number])
            case 2 | 3 | 4 if cursor:
                cursor.source = self.chance.choice(SOURCES)
            case 5 if cursor:
                self.routes.relay([cursor])
            case 6 if self.chance.random() < 0.5:
                self.end(self.chance.choice(self.wires))
            case 7:
                self.renew()
                self.reading.commit_done()
            case 8 if self.group:
                self.take(self.chance.choice([1, 30]))
                self.pause(number, self.chance.random() < 0.4)
                taken = self.reading.prefetch.unconfirmed
                rest = taken[self.chance.randrange(len(taken) + 1) :]
                self.reading.prefetch.repeat(rest)
                for record in reversed(rest):
                    self.expected[record.partition] = record.offset

    def step(self) -> None:
        for _ in range(self.chance.randrange(12)):
            self.exchange()
        self.routes.now += 0.3
        self.routes.update()
        chunks = self.routes.prefetch.chunks
        assert sum(len(chunk.records) for chunk in chunks) <= 4 * WINDOW_RECORDS
        assert self.routes.now < self.lease_end or not any(chunk.link and chunk.link.address for chunk in chunks)
        self.take(self.chance.choice([1, 1, 7]))

    def play(self) -> None:
        for _ in range(150):
            if self.chance.random() < 0.5:
                self.disturb()
            self.step()
        for number in range(PARTITIONS):
            self.pause(number, False)
        for _ in range(2000):
            if self.expected == [RECORDS] * PARTITIONS:
                return
            self.step()
        raise AssertionError(f"the consumer is stuck at {self.expected}")


class RoutesTest(unittest.TestCase):
    def test_no_record_is_skipped_or_repeated_while_partitions_change_streams(self) -> None:
        used: set[str] = set()
        for seed in range(30):
            with self.subTest(seed=seed):
                (history := History(seed)).play()
                used.update(history.batches)
        self.assertEqual({"", "a", "b"}, used)

    def test_the_lag_leaves_out_the_gap_of_a_failover_while_older_records_are_buffered(self) -> None:
        gap, routes = 2**30, Routes(1 << 20, lambda _: True, lambda *_: None)
        cursor = Reading(Subscription(TOPIC), routes).add(TOPIC, 0, b"", 0)
        cursor.link, routes.main.by_number[0] = routes.main, cursor
        for base, skipped in ((0, gap), (gap + 2, 0)):
            batch = pb.Batch(base_offset=base, next_offset=base + 2, high_watermark=gap + 4, gap_offsets=skipped)
            for offset in (base, base + 1):
                batch.records.records.add(offset=offset)
            routes.on_batch(routes.main, batch, decode_batch(TOPIC, 0, batch))
        lags = [cursor.lag]
        while routes.prefetch.take(1):
            lags.append(cursor.lag)
        self.assertEqual([4, 3, 2, 1, 0], lags)
