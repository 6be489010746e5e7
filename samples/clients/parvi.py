"""Commands, queries and live values with Python's standard library."""

import http.client
import json
import os
import random
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid
from collections.abc import Iterator
from typing import Any

BROKEN = (OSError, http.client.HTTPException)


class Rejected(Exception):
    """Nothing was stored. The argument is the problem."""


class OutcomeUnknown(Exception):
    """The command may have been executed. The argument is the key with which to send it again."""


def new_key() -> str:
    """Returns a UUID of version 7."""
    bits = time.time_ns() // 1_000_000 << 80 | int.from_bytes(os.urandom(10), "big")
    return str(uuid.UUID(int=bits & ~(0xF << 76 | 0x3 << 62) | 0x7 << 76 | 0x2 << 62))


class Parvi:
    def __init__(self, url: str, token: str = "") -> None:
        self.url = url
        self.headers = {"Authorization": f"Bearer {token}"} if token else {}

    def send(self, kind: str, entity: str, method: str, request: dict[str, Any], key: str = "") -> Any:
        """Returns the reply of a command or a query. It tries for about half a minute."""
        key = key or new_key()
        url = f"{self.url}/{kind}/{urllib.parse.quote(entity, safe='')}/{method}"
        headers = self.headers | {"Idempotency-Key": key, "Content-Type": "application/json"}
        attempt = urllib.request.Request(url, json.dumps(request).encode(), headers)
        may_be_stored, pause, end = False, 0.1, time.monotonic() + 30
        while True:
            problem: dict[str, Any] = {}
            try:
                try:
                    with urllib.request.urlopen(attempt, timeout=12) as response:
                        return json.load(response)
                except urllib.error.HTTPError as refusal:
                    problem = json.load(refusal)
            except (*BROKEN, ValueError):
                pass
            may_be_stored |= problem.get("status", 504) in (500, 504) or problem.get("code") == "key-expired"
            if not problem.get("retryable", True) or time.monotonic() > end:
                raise OutcomeUnknown(key) if may_be_stored else Rejected(problem)
            time.sleep(pause * random.uniform(0.5, 1))
            pause = min(2 * pause, 5)

    def watch(self, *paths: str) -> Iterator[dict[str, Any]]:
        """Yields the current value of each path, and then each new one."""
        body = urllib.parse.urlencode({"watch": paths}, doseq=True).encode()
        stream = urllib.request.Request(f"{self.url}/_live", body, self.headers)
        while True:
            try:
                with urllib.request.urlopen(stream, timeout=45) as lines:
                    yield from (json.loads(line[6:]) for line in lines if line[:6] == b"data: " and line[-1:] == b"\n")
            except urllib.error.HTTPError as refusal:
                if refusal.code < 500 and refusal.code != 429:
                    raise
            except BROKEN:
                pass
            time.sleep(random.uniform(0.5, 2))
