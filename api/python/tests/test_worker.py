import asyncio
import functools
import threading
import types
import warnings
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from unittest.mock import patch

import weirlog
from fake_broker import FakeBrokerTest, refuse
from support import ADDRESS, DEADLINE, BrokerTest, texts, until
from weirlog._proto import queue_pb2 as pb


def generator(_job):
    yield


async def async_generator(_job):
    yield


async def coroutine(_job):
    pass


def work_blocking(queue, handler):
    with ThreadPoolExecutor(1) as threads, weirlog.Client(ADDRESS) as client:
        threads.submit(client.work, queue, handler).result(DEADLINE)


def work_async(queue, handler):
    async def main():
        async with weirlog.aio.Client(ADDRESS) as client, asyncio.timeout(DEADLINE):
            await client.work(queue, handler)

    asyncio.run(main())


class WorkerTest(BrokerTest):
    def test_the_handlers_exception_decides_what_becomes_of_a_job(self):
        self.client.create_queue(self.name, max_attempts=2, backoff=0.01)
        self.client.put(self.name, "good", "fails", "buried", "later")
        raised = {"fails": KeyError("\ud800"), "buried": weirlog.Bury("no"), "later": weirlog.Retry(delay=3600)}
        seen = []

        def handle(job):
            seen.append((job.record.text, job.attempt))
            if job.record.text in raised:
                raise raised[job.record.text]

        with ThreadPoolExecutor(1) as threads, self.client, self.assertLogs("weirlog", "ERROR"):
            worker = threads.submit(self.client.work, self.name, handle, concurrency=4)
            dead = self.client.consumer(f"{self.name}.dead", read_committed=True)
            self.assertCountEqual(["buried", "fails"], texts(dead, 2))
        worker.result()
        self.assertCountEqual([("good", 1), ("fails", 1), ("fails", 2), ("buried", 1), ("later", 1)], seen)

    def test_a_running_job_keeps_its_lease_and_may_write_while_the_client_stops(self):
        self.client.create_queue(self.name, lease=4, backoff=0.01)
        self.client.put(self.name, "slow")
        target, taken = self.topic(), []

        def handle(job):
            self.client.stop()
            taken.extend(self.client.take(self.name, wait=5))
            self.client.write({target: ["result"]}, done=[job])

        self.client.work(self.name, handle)
        self.assertEqual(([], ["result"]), (taken, self.stored(target)))

    def test_a_missing_queue_and_a_handler_that_cannot_run_are_refused(self):
        for work, bodies in (work_blocking, [coroutine]), (work_async, []):
            self.assertRaises(weirlog.NotFoundError, work, self.name, print)
            self.assertRaisesRegex(TypeError, "function", work, self.name, None)
            for body in generator, async_generator, *bodies:
                instance = type("Handler", (), {"__call__": body})()
                for handler in body, instance, instance.__call__, functools.partial(body), functools.partial(instance):
                    cause = "aio" if body is coroutine else "generator"
                    self.assertRaisesRegex(TypeError, cause, work, self.name, handler)
        awaitable = types.coroutine(lambda _: (yield))
        self.assertRaises(weirlog.NotFoundError, work_async, self.name, awaitable)

    def test_a_handler_that_returns_its_work_instead_of_doing_it_ends_the_worker(self):
        async def forgets_await(job):
            return coroutine(job)

        self.enterContext(warnings.catch_warnings(action="ignore", category=RuntimeWarning))
        self.client.create_queue(self.name, max_attempts=100, backoff=0.001)
        self.client.put(self.name, "a")
        for body in generator, async_generator, coroutine:
            self.assertRaises(TypeError, work_blocking, self.name, lambda job, body=body: body(job))
        for body in generator, async_generator, forgets_await:
            self.assertRaises(TypeError, work_async, self.name, lambda job, body=body: body(job))
        self.assertEqual([7], [job.attempt for job in self.client.take(self.name)])

    def test_a_handler_that_is_wrong_for_one_job_fails_only_that_job(self):
        self.client.create_queue(self.name, max_attempts=1)
        self.client.put(self.name, "good", "wrong", "last")
        bodies = {"good": id, "wrong": generator, "last": lambda _: self.client.stop()}
        self.client.work(self.name, lambda job: bodies[job.record.text](job))
        self.assertEqual(2, self.client.describe_queue(self.name).done)

    def test_an_invalid_delay_is_an_ordinary_failure(self):
        delays = [-1, "1", timedelta(seconds=1), float("nan"), 8 * 86400]
        self.client.create_queue(self.name, max_attempts=100, backoff=0.001, max_crashes=2, lease=2)
        self.client.put(self.name, "a")

        def handle(job):
            if job.attempt <= len(delays):
                raise weirlog.Retry(delay=delays[job.attempt - 1])
            if job.attempt == len(delays) + 1:
                changed = weirlog.Retry()
                changed.delay = -1
                raise changed

        with self.assertLogs("weirlog", "ERROR") as logs, ThreadPoolExecutor(1) as threads, self.client:
            threads.submit(self.client.work, self.name, handle)
            until(lambda: (queue := self.client.describe_queue(self.name)).done or queue.dead)
            self.assertEqual(1, self.client.describe_queue(self.name).done)
        self.assertEqual([True] * 6, ["delay must be" in str(record.exc_info[1]) for record in logs.records])
        self.assertRaisesRegex(
            TypeError, "seconds, not '1'", self.enterContext(weirlog.Client(ADDRESS)).put, "q", "a", delay="1"
        )

    def test_a_handler_that_keeps_the_interpreters_lock_keeps_its_job(self):
        self.client.create_queue(self.name, lease=2)
        self.client.put(self.name, "a")
        program = self.program(f"""
            import ctypes
            def handle(job):
                print("began")
                ctypes.PyDLL(None).getchar()
                client.stop()
            client.work("{self.name}", handle)
        """)
        program.stdout.readline()
        self.assertEqual([], self.client.take(self.name, wait=5))
        program.communicate("\n", DEADLINE)
        self.assertEqual(1, self.client.describe_queue(self.name).done)

    def test_a_worker_runs_more_jobs_at_once_than_a_stream_holds(self):
        concurrency, total = 10_002, 10_010
        self.client.create_queue(self.name)
        self.client.put(self.name, *["a"] * total)
        begun, end = [], asyncio.Event()

        async def handle(job):
            begun.append(job.attempt)
            await end.wait()

        async def main():
            async with weirlog.aio.Client(ADDRESS) as client:
                worker = asyncio.create_task(client.work(self.name, handle, concurrency=concurrency))
                try:
                    await asyncio.to_thread(until, lambda: len(begun) >= concurrency)
                    self.assertEqual(concurrency, (await client.describe_queue(self.name)).leased)
                finally:
                    end.set()
                await asyncio.to_thread(until, lambda: len(begun) >= total)
                client.stop()
                await worker

        asyncio.run(main(), debug=False)
        self.assertEqual(([1] * total, total), (begun, self.client.describe_queue(self.name).done))

    def test_a_suspect_waits_for_the_jobs_of_a_full_stream(self):
        client, name = self.client, self.name
        client.create_queue(name)
        client.put(name, "suspect")
        (lost,) = client.take(name)
        client.put(name, "slow", "slow")
        both, end, finished = threading.Barrier(3), threading.Event(), []

        def handle(job):
            if job.record.text == "slow":
                both.wait(DEADLINE)
                end.wait(DEADLINE)
            finished.append(job.record.text)

        self.enterContext(patch("weirlog._worker._JOBS_PER_STREAM_MAX", 2))
        self.enterContext(patch("weirlog._worker._PATIENCE_SECONDS_MIN", 0.01))
        with ThreadPoolExecutor(1) as threads, client:
            worker = threads.submit(client.work, name, handle, concurrency=5)
            both.wait(DEADLINE)
            client.settle(lost, "extend", seconds=0.001)
            # The suspect arrives, is released, and arrives again.
            until(lambda: client.metrics().records_received >= 5)
            end.set()
            until(lambda: client.describe_queue(name).done == 3)
        worker.result()
        self.assertEqual(["slow", "slow", "suspect"], finished)

    def test_jobs_that_were_leased_ahead_go_back_when_a_fast_handler_hangs(self):
        client, name = self.client, self.name
        client.create_queue(name, lease=3600)
        client.put(name, *["a"] * 2000)
        hung, end = [], threading.Event()

        def handle(job):
            # The worker has received a job after this one.
            if not hung and job.record.offset > 500 and client.metrics().records_received > job.record.offset + 1:
                hung.append(job.record.offset)
                end.wait(DEADLINE)

        with ThreadPoolExecutor(1) as threads, client:
            worker = threads.submit(client.work, name, handle)
            until(lambda: hung and (queue := client.describe_queue(name)).leased == 1 and queue.done == hung[0])
            end.set()
            until(lambda: client.describe_queue(name).done == 2000)
        worker.result()

    def test_no_job_begins_after_a_handler_has_stopped_the_client(self):
        for module in weirlog, weirlog.aio:
            name, begun = f"{self.name}-{module.__name__}", []
            self.client.create_queue(name)
            self.client.put(name, *["a"] * 1000)
            client = module.Client(ADDRESS)

            def handle(job, client=client, begun=begun):
                begun.append(job.record.offset)
                if len(begun) == 500:
                    client.stop()

            async def work(client=client, name=name, handle=handle):
                async with client:
                    await client.work(name, handle)

            if module is weirlog:
                with client:
                    client.work(name, handle)
            else:
                asyncio.run(work())
            queue = self.client.describe_queue(name)
            self.assertEqual((list(range(500)), 500, 0), (begun, queue.done, queue.leased))

    def test_a_worker_whose_queue_is_deleted_fails(self):
        self.client.create_queue(self.name)
        self.client.put(self.name, "a")
        self.assertRaises(
            weirlog.NotFoundError, work_blocking, self.name, lambda _: self.client.delete_queue(self.name)
        )

    def test_a_worker_outlives_the_main_thread(self):
        self.client.create_queue(self.name)
        self.client.put(self.name, "a", "b")
        program = self.program(f"""
            import threading
            began, jobs = threading.Event(), []
            def handle(job):
                began.set()
                threading.main_thread().join()
                print(job.attempt)
                jobs.append(job)
                if len(jobs) == 2:
                    client.stop()
            threading.Thread(target=client.work, args=("{self.name}", handle)).start()
            began.wait()
        """)
        self.assertEqual(["1", "1"], program.communicate(timeout=DEADLINE)[0].split())

    def test_a_worker_that_cannot_start_its_handler_releases_the_job_and_stops(self):
        self.client.create_queue(self.name)
        self.client.put(self.name, "a")
        with patch("weirlog._handoff.HandlerThreads.start", side_effect=RuntimeError("no thread")):
            self.assertRaisesRegex(RuntimeError, "no thread", self.client.work, self.name, print)
        self.assertEqual([1], [job.attempt for job in self.client.take(self.name)])

    def test_a_close_abandons_a_handler_that_hangs(self):
        self.client.create_queue(self.name)
        self.client.put(self.name, "a")
        began, end = threading.Event(), threading.Event()
        threads = self.enterContext(ThreadPoolExecutor(1))
        self.addCleanup(end.set)
        with self.client:
            worker = threads.submit(self.client.work, self.name, lambda _: (began.set(), end.wait()))
            self.assertTrue(began.wait(DEADLINE))
            self.client._session.cluster.timeout = 0.01
        self.assertRaisesRegex(weirlog.UnavailableError, "leases", worker.result, DEADLINE)


class WorkStreamTest(FakeBrokerTest):
    def setUp(self):
        super().setUp()
        self.threads = self.enterContext(ThreadPoolExecutor(1))

    def settled(self):
        return [(one.receipt, one.outcome) for one in self.broker.settlements]

    def test_the_next_stream_takes_over_a_running_job(self):
        client, began, end = self.client(), threading.Event(), threading.Event()
        self.addCleanup(end.set)
        client.put("q", "a")
        worker = self.threads.submit(client.work, "q", lambda _: (began.set(), end.wait()))
        self.assertTrue(began.wait(DEADLINE))
        self.broker.drains = True
        until(self.settled)
        client.stop()
        end.set()
        worker.result(DEADLINE)
        self.assertEqual([b"", b"a"], self.broker.resume_tokens)
        self.assertEqual([(b"a", pb.JOB_OUTCOME_EXTEND), (b"a", pb.JOB_OUTCOME_DONE)], self.settled())

    def test_a_handler_that_outlasts_its_hold_is_reported(self):
        client, end = self.client(), threading.Event()
        self.addCleanup(end.set)
        client.put("q", "a")
        with patch("weirlog._worker._HOLD_SECONDS", 0.01), self.assertLogs("weirlog", "WARNING") as logs:
            worker = self.threads.submit(client.work, "q", lambda _: end.wait())
            until(lambda: logs.output)
        self.assertIn("its handler still occupies the worker", logs.output[0])
        client.stop()
        end.set()
        worker.result(DEADLINE)

    def test_a_stopped_worker_repeats_a_result_that_was_not_confirmed(self):
        def fail_once(call):
            del self.broker.before["Settle"]
            refuse(call, "UNAVAILABLE", "NOT_COORDINATOR")

        client = self.client()
        self.broker.before["Settle"] = fail_once
        client.put("q", "a")
        client.work("q", lambda _: client.stop())
        self.assertEqual([(b"a", pb.JOB_OUTCOME_DONE)] * 2, self.settled())

    def test_a_stopped_worker_gives_up_a_result_after_the_timeout(self):
        client = self.client(timeout=1)
        self.broker.hold("Settle")
        client.put("q", "a")
        with self.assertLogs("weirlog") as logs, client:
            client.work("q", lambda _: client.stop())
        self.assertIn("1 jobs did not end", logs.output[0])
