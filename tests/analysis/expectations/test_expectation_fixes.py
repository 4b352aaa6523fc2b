# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the printed fix of an expectation in a shell, apply its calls of `openstack` to a real record's topology, and verify again."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import msgspec
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations import repairs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations.file import Expectation
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations.verifier import verify
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Condition, Rule, Topology

from tests.support.clouds.known_clouds import editable_topology, real_topology

# Like Neutron, it gives each new group a rule that lets everything out.
OPENSTACK = """#!/bin/sh
case "$*" in
"security group create "*) echo "security group rule create --egress --protocol any --id rule-of-$$ $$" >> "$CALLS"; echo $$ ;;
"security group rule list "*) for group; do :; done; echo "rule-of-$group" ;;
*) echo "$*" >> "$CALLS" ;;
esac
"""
PROTOCOLS = {"any": None, "icmp": 1, "tcp": 6, "udp": 17, "gre": 47}


def entry(words: str, **exceptions: Any) -> Expectation:
    """Convert words such as "web1,web2 reaches db1 tcp/22"."""
    sources, expect, destinations, services = words.split()
    fields = {"from": sources.split(","), "to": destinations.split(","), "service": services.split(","), "expect": expect}
    return msgspec.convert({"name": words, **fields, **exceptions}, Expectation)


def calls_of(advice: Sequence[str], folder: Path) -> list[list[str]]:
    """Run the commands in some advice, and return the arguments of each call of `openstack` that changes something."""
    (folder / "openstack").write_text(OPENSTACK)
    (folder / "openstack").chmod(0o755)
    script = "\n".join(command for sentence in advice for command in re.findall("`(.*?)`", sentence))
    subprocess.run(["sh", "-ec", script], env={"PATH": f"{folder}:/usr/bin:/bin", "CALLS": str(folder / "calls")}, check=True)
    return [line.split() for line in (folder / "calls").read_text().splitlines()]


def condition_of(words: Sequence[str]) -> Condition:
    """Translate the arguments of `security group rule create` as MidoNet does."""
    options = dict(zip(words[5:-1:2], words[6:-1:2], strict=True))
    far_end = "source" if words[4] == "--ingress" else "destination"
    remote = {far_end: options.get("--remote-ip"), f"{far_end}_group": options.get("--remote-group")}
    condition = Condition(ether_type=0x0800, protocol=PROTOCOLS[options["--protocol"]], **remote)
    for option, field in (("--dst-port", "destination_ports"), ("--icmp-type", "source_ports"), ("--icmp-code", "destination_ports")):
        if option in options:
            bounds = list(map(int, options[option].split(":")))
            setattr(condition, field, [bounds[0], bounds[-1]])
    return condition


def fixed(record: str, calls: Sequence[Sequence[str]]) -> Topology:
    """Return a record's topology after some calls. A new rule goes into the filter of each member, in front of the final drop."""
    topology = editable_topology(record)
    deleted = {uuid for words in calls if words[3] == "delete" for uuid in words[4:]}
    for chain in topology.chains.values():
        chain.rules.known[:] = [rule for rule in chain.rules.known if rule.id not in deleted]
    for words in (words for words in calls if words[3] == "create" and deleted.isdisjoint(words)):
        joined = [call[4] for call in calls if call[:4] == ["port", "set", "--security-group", words[-1]]]
        for port in (*(member.id for member in topology.neutron.ports_by_group.get(words[-1], ())), *joined):
            chain_id = topology.chain_for("OS_PORT_OUTBOUND" if words[4] == "--ingress" else "OS_PORT_INBOUND", port)
            topology.rules_of(chain_id).known.insert(-1, Rule("new", chain_id, 0, "accept", condition_of(words)))
    return topology


@pytest.mark.parametrize(
    ("record", "words", "exceptions"),
    [
        ("ha-healthy-2", "internet reaches shop1 tcp/80", {}),
        ("ha-healthy-2", "internet reaches shop1 tcp/80", {"except_from": "198.18.0.0/15"}),
        ("ha-healthy-2", "198.18.0.0/24,198.19.0.7 reaches shop1 tcp,udp/5000-5010", {"except_service": "tcp/22"}),
        ("cloud-changed-2", "web* reaches network:db tcp/5432", {}),
        ("cloud-changed-2", "db? reaches network:web,network:db tcp/8000-8010,icmp", {}),
        ("cloud-changed-2", "db2 reaches internet udp/53", {}),
        ("cloud-changed-2", "group:db reaches db2 ip/47", {}),
        ("cloud-healthy", "app1 reaches web2 tcp/8080", {}),
        ("demo-after-change", "acme/web* reaches network:db tcp/5432", {}),
        ("cloud-changed-2", "internet blocked network:db tcp", {}),
        ("cloud-healthy", "all,internet blocked web? tcp,icmp", {}),
    ],
)
def test_the_fix_meets_the_expectation(record, words, exceptions, tmp_path):
    expectation = entry(words, **exceptions)
    [broken] = verify(real_topology(record), [expectation])
    assert broken.state == "broken"
    assert "may need more" not in broken.fix
    [after] = verify(fixed(record, calls_of(broken.repairs, tmp_path)), [expectation])
    assert after.state == "holds", (after.text, broken.fix)


@pytest.mark.parametrize(
    ("sources", "destinations"),
    [(["web1", "web2"], ["db1"]), (["db1", "web2"], ["db2"]), (["db2"], ["db1", "web2"]), (["198.18.0.0/24"], ["db1"])],
    ids=["a shared group", "a remote group", "both filters", "a prefix"],
)
def test_the_fix_opens_no_more_than_is_asked_for(sources, destinations, tmp_path):
    ends = ["app1", "db1", "db2", "web1", "web2", "198.18.0.0/24", "198.18.1.0/24"]
    asked = {f"{source} blocked {destination} tcp/99" for source in sources for destination in destinations}
    probes = [entry(f"{source} blocked {destination} tcp/{port}") for source in ends for destination in ends for port in (99, 100)]
    wanted = entry(f"{','.join(sources)} reaches {','.join(destinations)} tcp/99")
    broken, *before = verify(real_topology("cloud-changed-2"), [wanted, *probes])
    after = verify(fixed("cloud-changed-2", calls_of(broken.repairs, tmp_path)), probes)
    opened = {old.name for old, new in zip(before, after, strict=True) if old.state != new.state}
    assert opened and opened <= asked


def test_a_group_gets_the_rule_if_several_entries_ask_for_it_at_all_its_members():
    of_db1, of_web2 = (entry(f"web1 reaches {vm} tcp/99") for vm in ("db1", "web2"))
    [alone], together = (verify(real_topology("cloud-changed-2"), entries) for entries in ([of_db1], [of_db1, of_web2]))
    assert "add a security group" in alone.fix
    assert together[0].repairs == together[1].repairs
    assert together[0].fix.startswith("To allow it in security group db, run")


def test_a_fix_says_so_if_not_all_connections_were_examined(monkeypatch):
    monkeypatch.setattr(repairs, "_MAX_CONNECTIONS", 2)
    [broken] = verify(real_topology("cloud-changed-2"), [entry("web* reaches network:db tcp/5432")])
    assert "may need more" in broken.fix
