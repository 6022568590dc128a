import asyncio
import random
from datetime import UTC, datetime
from unittest.mock import patch

import weirlog
from support import ADDRESS, DEADLINE, BrokerTest, texts, until


class ConsumerOptionsTest(BrokerTest):
    def test_a_stream_returns_the_same_records_as_a_fetch(self) -> None:
        topic, chance, now = self.topic(), random.Random(1), datetime.now(UTC).timestamp()

        def data() -> bytes | None:
            return chance.choice([None, b"", chance.randbytes(chance.randrange(300))])

        def record() -> weirlog.NewRecord:
            headers = [(chance.choice(["a", "é"]), data()) for _ in range(chance.randrange(3))]
            time = datetime.fromtimestamp(now - chance.uniform(0, 60), UTC)
            return weirlog.NewRecord(data(), key=data(), headers=headers, timestamp=time)

        for count in (1, 200, 3):  # The marker of the first write leaves a gap in the offsets.
            self.client.write({topic: [record() for _ in range(count)]})
        expected = self.client.fetch(topic, 0, 0).records
        self.assertEqual(204, len(expected))
        self.assertEqual(expected, list(self.client.consumer(topic, until_end=True)))
        self.assertEqual(expected, list(self.client.consumer(topic, until_end=True, compression="gzip")))
        self.assertEqual(expected, list(self.client.consumer(topic, until_end=True, buffer_bytes=1)))

    def test_each_loop_reads_to_the_end_of_its_own_time(self) -> None:
        for group in (None, self.name):
            topic = self.topic(partitions=2)
            consumer = self.client.consumer(topic, group=group, until_end=True)
            self.assertEqual([], consumer.poll())
            for value in "ab":
                self.client.write({topic: [value]})
                self.assertEqual([value], [record.text for record in consumer])

    def test_a_topic_that_grows_faster_than_it_is_read_has_an_end(self) -> None:
        topic = self.topic("a")
        for record in self.client.consumer(topic, until_end=True):
            self.assertLess(record.offset, 1000)
            self.client.append(topic, 0, ["b", "c"])

    def test_a_member_without_a_share_is_at_the_end(self) -> None:
        topic = self.topic("a")
        texts(self.client.consumer(topic, group=self.name), 1)
        self.assertEqual([], list(self.client.consumer(topic, group=self.name, idle_timeout=0.01)))

    def test_a_paused_partition_leaves_the_buffer_to_the_others(self) -> None:
        values = [f"{number:0100}" for number in range(100)]
        for group in (None, self.name):
            topic = self.topic(*values, partitions=2)
            consumer = self.client.consumer(topic, group=group, buffer_bytes=2_000)
            self.assertEqual(values[:3], texts(consumer, 3))
            consumer.pause()
            consumer.resume(topic, 1)
            self.client.append(topic, 1, ["other"] * 100)
            self.assertEqual(["other"] * 100, texts(consumer, 100))
            consumer.resume(topic)
            self.assertEqual(values[3:], texts(consumer, 97))

    def test_the_lag_follows_a_paused_partition(self) -> None:
        topic = self.topic("a", "b", "c")
        with patch("weirlog._streams._REFRESH_SECONDS", 0.05), self.client.consumer(topic) as consumer:
            next(consumer)
            self.assertEqual((2, 3), (self.client.metrics().lag, self.client.metrics().records_received))
            consumer.pause()
            self.client.append(topic, 0, ["d"])
            until(lambda: self.client.metrics().lag == 3)
        self.assertEqual(0, self.client.metrics().lag)

    def test_a_pattern_finds_new_topics(self) -> None:
        consumer = self.client.consumer([], pattern=f"{self.name}-[ab]", group=self.name)
        for suffix in "cab":
            self.client.create_topic(f"{self.name}-{suffix}", 1)
            self.client.append(f"{self.name}-{suffix}", 0, [suffix])
        self.assertCountEqual("ab", texts(consumer, 2))
        self.assertEqual(2, len(consumer.assignment))
        self.assertRaisesRegex(weirlog.WeirlogError, "pattern", self.client.consumer, [], pattern="(", group=self.name)

    def test_a_listener_commits_before_its_partition_moves(self) -> None:
        topic = self.topic("a", partitions=2)
        self.client.append(topic, 1, ["b"])
        assigned: list[weirlog.Assignment] = []
        revoked: list[weirlog.Assignment] = []

        async def read() -> None:
            async def on_revoked(partitions: list[weirlog.Assignment]) -> None:
                await first.commit()
                revoked.extend(partitions)

            async with weirlog.aio.Client(ADDRESS) as client, asyncio.timeout(DEADLINE):
                first = client.consumer(
                    topic, group=self.name, auto_commit=False, on_assigned=assigned.extend, on_revoked=on_revoked
                )
                self.assertCountEqual("ab", [(await anext(first)).text for _ in range(2)])
                second = self.client.consumer(topic, group=self.name, until_end=True)
                while not revoked:
                    await first.poll(0.01)
                self.assertEqual([], list(second))
                self.assertEqual([one.partition for one in revoked], [one.partition for one in second.assignment])
                await first.commit()
                await first.close()

        asyncio.run(read())
        self.assertCountEqual(assigned, revoked)

    def test_an_offset_outside_the_log_need_not_lead_to_the_first_start(self) -> None:
        topic = self.topic("a", "b")
        with self.client.consumer(topic, group=self.name, start="latest") as consumer:
            until(lambda: consumer.poll(0.01) == [] and consumer.assignment)
            consumer.seek(topic, 0, 100)
            self.assertEqual(["a", "b"], texts(consumer, 2))
        with self.client.consumer(topic, group=f"{self.name}-strict", reset_to="error") as consumer:
            self.assertEqual(["a", "b"], texts(consumer, 2))
            consumer.seek(topic, 0, 100)
            self.assertRaises(weirlog.OffsetOutOfRangeError, consumer.poll, DEADLINE)
        self.assertRaisesRegex(ValueError, "needs a `group`", self.client.consumer, topic, reset_to="earliest")
        self.assertRaisesRegex(TypeError, "offset 0", self.client.consumer, topic, group=self.name, reset_to=0)

    def test_bad_options_are_refused(self) -> None:
        consumer = self.client.consumer
        self.assertRaisesRegex(ValueError, "group", consumer, [], pattern="a")
        self.assertRaisesRegex(ValueError, "group", consumer, "t", on_lost=print)
        self.assertRaisesRegex(TypeError, "functions", consumer, "t", group="g", on_lost=1)
        self.assertRaisesRegex(ValueError, "gzip", consumer, "t", compression="zstd")
        self.assertRaisesRegex(ValueError, "either", consumer, "t", until_end=True, idle_timeout=1)
        self.assertRaisesRegex(ValueError, "does not read", consumer(self.topic()).pause, "other")
