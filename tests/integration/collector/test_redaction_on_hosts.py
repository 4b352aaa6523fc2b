# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Secrets are redacted on the host as on the controller, with every shell and sed."""

from __future__ import annotations

import os
import re
import shutil
import subprocess

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import script
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.sed_rules import CLOSE, HOST_RULES, OPEN

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.config_layouts import FORMATS, assert_masked, file_with, on_controller
from tests.support.hosts.secrets import CANARY, HARMLESS_TEXTS, PSEUDONYMISER, TEXTS_WITH_SECRETS
from tests.support.hosts.shells import SHELLS, Run, available_shells, make_command, path_with_only, run_command

SEDS = {
    name: command
    for name, command in {"sed": "command sed", "posix": "command sed --posix", "busybox": "busybox sed"}.items()
    if shutil.which("busybox" if name == "busybox" else "sed")
}
TEXTS_BY_RULE = {
    "quagga_secrets": (
        *("quagga password", "quagga encrypted", "quagga neighbor", "quagga neighbor with blanks"),
        *("ospf", "key chain", "username"),
    ),
    "ini_secrets": ("ini", "ini with blanks", "commented out", "mn-conf", "connection string", "tasks db", "midonetrc", "url"),
    "config_secrets": ("yaml", "ini", "ini with blanks", "commented out", "mn-conf", "connection string", "tasks db", "midonetrc", "url"),
    "xml_secrets": ("web.xml", "web.xml apart"),
    "process_arguments": ("ps -D", "ps option", "url"),
}


def redact_on_host(rule, text, shell="dash", sed="sed", key=PSEUDONYMISER.host_key, path=None):
    """Redact the text with the actual redaction section of the collector's script."""
    program = [
        "LC_ALL=C; export LC_ALL; nl='\n'",
        f'sed() {{ {SEDS[sed]} "$@"; }}' if sed != "sed" else "",
        f"open='{OPEN}' close='{CLOSE}' token_key={key}",
        f"c_sed={script.quote(HOST_RULES[rule])}",
        script.sections()["c_scrub"],
        'c_scrub "$c_sed"',
    ]
    shells = SHELLS[shell]
    done = subprocess.run(
        [shutil.which(shells[0]), *shells[1:], "-c", "\n".join(program)],
        input=text.encode("utf-8", "surrogateescape"),
        capture_output=True,
        check=True,
        env={"PATH": path or os.environ["PATH"]},
    )
    assert done.stderr == b""
    return done.stdout.decode("utf-8", "surrogateescape")


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize("rule", TEXTS_BY_RULE)
def test_the_host_and_the_controller_redact_alike(shell, rule):
    """Equal secrets get equal pseudonyms wherever they are redacted, and the controller leaves the host's pseudonyms alone."""
    text = "".join(TEXTS_WITH_SECRETS[place] for place in TEXTS_BY_RULE[rule])
    clean = redact_on_host(rule, text, shell)
    assert clean == PSEUDONYMISER.scrub_text(text) and CANARY not in clean
    assert PSEUDONYMISER.scrub_text(clean) == clean


@pytest.mark.parametrize("sed", SEDS)
@pytest.mark.parametrize(("rule", "place"), [(rule, place) for rule, places in TEXTS_BY_RULE.items() for place in places])
def test_every_sed_redacts_like_the_controller_and_omits_the_digest_without_a_key(sed, rule, place):
    text = TEXTS_WITH_SECRETS[place]
    on_controller = PSEUDONYMISER.scrub_text(text)
    assert redact_on_host(rule, text, sed=sed) == on_controller
    without_key = redact_on_host(rule, text, sed=sed, key="")
    assert without_key == re.sub(r"\(len=\d+,sha8=\w+\)", "", on_controller)
    assert "sha8" not in without_key


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize("rule", HOST_RULES)
def test_rules_on_the_host_keep_harmless_text(shell, rule):
    bgp_summary, ip_link, key_names, bgp_config = (HARMLESS_TEXTS[index] for index in (1, 8, 10, 11))
    cassandra_yaml = "num_tokens: 256\nkeystore: x\nseeds: a,b\n"
    for text in (bgp_summary, ip_link, key_names, bgp_config, cassandra_yaml, "", "\n", "\n\n \n", "no end", "\\n %s * $x `y` \\\n"):
        # BusyBox's sed ends the last line once it has used the hold space.
        may_gain_newline = shell == "busybox" and text == "no end"
        assert redact_on_host(rule, text, shell) in (text, text + "\n" * may_gain_newline)


@pytest.mark.parametrize("shell", available_shells())
def test_a_secret_with_any_characters_gets_the_controllers_pseudonym(shell):
    every_byte = bytes(set(range(1, 256)) - {*b"\r\n", *OPEN.encode(), *CLOSE.encode()}).decode("utf-8", "surrogateescape")
    for value in (
        every_byte + "z",
        "Straße 7",
        "-n xyz",
        "\\c\\n\\\\",
        "(xyz",
        "=xyz",
        "!xyz",
        "%s%d xyz",
        "$(touch x)`id`",
        '"it is"',
        "'it\"s'",
        "12 34  5",
    ):
        text = f"password = {value}\nlast"
        clean = redact_on_host("ini_secrets", text, shell)
        assert clean == PSEUDONYMISER.scrub_text(text) and "sha8" in clean, value


@pytest.mark.parametrize("shell", available_shells())
def test_neither_our_separators_nor_nested_secrets_bypass_the_redaction(shell):
    """OPEN and CLOSE are the control characters with which sed marks a secret for the shell."""
    for text in (f"password = {CANARY}{CLOSE} {CANARY}\n", f"{OPEN}password = {CANARY}\n", f"password = tcp://a:{CANARY}@h {CANARY}\n"):
        clean = PSEUDONYMISER.scrub_text(redact_on_host("ini_secrets", text, shell))
        assert CANARY not in clean and clean.count("\n") == 1 and OPEN not in clean and CLOSE not in clean


@pytest.mark.parametrize("shell", available_shells())
def test_all_of_600_secrets_are_hidden_but_only_some_get_a_digest(shell):
    """Each digest costs a process, so the host computes only a limited number."""
    text = "".join(f"password = {CANARY}{number}\npassword = same\n" for number in range(300))
    clean = redact_on_host("ini_secrets", text, shell)
    assert CANARY not in clean and "same" not in clean
    assert clean.count("\n") == 600 and 50 < clean.count("sha8") < 400


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize("program", ["openssl", "busybox"])
def test_a_host_without_sha256sum_computes_the_digest_with_another_program(shell, program, tmp_path):
    if not shutil.which(program):
        pytest.skip(f"{program} is not installed")
    text = f"password = {CANARY}\n"
    assert redact_on_host("ini_secrets", text, shell, path=path_with_only(tmp_path, "sed", program)) == PSEUDONYMISER.scrub_text(text)


# BusyBox's shell may run its own sha256sum.
@pytest.mark.parametrize("shell", [shell for shell in available_shells() if shell != "busybox"])
def test_a_host_that_cannot_compute_digests_still_hides_the_secret(shell, tmp_path):
    clean = redact_on_host("ini_secrets", f"password = {CANARY}\n", shell, path=path_with_only(tmp_path, "sed"))
    assert clean == "password = ***REDACTED***\n"


@pytest.mark.parametrize("text", ["password zebra_password\n", "enable password zebra_password\n"])
def test_the_default_quagga_password_is_marked_as_the_default(text):
    expected = text.replace("zebra_password", "***REDACTED(default)***")
    assert redact_on_host("quagga_secrets", text) == expected
    assert redact_on_host("quagga_secrets", text, key="") == expected
    assert PSEUDONYMISER.scrub_text(text) == expected


@pytest.mark.parametrize("shell", available_shells())
def test_output_is_redacted_even_if_it_is_truncated_or_times_out(shell, tmp_path):
    file = tmp_path / "x.conf"
    file.write_text(f"password = {CANARY}\n" + "a = b\n" * 10 + "secret: zebra_password")
    commands = [
        make_command("whole", f"cat {file}", scrub=("ini_secrets",)),
        make_command("endless", f"cat {file}; yes 'password = {CANARY}'", scrub=("ini_secrets",), cap_bytes=2000),
        make_command("hanging", f"cat {file}; sleep 99", scrub=("ini_secrets",), timeout_s=1),
    ]
    run = Run(commands, shell, token_key=PSEUDONYMISER.host_key)
    whole, endless, hanging = run.collected.outputs
    assert whole.stdout == PSEUDONYMISER.scrub_text(file.read_text())
    assert (hanging.state, hanging.stdout) == ("timeout", whole.stdout)
    assert (endless.state, len(endless.stdout)) == ("ok", 2000) and endless.truncated
    assert CANARY not in "".join(output.stdout + output.stderr for output in run.collected.outputs)
    assert run.left == []


@pytest.mark.parametrize("shell", available_shells())
def test_the_key_of_the_pseudonyms_is_in_no_command_line_or_environment(shell):
    key = Pseudonymiser(os.urandom(16)).host_key  # unlike the usual key, no other test passes it to a process
    search = f"cat /proc/*/cmdline /proc/*/environ 2>/dev/null | tr '\\000' '\\n' | grep -c {key}; env | grep -c {key}"
    commands = [make_command("redacted", f"echo password = {CANARY}", scrub=("ini_secrets",)), make_command("search", search)]
    in_all_processes, in_environment = map(int, Run(commands, shell, token_key=key).outputs["search"].stdout.split())
    assert in_environment == 0
    assert in_all_processes <= 2, "only grep itself may have the key among its arguments"


@pytest.mark.parametrize("sed", SEDS)
def test_a_multi_line_xml_parameter_is_redacted_and_the_next_one_is_kept(sed):
    text = (
        f"<context-param>\n <param-name>\n keystone-admin_token\n </param-name>\n<param-value>{CANARY}\n a-token-{CANARY}</param-value>\n"
        "</context-param>\n<context-param>\n<param-name>host</param-name>\n<param-value>\nafter\n</param-value>\n</context-param>\n"
    )
    clean = redact_on_host("xml_secrets", text, sed=sed)
    assert CANARY not in clean and "after" in clean and clean.count("\n") == text.count("\n")


def test_the_deadline_interrupts_one_huge_text_and_spares_the_others():
    outputs = [Output("test.huge", stdout=f"password={CANARY}\n" * 1_000_000), Output("test.small", stdout=f"password={CANARY}")]
    clean = PSEUDONYMISER.scrub_all(outputs, [make_command("huge", ""), make_command("small", "")], 0.5)
    assert [output.state for output in clean] == ["not_run", "ok"] and CANARY not in str(clean)


def test_sed_gets_about_half_of_the_commands_timeout_as_processor_time():
    """The fake sed prints its limit, which is half of the 20 s plus one."""
    command = make_command("a", f"echo password={CANARY}", scrub=("ini_secrets",), timeout_s=20)
    assert run_command(command, prefix="sed() { ulimit -t; }\n").stdout == "11\n"


def test_if_sed_is_killed_the_command_counts_as_killed_and_has_no_output():
    command = make_command("a", f"echo password={CANARY}", scrub=("ini_secrets",), timeout_s=20)
    output = run_command(command, prefix="sed() { return 137; }\n")  # 128 + SIGKILL
    assert (output.state, output.stdout) == ("killed", "")


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("name", FORMATS)
def test_a_password_does_not_leave_the_host_in_any_layout(name, newline, tmp_path):
    form = FORMATS[name]
    files = {f"file{number}": file_with(form, layout, "password", newline) for number, layout in enumerate(form.layouts)}
    for file, text in files.items():
        (tmp_path / file).write_bytes(text.encode())
    run = Run([make_command(file, f"cat {tmp_path / file}", scrub=COMMANDS[form.command].scrub) for file in files])
    for file, text in files.items():
        from_host = run.outputs[file].stdout
        assert_masked(text, from_host)
        assert_masked(text, on_controller(form, from_host))
