# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The agent's configuration files. The expected values are what Commons Configuration 1.10, MidoNet's reader, gives."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import midolman_conf
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.allowlists import mask_settings


@pytest.mark.parametrize(
    ("lines", "value"),
    [
        ("root_key = /midonet/v1  ; the default", "/midonet/v1"),
        ("root_key = /midonet/v1\t# the default\r", "/midonet/v1"),
        ('  root_key: "/midonet/v1" # the default', "/midonet/v1"),
        ("root_key='/midonet/v1'", "/midonet/v1"),
        ("root_key = /midonet/v1\nroot_key = /other", "/midonet/v1"),
        ("[cassandra]\nroot_key = /other\n[zookeeper]\nroot_key = /midonet/v1", "/midonet/v1"),
        ("#root_key = /midonet/v1", None),
    ],
)
def test_a_value_is_read_as_the_agent_reads_it_also_after_redaction(lines, value):
    text = f"[zookeeper]\n{lines}"
    for form in (text, mask_settings(text, ["root_key"])):
        parsed = midolman_conf.parse(form)
        assert (parsed.state, parsed.data.get("zookeeper.root_key")) == ("ok", value)


def test_a_comment_needs_a_blank_before_it():
    assert midolman_conf.parse("[zookeeper]\nroot_key = /a#b;c\n").data == {"zookeeper.root_key": "/a#b;c"}


def test_the_last_server_stays_before_a_comment_and_after_a_backslash():
    text = mask_settings("[zookeeper]\nzookeeper_hosts = zk1:2181, \\\n  zk2:2181,zk3:2181  # the NSDB\n", ["zookeeper_hosts"])
    assert midolman_conf.servers(midolman_conf.parse(text).data["zookeeper.zookeeper_hosts"], 2181) == ["zk1:2181", "zk2:2181", "zk3:2181"]


def test_the_syntax_of_mn_conf_sets_nothing():
    assert not midolman_conf.parse('zookeeper {\n  root_key = "/a"\n}\nzookeeper.root_key = /a\n').data
