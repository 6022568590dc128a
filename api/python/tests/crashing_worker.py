"""Prints each job of a queue. The job "poison" kills the process.

Usage: crashing_worker.py ADDRESS QUEUE

The jobs of a queue whose name ends in "-fast" take no time, so the broker leases them ahead.
"""

import os
import signal
import sys
import time

import weirlog

FAST = sys.argv[2].endswith("-fast")


def handle(job: weirlog.Job) -> None:
    if job.record.text == "poison":
        os.write(1, f"killed in attempt {job.attempt}\n".encode())
        os.kill(os.getpid(), signal.SIGKILL)
    if not FAST:
        time.sleep(0.02)  # The work takes time, so a crash interrupts other jobs.
    os.write(1, f"finished {job.record.text}\n".encode())


with weirlog.Client(sys.argv[1]) as client:
    client.work(sys.argv[2], handle, concurrency=1 if FAST else 16)
