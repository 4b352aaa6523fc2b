# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pathological agent configuration files."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import midolman_conf


def test_settings_that_are_nested_too_deeply_are_unparsed_instead_of_getting_endless_names() -> None:
    parsed = midolman_conf.parse("a {\nx = 1\n" * 1000)
    assert parsed.state == "partial"
    assert len(parsed.data) + len(parsed.unparsed) == 1000
    assert 3 < len(parsed.data) < 50
    assert max(map(len, parsed.data)) < 100


def test_what_follows_deep_blocks_is_read() -> None:
    parsed = midolman_conf.parse("a {\n" * 50 + "x = 1\n" + "}\n" * 50 + "zookeeper.root_key = /midonet\n")
    assert parsed.data == {"zookeeper.root_key": "/midonet"}
    assert [(entry.line, entry.text) for entry in parsed.unparsed] == [(51, "x = 1")]
