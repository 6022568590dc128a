"""The parts that need no broker."""

import asyncio
import itertools
import json
import pickle
import random
import time
import types
import unittest
from datetime import UTC, datetime
from pathlib import Path

import weirlog
from weirlog._base import parse_addresses
from weirlog._failure import Failure, of_problem
from weirlog._lane import Lane
from weirlog._login import Scram
from weirlog._proto import common_pb2, producer_pb2
from weirlog._records import encode, key_hash
from weirlog._serialize import entry, field


class ValuesTest(unittest.TestCase):
    def test_keys_hash_as_in_java(self):
        known = {b"": 275646681, b"21": -973932308, b"abc": 479470107, b"a-little-bit-long-string": -985981536}
        for key, expected in known.items():
            self.assertEqual(expected & 0x7FFFFFFF, key_hash(key))

    def test_records_are_serialized_as_protobuf_does(self):
        data = [None, "é", *map(bytes, (0, 125, 126, 127, 128, 16_380, 16_384))]
        records = list(itertools.product(data, [None, *data[2:]], [(), {"h": None}]))
        request = producer_pb2.ProduceAppend()
        serialized = field(request.RECORDS_FIELD_NUMBER, [entry(*record) for record in records])
        request.records.records.extend(encode(*record) for record in records)
        self.assertEqual(request.SerializeToString(), b"".join(serialized))

    def test_scram_gives_the_example_of_rfc_7677_and_refuses_weak_challenges(self):
        scram = Scram("user", "pencil", "rOprNGfwEbeRWgbNEkqO")
        challenge = b"r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096"
        proof, answer = scram.last(challenge)
        self.assertTrue(proof.endswith(b",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ="))
        self.assertEqual(b"v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=", answer)
        for bad in (b"", challenge.replace(b"4096", b"1"), challenge.replace(b"rOpr", b"else")):
            self.assertRaises(Failure, scram.last, bad)

    def test_a_reason_of_a_newer_broker_is_an_error_that_can_be_pickled(self):
        problem = common_pb2.Problem(reason=9999, message="new", metadata={"a": "b"}, retry_delay={"seconds": 1})
        error = pickle.loads(pickle.dumps(of_problem(problem).error()))
        self.assertIsInstance(error, weirlog.UnavailableError)
        self.assertEqual(("REASON_9999", "new", {"a": "b"}), (error.reason, error.message, error.metadata))

    def test_the_backoff_grows_slowly_during_a_change_of_leaders(self):
        self.assertLess(Failure("NOT_LEADER", "").backoff(7), 0.1)
        self.assertGreater(Failure("OVERLOADED", "").backoff(7), 0.7)
        self.assertAlmostEqual(1, Failure("NO_LEADER", "").backoff(10_000), delta=0.21)
        self.assertEqual(5, Failure("NO_LEADER", "", retry_delay=5).backoff(1))

    def test_addresses_are_those_that_all_libraries_take(self):
        table = json.loads((Path(__file__).parents[2] / "conformance/addresses.json").read_text())
        for text, addresses in table["accepted"].items():
            self.assertEqual(addresses, parse_addresses(text))
            self.assertEqual([*addresses, "z:9"], parse_addresses([text, "z:9"]))
        for address in ([], *table["refused"]):
            self.assertRaisesRegex(ValueError, "host:port", weirlog.Client, address)

    def test_a_timestamp_is_a_datetime_or_milliseconds(self):
        for timestamp in (datetime(2023, 11, 14, 22, 13, 20, 123_000, UTC), 1_700_000_000_123):
            self.assertEqual(1_700_000_000_123, encode("v", time=timestamp).timestamp.ToMilliseconds())
        for timestamp in (1_700_000_000.5, "2023-11-14", True):
            self.assertRaisesRegex(TypeError, "milliseconds", encode, "v", time=timestamp)
        for timestamp in (-1, 1_700_000_000_123_000_000):
            self.assertRaisesRegex(ValueError, str(timestamp), encode, "v", time=timestamp)

    def test_bad_options_are_refused_before_any_connection(self):
        self.assertRaisesRegex(ValueError, "password", weirlog.Client, user="ann")
        self.assertRaisesRegex(weirlog.TlsError, "PEM", weirlog.Client, tls=weirlog.Tls(__file__))
        self.assertRaisesRegex(ValueError, "compression", weirlog.Client().producer, compression="zip")
        self.assertRaisesRegex(TypeError, "serialize", encode, {"a": 1})


class FaultyLeader:
    """Stands for the cluster and the senders. It numbers records as a leader does, and fails at random."""

    follower = types.SimpleNamespace(site=0)

    def __init__(self, chance):
        self.chance, self.log, self.next_sequence = chance, [], {}

    async def retry(self, attempt, **_):
        try:
            return await attempt(self, 1)
        except Failure as failure:
            raise failure.error(maybe_stored=failure.uncertain) from None

    async def append(self, _to, append, _timeout):
        request = producer_pb2.ProduceAppend.FromString(b"".join(append.parts))
        values, writer = [record.value for record in request.records.records], request.producer
        fault = self.chance.choice(["forget", "refuse", "lose request", "lose answer", *[None] * 8])
        if fault == "forget":
            self.next_sequence.clear()
        if fault in ("refuse", "lose request"):
            raise Failure("TIMED_OUT", fault, uncertain=fault != "refuse")
        if b"bad" in values:
            raise Failure("INVALID_RECORD", "bad")
        expected = self.next_sequence.get(writer.client_id, 0)
        if writer.base_sequence > expected:
            raise Failure("UNKNOWN_PRODUCER", "forgotten")
        if writer.base_sequence == expected:  # An older sequence is taken for a repetition.
            self.next_sequence[writer.client_id] = expected + len(values)
            self.log += values
        if fault == "lose answer":
            raise Failure("TIMED_OUT", fault, uncertain=True)
        return producer_pb2.AppendResult(appended={"base_offset": len(self.log) - len(values)})


class LaneTest(unittest.TestCase):
    def test_every_result_is_true_of_the_log(self):
        asyncio.run(self.play(random.Random(1)))

    async def play(self, chance):
        leader, lane = FaultyLeader(chance), Lane(producer_pb2.ProduceAppend(), "", 1000, 0)
        for batch in range(300):
            values = [b"bad" if chance.random() < 0.1 else b"%03d-%d" % (batch, index) for index in range(5)]
            for count, result in await lane.deliver(leader, leader, list(map(entry, values)), time.monotonic() + 60):
                run, values = values[:count], values[count:]
                if isinstance(result, weirlog.Written):
                    self.assertEqual(run, leader.log[result.offset : result.offset + count])
                elif result.reason != "TIMED_OUT":
                    self.assertEqual([b"bad"], run)
                elif result.outcome == "NOT_APPENDED":
                    self.assertTrue(set(run).isdisjoint(leader.log))
            self.assertEqual([], values)
        self.assertEqual(sorted(set(leader.log)), leader.log)
