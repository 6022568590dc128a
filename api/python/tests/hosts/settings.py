"""The settings that HostsTest gives its programs."""

import os
from pathlib import Path

ADDRESSES = os.environ["WEIRLOG_BOOTSTRAP"].split(",")
TOPIC = os.environ["WEIRLOG_TOPIC"]


def token() -> str:
    return Path(os.environ["WEIRLOG_TOKEN_FILE"]).read_text()
