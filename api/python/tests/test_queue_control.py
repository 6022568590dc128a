import threading

from support import DEADLINE, BrokerTest, until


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
        self.assertEqual([1, 2], [self.take().attempt for _ in range(2)])
        until(lambda: self.client.describe_queue(self.name).dead == 1)

    def test_a_slow_job_delays_a_suspect_only_briefly(self):
        self.client.create_queue(self.name, lease=3)
        self.client.put(self.name, "suspect", "slow")
        self.take()
        ran, overtaken = threading.Event(), []

        def handle(job):
            if job.record.text == "suspect":
                ran.set()
            else:
                overtaken.append(ran.wait(DEADLINE))
                self.client.stop()

        self.client.work(self.name, handle, concurrency=2)
        self.assertEqual([True], overtaken)
