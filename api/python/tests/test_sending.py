"""How batches travel on the Produce stream, and what a single call costs."""

import gc
import threading
from concurrent.futures import ThreadPoolExecutor
from math import inf
from unittest.mock import patch

import grpc

import weirlog
from fake_broker import FakeBrokerTest, refuse
from support import DEADLINE, until
from weirlog._duplex import Stream


class StreamTest(FakeBrokerTest):
    def send_to_five_topics(self, size: int = 1) -> tuple[weirlog.Producer, list[weirlog.Delivery]]:
        producer = self.client().producer(linger=60)
        return producer, [producer.send(topic, topic * size) for topic in "abcde"]

    def test_records_that_are_awaited_one_by_one_neither_linger_nor_start_threads(self) -> None:
        self.enterContext(patch("weirlog._outbox.LINGER_SECONDS", 2 * DEADLINE))
        self.enterContext(patch("weirlog._outbox._QUIET_SECONDS", 2 * DEADLINE))
        producer = self.client().producer()
        producer.send("t", "first").result(DEADLINE)
        with patch.object(threading.Thread, "start", side_effect=AssertionError):
            offsets = [producer.send("t", "a").result(DEADLINE).offset for _ in range(20)]
        self.assertEqual((list(range(1, 21)), 1), (offsets, self.broker.calls.count("Produce")))

    def test_a_steady_flow_is_gathered(self) -> None:
        self.enterContext(patch("weirlog._outbox.LINGER_SECONDS", 2 * DEADLINE))
        self.enterContext(patch("weirlog._outbox._QUIET_SECONDS", inf))
        with self.client().producer() as producer:
            sent = [producer.send("t", "a") for _ in range(20)]
            self.assertRaises(TimeoutError, sent[0].result, 0.05)
        self.assertEqual([1], self.broker.groups)

    def test_the_batches_of_several_topics_share_a_message_as_far_as_the_broker_allows(self) -> None:
        for limits, groups in (
            ({}, [5]),
            ({"max_request_bytes": 2500}, [2, 2, 1]),
            ({"max_in_flight_appends": 3}, [3, 2]),
            ({"grouped": False}, [1] * 5),
        ):
            self.broker = self.start_broker()
            for name, value in limits.items():
                setattr(self.broker.limits, name, value)
            producer, sent = self.send_to_five_topics(1000)
            producer.flush()
            self.assertEqual(groups, self.broker.groups)
            self.assertEqual(list("abcde"), [self.broker.values[one.result().offset or 0][0] for one in sent])

    def test_a_refused_batch_fails_alone(self) -> None:
        producer, sent = self.send_to_five_topics()
        self.broker.forbidden.add("c")
        self.assertRaises(weirlog.AccessError, producer.flush)
        self.assertRaises(weirlog.AccessError, sent[2].result)
        self.assertEqual((list("abde"), 1), (sorted(self.broker.values), self.broker.calls.count("Produce")))

    def test_a_refusal_that_ends_the_stream_leaves_only_the_sent_batches_in_doubt(self) -> None:
        self.broker.limits.max_in_flight_appends = 2
        self.broker.before["Append"] = lambda call: refuse(call.stream, "PERMISSION_DENIED", "NOT_ALLOWED")
        producer, sent = self.send_to_five_topics()
        self.assertRaises(weirlog.OutcomeUnknownError, producer.flush)
        outcomes = [getattr(one._outcome(), "outcome", None) for one in sent]
        self.assertEqual((2, 3), (outcomes.count("UNKNOWN"), outcomes.count("NOT_APPENDED")))

    def test_a_silent_broker_is_left_and_its_stream_ends(self) -> None:
        other, ended = self.start_broker(), threading.Event()
        producer = self.enterContext(weirlog.Client([self.broker.address, other.address])).producer()
        producer.send("t", "a").result()
        self.broker.before["Append"] = lambda call: (call.add_callback(ended.set), ended.wait(), call.abort(None, ""))
        self.addCleanup(ended.set)
        with patch("weirlog._cluster._ATTEMPT_SECONDS", 0.2):
            producer.send("t", "b").result(DEADLINE)
        self.assertEqual((True, "b"), (ended.wait(DEADLINE), other.values[0]))

    def test_a_stopping_broker_answers_what_it_has_and_the_rest_goes_to_another(self) -> None:
        other = self.start_broker()
        producer = self.enterContext(weirlog.Client([self.broker.address, other.address])).producer()
        producer.send("t", "a").result()
        self.broker.drains = True
        self.broker.before["Produce"] = lambda call: refuse(call, "UNAVAILABLE", "SHUTTING_DOWN")
        for value in "bc":
            producer.send("t", value).result(DEADLINE)
        self.assertEqual((["a", "b"], ["c"]), (self.broker.values, other.values))

    def test_a_stream_that_keeps_refusing_is_left_for_one_that_a_proxy_may_lead_elsewhere(self) -> None:
        def refuse_on_the_first_stream(call: grpc.ServicerContext) -> None:
            if self.broker.calls.count("Produce") == 1:
                refuse(call, "UNAVAILABLE", "METADATA_UNAVAILABLE")

        self.enterContext(patch("weirlog._sender._RENEW_SECONDS", 0))
        self.broker.before["Append"] = refuse_on_the_first_stream
        self.assertEqual(0, self.client().producer().send("t", "a").result(DEADLINE).offset)

    def test_a_closed_client_leaves_no_stream_to_the_garbage_collector(self) -> None:
        def count_streams() -> int:
            return sum(type(one) is Stream for one in gc.get_objects())

        gc.collect()
        gc.disable()
        self.addCleanup(gc.enable)
        before = count_streams()
        with self.client() as client:
            client.producer().send("t", "a").result(DEADLINE)
        until(lambda: count_streams() <= before)

    def test_a_throttled_batch_is_not_sent_again(self) -> None:
        client, release = self.client(), threading.Event()
        producer = client.producer()
        self.broker.throttle_seconds = 2 * DEADLINE
        producer.send("t", "a").result()
        self.broker.before["Append"] = lambda _: release.wait(DEADLINE)
        with patch("weirlog._cluster._ATTEMPT_SECONDS", 0.01):
            sent = producer.send("t", "b")
            self.assertRaises(TimeoutError, sent.result, 0.1)
        release.set()
        self.assertEqual((1, 0), (sent.result(DEADLINE).offset, client.metrics().retries))

    def test_an_idle_stream_ends_and_the_next_record_opens_another(self) -> None:
        self.enterContext(patch("weirlog._sender._IDLE_SECONDS", 0.01))
        ended, producer = threading.Event(), self.client().producer()
        self.broker.before["Produce"] = lambda call: call.add_callback(ended.set)
        producer.send("t", "a").result()
        self.assertTrue(ended.wait(DEADLINE))
        self.assertEqual(1, producer.send("t", "b").result().offset)


class PutTest(FakeBrokerTest):
    def tickets(self) -> list[tuple[bytes | None, bool]]:
        return [(one.ticket if one.HasField("ticket") else None, one.in_doubt) for one in self.broker.puts]

    def test_a_put_passes_on_the_ticket_of_its_topic(self) -> None:
        client = self.client()
        for topic, delay in (("a", 0), ("b", 0), ("a", 1), ("a", 0), ("a", 0)):
            client.put(topic, "x", delay=delay)
        self.assertEqual([b"", b"", None, b"1", b"4"], [ticket for ticket, _ in self.tickets()])

    def test_a_refused_ticket_is_followed_by_a_transaction(self) -> None:
        client, self.broker.refused_tickets = self.client(), {b"1"}
        for value in "abc":
            client.put("t", value)
        self.assertEqual(([b"", b"1", b"", b"3"], 3), ([one for one, _ in self.tickets()], self.broker.jobs.qsize()))

    def test_only_a_lost_answer_puts_a_ticket_in_doubt(self) -> None:
        client, outcomes = self.client(), iter(["UNKNOWN", "", "NOT_APPENDED", "", "UNKNOWN", "NOT_APPENDED", ""])

        def fail(call: grpc.ServicerContext) -> None:
            if outcome := next(outcomes):
                refuse(call, "UNAVAILABLE", "TIMED_OUT", {"outcome": outcome})

        self.broker.before["Put"] = fail
        for value in "abc":
            client.put("t", value)
        self.assertEqual([(b"", False), (b"1", False), (b"2", True)], self.tickets())

    def test_the_tickets_are_bounded(self) -> None:
        self.enterContext(patch("weirlog._tickets._TICKETS_MAX", 2))
        client = self.client()
        for topic in "abca":
            client.put(topic, "x")
        self.assertEqual([(b"", False)] * 4, self.tickets())

    def test_blocking_calls_need_no_other_thread_of_the_client(self) -> None:
        self.enterContext(patch("weirlog._connection._GUEST_SECONDS", DEADLINE))
        client = self.client(token="secret")
        client.put("t", "a")
        with patch.object(client._session.runtime, "submit", side_effect=AssertionError):
            client.put("t", "b")
            self.assertEqual([0, 1], [client.write({"t": ["c"]})[0].offset, client.append("t", 0, ["d"]).offset])

    def test_a_close_leaves_a_waiting_put_in_doubt(self) -> None:
        for seconds, client in ((0, self.client()), (DEADLINE, self.client())):
            self.broker.before.clear()
            client.put("t", "a")
            self.broker.calls.clear()
            self.broker.hold("Put")
            with patch("weirlog._connection._GUEST_SECONDS", seconds), ThreadPoolExecutor(1) as threads:
                waiting = threads.submit(client.put, "t", "b")
                until(lambda: "Put" in self.broker.calls)
                client.close()
                self.assertRaisesRegex(weirlog.OutcomeUnknownError, "CLOSED", waiting.result, DEADLINE)
