# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse CQL frames that were reconstructed from the protocol specification, not recorded from a server."""

from __future__ import annotations

import struct

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.cassandra import cql
from hypothesis import given
from hypothesis import strategies as st

from tests.support import TESTS

FIXTURES = TESTS / "fixtures" / "cql"


def text_of(case: str) -> str:
    """Return a binary fixture as the collector passes it on."""
    return (FIXTURES / f"{case}.bin").read_bytes().decode("utf-8", "surrogateescape")


def test_a_supported_frame_lists_the_protocol_versions() -> None:
    parsed = cql.parse_frame(text_of("supported_3.11"))
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert parsed.data == {"native_answers": True, "native_versions": [3, 4, 5]}


def test_an_older_server_refuses_the_version_and_thereby_responds() -> None:
    """The error of Cassandra 2.1 names the versions that it supports, and that of 2.0 does not."""
    old, newer = cql.parse_frame(text_of("error_2.0")), cql.parse_frame(text_of("error_2.1"))
    assert (old.state, old.data["native_answers"], old.data["native_versions"]) == ("ok", True, None)
    assert (newer.state, newer.data["native_answers"], newer.data["native_versions"]) == ("ok", True, [1, 2, 3])


def test_a_frame_that_is_cut_after_its_nine_byte_header_is_still_a_response() -> None:
    text = text_of("supported_3.11")
    for at in range(9, len(text)):
        parsed = cql.parse_frame(text[:at])
        assert (parsed.state, parsed.data["native_answers"]) == ("partial", True)


def test_other_protocols_are_no_response() -> None:
    for text in ("HTTP/1.1 400 Bad Request\r\n", "SSH-2.0-OpenSSH\r\n", "\x15\x03\x03\x00\x02\x02(", "\ud800\ud800"):
        parsed = cql.parse_frame(text)
        assert (parsed.state, parsed.data["native_answers"]) == ("not_understood", None)


@given(st.integers(3, 5), st.dictionaries(st.text(max_size=8), st.lists(st.text(max_size=8), max_size=3), max_size=4))
def test_the_protocol_versions_are_found_among_any_other_options(version: int, values: dict[str, list[str]]) -> None:
    def string(text: str) -> bytes:
        raw = text.encode()
        return struct.pack(">H", len(raw)) + raw

    values["PROTOCOL_VERSIONS"] = ["4/v4"]
    body = struct.pack(">H", len(values))
    for name, entries in values.items():
        body += string(name) + struct.pack(">H", len(entries)) + b"".join(map(string, entries))
    is_response, flags, stream, supported = 0x80, 0, 0, 6
    raw = struct.pack(">BBhBI", is_response | version, flags, stream, supported, len(body)) + body
    parsed = cql.parse_frame(raw.decode("utf-8", "surrogateescape"))
    assert (parsed.state, parsed.data["native_versions"]) == ("ok", [4])
