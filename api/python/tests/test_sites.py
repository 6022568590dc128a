"""A client has the addresses of two sites."""

import json
import unittest
from pathlib import Path

import weirlog
from fake_broker import FakeBrokerTest, refuse
from support import until
from weirlog._sites import Sites, report_of


def refuse_as_demoted(call):
    refuse(call, "FAILED_PRECONDITION", "POLICY_VIOLATION", {"not_primary": "true"})


class HistoriesTest(unittest.TestCase):
    def test_follows_the_histories_that_all_libraries_follow(self):
        table = json.loads((Path(__file__).parents[2] / "conformance/sites.json").read_text())
        for name, history in table.items():
            sites = Sites(["a", "b"])
            for address, cluster, site, *expected in history:
                step = sites.meet(address, report_of([("weirlog-cluster-identity", cluster), ("weirlog-site", site)]))
                self.assertEqual(expected, [step, sites.own.cluster], (name, address, site))


class SiteChangesTest(FakeBrokerTest):
    def setUp(self):
        super().setUp()
        self.east, self.west = self.start_broker("a", "east"), self.start_broker("a", "west")
        self.east.site, self.west.site = "PRIMARY/0/east", "STANDBY/0/east"

    def connect(self, **options):
        return self.enterContext(weirlog.Client([self.east.address, self.west.address], **options))

    def test_refused_records_go_to_the_new_primary_in_their_order(self):
        producer = self.connect().producer()
        producer.send("t", "0").result()
        self.east.before["Append"] = refuse_as_demoted
        for value in "123":
            seen = self.east.calls.count("Append")
            producer.send("t", value)
            until(lambda seen=seen: self.east.calls.count("Append") > seen)
        self.west.site = "PRIMARY/1/east"
        producer.flush()
        self.assertEqual((["0"], ["1", "2", "3"]), (self.east.values, self.west.values))

    def test_an_unanswered_write_is_not_repeated_in_the_other_site(self):
        client = self.connect()

        def fail_over(call):
            self.west.site = "PRIMARY/1/east"
            self.east.before["Write"] = refuse_as_demoted
            refuse(call, "DEADLINE_EXCEEDED", "TIMED_OUT")

        self.east.before["Write"] = fail_over
        self.assertRaises(weirlog.OutcomeUnknownError, client.write, {"t": ["0"]})
        client.write({"t": ["1"]})
        self.assertEqual(["1"], self.west.values)

    def test_the_first_write_goes_to_the_primary_of_the_latest_term(self):
        self.west.site = "PRIMARY/1/east"
        self.connect().write({"t": ["0"]})
        self.assertEqual(([], ["0"]), (self.east.values, self.west.values))

    def test_a_login_that_only_the_primary_knows_is_enough(self):
        self.east.site, self.east.token = "DEMOTED/1/east", "old"
        self.west.site, self.west.token = "PRIMARY/1/east", "new"
        self.connect(token="new").write({"t": ["0"]})
        self.assertEqual(["0"], self.west.values)
        with self.assertRaises(weirlog.AccessError):
            self.connect(token="wrong").write({"t": ["1"]})

    def test_a_client_that_asks_for_a_rehearsal_writes_nowhere_else(self):
        with self.assertRaises(weirlog.UnavailableError):
            self.connect(rehearsal=True, timeout=0.5).write({"t": ["0"]})
        self.west.site = "REHEARSING/0/east"
        self.connect(rehearsal=True).write({"t": ["1"]})
        self.assertEqual(([], ["1"]), (self.east.values, self.west.values))
        self.assertGreater(self.west.rehearsal_calls, 0)
