import os
import unittest

import weirlog
from support import new_name, texts

ADDRESS, CA, WRONG_CA, TOKEN = (
    os.environ.get(f"WEIRLOG_TEST_{name}") for name in ("SECURE_ADDRESS", "CA", "WRONG_CA", "TOKEN")
)


@unittest.skipUnless(ADDRESS, "needs a broker with TLS and logins in WEIRLOG_TEST_SECURE_ADDRESS")
class SecurityTest(unittest.TestCase):
    def client(self, ca=CA, **options):
        return self.enterContext(weirlog.Client(ADDRESS, tls=ca and weirlog.Tls(ca), **options))

    def test_each_login_writes_and_reads(self):
        for login in ({"token": TOKEN}, {"token": lambda: TOKEN + "\n"}, {"user": "ann", "password": "secret"}):
            client, topic = self.client(**login), new_name()
            client.create_topic(topic)
            client.producer().send(topic, "a").result()
            self.assertEqual(["a"], texts(client.consumer(topic), 1))

    def test_a_password_logs_in_again_when_its_token_has_ended(self):
        client, topic = self.client(user="ann", password="secret"), new_name()
        client.create_topic(topic)
        client._session.cluster._pool.in_use[ADDRESS].token = "ended"
        self.assertEqual(0, client.append(topic, 0, ["a"]).offset)

    def test_wrong_logins(self):
        for login in ({}, {"token": "wrong"}, {"token": "two\nlines"}, {"user": "ann", "password": "wrong"}):
            self.assertRaises(weirlog.AccessError, self.client(**login).create_topic, new_name())

    def test_a_wrong_authority_and_plain_text(self):
        self.assertRaisesRegex(weirlog.TlsError, "`ca`", self.client(WRONG_CA, token=TOKEN).list_topics)
        self.assertRaisesRegex(weirlog.UnavailableError, ADDRESS, self.client(None, timeout=1).list_topics)
