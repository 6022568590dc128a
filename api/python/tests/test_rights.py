"""A forbidden topic differs from a missing one, although the metadata leaves out both."""

import functools
import time
import unittest
from unittest.mock import patch

import grpc

import weirlog
from fake_broker import FakeBrokerTest, refuse
from support import DEADLINE


class RightsTest(FakeBrokerTest, unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        super().setUp()
        self.enterContext(patch("weirlog._cluster._PROPAGATION_SECONDS", 0.05))
        self.broker.forbidden.add("t")

    def test_a_producer_is_refused_until_it_has_the_right(self) -> None:
        producer = self.client().producer()
        with self.assertRaises(weirlog.AccessError) as raised:
            producer.send("t", "a")
        self.assertEqual(("NOT_ALLOWED", "NOT_APPENDED"), (raised.exception.reason, raised.exception.outcome))
        self.assertEqual(1, self.broker.calls.count("DescribeTopic"))
        self.assertRaisesRegex(weirlog.NotFoundError, "UNKNOWN_TOPIC", producer.send, "missing", "b")
        self.broker.forbidden.clear()
        self.assertEqual(0, producer.send("t", "c").result(DEADLINE).offset)

    def test_a_right_is_withdrawn_and_given_back(self) -> None:
        self.enterContext(patch("weirlog._producer.METADATA_MAX_AGE", 0))
        self.broker.forbidden.clear()
        producer = self.client().producer()
        producer.send("t", "a").result(DEADLINE)
        self.broker.forbidden.add("t")
        for _ in range(3):
            self.assertRaises(weirlog.AccessError, producer.send("t", "b").result, DEADLINE)
        self.broker.forbidden.clear()
        self.assertEqual(1, producer.send("t", "c").result(DEADLINE).offset)

    def test_a_parked_record_is_refused(self) -> None:
        self.broker.stop()
        sent = self.client().producer(max_block=0).send("t", "a")
        self.broker.start()
        self.assertRaises(weirlog.AccessError, sent.result, DEADLINE)

    def test_a_consumer_is_refused(self) -> None:
        self.assertRaises(weirlog.AccessError, lambda: self.client().consumer("t").poll(DEADLINE))

    async def test_an_asyncio_producer_is_refused(self) -> None:
        async with weirlog.aio.Client(self.broker.address) as client, client.producer() as producer:
            with self.assertRaises(weirlog.AccessError):
                await producer.send("t", "a")

    def test_a_refused_login_is_reported(self) -> None:
        self.broker.before["DescribeTopic"] = lambda call: refuse(call, "UNAUTHENTICATED", "LOGIN_REFUSED")
        self.assertRaisesRegex(weirlog.AccessError, "LOGIN_REFUSED", self.client().producer().send, "t", "a")

    def test_a_lost_connection_hides_no_refusal(self) -> None:
        self.enterContext(patch("weirlog._cluster._REASON_SECONDS", 0.1))

        def lose(call: grpc.ServicerContext) -> None:
            if self.broker.calls.count("DescribeTopic") < 3:
                call.abort(grpc.StatusCode.UNAVAILABLE, "lost")

        self.broker.before["DescribeTopic"] = lose
        self.assertRaises(weirlog.AccessError, self.client().producer().send, "t", "a")

    def test_a_topic_that_appears_meanwhile_is_used(self) -> None:
        self.broker.before["DescribeTopic"] = lambda _: self.broker.forbidden.clear()
        self.assertEqual(0, self.client().producer().send("t", "a").result(DEADLINE).offset)

    def test_a_right_that_reaches_the_broker_late_is_awaited(self) -> None:
        self.enterContext(patch("weirlog._cluster._PROPAGATION_SECONDS", DEADLINE))

        def grant(_: grpc.ServicerContext) -> None:
            if self.broker.calls.count("DescribeCluster") > 3:
                self.broker.forbidden.clear()

        self.broker.before["DescribeCluster"] = grant
        self.assertEqual(0, self.client().producer().send("t", "a").result(DEADLINE).offset)

    def test_a_topic_stays_unknown_if_no_broker_gives_the_reason(self) -> None:
        self.enterContext(patch("weirlog._cluster._REASON_SECONDS", 0.2))
        producer, started = self.client().producer(), time.monotonic()
        for code in (grpc.StatusCode.PERMISSION_DENIED, grpc.StatusCode.UNIMPLEMENTED):
            self.broker.before["DescribeTopic"] = functools.partial(lambda code, call: call.abort(code, "proxy"), code)
            self.assertRaises(weirlog.NotFoundError, producer.send, "missing", "a")
        self.broker.hold("DescribeTopic")
        self.assertRaises(weirlog.NotFoundError, producer.send, "missing", "a")
        self.assertLess(time.monotonic() - started, DEADLINE / 4)
