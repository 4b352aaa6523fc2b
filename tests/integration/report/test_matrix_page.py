# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the matrix page in Chromium: its navigation, and its results against real packets and the simulator."""

from __future__ import annotations

import json
import lzma
import re
from collections.abc import Iterator
from itertools import product
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service, parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability import build_matrix, builder
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability.page import matrix_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.expected import Traffic, build_question
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Owner, Topology

from tests.support.clouds import recorded_cloud
from tests.support.clouds.compare_cases import has_address, has_service
from tests.support.clouds.known_clouds import CLOUDS, WHOLE_CLOUD, whole_cloud
from tests.support.clouds.recorded_cloud import uuid
from tests.support.reports.chromium import CHROMIUM, DRIVER, Browser

pytestmark = pytest.mark.skipif(not (CHROMIUM and DRIVER), reason="NOT RUN: Chromium or its driver is not installed")

LOGIN = {"inventory": ["hosts.ini"], "become": True}
HOSTILE = '</script><img src=x onerror=alert(1)>"{{7*7}}' + "W" * 200
# The rows of each port's two lists, in the words that the page shows.
READ_ROWS = """
const matrix = new Matrix(await unpack("matrix-data"));
const rows = (connection) => connection.services.map((service) => ({
  sender: connection.from.id, client: connection.from.text, receiver: connection.to.id, server: connection.to.text,
  result: connection.result, service: serviceText(service),
  command: traceCommand(connection, service, ends.get(connection.to.id).addresses, traceOptions),
}));
return JSON.stringify(["to", "from"].map((way) => [...ends.keys()].flatMap((id) => matrix[way](id)).flatMap(rows)));
"""


@pytest.fixture(name="browser", scope="module")
def started_browser() -> Iterator[Browser]:
    with Browser() as browser:
        yield browser


def open_page(browser: Browser, topology: Topology, folder: Path) -> None:
    """Write the matrix page of a topology, and wait until the browser has shown it."""
    page = folder / "matrix.html"
    page.write_text(matrix_html(topology, build_matrix(topology), "2026-11-22T03:14:15Z", LOGIN), "utf-8")
    browser.get(page.as_uri())
    browser.wait_for("#view[aria-busy=false]")


def rows_of(browser: Browser, topology: Topology, folder: Path) -> list[dict[str, str]]:
    """Return the page's incoming connections, after checking that both ends list each connection."""
    open_page(browser, topology, folder)
    incoming, outgoing = json.loads(browser.execute_script(READ_ROWS))
    assert sorted(str(row) for row in incoming if row["sender"] != "outside") == sorted(map(str, outgoing))
    return incoming


def named_cloud() -> Topology:
    """Return the recorded cloud with names from Nova: an ordinary one, a hostile one, and one that looks like an address."""
    topology = CLOUDS["5.6.0"]()
    for port_name, name in {"web1": "shop-1", "db1": HOSTILE, "tool1": "203.0.113.21"}.items():
        port = topology.ports[uuid(f"port:{port_name}")]
        topology.directory.add([Owner(port.server, name, port.project, "acme")])
    return topology


def test_a_user_on_a_phone_goes_from_a_project_to_a_vm_its_peer_and_back(browser, tmp_path):
    shop, database = uuid("port:web1"), uuid("port:db1")
    browser.resize(360)
    open_page(browser, named_cloud(), tmp_path)
    assert browser.texts("h2")[:2] == ["Allowed connections", "Open to the internet"]
    assert not browser.overflows()
    assert "2026-11-22 03:14 UTC" in browser.wait_for("header").text

    # Searching for a project, in any case, leads to its drawing.
    browser.wait_for("#find").send_keys("ACME")
    browser.wait_for("#found-projects a").click()
    browser.wait_for("#drawing .legend")
    assert browser.texts(".flag b") == ["public", "alpha-db", "alpha-web"]
    assert HOSTILE in browser.texts(".box b")
    assert not browser.overflows()

    # A service in a VM's list of connections gives the command that traces it.
    browser.wait_for(f"#drawing a[href$='{shop}']").click()
    browser.wait_for("#outgoing input").send_keys("10.0.2.11 tcp/5432")
    browser.find_element("xpath", "//*[@id='outgoing']//button[.='tcp/5432']").click()
    options = f"-e midonet_from=10.0.1.11@{shop} -e midonet_to=10.0.2.11@{database} -e midonet_service=tcp/5432"
    assert browser.texts("code") == [f"ansible-playbook midonet.diagnostics.trace -i hosts.ini --become {options}"]

    # The peer lists the same connection as incoming.
    browser.wait_for(f"#outgoing a[href$='{database}']").click()
    browser.wait_for(f".chosen[href$='{database}']")
    assert browser.texts("#port h2") == [HOSTILE]
    assert "shop-1" in browser.texts("#incoming b")
    assert not browser.overflows()

    # Back at the first VM, the folded connections can be shown, and the heading counts them all.
    browser.back()
    browser.wait_for(f".chosen[href$='{shop}']")
    folded = len(browser.texts("#outgoing .connection"))
    for button in browser.find_elements("css selector", "#outgoing .rows + button:not([hidden])"):
        button.click()
    unfolded = len(browser.texts("#outgoing .connection"))
    assert folded < unfolded
    assert browser.texts("#outgoing h2") == [f"Whom it reaches ({unfolded})"]

    # The VM that has an address comes before a VM that is only named like it.
    browser.wait_for("#find").send_keys("203.0.113.21")
    assert browser.texts("#found b") == ["shop-1", "203.0.113.21"]
    assert [entry for entry in browser.get_log("browser") if entry["level"] == "SEVERE"] == []


def test_the_page_says_what_was_not_simulated(browser, tmp_path):
    """In this cloud, the VM six1 has only an IPv6 address."""
    open_page(browser, CLOUDS["real Neutron"](), tmp_path)
    assert browser.texts("td.reach-unknown") and not browser.texts("td.reach-closed")
    assert "at least" in browser.wait_for("#exposure .reach-unknown").text
    browser.wait_for("#gaps summary").click()
    assert "1 VM without a known IPv4 address: six1" in browser.wait_for("#gaps").text
    browser.wait_for("#find").send_keys("six1")
    browser.wait_for("#found a").click()
    assert "what it reaches was not computed" in browser.wait_for("#port").text


def grid_of(browser: Browser) -> dict[tuple[str, str], str]:
    """Return the text of each cell in the grid, by source and destination."""
    pairs = product(browser.texts("[scope=row] b"), browser.texts("[scope=col] b"))
    return dict(zip(pairs, browser.texts(".reach tbody td"), strict=True))


def test_the_page_opens_on_a_grid_whose_cells_lead_to_their_connections(browser, tmp_path):
    open_page(browser, recorded_cloud.topology(), tmp_path)
    cells = grid_of(browser)
    assert "tcp/5432" in cells["web1", "db1"] and "tcp/80" in cells["Internet", "web1"]
    assert cells["Internet", "app2"] == "blocked"
    browser.find_element("xpath", "//tr[th/b='web1']//a[span='tcp/5432']").click()
    assert "tcp/5432" in browser.wait_for("#between .services").text
    assert set(browser.texts("#between b")) == {"web1", "db1"}


@pytest.mark.parametrize("gap", ["no uplink", "unread chains", "unbound VM"])
def test_a_gap_is_never_shown_as_blocked(gap, browser, tmp_path):
    """Without a gap, the cell from the internet to app2 says "blocked", as the test above shows."""
    topology = CLOUDS["5.6.0"]()
    if gap == "no uplink":
        for uplink in [port for port in topology.ports.values() if port.is_uplink]:
            uplink.host_id = None
        topology.uplinks.clear()
    elif gap == "unread chains":
        topology.chains.is_whole = False
    else:
        topology.ports[uuid("port:app2")].host_id = None
    open_page(browser, topology, tmp_path)
    assert grid_of(browser)["Internet", "app2"] == "unknown"
    assert browser.texts("#exposure .reach-unknown")


def assert_groups_count_their_vms(browser: Browser, rows: list[dict[str, str]]) -> None:
    """Compare the grid's counts for two halves of the cloud with the single connections."""
    script = """
    const halves = [0, 1].map((half) => grid.vms.filter((vm) => vm.at % 2 === half));
    const many = Array.from({ length: 100 }, (_none, at) => ({ project: at % 20 }));
    const counts = halves.flatMap((half) => grid.row(half, halves).map((cell) => cell.count ?? 0));
    return [halves.map((half) => [...portsOf(half)]), counts, split(many).map((group) => group.length)];
    """
    halves, counts, sizes = browser.execute_script(script)
    pairs = {(row["sender"], row["receiver"]) for row in rows if row["sender"] != row["receiver"]}
    assert counts == [len({to for _from, to in pairs.intersection(product(*ends))}) for ends in product(halves, halves)]
    assert sizes == [5] * 7 + [65]  # 20 projects of 5 VMs make at most 8 groups, so the last one has 13 projects


def covers_address(text: str, address: str) -> bool:
    """Return whether a text of the page, such as "10.0.0.0/8 but 10.0.1.0/24", includes an address."""
    included, _but, excepted = text.partition(" but ")
    return has_address(included.split(", "), excepted.split(", ") if excepted else [], address)


@pytest.mark.parametrize(("name", "has_transits"), [("healthy", False), ("changed-2", True)])
def test_the_page_lists_exactly_the_connections_that_real_packets_made(name, has_transits, browser, tmp_path, monkeypatch):
    """For each "SENDER ADDRESS SERVICE", packets.json has the reply: the name of the VM that answered, "pong", or nothing."""
    monkeypatch.setattr(builder, "_is_crowded", lambda _senders, _receivers: has_transits)
    topology = whole_cloud(name, tmp_path)
    all_rows = rows_of(browser, topology, tmp_path)
    assert_groups_count_their_vms(browser, all_rows)
    rows = [row for row in all_rows if row["result"] == "answered"]
    names = {port.id: port.name for port in topology.neutron.ports.values()}
    hosts_outside = {"outside": "100.64.9.9", "office": "100.64.7.7"}

    def is_from(row: dict[str, str], sender: str) -> bool:
        if sender in hosts_outside:
            return row["sender"] == "outside" and covers_address(row["client"], hosts_outside[sender])
        return names.get(row["sender"]) == sender

    for connection, answer in json.loads(lzma.decompress((WHOLE_CLOUD / "packets.json.xz").read_bytes()))[name].items():
        sender, server, service = connection.split()
        between = [row for row in rows if is_from(row, sender) and covers_address(row["server"], server)]
        listed_receivers = {
            names.get(row["receiver"], row["receiver"]) for row in between if has_service([row["service"]], parse_service(service))
        }
        if server not in hosts_outside.values():
            listed_receivers.discard("outside")
        assert bool(listed_receivers) == bool(answer), connection
        assert not answer or answer == "pong" or listed_receivers == {answer.split()[0]}, connection


def verdict_of(topology: Topology, command: str) -> str:
    """Return the verdict that a printed trace command would give, by parsing its options and simulating."""
    options = dict(re.findall(r"-e midonet_(\w+)=(\S+)", command))
    ends = [resolve_endpoint(topology, options[end]) for end in ("from", "to")]
    question = build_question(topology, *ends, Traffic(parse_service(options["service"])))
    return traceroute.verdict_of(traceroute.round_trips(topology, question, traceroute.NullExplainer(topology))).value


def contradicted(topology: Topology, rows: list[dict[str, str]]) -> list[Any]:
    """Return the rows for which the simulator, run on the row's own trace command, gives another result."""
    expected = {"answered": "reaches", "on_some_paths": "depends", "without_reply": "blocked"}
    verdicts = ((row, verdict_of(topology, row["command"])) for row in rows)
    return [(row, verdict) for row, verdict in verdicts if verdict != expected[row["result"]]]


@pytest.mark.parametrize("name", ["5.6.0", "Eucalyptus", "2015.06"])
def test_the_trace_command_of_each_row_confirms_its_result(name, browser, tmp_path, monkeypatch):
    monkeypatch.setattr(builder, "_is_crowded", lambda _senders, _receivers: True)
    topology = CLOUDS[name]()
    rows = rows_of(browser, topology, tmp_path)
    assert rows
    assert contradicted(topology, rows) == []


def test_the_page_intersects_any_two_services_as_python_does(browser, tmp_path):
    """The page joins the two halves of a connection through a transit by commonServices(), which also gives an example packet."""
    descriptions = [
        "icmp",
        "tcp",
        "tcp/22",
        "tcp/20-80",
        "tcp/80-90 from port 5-9 or 53",
        "tcp from port 9-60",
        "udp/53",
        "sctp",
        "sctp/22",
    ]
    descriptions += ["protocol 47", "other protocols", "other protocols but 47 and sctp", "other protocols but 48 and 50"]
    services = [*map(Service, (1, 47, 48, 50, 112)), *(Service(*fields) for fields in product((6, 17, 132), (22, 53, 80, 81), (5, 9, 53)))]
    open_page(browser, recorded_cloud.topology(), tmp_path)
    pairs = list(product(descriptions, descriptions))
    common = "commonServices([parseService(one)], [parseService(other)]).map((both) => [serviceText(both), exampleService(both)])"
    for pair, found in zip(pairs, browser.execute_script(f"return arguments[0].map(([one, other]) => {common})", pairs), strict=True):
        examples = dict(found)
        for service in services:
            assert has_service(examples, service) == all(has_service([description], service) for description in pair), (pair, service)
        assert all(has_service([description], parse_service(example)) for description in pair for example in examples.values()), pair
