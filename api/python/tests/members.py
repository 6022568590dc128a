"""Reads from a cluster of three brokers while they stop and start. PythonMembersTest runs it.

Usage: members.py ADDRESSES SEED

The program prints `request NUMBER kill|stop|start BROKER`, and reads a line when that is done. A broker that starts
again is in the rack `rack-BROKER`. The seed fixes each member's choices, but not the timing.
"""

import asyncio
import contextlib
import functools
import itertools
import random
import sys
import threading
import time
import unittest
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import weirlog

ADDRESSES, SEED = sys.argv[1].split(","), int(sys.argv[2])
TOPIC, GROUP, PARTITIONS, MEMBERS = "orders", "members", 6, 3
DEADLINE = 120
_requests = itertools.count(1)


def request(action: str, broker: int) -> None:
    print("request", next(_requests), action, broker, flush=True)
    input()


def until(condition: Callable[[], object]) -> None:
    end = time.monotonic() + DEADLINE
    while not condition():
        assert time.monotonic() < end, "the condition did not come true"
        time.sleep(0.05)


class HandlerError(Exception):
    pass


class Group:
    def __init__(self) -> None:
        # The first offset of each partition that was not handled to its end yet.
        self.handled = [0] * PARTITIONS
        self.counts: Counter[str] = Counter()
        self.over = False
        self._lock = threading.Lock()

    def handle(self, record: weirlog.Record, chance: random.Random) -> bool:
        """Returns False if the loop is to break before the record is handled."""
        (outcome,) = chance.choices(["handled", "raised", "broke"], [94, 3, 3])
        with self._lock:
            self.counts[outcome] += 1
            first = self.handled[record.partition]
            assert record.offset <= first and record.text == str(record.offset), f"{record} came before offset {first}"
            if outcome == "handled" and record.offset == first:
                self.handled[record.partition] += 1
        if outcome == "raised":
            raise HandlerError
        return outcome == "handled"

    def come_and_go(self, chance: random.Random) -> None:
        while not self.over:
            self.counts["members"] += 1
            addresses = chance.sample(ADDRESSES, len(ADDRESSES))
            options: dict[str, Any] = {"group": GROUP, "idle_timeout": 1, "session_timeout": 4}
            options.update(rack=chance.choice([None, "rack-1", "rack-2"]), compression=chance.choice([None, "gzip"]))
            with contextlib.suppress(HandlerError, weirlog.UnavailableError):
                if chance.random() < 0.3:
                    asyncio.run(self.loop_async(addresses, options, chance))
                else:
                    with weirlog.Client(addresses, bootstrap_only=chance.random() < 0.2) as client:
                        chance.choice([self.loop, self.loop, self.poll])(client.consumer(TOPIC, **options), chance)

    def loop(self, consumer: weirlog.Consumer, chance: random.Random) -> None:
        while not self.over and chance.random() < 0.97:
            with contextlib.suppress(HandlerError):
                for record in consumer if chance.random() < 0.7 else itertools.islice(consumer, 5):
                    if not self.handle(record, chance):
                        break
            if chance.random() < 0.2:
                consumer.pause()
                consumer.resume()

    def poll(self, consumer: weirlog.Consumer, chance: random.Random) -> None:
        while not self.over and all(self.handle(record, chance) for record in consumer.poll(1, max_records=5)):
            pass

    async def loop_async(self, addresses: list[str], options: dict[str, Any], chance: random.Random) -> None:
        async with weirlog.aio.Client(addresses) as client, client.consumer(TOPIC, **options) as consumer:
            while not self.over and chance.random() < 0.97:
                with contextlib.suppress(HandlerError):
                    async for record in consumer:
                        if not self.handle(record, chance):
                            break


def write(client: weirlog.Client, group: Group, enough: threading.Event) -> int:
    count = 0
    with client.producer() as producer:
        while not enough.wait(0.1):
            if count > min(group.handled) + 30:
                continue  # A growing backlog would only prolong the test.
            for number, partition in itertools.product(range(count, count := count + 5), range(PARTITIONS)):
                producer.send(TOPIC, str(number), partition=partition)
    return count


def await_replicas(client: weirlog.Client) -> None:
    for topic in (TOPIC, "__offsets"):
        until(functools.partial(is_in_sync, client, topic))


def is_in_sync(client: weirlog.Client, topic: str) -> bool:
    return all(len(one.in_sync_replicas) == 3 for one in client.describe_topic(topic).partitions)


def each_record_is_handled_in_order(client: weirlog.Client) -> None:
    chance, group, enough, alone = random.Random(SEED), Group(), threading.Event(), [0] * PARTITIONS

    def read_without_group() -> None:
        with client.consumer(TOPIC) as consumer:
            while not group.over:
                for record in consumer.poll(1):
                    assert record.offset == alone[record.partition], record
                    alone[record.partition] += 1

    def await_handled(count: int) -> None:
        until(lambda: [one.result() for one in readers if one.done()] or min(group.handled + alone) >= count)

    with ThreadPoolExecutor(MEMBERS + 2) as threads:
        writer = threads.submit(write, client, group, enough)
        readers = [threads.submit(group.come_and_go, random.Random(chance.random())) for _ in range(MEMBERS)]
        readers.append(threads.submit(read_without_group))
        try:
            for broker, action in zip(chance.sample([1, 2, 3], 3), ["kill", "stop", "kill"], strict=True):
                await_handled(max(alone) + 50)
                await_replicas(client)
                request(action, broker)
                await_handled(max(alone) + 50)
                request("start", broker)
            enough.set()
            await_handled(writer.result())
        finally:
            enough.set()
            group.over = True
    for reader in readers:
        reader.result()
    print(f"seed {SEED}: {sum(group.handled)} records,", dict(group.counts))


def records_come_from_the_nearest_broker(group: str | None, rack: str | None) -> None:
    with weirlog.Client(ADDRESSES[0]) as client:
        consumer = client.consumer(TOPIC, group=group, rack=rack, until_end=True)

        def reads_there() -> bool:
            leaders = [one.leader for one in client.describe_topic(TOPIC).partitions]
            wanted = [2] * PARTITIONS if rack else leaders
            links = [cursor.link for _, cursor in sorted(consumer._core.reading.cursors.items())]
            return wanted == [link and ADDRESSES.index(link.address or ADDRESSES[0]) + 1 for link in links]

        until(reads_there)
        assert len(list(consumer)) == PARTITIONS * (client.find_offset(TOPIC, 0, "latest") or 0)
        until(reads_there)


def an_export_fails_without_a_leader() -> None:
    with weirlog.Client(ADDRESSES) as client:
        client.create_topic("single", 1, replication_factor=1)
        client.append("single", 0, ["a"])
        request("stop", client.describe_topic("single").partitions[0].replicas[0])
    with weirlog.Client(ADDRESSES, timeout=5) as client, client.consumer("single", idle_timeout=1) as consumer:
        unittest.TestCase().assertRaisesRegex(weirlog.UnavailableError, "single-0", list, consumer)


def main() -> None:
    with weirlog.Client(ADDRESSES) as client:
        client.create_topic(TOPIC, PARTITIONS, replication_factor=3, configs={"min.insync.replicas": "2"})
        each_record_is_handled_in_order(client)
        await_replicas(client)
    for rack in (None, "rack-2"):
        records_come_from_the_nearest_broker(None, rack)
        records_come_from_the_nearest_broker(f"near-{rack}", rack)
    an_export_fails_without_a_leader()
    print("request", next(_requests), "end")


if __name__ == "__main__":
    main()
