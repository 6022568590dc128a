"""Prints each job of a queue. The job "poison" kills the process.

Usage: crashing_worker.py ADDRESS QUEUE
"""

import os
import signal
import sys
import time

import weirlog


def handle(job: weirlog.Job) -> None:
    if job.record.text == "poison":
        os.kill(os.getpid(), signal.SIGKILL)
    time.sleep(0.02)  # The work takes time, so a crash interrupts other jobs.
    os.write(1, f"finished {job.record.text}\n".encode())


with weirlog.Client(sys.argv[1]) as client:
    client.work(sys.argv[2], handle, concurrency=16)
