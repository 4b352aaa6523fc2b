"""Test that redaction removes word-like passwords from logs and comments, and keeps the text that the diagnosis needs."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import script
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import logs, signatures
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.known_messages import remedy_for
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.host.collector.test_allowlists import COMMANDS
from tests.unit.host.collector.test_scrub import NAMES, WORDS

TESTS = Path(__file__).parents[3]
FORMS = [line for line in Path(__file__).with_name("secret_forms.txt").read_text().splitlines() if not line.startswith("#")]


def scrubbed(text: str, command_id: str = "agent.log", other: str = "") -> str:
    outputs = [Output(command_id, stdout=text), Output("underlay.system", stdout=other)]
    return Pseudonymiser(b"k").scrub_all(outputs, COMMANDS.values(), 30)[0].stdout


@pytest.mark.sweep
@pytest.mark.parametrize("secret", ["marmalade", "Winter2024", "snoopy", "Master1", "LetMeIn", "M1d@n3t"])
def test_a_word_is_removed_from_a_log_whatever_surrounds_it(secret: str) -> None:
    forms = [*FORMS, "Retrying with (mido, @)", "line 40: @: command not found"]
    assert [form for form in forms if secret in scrubbed(form.replace("@", secret, 1).replace("\\n", "\n"))] == []


@pytest.mark.parametrize(
    ("command_id", "form"),
    [
        ("agent.log", "Login as user with § failed"),
        ("agent.log", "Cannot parse '§'"),
        ("agent.config", "root = §"),
        ("agent.config", "servers = user:§@192.0.2.1"),
        ("api.config", "api_url = http://192.0.2.1/api?§"),
        ("api.http", "HTTP/1.1 401 Unauthorized\r\nVia: §\r\n\r\n<p>Bad login §</p>"),
        ("underlay.filesystems", "//user:§@nas/share 9 1 8 1% /mnt"),
        ("underlay.firewall", '-A INPUT -m comment --comment "user/§" -j DROP'),
        ("underlay.firewall", '-A INPUT -m string --string "§" --algo bm -m other --word § -j DNAT --to-destination 192.0.2.1:8080'),
        ("underlay.firewall", "0 0 DROP udp -- * * 0.0.0.0/0 0.0.0.0/0 /* § */ udp dpt:6677"),
        ("underlay.ip_link", "    alias uplink §"),
        ("underlay.kernel_log", "[    1.000000] login § failed"),
        ("bgp.config", "router bgp 64512\n neighbor SPINE route-map MARZIPAN in\n neighbor SPINE shutdown message §\nsmux peer §\nend"),
        ("bgp.summary", "Desc\n192.0.2.9  4  5  0  0  0  0  0  never Idle (Admin)  0 md5 §"),
        ("cassandra.nodetool_status", "+ set §\nDatacenter: marzipan"),
        ("topology.rest", '{"other":["§"],"name":"marzipan root/§","bgpStatus":"link\\n Description: §\\nHostname: marzipan"}'),
    ],
)
def test_free_text_loses_even_ordinary_words_and_numbers(command_id: str, form: str) -> None:
    for secret in ("marmalade", "master", "cisco123", "73920184"):
        assert scrubbed(form.replace("§", secret), command_id) == form.replace("§", "***")


def test_errors_keep_only_known_words() -> None:
    text = "sh: line 41: marmalade: command not found"
    failed = Output("underlay.ip_link", state="failed", stderr=text, reason=text)
    clean = Pseudonymiser(b"k").scrub(failed, COMMANDS[failed.command_id])
    assert clean.stderr == clean.reason == text.replace("marmalade", "***")


def test_our_own_messages_and_the_names_of_tools_survive() -> None:
    shell = "\n".join([*script.sections().values(), *(text for one in COMMANDS.values() for text in one.commands.values())])
    messages = [re.sub(r"\$\w+", "/root/.midonetrc", text) for _quote, text in re.findall(r"""echo (['"])(.*?)\1 >&2""", shell)]
    messages += [f"sh: {tool}: not found" for tool in re.findall(r"command -v ([\w-]+)", shell)]
    assert [text for text in messages if scrubbed(text) != text] == []


@pytest.mark.slow
@given(st.recursive(NAMES | st.integers() | st.none(), lambda one: st.dictionaries(WORDS | NAMES, one) | st.lists(one), max_leaves=10))
def test_an_api_response_keeps_its_structure(value: object) -> None:
    def shape(one: object) -> object:
        if isinstance(one, dict):
            return {key: shape(inner) for key, inner in one.items()}
        return [shape(inner) for inner in one] if isinstance(one, list) else None

    rows = [{"id": value, "other": "marmalade", "name": "x" * 2000}]
    for text in (json.dumps(rows, indent=2), json.dumps(rows), json.dumps(rows, separators=(",", ":"))):
        clean = scrubbed(text, "topology.rest")
        assert shape(json.loads(clean)) == shape(rows)
        assert "marmalade" not in clean


@pytest.mark.parametrize("key", ["password", "authKey", "admin_pass"])
def test_a_secret_that_looks_like_an_address_is_masked_in_a_long_list(key: str) -> None:
    rows = [{key: "12:34:56", "address": "10.0.0.1", "name": "x" * 2000}]
    [row] = json.loads(scrubbed(json.dumps(rows, separators=(",", ":")), "topology.rest"))
    assert (row[key], row["address"]) == ("***", "10.0.0.1")


def test_every_known_message_survives_in_a_sensitive_line() -> None:
    assert [phrase for phrase in signatures.PHRASES if phrase not in scrubbed(f"login, {phrase}")] == []


@pytest.mark.parametrize(
    "line",
    [
        "Unrecognized VM option 'UseGCLogFileRotation'",
        'exec of "vtysh" failed: No such file or directory',
        "cannot enter the container without nsenter",
        "cannot enter the container without setpriv",
        "Unrecognized option: -Xloggc:/var/log/midolman/gc.log",
        "KeeperException$NoAuthException: KeeperErrorCode = NoAuth for /midonet/zoom",
        "Unable to find property 'rpc_min_thredas' on class: org.apache.cassandra.config.Config",
        "Cannot start node if snitch's data center (tokyo1) differs from previous data center (datacenter1).",
        "Saved cluster name Test Cluster != configured name zaphod",
        "Unrecognized strategy option {tokyo1} passed to NetworkTopologyStrategy for keyspace midonetks",
        "No configuration setting found for key 'agent.datapath.vxlan_recirculate_udp_port'",
        "Failed to create port tnvxlan-overlay: [98] Address already in use",
        "Failed to create port bgp-1dfdc3a_m: No such device",
        "Unexpected flow deletion error EMSGSIZE",
        "[   12.000000] ixgbe 0000:04:00.0 eth1: Reset adapter",
    ],
)
def test_the_name_that_a_message_is_about_survives(line: str) -> None:
    assert scrubbed(line) == line


@pytest.mark.parametrize(
    "form",
    [
        "Unrecognized VM option '§'",
        "Unrecognized VM option 'OnError=§'",
        "Unrecognized option: -§",
        "Error: Could not find or load main class §",
        "Unable to find property '§' on class",
        "Cannot create property=keystore_password for §",
        "KeeperErrorCode = §",
        "Keyspace midonet: §",
    ],
)
def test_a_fixed_message_keeps_nothing_but_the_name(form: str) -> None:
    for secret in ("marmalade", "Winter2024", "cisco123", "M1d0n3t"):
        assert secret not in scrubbed(form.replace("§", secret))


def from_kernel(message: str, other: str = "") -> str:
    time = "[   12.000000] "
    return scrubbed(time + message, "underlay.kernel_log", other)[len(time) :]


@pytest.mark.parametrize(
    "message",
    [
        "bcache: register_bcache() error : device already registered",
        "mpt3sas_cm0: doorbell is in use",
        "usbhid 1-1:1.0: cannot add device",
        "EXT4-fs (nvme0n1p2): unable to read superblock",
        "mlx5_core: zalloc_cpumask_var failed",
        " ? ixgbe_clean_rx_irq.isra.0+0x1a/0x30",
    ],
)
def test_an_unknown_kernel_message_keeps_its_subject(message: str) -> None:
    assert from_kernel(message) == message


@pytest.mark.parametrize(
    "message",
    [
        "ParNew GC in 1040ms.  Par Eden Space: 671088640 -> 0",
        "ConcurrentMarkSweep GC in 1040ms",
        "******* GOODBYE /192.0.2.5:34574 ********",
        "The InputStream was closed in tryEject()",
        "Non-ARP packet with EtherType ARP",
        "auth error occurred",
        "KeystoneClient: keystone login creds not found",
    ],
)
def test_an_unknown_message_keeps_its_subject(message: str) -> None:
    assert scrubbed(message) == message


@pytest.mark.parametrize("form", ["§() failed", "§ GC in 5ms", "******* § /192.0.2.5:1", "§ failed", "bcache: §: error", "§+0x1a/0x30"])
def test_a_password_in_the_place_of_a_subject_is_masked(form: str) -> None:
    for secret in ("marmalade", "goodbye", "Winter2024", "cisco123", "plum_marmalade", "plumMarmalade", "MarmaladeRule"):
        assert secret not in scrubbed(form.replace("§", secret))
        assert secret not in from_kernel(form.replace("§", secret))


@pytest.mark.parametrize("secret", ["Marmalade", "cisco123", "abc123", "marmalade1", "k3x9q7w2"])
def test_a_typical_password_is_not_taken_for_a_driver(secret: str) -> None:
    assert from_kernel(f"{secret}: error") == "***: error"


def test_only_the_kernel_has_drivers_and_their_words() -> None:
    assert scrubbed("[   12.000000] marmalade: doorbell") == "[   12.000000] ***: ***"


@pytest.mark.parametrize("form", ["§: bad login", "§: invalid key", "§: command not found", "x=§", "got '§'", "tool -a §", "joe:§"])
def test_a_value_that_looks_like_a_subject_is_masked(form: str) -> None:
    for secret in ("doorbell", "MasterRule", "ParNew", "open_marmalade"):
        assert secret not in from_kernel(form.replace("§", secret))


def test_a_subject_is_masked_if_it_is_a_secret_elsewhere() -> None:
    assert from_kernel("gandalf: error", other="password = gandalf") == "***: error"


def test_a_name_in_a_fixed_message_is_masked_if_it_is_a_secret_elsewhere() -> None:
    assert scrubbed("Keyspace 'gandalf' does not exist", other="password = gandalf") == "Keyspace '***' does not exist"


def test_the_words_that_the_collector_searches_logs_for_survive() -> None:
    commands = [text for one in COMMANDS.values() if one.redact.endswith("log") for text in one.commands.values()]
    patterns = [pattern for text in commands for pattern in re.findall(r"""(?:-e |words=|log_records \d+ )['"](.*?)['"]""", text)]
    phrases = {phrase for pattern in patterns for phrase in pattern.split("|") if re.fullmatch(r"[\w -]+", phrase)}
    assert len(phrases) > 30
    assert sorted(phrase for phrase in phrases if scrubbed(phrase) != phrase) == []


def test_other_output_decides_what_is_a_name_and_what_a_secret() -> None:
    assert scrubbed("gandalf refused the key with window", other="gandalf\npassword = window") == "gandalf refused the key with ***"
    assert scrubbed("gandalf refused the key with window") == "*** refused the key with window"


@pytest.mark.parametrize(
    "path", sorted([*TESTS.glob("fixtures/logs/*.txt"), *TESTS.glob("recorded/*/*/mido*.log.*")]), ids=lambda p: p.name
)
def test_real_logs_mean_the_same(path: Path) -> None:
    def meaning(text: str) -> list[object]:
        records = logs.parse(text).data["records"]
        return [{**one, "message": remedy_for(one["message"]), "stack": remedy_for(str(one["stack"]))} for one in records]

    assert meaning(scrubbed(path.read_text())) == meaning(path.read_text())


@pytest.mark.parametrize("option", ['--string "/* "', '--comment "use --all "', "--token marmalade"])
def test_masking_an_option_leaves_the_rest_of_the_rule(option: str) -> None:
    rule = f"-A INPUT -m other {option} -m udp --dport 6677 -j MARZIPAN"
    assert scrubbed(rule, "underlay.firewall") == rule.replace("marmalade", "***")


@pytest.mark.parametrize("error", ["cannot load libjli.so", "Missing value auth-url required for auth plugin", "holding the xtables lock"])
def test_errors_of_tools_stay_readable(error: str) -> None:
    assert scrubbed(error) == error


@pytest.mark.parametrize(
    "rule",
    [
        "DROP       udp  --  0.0.0.0/0            0.0.0.0/0            /* password: */ udp dpt:6677",
        '\t\tiifname vmap { "pass" : drop, "lo" : accept }',
    ],
)
def test_a_keyword_does_not_take_the_next_part_of_a_rule(rule: str) -> None:
    assert scrubbed(rule, "underlay.firewall") == rule
