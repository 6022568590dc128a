"""A program that was written for version 0.5.0 of the library. It must never change."""

import logging
import os
import sys

import weirlog

ADDRESS, TOKEN = sys.argv[1], os.environ["WEIRLOG_TOKEN"]
logging.disable()


def leave_loops(client: weirlog.Client) -> None:
    for repeat in True, False:
        client.seek_group("billing", "orders", "earliest")
        with client.consumer("orders", group="billing", repeat_unfinished=repeat) as consumer:
            for _ in range(2):
                for record in consumer:
                    print("repeat", repeat, "left at", record.text)
                    break


def reset(client: weirlog.Client) -> None:
    for reset_to in "earliest", "error":
        client.seek_group("billing", "orders", "earliest")
        with client.consumer("orders", group="billing", start="latest", reset_to=reset_to) as consumer:
            consumer.poll(30)
            consumer.seek("orders", 0, 100)
            try:
                print("reset to", consumer.poll(30)[0].text)
            except weirlog.OffsetOutOfRangeError as error:
                print("refused", error.reason)


with weirlog.Client(ADDRESS, token=TOKEN) as blocking:
    blocking.create_topic("orders", partitions=1, configs={"retention.ms": "30d"})
    print("retention", blocking.describe_topic("orders").configs["retention.ms"])
    blocking.append("orders", 0, ["two books", "a lamp", "a pen"])
    leave_loops(blocking)
    reset(blocking)
    blocking.delete_group("billing")
    blocking.delete_topic("orders")
