# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filters work in a playbook, as their documentation says."""

from __future__ import annotations

import yaml
from ansible_collections.midonet.diagnostics.plugins.filter.parsers import NAMES

from tests.support import ROOT
from tests.support.runs.runner import DEFAULT_CALLBACK, EXIT_OK, AnsibleRunner

FIXTURES = ROOT / "tests/fixtures"
HEALTHY_OUTPUT = {
    "parse_bgp_summary": "vtysh/frr_10_summary",
    "parse_bgp_table": "vtysh_rib/frr_8.4",
    "parse_datapath": "mm_dpctl/2014.11_show",
    "parse_flows": "mm_dpctl/2014.11_dump",
    "parse_hosts": "mm_ctl/2015.03",
    "parse_nodetool_status": "nodetool_status/nodetool_5.0",
    "parse_zookeeper": "four_letter_words/srvr_3.4_leader",
}


def examples_of(name: str) -> dict:
    """Return a block of a filter's examples, in which a fixture stands in for the command."""
    tasks = yaml.safe_load(yaml.safe_load((ROOT / f"plugins/filter/{name}.yml").read_text())["EXAMPLES"])
    stdout = (FIXTURES / f"{HEALTHY_OUTPUT[name]}.txt").read_text().replace("isAlive=false", "isAlive=true").replace("\nDN ", "\nUN ")
    return {"vars": {"output": {"stdout": stdout}}, "block": [task for task in tasks if "register" not in task]}


def test_the_examples_run_results_stay_text_and_a_refusal_is_one_message(ansible: AnsibleRunner) -> None:
    (ansible.path / "flows.txt").write_text((FIXTURES / "mm_dpctl/2014.11_dump.txt").read_text())
    hosts = "['Host: id=1', 'name={' ~ '{ 6 * 7 }' ~ '}', 'isAlive=true'] | midonet.diagnostics.parse_hosts"
    tasks = [
        *map(examples_of, NAMES),
        {"ansible.builtin.set_fact": {"found": f"{{{{ {hosts} }}}}"}},
        {"ansible.builtin.debug": {"msg": "{{ found[0].name }}"}},
        {"ansible.builtin.debug": {"msg": "{{ 'any idea?' | midonet.diagnostics.parse_hosts }}"}, "ignore_errors": True},
    ]
    ended = ansible.own_playbook([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}], **DEFAULT_CALLBACK)
    assert ended.code == EXIT_OK, ended.output[-3000:]
    assert '"msg": "{{ 6 * 7 }}"' in ended.output
    assert "line 1 is not output of `mm-ctl --list-hosts`: any idea?" in ended.output
    assert "Traceback" not in ended.output
