"""The Python clients of bench/failover. Program.java describes the arguments and the output."""

import secrets
import sys
import threading
import time
from collections.abc import Callable
from functools import partial
from itertools import cycle
from pathlib import Path

import weirlog

ADDRESSES, TOPIC, ROLE, FOLDER = sys.argv[1:5]
KEYS = ("f", "a", "b")
PADDING = secrets.token_urlsafe(3000)
TOKEN = Path(FOLDER, "admin-token").read_text().strip()
CLIENT = weirlog.Client(ADDRESSES, tls=weirlog.Tls(ca=Path(FOLDER, "ca.crt")), token=TOKEN)
hurry_until = 0.0


def say(line: str) -> None:
    sys.stdout.write(line.replace("\n", " ") + "\n")
    sys.stdout.flush()


def received(kind: str, value: str | None) -> None:
    say(f"{kind} - {str(value).split()[0]}")


def now() -> str:
    return str(time.time_ns() // 1_000_000)


def rest(ticks: int) -> None:
    for _ in range(ticks):
        time.sleep(0.083)
        if time.monotonic() < hurry_until:
            return


def acknowledged(key: str, sent: str, delivery: weirlog.Delivery) -> None:
    try:
        delivery.result()
        say(f"writer {key} {sent}")
    except weirlog.WeirlogError as error:
        say(f"error {error}")


def write() -> None:
    producer = CLIENT.producer()
    for key in cycle(KEYS):
        sent = now()
        producer.send(TOPIC, f"{sent} {PADDING}", key=key).add_done_callback(partial(acknowledged, key, sent))
        rest(6)


def transact() -> None:
    failing_since = None
    while True:
        sent = failing_since or now()
        try:
            CLIENT.write({f"{TOPIC}-transactions": [weirlog.NewRecord(sent, key=key) for key in KEYS]})
            say(f"transaction - {sent}")
            failing_since = None
        except weirlog.WeirlogError as error:
            say(f"error {error}")
            failing_since = sent
        rest(18)


def read() -> None:
    for record in CLIENT.consumer(TOPIC):
        received("reader", record.text)


def work() -> None:
    CLIENT.work(TOPIC, lambda job: received("worker", job.record.text))


def be_member() -> None:
    with CLIENT.consumer(TOPIC, group=f"{TOPIC}-group") as consumer:
        for record in consumer:
            received("group", record.text)


def start(loop: Callable[[], None]) -> threading.Thread:
    """Runs a loop, and begins it again after a failure."""

    def run() -> None:
        while not CLIENT.stopping:
            try:
                loop()
            except weirlog.WeirlogError as error:
                say(f"error {error}")
                time.sleep(0.1)

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread


def main() -> None:
    global hurry_until
    CLIENT.describe_topic(TOPIC)
    say("ready")
    if ROLE == "all":
        for loop in (write, transact, read, work):
            start(loop)
    else:
        sys.stdin.readline()
    member = start(be_member)
    while sys.stdin.readline():
        hurry_until = time.monotonic() + 1
    CLIENT.stop()
    member.join()
    CLIENT.close(1)


main()
