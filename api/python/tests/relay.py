"""Turns the topic "numbers" into jobs, and runs them, until standard input ends.

Usage: relay.py ADDRESS CA NAME USER PASSWORD
"""

import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import weirlog

address, ca, name, user, password = sys.argv[1:]


def report(line):
    os.write(1, f"{line}\n".encode())


def relay():
    with (
        client.producer() as producer,
        client.consumer("numbers", group=name) as records,
    ):
        for count, record in enumerate(records):
            job = f"{record.text.strip()}/{count}"
            producer.send(name, job + " " * len(record.text)).result()
            report(f"sent {job}")


def work():
    client.work(name, lambda job: report(f"done {job.record.text.strip()}"))


with (
    weirlog.Client(address, bootstrap_only=True, tls=weirlog.Tls(ca), user=user, password=password) as client,
    ThreadPoolExecutor() as pool,
):
    threading.Thread(target=lambda: (os.read(0, 1), client.stop()), daemon=True).start()
    parts = [pool.submit(relay), pool.submit(work)]
    for part in parts:
        part.add_done_callback(lambda _: client.stop())
    for part in parts:
        part.result()
