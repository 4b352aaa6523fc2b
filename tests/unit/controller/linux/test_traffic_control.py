"""Test the commands that remove what tc has put in the packets' way."""

from __future__ import annotations

import shlex

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.linux import traffic_control

HOSTILE = "eth;x"


def test_the_name_of_an_interface_stays_one_word_of_each_command() -> None:
    queue = traffic_control._queue_obstacle({"kind": "tbf", "parent": "root", "link": HOSTILE})
    tc_filter = {"hook": "ingress", "preference": 1, "classifier": "u32", "link": HOSTILE}
    dropping = traffic_control._filter_obstacle(tc_filter, "drops every packet", is_met=True)
    [tap] = traffic_control.tap_queue_obstacles({"kind": "tun", "queue_length": 0, "name": HOSTILE})
    assert queue.removal == "tc qdisc del dev 'eth;x' root"
    for obstacle in (dropping, tap):
        assert HOSTILE in list(shlex.shlex(obstacle.removal, posix=True, punctuation_chars=True))
