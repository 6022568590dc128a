import unittest

from weirlog._proto import common_pb2
from weirlog._proto import queue_pb2 as pb
from weirlog._queues import Job, settlement, to_job
from weirlog._work_ledger import WorkLedger


class WorkLedgerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.ledger = WorkLedger(100)
        self.assertEqual([100], [update.credit for update in self.updates()])

    def updates(self) -> list[pb.WorkUpdate]:
        return list(iter(self.ledger.next_update, None))

    def deliver(self, count: int, token: bytes = b"token") -> list[Job]:
        leased = [pb.Job(receipt=bytes([one]), topic="t", record={"offset": one}) for one in range(count)]
        self.ledger.received(pb.WorkResponse(jobs={"jobs": leased}, resume_token=token))
        jobs = [to_job("q", one, 1) for one in leased]
        for job in jobs:
            self.ledger.arrived(job)
        return jobs

    def test_long_reasons_fill_several_updates_and_credit_follows_the_last(self) -> None:
        for job in self.deliver(100):
            self.ledger.finished(job, settlement(job, "retry", reason="r" * 5000))
        updates = self.updates()
        self.assertEqual([0, 100], [update.credit for update in updates])
        self.assertEqual(100, sum(len(update.settlements) for update in updates))
        self.assertLess(max(update.ByteSize() for update in updates), 64_000)

    def test_the_token_is_dropped_when_two_streams_in_a_row_deliver_nothing(self) -> None:
        self.deliver(1)
        for token in b"token", b"":
            self.ledger.stream_ended()
            self.assertEqual(token, self.ledger.resume_token)
            self.assertEqual([(1, 99)], [(len(one.settlements), one.credit) for one in self.updates()])

    def test_jobs_of_a_broker_without_tokens_end_the_earlier_token(self) -> None:
        self.deliver(1)
        self.deliver(1, token=b"")
        self.assertEqual(b"", self.ledger.resume_token)

    def test_a_stopped_worker_is_drained_when_its_cancellation_is_confirmed(self) -> None:
        self.ledger.stopping = True
        (update,) = self.updates()
        self.assertEqual((True, False), (update.cancel_credit, self.ledger.is_drained))
        self.ledger.confirmed(pb.WorkSettled(update_id=update.update_id))
        self.assertTrue(self.ledger.is_drained)

    def test_only_a_result_that_came_too_late_is_reported(self) -> None:
        late, written, running = self.deliver(3)
        for job in late, written:
            self.ledger.finished(job, settlement(job, "done"))
        self.ledger.stream_ended()
        answer = pb.WorkSettled(update_id=self.updates()[-1].update_id)
        for job, reason in (late, "STALE_RECEIPT"), (written, "TRANSACTION_IN_PROGRESS"), (running, "STALE_RECEIPT"):
            answer.refused.add(receipt=job.receipt, problem=common_pb2.Problem(reason=f"ERROR_REASON_{reason}"))
        self.assertEqual(["the job t-0@0"], [name for name, _ in self.ledger.confirmed(answer)])
