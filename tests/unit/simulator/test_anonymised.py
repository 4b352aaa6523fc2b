# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An anonymised record gives the same diagnosis, and no file contains the cloud's names or addresses."""

from __future__ import annotations

import ipaddress
import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.anonymous import Aliases
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import anonymised
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator.generate import fleet
from simulator.write import write

from tests.support.fleets.generated import smallest

ADDRESSES = re.compile(
    r"(?<![0-9])(?:[0-9]{1,3}\.){3}[0-9]{1,3}(?![0-9])|(?:[0-9a-f]{2}:){5}[0-9a-f]{2}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
)
# Kept on purpose: netmasks, loopback and other special addresses, the agent's link to its BGP daemon, and version numbers.
MEANT = re.compile(r"(?:0|127|169\.254|172\.23|22[4-9]|2[3-5][0-9])\.|(?:00:|ff:){5}|[0-9a-f][13579bdf]:|[0-9]\.[0-9]")


def texts(record: Path) -> str:
    return "\n".join(f"{path}\n{path.read_text('utf-8', 'replace')}" for path in sorted(record.rglob("*")) if path.is_file())


def causes(diagnosis: dict, rewrite=str) -> set:
    found = {
        (cause["certainty"], one["check"], *(rewrite(one["subject"][name]) for name in ("host", "name")))
        for cause in diagnosis["causes"]
        for one in cause["findings"]
    }
    return found | {("warning", one["check"], *sorted(map(rewrite, one["hosts"]))) for one in diagnosis["warnings"]}


@pytest.mark.slow
@pytest.mark.parametrize(("fault", "generation"), [("S05", "v5"), ("S28", "legacy"), ("C02", "legacy"), ("S38", "v5")])
def test_the_diagnosis_stays(fault: str, generation: str, tmp_path: Path) -> None:
    made, _expected = fleet(max(smallest((fault,), generation), 9), generation, 4, (fault,))
    record = write(made, tmp_path / "cloud", heavy=True)
    copy, aliases = anonymised(record, tmp_path / "copy")
    analysis = Analysis(copy)
    told = analysis.diagnosis
    assert analysis.write_reports() == []
    assert causes(told) == causes(Analysis(record).diagnosis, aliases.rewrite) != set()
    text = texts(copy.path).replace(str(tmp_path), "")
    known = {address for address in ADDRESSES.findall(texts(record.path)) if not MEANT.match(address)}
    assert len(known) > 50 and not known.intersection(ADDRESSES.findall(text))
    words = set(re.findall(r"[\w-]+", text))
    assert not words.intersection({*made.fleet.hosts, "rack1", *(vm.tap for host in made.fleet.hosts.values() for vm in host.vms)})


def test_structure_stays() -> None:
    """Anonymising preserves subnet membership, domain structure, columns and ordinary words.

    Names that follow an escaped newline in JSON are replaced too.
    """
    text = """\
==== underlay.names round=1
### node-7.fra.acmecloud.net
10.20.33.4      node-7.fra.acmecloud.net
==== underlay.ip_route round=1
10.20.32.0/20 dev eth0 scope link src 10.20.33.4
*> 10.20.48.0/20    10.20.33.1               0
{"name": "J\\u00f6rg's acme-web-1", "status": "up\\nnode-7 is 10.20.33.4", "mac": "fa:16:3e:01:02:03", "router": "default"}
inet 10.20.33.4/20 brd 10.20.47.255 scope global eth0 ::ffff:10.20.33.4 from 2001:db8:0:12::4 at 03:14:07, release 0.99.22.4
"""
    aliases = Aliases(["node-7.fra.acmecloud.net"])
    aliases.scan(text)
    new = aliases.rewrite(text)
    for word in ("node-7", "fra", "acmecloud", "rg", "acme", "10.20", "01:02:03", "db8"):
        assert not re.search(rf"(?<![a-z0-9]){word}(?![a-z0-9])", new), word
    for word in ('"router": "default"', "fa:16:3e:", "03:14:07", "release 0.99.22.4", ".net"):
        assert word in new
    host, network, other = re.search(r"inet (\S+)", new)[1], *re.findall(r"^(?:\*> )?([0-9.]+/20)", new, re.MULTILINE)
    assert ipaddress.ip_interface(host).network == ipaddress.ip_network(network) != ipaddress.ip_network(other)
    assert str(ipaddress.ip_network(network)[-1]) in new
    assert new.splitlines()[5].rindex("  0") == text.splitlines()[5].rindex("  0")
    assert len(set(re.findall(r"host[0-9]+", new))) == 1


def test_the_address_that_chrony_prints_in_hexadecimal() -> None:
    text = "Reference ID    : 0A140011 (10.20.0.17)\n"
    aliases = Aliases([])
    aliases.scan(text)
    digits, address = re.findall(r": (\w+) \((.*)\)", aliases.rewrite(text))[0]
    assert str(ipaddress.ip_address(int(digits, 16))) == address != "10.20.0.17"


def test_names_whose_case_does_not_map_back() -> None:
    text = '{"name": "İzmir Straße"}'
    aliases = Aliases([])
    aliases.scan(text)
    assert aliases.rewrite(text) == '{"name": "name1 name2"}'


def test_first_octets_are_hidden_in_a_crowded_address_class() -> None:
    octets = range(193, 224)
    text = " ".join(f"{octet}.20.30.40" for octet in octets)
    aliases = Aliases([])
    aliases.scan(text)
    hidden = [int(address.partition(".")[0]) for address in aliases.rewrite(text).split()]
    assert sorted(hidden) == list(octets) != hidden


@pytest.mark.parametrize("lookup", [{}, {"lookup": {"names": [{"name": "zenobia/quokka"}]}}])
def test_a_question_reveals_no_name(lookup: dict, tmp_path: Path) -> None:
    record = Record.create(tmp_path / "record", {"kind": "locate", "question": {"midonet_vm": "Zenobia/quokka"}, **lookup})
    copy, _aliases = anonymised(record, tmp_path / "copy")
    assert not re.search("zenobia|quokka", texts(copy.path), re.IGNORECASE)
    assert bool(copy.run.question) == bool(lookup)
