"""Which cluster a client reaches, by which route, and with which credentials."""

import itertools
import os
import shutil
import socket
import subprocess
import tempfile
import threading
import unittest
from collections import UserString
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest.mock import AsyncMock, Mock, patch

import grpc

import weirlog
from fake_broker import FakeBrokerTest
from support import DEADLINE, until
from weirlog._failure import Failure
from weirlog._login import Login


class ClusterTest(FakeBrokerTest):
    def test_an_advertised_address_of_another_cluster_gets_no_record(self) -> None:
        for own, other in ((("a", "1"), ("a", "2")), (("a", ""), ("b", "")), (("a", "1"), ("a", ""))):
            self.broker, foreign = self.start_broker(*own), self.start_broker(*other)
            self.broker.advertised = foreign.address
            client = self.client(timeout=1)
            with self.assertLogs("weirlog") as logs:
                client.producer().send("t", "a").result()
                self.assertEqual([], foreign.values)
                self.broker.stop()
                self.assertRaises(weirlog.WeirlogError, client.write, {"t": ["b"]})
            self.assertEqual((["a"], [], 1), (self.broker.values, foreign.values, len(logs.output)))

    def test_a_verified_address_that_changes_its_cluster_gets_no_more_records(self) -> None:
        leader = self.start_broker("a", "1")
        self.broker.identity, self.broker.advertised = "1", leader.address
        producer = self.client().producer()
        producer.send("t", "a").result()
        leader.identity = "2"
        producer.send("t", "b").result()
        self.assertEqual((["a"], ["b"]), (leader.values, self.broker.values))

    def test_another_cluster_that_takes_over_an_advertised_address_gets_no_token(self) -> None:
        leader = self.start_broker("a", "1")
        self.broker.identity, self.broker.advertised = "1", leader.address
        producer = self.client(token="secret").producer()
        producer.send("t", "a").result()
        leader.stop()
        leader.identity, leader.tokens_seen = "2", 0
        leader.start()
        with patch("weirlog._connection._IDLE_SECONDS_MAX", 0):
            producer.send("t", "b").result()
        self.assertEqual((["a"], ["b"], 0), (leader.values, self.broker.values, leader.tokens_seen))

    def test_another_cluster_gets_no_login_by_password(self) -> None:
        connection = Mock(token=None, check_cluster=AsyncMock(side_effect=Failure("CLUSTER_MISMATCH", "")))
        with self.assertRaises(Failure) as raised:
            self.client()._session.runtime.run(Login(None, "ann", "secret").apply(connection, DEADLINE))
        self.assertEqual("CLUSTER_MISMATCH", raised.exception.reason)
        connection.stream.assert_not_called()

    def test_a_cluster_made_anew_is_followed_unless_that_is_forbidden(self) -> None:
        self.broker.identity = "1"
        following, strict = self.client(), self.client(same_cluster=True)
        following.append("t", 0, ["a"])
        strict.append("t", 0, ["b"])
        self.broker.identity = "2"
        with self.assertLogs("weirlog"):
            following.append("t", 0, ["c"])
        for _ in range(2):
            self.assertRaisesRegex(weirlog.WeirlogError, "CLUSTER_MISMATCH", strict.append, "t", 0, ["d"])
        self.assertEqual(["a", "b", "c"], self.broker.values)

    def test_a_cluster_that_names_its_identity_late_is_the_same(self) -> None:
        producer = self.client(same_cluster=True).producer()
        producer.send("t", "a").result()
        self.broker.identity = "1"
        self.assertEqual(1, producer.send("u", "b").result().offset)

    def test_bootstrap_only_calls_no_advertised_address(self) -> None:
        leader = self.start_broker()
        self.broker.advertised = leader.address
        self.client(bootstrap_only=True).producer().send("t", "a").result()
        self.assertEqual((["a"], []), (self.broker.values, leader.calls))


class TokenTest(FakeBrokerTest):
    def test_a_token_that_is_missing_for_a_moment_fails_no_record(self) -> None:
        self.broker.token = "good"
        token = Mock(return_value="good")
        with self.client(token=token).producer() as producer:
            producer.send("t", "a").result()
            token.side_effect = itertools.chain([OSError(), SystemExit(), None, ""], itertools.repeat("good"))
            producer.send("t", "b")
        self.assertEqual(["a", "b"], self.broker.values)

    def test_a_token_may_be_a_wrapper_of_text(self) -> None:
        self.broker.token = "good"
        for token in (UserString("good"), lambda: UserString("good")):
            self.client(token=token).append("t", 0, ["a"])
        self.assertEqual(["a", "a"], self.broker.values)

    def test_a_refused_token_is_final(self) -> None:
        self.broker.token = "good"
        self.assertRaises(weirlog.AccessError, self.client(token=lambda: "bad").put, "t", "a")
        self.assertEqual(1, len(self.broker.calls))

    def test_a_worker_outlasts_a_token_function_that_fails_beyond_the_timeout(self) -> None:
        token = Mock(return_value="good")
        with ThreadPoolExecutor(1) as threads, self.client(token=token, timeout=1) as client:
            worker = threads.submit(client.work, "q", lambda _: client.stop())
            until(lambda: self.broker.resume_tokens)
            with self.assertLogs("weirlog") as logs:
                token.side_effect = OSError("no file")
                self.broker.drains = True
                until(lambda: logs.output or worker.done())
            token.side_effect = None
            self.client().put("q", "a")
            worker.result(DEADLINE)
        self.assertIn("Settle", self.broker.calls)

    def test_the_previous_token_serves_while_the_function_is_slow(self) -> None:
        token, renewed = Mock(return_value="old"), threading.Event()
        producer = self.client(token=token).producer()
        self.addCleanup(renewed.set)
        producer.send("t", "a").result()
        token.reset_mock()
        token.side_effect = lambda: renewed.wait() and "new"
        for value in "bc":
            producer.send("t", value).result(DEADLINE)
        self.broker.token = "new"
        refused = producer.send("t", "d")
        until(lambda: self.broker.calls.count("Append") == 4)
        self.assertEqual(1, token.call_count)
        renewed.set()
        self.assertEqual(3, refused.result().offset)

    def test_a_function_that_hangs_ends_a_call_at_its_deadline(self) -> None:
        end = threading.Event()
        client = self.client(token=lambda: end.wait(DEADLINE), timeout=0.2)
        self.addCleanup(end.set)
        self.assertRaisesRegex(weirlog.AccessError, "not returned", client.put, "t", "a")


def certify(folder: Path) -> tuple[weirlog.Tls, grpc.ServerCredentials]:
    """Writes a certificate that is its own authority. The server accepts no other."""
    if not shutil.which("openssl"):
        raise unittest.SkipTest("needs openssl")
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out crt -subj /CN=test"
    subprocess.run(
        [*command.split(), "-addext", "subjectAltName=IP:127.0.0.1"], cwd=folder, check=True, capture_output=True
    )
    key, certificate = (folder / "key").read_bytes(), (folder / "crt").read_bytes()
    tls = weirlog.Tls(folder / "crt", folder / "crt", folder / "key")
    return tls, grpc.ssl_server_credentials([(key, certificate)], certificate, require_client_auth=True)


class TlsTest(FakeBrokerTest):
    def test_a_reconnect_uses_renewed_files_and_outlasts_missing_ones(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        tls, credentials = certify(folder)
        self.broker = self.start_broker(credentials=credentials)
        producer = self.client(tls=tls).producer(delivery_timeout=DEADLINE)
        producer.send("t", "a").result()
        self.broker.stop()
        _, credentials = certify(folder)
        self.broker.start(credentials)
        producer.send("t", "b").result()
        self.broker.stop()
        (folder / "key").unlink()
        with self.assertLogs("weirlog") as logs:
            sent = producer.send("t", "c")
            until(lambda: logs.output)
        self.broker.start(credentials)
        self.assertEqual(2, sent.result().offset)

    def test_renewed_files_end_no_call_beside_a_failed_one(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        tls, credentials = certify(folder)
        self.broker = self.start_broker(credentials=credentials)
        client, release = self.client(tls=tls), threading.Event()
        self.addCleanup(release.set)
        self.broker.before["Append"] = lambda _: release.wait(DEADLINE)
        self.broker.before["Put"] = lambda call: (
            self.broker.before.pop("Put"),
            call.abort(grpc.StatusCode.UNAVAILABLE, "a balancer has lost one broker"),
        )
        with ThreadPoolExecutor(1) as threads:
            appended = threads.submit(client.append, "t", 0, ["a"])
            until(lambda: "Append" in self.broker.calls)
            (folder / "crt").write_text((folder / "crt").read_text() + "\n")
            client.put("q", "b")
            release.set()
            self.assertEqual(0, appended.result().offset)

    def test_a_process_without_other_calls_reconnects_after_an_outage(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        _, credentials = certify(folder)
        self.broker = self.start_broker(credentials=credentials)
        self.broker.stop()
        program = self.program(f"""
            import weirlog
            tls = weirlog.Tls("{folder}/crt", "{folder}/crt", "{folder}/key")
            with weirlog.Client(ADDRESS, tls=tls, token=lambda: print("attempt") or "t") as client:
                client.append("t", 0, ["a"])
        """)
        assert program.stdout
        for _ in range(3):
            program.stdout.readline()
        self.broker.start(credentials)
        errors = program.communicate(timeout=2 * DEADLINE)[1]
        self.assertEqual(["a"], self.broker.values, errors)


class ProxyTest(FakeBrokerTest):
    def setUp(self) -> None:
        super().setUp()
        self.socket = self.enterContext(socket.socket())
        self.socket.bind(("127.0.0.1", 0))
        self.proxy = f"127.0.0.1:{self.socket.getsockname()[1]}"
        others = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        self.enterContext(patch.dict(os.environ, others, clear=True, http_proxy=f"http://ann:secret@{self.proxy}"))

    def test_loopback_bypasses_the_proxy_of_the_environment(self) -> None:
        self.assertEqual(0, self.client().append("t", 0, ["a"]).offset)

    def test_an_error_names_the_proxy_without_its_password(self) -> None:
        with patch("weirlog._transport._is_local", return_value=False):
            with self.assertRaisesRegex(weirlog.UnavailableError, f"proxy {self.proxy} .from http_proxy") as raised:
                self.client(timeout=0.2).list_topics()
            self.assertNotIn("secret", str(raised.exception))
            self.assertEqual(0, self.client(proxy=False).append("t", 0, ["a"]).offset)

    def test_a_given_proxy_is_asked_for_the_broker(self) -> None:
        del os.environ["http_proxy"]
        self.socket.listen()
        self.socket.settimeout(DEADLINE)
        client = self.client(proxy=f"http://{self.proxy}")
        self.enterContext(patch("weirlog._producer._ANSWER_SECONDS", 0))
        client.producer(max_block=0).send("t", "a")
        with self.socket.accept()[0] as asked:
            self.assertIn(f"CONNECT {self.broker.address}", asked.recv(1000).decode())
        self.assertRaises(weirlog.ClosedError, client.close, 0)
