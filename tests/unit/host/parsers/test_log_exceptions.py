# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How a logged exception is classified, and when a repeated message counts as having stopped."""

from __future__ import annotations

from collections.abc import Iterable

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import logs
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services.messages import is_overdue


@pytest.mark.parametrize(
    ("text", "signature", "is_benign"),
    [
        ("Close of session 0x0\njava.io.IOException: Len error 1195725856", None, True),  # "GET ", from a port scanner
        ("Close of session 0x1a\njava.io.IOException: Len error 1200055", "zookeeper_frame_too_long", False),
        ("Exception causing close of session 0x1a due to java.io.IOException: Len error 1200055", "zookeeper_frame_too_long", False),
        ("Close of session 0x1a\njava.net.SocketException: Connection reset", None, True),  # a client went away
        ("Close of session 0x0\njava.lang.IllegalStateException: odd", None, False),  # an unknown exception is never benign
        ("Send worker leaving thread\njava.lang.RuntimeException: java.io.IOException: Too many open files", "out_of_files", False),
        ("Exception causing close of session 0x0: Too many open files", None, False),  # no exception class is named
        # The OutOfMemoryError is only mentioned in the text of another exception.
        ("Bad path\njava.lang.IllegalArgumentException: no node is called java.lang.OutOfMemoryError", None, False),
    ],
)
def test_a_message_is_classified_by_its_innermost_exception(text: str, signature: str | None, is_benign: bool) -> None:
    log = f"### /var/log/zookeeper/zookeeper.log\n2026-11-25 09:14:08,732 - WARN  [main:A@1] - {text}\n"
    [record] = logs.parse(log).data["records"]
    assert (record["signature"], record["benign"]) == (signature, is_benign)


@pytest.mark.parametrize(
    ("ages_s", "expected"),
    [
        pytest.param((42, 41, 40), False, id="each second until 40 s ago"),
        pytest.param((52, 51, 50), True, id="each second until 50 s ago"),
        pytest.param((200, 140, 80), False, id="each minute until 80 s ago"),
        pytest.param((220, 160, 100), True, id="each minute until 100 s ago"),
        pytest.param((220, 105, 100), False, id="irregularly until 100 s ago"),
        pytest.param((), False, id="never"),
    ],
)
def test_a_regular_message_is_overdue_sooner_than_an_irregular_one(ages_s: Iterable[int], expected: bool) -> None:
    """The silence must exceed 45 s, and also the mean interval plus a margin: half of it, or four standard deviations if that is more."""
    assert is_overdue(ages_s) == expected
