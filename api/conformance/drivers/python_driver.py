#!/usr/bin/python3
"""A driver for the conformance kit: its commands for the library in api/python.

    python_driver.py [--aio | --wrong NAME,...]    commands on standard input, answers on standard output

--aio uses the asyncio interface.
--wrong makes a bad client of it, so that the kit can be tried: drop-headers, new-sequence, keep-revoked, commit-early,
never-commit, swallow-errors, sure-outcome, text-only.
"""

import json
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from datetime import UTC, datetime
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "python/src"))
from python_guards import Awaited, Guards, PlannedError

import weirlog

AIO = sys.argv[1:] == ["--aio"]
WRONG = set(sys.argv[2].split(",")) if sys.argv[1:2] == ["--wrong"] else set()


def to_bytes(text):
    return None if text is None else text.encode("latin-1")


def to_text(data):
    return None if data is None else data.decode("utf-8" if "text-only" in WRONG else "latin-1", "replace")


def to_time(given):
    return datetime.fromtimestamp(given["timestamp_ms"] / 1000, UTC) if "timestamp_ms" in given else None


def to_position(given):
    return given if isinstance(given, str) else to_time(given) or given["offset"]


def to_record(given):
    headers = [(key, to_bytes(value)) for key, value in given.get("headers", []) if "drop-headers" not in WRONG]
    key, value = to_bytes(given.get("key")), to_bytes(given.get("value"))
    return weirlog.NewRecord(value, key=key, headers=headers, timestamp=to_time(given))


def from_record(record):
    headers = [[key, to_text(value)] for key, value in record.headers]
    return record._asdict() | {"key": to_text(record.key), "value": to_text(record.value), "headers": headers}


class Commands(Guards):
    def __init__(self):
        self.clients, self.producers, self.consumers, self.members, self.jobs = [], {}, {}, {}, {}

    def reset(self):
        while self.clients:
            self.clients.pop().close()
        self.__init__()
        return {"features": [] if WRONG else ["queues", "queue-controls", "guards", "tokens"]}

    def connect(self, addresses, direct=False, token=None):
        """Producers go to leaders by themselves, so `direct` changes nothing."""
        client = (weirlog.aio if AIO else weirlog).Client(addresses, token=token)
        self.client = Awaited(client) if AIO else client
        self.producers = {}
        self.clients.append(self.client)

    def create_topic(self, topic, partitions):
        self.client.create_topic(topic, partitions)

    def _producer(self, timeout_ms=30_000):
        if timeout_ms not in self.producers:
            self.producers[timeout_ms] = self.client.producer(delivery_timeout=timeout_ms / 1000)
        return self.producers[timeout_ms]

    def produce(self, topic, records, partition=None, timeout_ms=30_000, sequence=None, expected_offset=None):
        records = list(map(to_record, records))
        if sequence or expected_offset is not None:
            sequence = sequence and (sequence["client_id"], sequence["base"])
            first = self.client.append(topic, partition, records, sequence=sequence, expected_offset=expected_offset)
            places = [{"partition": partition, "offset": first.offset + index} for index in range(first.count)]
            return {"records": places, "repeated": first.repeated}
        sent = [self._producer(timeout_ms).send(topic, partition=partition, **asdict(record)) for record in records]
        self._producer(timeout_ms).flush()
        written = [delivery.result() for delivery in sent]
        if "new-sequence" in WRONG and written[0].repeated:
            self.client.append(topic, written[0].partition, records)
        return {"records": list(map(asdict, written))}

    def produce_each(self, topic, records, partition):
        producer = self._producer()

        def send(record):
            return producer.send(topic, partition=partition, **asdict(to_record(record))).result()

        with ThreadPoolExecutor(len(records)) as threads:
            list(threads.map(send, records))

    def fetch(self, topic, partition, offset, max_records, wait_ms):
        records, next_offset = self.client.fetch(topic, partition, offset, wait=wait_ms / 1000)
        if len(records) > max_records:
            next_offset = records[max_records].offset
        return {"records": list(map(from_record, records[:max_records])), "next_offset": next_offset}

    def list_offset(self, topic, partition, at):
        return {"offset": self.client.find_offset(topic, partition, to_position(at))}

    def consume_open(self, consumer, topic, group=None, instance=None, **how):
        self.consumers[consumer] = self.client.consumer(
            topic, group=group, instance_id=instance, start=to_position(how["from"]), auto_commit=False
        )
        if group:
            self.members[consumer] = []

    def consume_next(self, consumer, max_records, wait_ms):
        reader = self.consumers[consumer]
        answer = {"records": list(map(from_record, reader.poll(wait_ms / 1000, max_records=max_records)))}
        if consumer in self.members:
            before, now = self.members[consumer], reader.assignment
            self.members[consumer] = now
            answer["assigned"] = [one.partition for one in now if one not in before]
            if "keep-revoked" not in WRONG:
                answer["revoked"] = list({one.partition for one in before} - {one.partition for one in now})
            if "commit-early" in WRONG:
                reader.commit()
        return answer

    def commit(self, consumer):
        if not WRONG & {"never-commit", "commit-early"}:
            self.consumers[consumer].commit()

    def seek(self, consumer, topic, partition, to):
        self.consumers[consumer].seek(topic, partition, to_position(to))

    def close(self, consumer):
        self.consumers.pop(consumer).close()

    def create_queue(self, queue, topic, lease_ms, max_attempts):
        self.client.create_queue(queue, topics=[topic], lease=lease_ms / 1000, max_attempts=max_attempts, dead_topic="")

    def pause_queue(self, queue):
        self.client.pause_queue(queue)

    def resume_queue(self, queue):
        self.client.resume_queue(queue)

    def drop_job(self, name):
        (job,) = self.jobs[name]
        return {"dropped": self.client.drop_job(job.queue, job.record.topic, job.record.partition, job.record.offset)}

    def put(self, topic, records, delay_ms):
        self.client.put(topic, *map(to_record, records), delay=delay_ms / 1000)

    def take(self, queue, max_jobs, wait_ms, name):
        self.jobs[name] = self.client.take(queue, max_jobs=max_jobs, wait=wait_ms / 1000)
        return {"jobs": [from_record(job.record) | {"attempt": job.attempt} for job in self.jobs[name]]}

    def settle(self, name, outcome):
        for job in self.jobs[name]:
            self.client.settle(job, outcome)


def main():
    commands = Commands()
    threading.Thread(target=Awaited.loop.run_forever, daemon=True).start()
    for line in sys.stdin:
        command = json.loads(line)
        number, run = command.pop("id"), getattr(commands, command.pop("do"), None)
        try:
            answer = (run(**command) or {}) if run else {"unsupported": "there is no such command"}
        except weirlog.WeirlogError as error:
            outcome = "NOT_APPENDED" if "sure-outcome" in WRONG else error.outcome
            answer = {"error": {"reason": error.reason, "message": error.message, "outcome": outcome}}
            if "swallow-errors" in WRONG:
                answer = {"records": []}
        except (TypeError, ValueError, RuntimeError, PlannedError) as error:
            reason = "PLANNED" if isinstance(error, PlannedError) else "INVALID_REQUEST"
            answer = {"error": {"reason": reason, "message": str(error)}}
        print(json.dumps({"id": number, **answer}), flush=True)


if __name__ == "__main__":
    main()
