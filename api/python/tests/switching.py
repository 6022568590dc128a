"""Uses a pair of sites in every way until standard input ends. SwitchingProgram.java describes the reports.

Usage: switching.py ADDRESSES NAME production|rehearsal [CA PASSWORD]
"""

import itertools
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import weirlog

PAUSE_SECONDS = 1
addresses, name, purpose, *login = sys.argv[1:]
options = {"timeout": 120, "rehearsal": purpose == "rehearsal"}
if login:
    options |= {"tls": weirlog.Tls(login[0]), "user": name, "password": login[1]}


def report(line):
    os.write(1, f"{line}\n".encode())


def numbers():
    for number in itertools.takewhile(lambda _: not client.stopping, itertools.count()):
        yield str(number)
        time.sleep(PAUSE_SECONDS)


def attempt(kind, number, write):
    try:
        write()
        report(f"{kind} {number}")
    except weirlog.WeirlogError as error:
        report(f"failed {kind} {number} {error.outcome} {error}")


def send():
    producer = client.producer()
    for number in numbers():
        producer.send(f"{name}-records", number).add_done_callback(
            lambda sent, number=number: attempt("sent", number, sent.result)
        )


def transfer():
    for number in numbers():
        records = {f"{name}-debits": [number], f"{name}-credits": [number]}
        attempt("transferred", number, lambda records=records: client.write(records))


def put():
    for number in numbers():
        attempt("put", number, lambda number=number: client.put(name, number))


def read(kind, group):
    with client.consumer(f"{name}-records", group=group) as records:
        for record in records:
            report(f"{kind} {record.text}")


def copy():
    with client.consumer(f"{name}-records", group=f"{name}-copier", auto_commit=False) as consumer:
        while records := consumer.poll():
            try:
                client.write({f"{name}-copies": [record.text for record in records]}, commit=consumer)
                report(f"copied {records[-1].text}")
            except (weirlog.PartitionLostError, weirlog.OutcomeUnknownError):
                pass  # The consumer has gone back to its group's offsets.


def work():
    client.work(name, lambda job: report(f"done {job.record.text}"))


with weirlog.Client(addresses, **options) as client, ThreadPoolExecutor(7) as pool:
    threading.Thread(target=lambda: (os.read(0, 1), client.stop()), daemon=True).start()
    parts = [pool.submit(part) for part in (send, transfer, put, copy, work)]
    parts += [pool.submit(read, "read", f"{name}-reader"), pool.submit(read, "followed", None)]
    for part in parts:
        part.add_done_callback(lambda _: client.stop())
    for part in parts:
        part.result()
