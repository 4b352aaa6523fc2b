# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The outputs of one healthy compute host, put together from the parsers' fixtures."""

from __future__ import annotations

import json
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts

from tests.support.hosts.host_facts import VALIDATOR, command_output, fixture_text

Outputs = dict[tuple[str, int], Any]


def healthy_outputs() -> Outputs:
    """Return the outputs of a healthy compute host with MidoNet 2015 on Ubuntu 14.04."""
    time_daemon = "### chronyc\n### ntpq\n" + fixture_text("ntpq", "guide") + "### timedatectl\n"
    modules = fixture_text("proc_modules", "ubuntu_14.04") + "### modinfo\n" + fixture_text("modinfo", "ubuntu_14.04") + "### builtin\n"
    config = "### /etc/midolman/midolman.conf\n" + fixture_text("midolman_conf", "ini_2015")
    texts = {
        "underlay.system": command_output(fixture_text("system", "ubuntu_14.04"), exit_code=1, state="failed"),
        "underlay.ip_link": command_output(fixture_text("ip_link", "iproute2-3.12")),
        "underlay.ip_addr": command_output(fixture_text("ip_addr", "iproute2-3.12")),
        "underlay.ip_route": command_output(fixture_text("ip_route", "many_forms")),
        "underlay.ip_neigh": command_output(fixture_text("ip_neigh", "many_forms")),
        "underlay.filesystems": command_output(
            fixture_text("df", "coreutils_9.1") + "### inodes\n" + fixture_text("df", "coreutils_9.1_inodes")
        ),
        "underlay.kernel_modules": command_output(modules, exit_code=1, state="failed"),
        "underlay.clock": command_output(fixture_text("date", "tokyo"), started="2015-07-23T01:12:13Z"),
        "underlay.time_daemon": command_output(time_daemon, exit_code=1, state="failed"),
        "underlay.firewall": command_output(fixture_text("iptables_save", "counters_1.4")),
        "agent.processes": command_output(fixture_text("ps", "procps")),
        "agent.packages": command_output(fixture_text("packages", "rpm")),
        "agent.config": command_output(config),
        "agent.host_id": command_output(fixture_text("host_id", "properties")),
        "agent.watchdog_log": command_output(fixture_text("watchdog_log", "restarts")),
        "agent.log": command_output(fixture_text("logs", "midolman_both_generations")),
    }
    outputs: Outputs = {(command_id, 1): output for command_id, output in texts.items()}
    outputs["underlay.ping", 2] = command_output(fixture_text("ping", "iputils_small"))
    outputs["underlay.ping_full_size", 2] = command_output(fixture_text("ping", "iputils_frag_needed"))
    return outputs


HOST = {"name": "compute1", "groups": ["compute"], "state": "complete", "reason": "", "clock": {"skew_s": 0.02, "skew_error_s": 0.01}}


def build(outputs: Outputs, **host: Any) -> dict[str, Any]:
    """Build the facts and validate them against the schema."""
    host_facts = facts.build(outputs, {**HOST, **host})
    errors = [f"{list(error.path)}: {error.message}" for error in VALIDATOR.iter_errors(host_facts)]
    assert errors == []
    json.dumps(host_facts)
    return host_facts
