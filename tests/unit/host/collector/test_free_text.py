# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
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

from tests.support import TESTS
from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.secrets import AWKWARD_NAMES, JSON_KEYS, shape_of

FORMS = [line for line in Path(__file__).with_name("secret_forms.txt").read_text().splitlines() if not line.startswith("#")]


def scrubbed(text: str, command_id: str = "agent.log", other_output: str = "") -> str:
    """Redact a command's text. `other_output` is what another command printed on the same host."""
    outputs = [Output(command_id, stdout=text), Output("underlay.system", stdout=other_output)]
    return Pseudonymiser(b"k").scrub_all(outputs, COMMANDS.values(), 30)[0].stdout


@pytest.mark.parametrize("secret", ["marmalade", "Winter2024", "snoopy", "Master1", "LetMeIn", "M1d@n3t"])
def test_a_word_like_password_is_removed_from_a_log_whatever_surrounds_it(secret: str) -> None:
    """In a form, the first @ stands for the password."""
    for form in [*FORMS, "Retrying with (mido, @)", "line 40: @: command not found"]:
        assert secret not in scrubbed(form.replace("@", secret, 1).replace("\\n", "\n")), form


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
    """In a form, § marks a place where users can write anything."""
    for secret in ("marmalade", "master", "cisco123", "73920184"):
        assert scrubbed(form.replace("§", secret), command_id) == form.replace("§", "***")


def test_an_error_message_keeps_only_known_words() -> None:
    text = "sh: line 41: marmalade: command not found"
    failed = Output("underlay.ip_link", state="failed", stderr=text, reason=text)
    clean = Pseudonymiser(b"k").scrub(failed, COMMANDS[failed.command_id])
    assert clean.stderr == clean.reason == text.replace("marmalade", "***")


def all_shell_code() -> str:
    """Return the collector's shell functions and all commands as one text."""
    return "\n".join([*script.sections().values(), *(text for command in COMMANDS.values() for text in command.commands.values())])


def test_the_collectors_own_error_messages_survive() -> None:
    for _quote, template in re.findall(r"""echo (['"])(.*?)\1 >&2""", all_shell_code()):
        message = re.sub(r"\$\w+", "/root/.midonetrc", template)  # a sample value for each variable
        assert scrubbed(message) == message


def test_the_name_of_a_missing_tool_survives() -> None:
    for tool in set(re.findall(r"command -v ([\w-]+)", all_shell_code())):
        assert scrubbed(f"sh: {tool}: not found") == f"sh: {tool}: not found"


@given(
    st.recursive(
        AWKWARD_NAMES | st.integers() | st.none(),
        lambda inner: st.dictionaries(JSON_KEYS | AWKWARD_NAMES, inner) | st.lists(inner),
        max_leaves=10,
    )
)
def test_an_api_response_keeps_its_structure_but_loses_unknown_text(value: object) -> None:
    rows = [{"id": value, "other": "marmalade", "name": "x" * 2000}]  # long lists take a faster path
    for text in (json.dumps(rows, indent=2), json.dumps(rows), json.dumps(rows, separators=(",", ":"))):
        clean = scrubbed(text, "topology.rest")
        assert shape_of(json.loads(clean)) == shape_of(rows)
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
        "command not found: nsenter",
        "command not found: iptables-legacy-save",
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
def test_a_password_in_place_of_the_name_in_a_known_message_is_masked(form: str) -> None:
    """In a form, § stands for the password."""
    for secret in ("marmalade", "Winter2024", "cisco123", "M1d0n3t"):
        assert secret not in scrubbed(form.replace("§", secret))


def scrubbed_kernel_message(message: str, other_output: str = "") -> str:
    """Redact a message as a line of the kernel's log, and return it without the time."""
    time = "[   12.000000] "
    return scrubbed(time + message, "underlay.kernel_log", other_output)[len(time) :]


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
    assert scrubbed_kernel_message(message) == message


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
    """In a form, § stands where a function, class or driver would be named."""
    for secret in ("marmalade", "goodbye", "Winter2024", "cisco123", "plum_marmalade", "plumMarmalade", "MarmaladeRule"):
        assert secret not in scrubbed(form.replace("§", secret))
        assert secret not in scrubbed_kernel_message(form.replace("§", secret))


@pytest.mark.parametrize("secret", ["Marmalade", "cisco123", "abc123", "marmalade1", "k3x9q7w2"])
def test_a_typical_password_is_not_taken_for_a_driver(secret: str) -> None:
    assert scrubbed_kernel_message(f"{secret}: error") == "***: error"


def test_driver_names_and_kernel_words_are_masked_outside_the_kernels_log() -> None:
    assert scrubbed("[   12.000000] marmalade: doorbell", "agent.log") == "[   12.000000] ***: ***"


@pytest.mark.parametrize("form", ["§: bad login", "§: invalid key", "§: command not found", "x=§", "got '§'", "tool -a §", "joe:§"])
def test_a_value_that_looks_like_a_subject_is_masked(form: str) -> None:
    """These words pass as a message's subject, but § puts them where a password could be."""
    for secret in ("doorbell", "MasterRule", "ParNew", "open_marmalade"):
        assert secret not in scrubbed_kernel_message(form.replace("§", secret))


def test_a_subject_is_masked_if_it_is_a_secret_elsewhere() -> None:
    assert scrubbed_kernel_message("gandalf: error", other_output="password = gandalf") == "***: error"


def test_a_name_in_a_fixed_message_is_masked_if_it_is_a_secret_elsewhere() -> None:
    assert scrubbed("Keyspace 'gandalf' does not exist", other_output="password = gandalf") == "Keyspace '***' does not exist"


def test_the_phrases_that_the_collector_searches_logs_for_survive() -> None:
    log_commands = [text for command in COMMANDS.values() if command.redact.endswith("log") for text in command.commands.values()]
    quoted_search_pattern = re.compile(r"""(?:-e |words=|log_records \d+ )['"](.*?)['"]""")
    alternatives = "|".join(pattern for text in log_commands for pattern in quoted_search_pattern.findall(text)).split("|")
    plain_phrases = {phrase for phrase in alternatives if re.fullmatch(r"[\w -]+", phrase)}
    assert len(plain_phrases) > 30
    for phrase in plain_phrases:
        assert scrubbed(phrase) == phrase


def test_other_output_decides_what_is_a_name_and_what_a_secret() -> None:
    """Elsewhere on the host, "gandalf" appears openly and "window" as a password. Without that, only "window" is a known word."""
    assert scrubbed("gandalf refused the key with window", other_output="gandalf\npassword = window") == "gandalf refused the key with ***"
    assert scrubbed("gandalf refused the key with window") == "*** refused the key with window"


@pytest.mark.parametrize(
    "path", sorted([*TESTS.glob("fixtures/logs/*.txt"), *TESTS.glob("recorded/*/*/mido*.log.*")]), ids=lambda p: p.name
)
def test_a_redacted_real_log_gives_the_same_records_and_remedies(path: Path) -> None:
    def meaning(text: str) -> list[object]:
        records = logs.parse(text).data["records"]
        return [{**record, "message": remedy_for(record["message"]), "stack": remedy_for(str(record["stack"]))} for record in records]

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
