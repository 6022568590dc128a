"""The state of a consumer, message by message."""

import asyncio
import threading
import unittest
from unittest.mock import patch

import weirlog
from weirlog._failure import Failure
from weirlog._proto import consumer_pb2 as pb
from weirlog._reading import Reading
from weirlog._records import decode
from weirlog._recovery import Recovery
from weirlog._routes import Routes
from weirlog._subscription import Subscription

MEMBER = Subscription("t", group="g")


class ReadingTest(unittest.TestCase):
    def setUp(self) -> None:
        self.sent: list[pb.ConsumeRequest] = []
        self.routes = Routes(1, lambda _: False, lambda *_: None)
        self.routes.main.send = lambda request: self.sent.append(request or pb.ConsumeRequest())
        self.reading = Reading(MEMBER, self.routes)
        self.reading.on_assigned(pb.Assigned(partitions=[{"assignment": 1, "topic": "t"}]))
        self.sent.clear()
        self.receive([0, 1, 2], 3)
        self.assertEqual([0, 1], self.take(2))

    def receive(self, offsets: list[int], end: int, seek_id: int = 0) -> None:
        batch = pb.Batch(assignment=1, next_offset=end, record_count=len(offsets), seek_id=seek_id)
        self.routes.on_batch(
            self.routes.main, batch, [decode("t", 0, batch.records.records.add(offset=one)) for one in offsets]
        )

    def take(self, limit: int = 100) -> list[int]:
        records = self.reading.take(limit)
        assert isinstance(records, list)
        return [record.offset for record in records]

    def problem(self, now: float, reason: str, **metadata: str) -> None:
        recovery = Recovery(weirlog.Client()._session.cluster, MEMBER, self.routes, threading.Lock(), lambda: None)
        cursor = self.reading.visible[0]
        with patch.multiple("weirlog._recovery", monotonic=lambda: now, RETRY_SECONDS=0):
            asyncio.run(recovery.recover(cursor, cursor.moves, Failure(reason, "", metadata)))

    def kinds(self) -> list[str | None]:
        return [request.WhichOneof("request") for request in self.sent]

    def test_a_partition_is_committed_and_released_only_when_the_program_asks_for_more(self) -> None:
        self.reading.on_revoking(pb.Revoking(assignments=[1], deadline={"seconds": 60}))
        self.reading.commit_done()
        self.assertEqual(["pause", "credit"], self.kinds())
        self.assertEqual([], self.take())
        self.assertEqual(["pause", "credit", "commit", "revoked"], self.kinds())
        self.assertEqual(2, self.sent[2].commit.positions[0].next_offset)

    def test_a_commit_only_warns_of_records_that_a_rebalance_took(self) -> None:
        self.reading._auto_commit = False
        self.reading.on_revoking(pb.Revoking(assignments=[1], deadline={"seconds": 60}))
        self.assertEqual([], self.take())
        with self.assertLogs("weirlog", "WARNING"):
            self.reading.report_forfeited()
        self.assertFalse(self.reading.forfeited)

    def test_a_position_in_a_truncated_log_is_not_at_the_goal(self) -> None:
        self.take()
        self.problem(0, "TRUNCATED", end_offset="1")
        cursor = self.reading.visible[0]
        cursor.goal = 2
        self.receive([1], 2, cursor.seek_id)
        self.assertFalse(self.reading.at_goals)
        self.assertEqual([1], self.take())
        self.assertTrue(self.reading.at_goals)

    def test_a_draining_broker_gets_the_commit_of_the_records_in_hand(self) -> None:
        self.reading.on_draining()
        self.assertEqual(["pause", "credit"], self.kinds())
        self.assertEqual([], self.take())
        self.assertEqual(["pause", "credit", "commit", None], self.kinds())

    def test_records_of_a_broken_stream_cannot_be_committed(self) -> None:
        self.reading.on_stream_end()
        self.reading.on_assigned(pb.Assigned(partitions=[{"assignment": 1, "topic": "t"}]))
        self.assertRaises(weirlog.PartitionLostError, self.reading.uncommitted)
        self.assertEqual([], self.take())
        self.assertEqual({}, self.reading.uncommitted())

    def test_a_failed_seek_is_repeated_instead_of_resumed(self) -> None:
        self.routes.seek(self.reading.visible[0], 7)
        self.routes.retry(self.reading.visible[0])
        self.assertEqual([7, 7], [request.seek.position.offset for request in self.sent[-2:]])

    def test_a_seek_drops_earlier_batches_and_returns_their_credit(self) -> None:
        self.routes.seek(self.reading.visible[0], 0)
        seek_id = self.sent[-1].seek.seek_id
        self.receive([3, 4], 5)
        self.receive([0], 1, seek_id)
        self.receive([], 9, seek_id)
        self.assertEqual([0], self.take())
        self.assertEqual(6, sum(request.credit.records for request in self.sent))
        self.assertEqual([(9, None)], list(self.reading.uncommitted().values()))

    def test_a_truncation_skips_no_buffered_record(self) -> None:
        self.receive([3, 4], 5)
        with self.assertLogs("weirlog"):
            self.problem(0, "TRUNCATED", end_offset="4")
        self.assertEqual(4, self.sent[-1].seek.position.offset)
        self.assertEqual([2, 3, 4], self.take())
        self.assertEqual([(4, None)], list(self.reading.uncommitted().values()))

    def test_a_lasting_problem_is_raised_once_and_still_retried(self) -> None:
        for now in (0, 30, 60):
            self.problem(now, "STORAGE_FAILED")
        self.assertEqual(["resume"] * 3, self.kinds())
        self.assertEqual([2], self.take())
        self.assertRaises(weirlog.UnavailableError, self.take)
        self.assertEqual([], self.take())
        self.problem(90, "STORAGE_FAILED")
        self.receive([3], 4)
        self.assertEqual([3], self.take())

    def test_short_problems_of_an_idle_partition_do_not_add_up(self) -> None:
        for hour in range(30):
            self.problem(hour * 3600, "OFFSET_OUT_OF_RANGE", offset="3", high_watermark="2")
        self.assertEqual(["resume"] * 30, self.kinds())
