"""Each wait of a producer has one deadline and concerns one topic."""

import asyncio
import functools
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import patch

import weirlog
from fake_broker import FakeBrokerTest, refuse
from support import DEADLINE, until


class SendTest(FakeBrokerTest):
    def test_max_block_ends_the_wait_for_a_lookup_and_the_records_follow_in_order(self) -> None:
        for max_block in (0, 0.05):
            self.broker.stop()
            self.broker.records.clear()
            client, offsets = self.client(), list[int | None]()
            producer = client.producer(max_block=max_block, batch_bytes=1000)
            sent = [producer.send("t", str(number), key="k") for number in range(50)]
            for one in sent:
                one.add_done_callback(lambda done, offsets=offsets: offsets.append(done.result().offset))  # type: ignore[misc]
            self.assertRaises(TimeoutError, sent[0].result, 0)
            self.broker.start()
            sent += [producer.send("t", str(number)) for number in range(50, 100)]
            self.assertEqual(49, sent[49].result().offset)
            producer.flush()
            self.assertEqual(list(range(100)), [one.result(0).offset for one in sent])
            self.assertEqual((list(map(str, range(100))), list(range(50))), (self.broker.values, offsets))
            self.assertEqual(0, client.metrics().buffered_bytes)

    def test_send_raises_the_refusal_of_a_sound_broker_whatever_max_block_is(self) -> None:
        self.enterContext(patch("weirlog._producer._ANSWER_SECONDS", DEADLINE))
        self.enterContext(patch("weirlog._cluster._PROPAGATION_SECONDS", 0.05))
        producer = self.client().producer(max_block=0)
        self.assertRaisesRegex(weirlog.NotFoundError, "UNKNOWN_TOPIC", producer.send, "missing", "a")
        self.assertRaisesRegex(weirlog.NotFoundError, "UNKNOWN_PARTITION", producer.send, "t", "a", partition=1)

    def test_a_parked_record_without_a_place_fails_alone(self) -> None:
        self.broker.stop()
        client = self.client()
        producer = client.producer(max_block=0, linger=60)
        sent = [producer.send("t", "a"), producer.send("t", "b", partition=1), producer.send("missing", "c")]
        self.broker.start()
        self.assertRaises(weirlog.NotFoundError, producer.flush)
        self.assertRaisesRegex(weirlog.NotFoundError, "UNKNOWN_PARTITION", sent[1].result, 0)
        self.assertRaisesRegex(weirlog.NotFoundError, "UNKNOWN_TOPIC", sent[2].result, 0)
        self.assertEqual(
            (["a"], 0, 2), (self.broker.values, client.metrics().buffered_bytes, client.metrics().failures)
        )

    def test_parked_records_fill_the_buffer_and_end_at_their_delivery_timeout(self) -> None:
        self.broker.stop()
        producer = self.client().producer(max_block=0, buffer_bytes=300, delivery_timeout=0.5)
        sent = [producer.send("t", value) for value in "ab"]
        self.assertRaises(weirlog.BufferFullError, producer.send, "t", "c")
        for one in sent:
            self.assertRaises(weirlog.UnavailableError, one.result, DEADLINE / 2)

    def test_a_close_with_a_timeout_reports_what_may_be_stored(self) -> None:
        client = self.client()
        producer = client.producer(max_block=0)
        self.broker.hold("Append")
        in_flight = producer.send("t", "a")
        until(lambda: "Append" in self.broker.calls)
        self.broker.hold("DescribeCluster")
        self.enterContext(patch("weirlog._producer._ANSWER_SECONDS", 0.01))
        unsent = [producer.send("t", "b"), producer.send("u", "c")]
        with self.assertLogs("weirlog") as logs:
            self.assertRaises(weirlog.OutcomeUnknownError, client.close, 0.05)
        self.assertRegex("".join(logs.output), "^[^0-9]* 3 records [^0-9]*$")
        self.assertRaises(weirlog.OutcomeUnknownError, in_flight.result, 0)
        for one in unsent:
            self.assertRaises(weirlog.ClosedError, one.result, 0)

    def test_a_broker_that_keeps_refusing_is_left(self) -> None:
        other = self.start_broker()
        for reason in ("SHUTTING_DOWN", "METADATA_UNAVAILABLE", "NO_LEADER", "NOT_COORDINATOR"):
            for method in ("DescribeCluster", "Append"):
                self.broker.before = {method: functools.partial(refuse, code="UNAVAILABLE", reason=reason)}
                with weirlog.Client([self.broker.address, other.address], timeout=10) as client:
                    client.producer().send("t", reason).result()
                self.assertEqual(reason, other.records.pop().value.decode())

    def test_a_close_between_retries_keeps_their_outcome(self) -> None:
        for outcome in ("NOT_APPENDED", "UNKNOWN"):
            self.broker.before["Append"] = functools.partial(
                refuse, code="UNAVAILABLE", reason="SHUTTING_DOWN", metadata={"outcome": outcome}, delay_ms=1
            )
            self.broker.before.pop("DescribeCluster", None)
            client = self.client()
            producer = client.producer(linger=60)
            producer.send("t", "a")
            self.broker.hold("DescribeCluster")
            with ThreadPoolExecutor(1) as threads:
                patient = threads.submit(producer.close)
                until(lambda client=client: client.metrics().retries)
                with self.assertRaises(weirlog.WeirlogError) as raised:
                    producer.close(0)
            self.assertEqual(outcome, raised.exception.outcome)
            self.assertIsInstance(patient.exception(), type(raised.exception))


class AioSendTest(FakeBrokerTest, unittest.IsolatedAsyncioTestCase):
    async def test_a_missing_topic_delays_no_other_and_is_looked_up_once(self) -> None:
        async with weirlog.aio.Client(self.broker.address) as client, client.producer() as producer:
            await producer.send("t", "a")
            missing = [asyncio.create_task(producer.send("missing", "x")) for _ in range(15)]
            await asyncio.create_task(producer.send("t", "b"))
            self.assertFalse(any(task.done() for task in missing))
            for raised in await asyncio.gather(*missing, return_exceptions=True):
                self.assertIsInstance(raised, weirlog.NotFoundError)
        self.assertLess(self.broker.calls.count("DescribeCluster"), 15)

    async def test_max_block_ends_the_wait_for_a_lookup(self) -> None:
        self.broker.stop()
        async with weirlog.aio.Client(self.broker.address) as client, client.producer(max_block=0.05) as producer:
            sent = await asyncio.gather(*(producer.send("t", "a") for _ in range(20)))
            self.broker.start()
            self.assertEqual(list(range(20)), [one.offset for one in await asyncio.gather(*sent)])

    async def test_a_cancelled_task_leaves_its_records_to_the_client(self) -> None:
        self.broker.stop()
        async with weirlog.aio.Client(self.broker.address) as client:
            with patch("weirlog._closing.GRACE_SECONDS", 0.01), self.assertRaises(TimeoutError):
                async with asyncio.timeout(None) as timeout, client.producer(max_block=0) as producer:
                    sent = await producer.send("t", "a")
                    timeout.reschedule(0)
                    await sent
            self.broker.start()
        self.assertEqual(["a"], self.broker.values)

    async def test_a_cancelled_task_that_closes_its_client_stores_its_records(self) -> None:
        with patch("weirlog._closing.GRACE_SECONDS", 0), self.assertRaises(TimeoutError):
            async with asyncio.timeout(None) as timeout, weirlog.aio.Client(self.broker.address) as client:
                sent = await client.producer(linger=60).send("t", "a")
                timeout.reschedule(0)
                await sent
        self.assertEqual(0, sent.result(0).offset)
