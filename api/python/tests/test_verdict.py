"""A client leaves a broker that the cluster has fenced or demoted. Its own timeouts are too long to help here."""

import asyncio
import os
import queue
import unittest
from collections.abc import Collection
from concurrent.futures import ThreadPoolExecutor
from time import monotonic
from typing import Any
from unittest.mock import Mock, patch

import weirlog
from fake_cluster import FakeCluster
from support import DEADLINE, LoggingTest, until
from weirlog._proto import cluster_pb2
from weirlog._verdict import Verdict
from weirlog._watch import BrokerWatch


def message(
    sender: int, index: int, fenced: Collection[int] = (), demoted: Collection[int] = (), cut_off: bool = False
) -> cluster_pb2.WatchBrokersResponse:
    brokers = [
        {"broker_id": one, "address": f"b{one}", "fenced": one in fenced, "demoted": one in demoted} for one in range(3)
    ]
    return cluster_pb2.WatchBrokersResponse(broker_id=sender, metadata_index=index, brokers=brokers, cut_off=cut_off)


class RulesTest(unittest.TestCase):
    def test_the_newest_word_of_another_broker_decides(self) -> None:
        for messages, fenced, shunned in (
            ([], set[int](), set[int]()),
            ([message(0, 1), message(1, 2, [0])], {0}, set()),
            ([message(0, 3), message(1, 2, [2])], set(), set()),
            ([message(0, 2, [0])], set(), set()),
            ([message(0, 2, [0]), message(1, 1)], set(), set()),
            ([message(0, 3, [0]), message(1, 2, [0])], {0}, set()),
            ([message(0, 3, [1], [2], cut_off=True), message(1, 2)], set(), {0}),
            ([message(0, 3, demoted=[0])], set(), set()),
            ([message(0, 3), message(1, 2, demoted=[2])], set(), {2}),
        ):
            verdict = Verdict(messages)
            self.assertEqual((fenced, shunned), (verdict.fenced, verdict.shunned), messages)

    def test_answers_say_more_about_a_connection_than_its_address(self) -> None:
        verdict = Verdict([message(1, 1, [0])])
        for address, seen, expected in (
            ("balancer", {0}, "surely"),
            ("balancer", {0, 1}, "perhaps"),
            ("b0", {1}, None),
            ("b0", set(), "surely"),
            ("balancer", set(), "perhaps"),
            ("b1", set(), None),
        ):
            self.assertEqual(expected, verdict.leads(0, address, seen), (address, seen))


class SearchTest(unittest.IsolatedAsyncioTestCase):
    async def test_the_search_for_a_first_watch_soon_leaves_a_large_silent_rack(self) -> None:
        """The rack has the oldest calls. A random order fails once in 3 ** 19 runs, or less."""
        in_use = {f"b{one}": Mock(address=f"b{one}", oldest_call_at=one, seen={one}) for one in range(99)}
        tried: asyncio.Queue[int] = asyncio.Queue()

        async def log_in(connection: Mock, _timeout: float) -> None:
            tried.put_nowait(connection.oldest_call_at)
            await asyncio.Event().wait()

        self.enterContext(patch.multiple("weirlog._watch", SLOW_SECONDS=0, _STAGGER_SECONDS=0, _TICK_SECONDS=0.001))
        client = Mock(in_use=in_use, allowed=lambda _: list(in_use), oldest_call_at=lambda: 0)
        watch = BrokerWatch(client, Mock(apply=log_in))
        self.addCleanup(watch.close)
        watch.call_began()
        brokers = [await asyncio.wait_for(tried.get(), DEADLINE) for _ in range(20)]
        self.assertEqual(0, brokers[0])
        self.assertGreaterEqual(max(brokers), 33, brokers)


class VerdictTest(LoggingTest):
    def setUp(self) -> None:
        self.enterContext(patch("weirlog._cluster._ATTEMPT_SECONDS", 600))
        self.enterContext(patch("weirlog._transport._OPTIONS", [("grpc.use_local_subchannel_pool", 1)]))
        self.enterContext(patch("weirlog._watch.SLOW_SECONDS", 0.1))
        self.threads = self.enterContext(ThreadPoolExecutor(4))
        self.cluster = FakeCluster()
        self.addCleanup(self.cluster.close)
        self.first, *self.others = self.cluster.nodes

    def client(self, address: str = "", **options: Any) -> weirlog.Client:
        client = weirlog.Client(address or self.first.front.address, timeout=600, **options)
        self.addCleanup(client.close, 0)
        return client

    def watched(self) -> list[int]:
        return [node.number for node in self.cluster.nodes for _ in node.watches]

    def test_calls_and_streams_leave_a_frozen_broker(self) -> None:
        for direct in (True, False):
            self.cluster.judge(0)
            self.first.front.running.set()
            client = self.client() if direct else self.client(self.cluster.balancer.address, bootstrap_only=True)
            producer, member = client.producer(delivery_timeout=600), client.consumer("t", group="g")
            producer.send("t", "a").result()
            self.assertTrue(member.poll(DEADLINE))
            handled = queue.Queue[weirlog.Job]()
            self.threads.submit(client.work, "q", handled.put)
            for node in self.others:
                node.reader.initials.clear()
            self.cluster.freeze(0)
            sent, written = producer.send("t", "b"), self.threads.submit(client.write, {"t": ["c"]})
            self.threads.submit(client.put, "q", "d").result(DEADLINE)
            self.assertTrue(sent.result(DEADLINE) and written.result(DEADLINE) and handled.get(timeout=DEADLINE))
            until(lambda: [one.group.member_id for node in self.others for one in node.reader.initials] == ["m"])
            client.close(0)
        self.assertEqual(["b", "b", "c", "c"], sorted(value for node in self.others for value in node.values))

    def test_a_call_that_cannot_be_repeated_ends_as_after_a_kill(self) -> None:
        client = self.client()
        client.append("t", 0, ["a"])
        self.first.front.bytes_left = 1 << 20
        # The frozen broker leaves most bytes unread, which must not block the client's thread.
        appended = self.threads.submit(client.append, "t", 0, [os.urandom(1 << 20)] * 30)
        until(lambda: not self.first.front.running.is_set())
        self.cluster.judge(0, fenced=True)
        with self.assertRaisesRegex(weirlog.OutcomeUnknownError, "fenced broker 0") as raised:
            appended.result(DEADLINE)
        self.assertEqual("UNAVAILABLE", raised.exception.reason)
        self.threads.submit(client.append, "t", 0, ["b"]).result(DEADLINE)
        self.first.front.running.set()
        self.cluster.judge(0)
        until(lambda: client.append("t", 0, ["c"]) and "c" in self.first.values)

    def test_a_first_call_finds_its_way_past_a_frozen_broker_behind_a_balancer(self) -> None:
        self.cluster.freeze(0)
        client = self.client(self.cluster.balancer.address, bootstrap_only=True)
        began = monotonic()
        self.assertEqual(0, self.threads.submit(client.append, "t", 0, ["a"]).result(DEADLINE).offset)
        self.assertGreaterEqual(monotonic() - began, 3, "a slow handshake must not cause more connections")

    def test_a_member_and_a_worker_leave_a_demoted_broker_that_still_gets_what_it_leads(self) -> None:
        self.enterContext(patch("weirlog._call.MOVE_SECONDS", 0.1))
        client, changes = self.client(), list[str]()
        member = client.consumer(
            "t", group="g", on_revoked=lambda _: changes.append("revoked"), on_lost=lambda _: changes.append("lost")
        )
        self.threads.submit(client.work, "q", print)
        until(lambda: "Work" in self.first.calls and member.poll(0.01))
        self.cluster.judge(0, demoted=True)
        until(lambda: member.poll(0.01) is not None and changes and any(node.reader.initials for node in self.others))
        until(lambda: any("Work" in node.calls for node in self.others))
        client.producer().send("t", "a").result(DEADLINE)
        members = [one.group.member_id for node in self.others for one in node.reader.initials if one.HasField("group")]
        self.assertEqual((["lost"], ["m"], ["a"]), (changes, members, self.first.values))

    def work_in_a_rack(self) -> tuple[int, int]:
        """Puts the bootstrap address and both watches into one rack. Returns its other broker, and the one outside."""
        self.enterContext(patch("weirlog._call.MOVE_SECONDS", 0.1))
        self.enterContext(patch("weirlog._watch._STAGGER_SECONDS", 600))
        self.threads.submit(self.client().work, "q", print)
        until(lambda: "Work" in self.first.calls and len(self.watched()) == 2)
        near = self.watched()[1]
        self.cluster.racks = ["a" if number in (0, near) else "b" for number in range(3)]
        self.cluster.judge()
        until(lambda: self.watched() == [0, 3 - near])
        return near, 3 - near

    def test_a_watch_in_another_rack_reports_an_unplugged_rack(self) -> None:
        near, far = self.work_in_a_rack()
        self.cluster.freeze(0, near)
        until(lambda: "Work" in self.cluster.nodes[far].calls)

    def test_a_watch_in_another_rack_leads_out_of_a_demoted_rack(self) -> None:
        near, far = self.work_in_a_rack()
        self.cluster.judge(0, near, demoted=True)
        until(lambda: "Work" in self.cluster.nodes[far].calls)
        self.assertNotIn("Work", self.cluster.nodes[near].calls)

    def test_the_pauses_stay_short_while_no_broker_answers_a_watch(self) -> None:
        self.enterContext(patch("weirlog._watch._PAUSE_SECONDS_MIN", 0.001))
        self.cluster.failing_watches = 60
        self.threads.submit(self.client().work, "q", print)
        until(lambda: len(self.watched()) == 2)

    def test_a_commit_that_meets_the_move_from_a_demoted_broker_only_warns(self) -> None:
        self.enterContext(patch("weirlog._call.MOVE_SECONDS", 0.1))
        self.first.answers_commits = False
        for during in (True, False):
            self.cluster.judge(0)
            self.cluster.log.committed.Clear()
            for node in self.others:
                node.reader.initials.clear()
            client = self.client()
            member = client.consumer("t", group="g", auto_commit=False)
            self.assertTrue(member.poll(DEADLINE))
            with self.assertLogs("weirlog", "WARNING") as logs:
                committed = self.threads.submit(member.commit) if during else None
                until(lambda during=during: not during or self.cluster.log.committed.next_offset)
                self.cluster.judge(0, demoted=True)
                until(lambda: any(node.reader.initials for node in self.others))
                if committed:
                    committed.result(DEADLINE)
                member.commit()
            self.assertEqual(1, len(logs.output), logs.output)
            self.assertRaises(weirlog.PartitionLostError, client.write, {"t": ["a"]}, commit=member)
            client.close(0)

    def test_the_word_of_a_broker_ends_with_a_timeout_there(self) -> None:
        self.first.hold("Work")
        client = self.client()
        self.threads.submit(client.work, "q", print)
        until(lambda: len(self.watched()) == 2)
        self.cluster.judge(1, fenced=True)
        self.cluster.judge(2, fenced=True)
        until(lambda: not any(client._session.cluster.usable(node.front.address) for node in self.others))
        self.first.front.running.clear()
        self.cluster.judge(1)
        self.enterContext(patch("weirlog._cluster._ATTEMPT_SECONDS", 0.5))
        self.assertTrue(self.threads.submit(client.write, {"t": ["a"]}).result(DEADLINE))

    def test_two_brokers_are_watched_unnoticed_while_a_call_is_slow(self) -> None:
        self.enterContext(patch("weirlog._watch._IDLE_SECONDS", 0.2))
        client = self.client()
        with self.assertNoLogs("weirlog", "DEBUG"):
            for end in ("the consumer", "the client"):
                consumer = client.consumer("t", group="g")
                self.assertTrue(consumer.poll(DEADLINE, max_records=1))
                until(lambda: len(set(self.watched())) == len(self.watched()) == 2)
                (consumer if end == "the consumer" else client).close()
                until(lambda: not self.watched())
        self.assertEqual((0, 0), (client.metrics().retries, client.metrics().failures))
