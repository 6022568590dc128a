import threading

import weirlog
from fake_broker import FakeBrokerTest, refuse
from support import DEADLINE, BrokerTest, until


class NewQueueTest(FakeBrokerTest):
    def test_a_broker_that_creates_no_topics_gets_no_queue_without_its_dead_topic(self):
        self.broker.before["CreateQueue"] = lambda call: refuse(call, "NOT_FOUND", "UNKNOWN_TOPIC")
        self.assertRaises(weirlog.NotFoundError, self.client().create_queue, "mail")
        self.assertEqual(["CreateQueue"], [method for method in self.broker.calls if method.startswith("Create")])


class QueueControlTest(BrokerTest):
    def take(self):
        (job,) = self.client.take(self.name)
        return job

    def test_jobs_are_retried_dropped_and_accounted_for(self):
        client, name = self.client, self.name
        client.create_queue(name)
        client.put(name, "a", "b", "c")
        for _ in range(3):
            client.settle(self.take(), "retry", seconds=3600)
        client.pause_queue(name)
        self.assertRaises(TypeError, client.drop_job, name, name, 0, None)
        self.assertEqual([True, False], [client.drop_job(name, name, 0, 0) for _ in range(2)])
        self.assertEqual([True, False], [client.retry_job(name, name, 0, 1) for _ in range(2)])
        self.assertEqual(1, client.retry_all_jobs(name))
        self.assertEqual([], client.take(name, wait=0.1))
        until(lambda: client.describe_queue(name).put == 3)
        queue = client.describe_queue(name)
        self.assertEqual((True, 2, {"operator": 1}), (queue.paused, queue.ready, queue.gone_by))
        client.resume_queue(name)
        self.assertEqual("b", self.take().record.text)

    def test_a_kicked_job_comes_from_the_dead_topic_and_a_redriven_one_from_its_own(self):
        self.client.create_queue(self.name)
        self.client.put(self.name, "a")
        job = self.take()
        for redrive, topic in (True, self.name), (False, f"{self.name}.dead"):
            self.client.settle(job, "bury")
            until(lambda: self.client.describe_queue(self.name).dead_letters == 1)
            self.assertEqual(1, self.client.kick_queue(self.name, redrive=redrive))
            job = self.take()
            self.assertEqual(topic, job.record.topic)

    def test_a_queue_without_a_dead_topic_says_so_and_counts_a_crashed_job(self):
        with self.assertLogs("weirlog", "INFO"):
            self.client.create_queue(self.name, dead_topic="", lease=0.5, max_crashes=2)
        self.client.put(self.name, "a")
        self.assertEqual([(1, False), (2, True)], [(job.attempt, job.suspect) for job in (self.take(), self.take())])
        until(lambda: self.client.describe_queue(self.name).dead == 1)

    def test_a_suspect_waits_for_a_slow_job_without_stopping_the_others(self):
        client, name = self.client, self.name
        client.create_queue(name, lease=6)
        client.put(name, "suspect", "slow")
        lost = self.take()
        later_ran, finished = threading.Event(), []

        def handle(job):
            if job.record.text == "slow":
                client.pause_queue(name)
                client.settle(lost, "extend", seconds=0.001)
                until(lambda: client.describe_queue(name).leased == 1)
                client.resume_queue(name)
                client.put(name, "later")
                later_ran.wait(DEADLINE)
            finished.append((job.record.text, job.attempt))
            if job.record.text == "later":
                later_ran.set()
            if len(finished) == 3:
                client.stop()

        client.work(name, handle, concurrency=3)
        self.assertEqual([("later", 1), ("slow", 1), ("suspect", 2)], finished)

    def test_suspects_and_other_jobs_take_turns(self):
        client, name = self.client, self.name
        client.create_queue(name)
        client.put(name, "s1", "s2", "other")
        for lost in self.take(), self.take():
            client.settle(lost, "extend", seconds=0.001)
        until(lambda: client.describe_queue(name).leased == 0)
        finished = []

        def handle(job):
            finished.append(job.record.text)
            if len(finished) == 3:
                client.stop()

        client.work(name, handle, concurrency=3)
        self.assertEqual(["s1", "other", "s2"], finished)
