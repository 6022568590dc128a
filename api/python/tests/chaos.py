"""A producer and a group's member for the chaos suite, whose LibraryProcess describes the input and output.

Usage: LOAD_PASSWORD=... chaos.py ADDRESSES CA USER TOPIC GROUP
"""

import os
import sys
import threading
import time
import traceback

import weirlog

printing = threading.Lock()


def say(line):
    with printing:
        print(f"{line}\n", end="", flush=True)


def crash(failure):
    traceback.print_exception(failure.exc_value)
    os._exit(1)


def read(client, topic, group):
    def assigned(partitions):
        for assignment in partitions:
            say(f"assigned {assignment.partition}")

    while True:
        try:
            with client.consumer(topic, group=group, on_assigned=assigned) as consumer:
                for record in consumer:
                    say(f"record {record.partition} {record.offset} {record.text}")
        except weirlog.WeirlogError as error:
            say(repr(error))
        time.sleep(0.5)


def report(number, delivery):
    try:
        say(f"ack {number} {delivery.result().offset}")
    except weirlog.WeirlogError as error:
        say(f"fail {number} {error.outcome} {error!r}")


def main(addresses, ca, user, topic, group):
    threading.excepthook = crash
    client = weirlog.Client(addresses, tls=weirlog.Tls(ca), user=user, password=os.environ["LOAD_PASSWORD"])
    producer = client.producer(delivery_timeout=15)
    threading.Thread(target=read, args=(client, topic, group), daemon=True).start()
    say("ready")
    for line in sys.stdin:
        number, partition, value = line.split()
        try:
            delivery = producer.send(topic, value, partition=int(partition))
            threading.Thread(target=report, args=(number, delivery), daemon=True).start()
        except weirlog.WeirlogError as error:
            say(f"fail {number} {error.outcome} {error!r}")
    os._exit(0)


if __name__ == "__main__":
    main(*sys.argv[1:])
