# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that redacted configuration and command lines keep tuning values and the values that facts need."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction import allowlists
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support import ROOT
from tests.support.hosts.commands import COMMANDS

RECORDS = {name: Record.open(str(ROOT / "tests/inventories" / name)) for name in ("demo-healthy", "demo-record")}


def apply_allowlist(command_id: str, text: str) -> str:
    """Redact a command's output with the allowlist of settings or arguments that the command declares."""
    command = COMMANDS[command_id]
    return (
        allowlists.filter_arguments(text, command.arguments)
        if command.arguments is not None
        else allowlists.mask_settings(text, command.settings or ())
    )


@pytest.mark.parametrize(("name", "host"), [(name, host) for name, record in RECORDS.items() for host in record.hosts()])
def test_redacted_and_raw_output_give_the_same_facts(name: str, host: str) -> None:
    record = RECORDS[name]
    entry = record.host(host)
    about = {"name": host, "groups": entry.groups, "state": entry.state, "reason": "", "clock": {}}
    raw = record.outputs(host)
    redacted = {key: output for key, output in raw.items() if output.command_id in COMMANDS}
    for key, output in redacted.items():
        command = COMMANDS[output.command_id]
        if command.settings is not None or command.arguments is not None:
            redacted[key] = replace(output, stdout=apply_allowlist(command.id, output.stdout))
    assert facts.build(redacted, about) == facts.build(raw, about)


CANARY = "hunter2"
CONFIGURATION = f"""### /etc/midolman/midolman.conf
# the old password was {CANARY}
[zookeeper]
zookeeper_hosts = 10.0.0.1:2181,10.0.0.2:2181 # {CANARY}
pin {CANARY}
servers = a
keys:
  - {CANARY}
pw = {CANARY}
phrase: "{CANARY}"
[other]
{CANARY}
anything
    = {CANARY}
### /etc/midolman/midolman-env.sh
export MAX_HEAP_SIZE="2048M"; login {CANARY}
JVM_OPTS="$JVM_OPTS -Dx={CANARY}"
### /etc/midolman/logback.xml
<configuration><appender name="A"><user>{CANARY}</user><key value="{CANARY}"/>
<!-- {CANARY} --><url><![CDATA[{CANARY}]]></url>
<auth
  code='{CANARY}'/>
{CANARY}
</appender><root level="DEBUG"/></configuration>
"""


def test_values_that_no_fact_reads_are_removed() -> None:
    shown = apply_allowlist("agent.config", CONFIGURATION)
    assert CANARY not in shown
    assert shown.count("\n") == CONFIGURATION.count("\n")
    for kept in ("zookeeper_hosts = 10.0.0.1:2181,10.0.0.2:2181", 'MAX_HEAP_SIZE="2048M"', 'level="DEBUG"', "[zookeeper]"):
        assert kept in shown


def test_a_list_below_a_needed_key_stays() -> None:
    assert apply_allowlist("cassandra.config", "a: 1\ndata_file_directories:\n  - /data\n") == "a: ***\ndata_file_directories:\n  - /data\n"


def test_tuning_settings_stay() -> None:
    tuning = 'session_timeout = 4000\n"bgp_holdtime"="3s"\nenabled: false\n'
    assert apply_allowlist("agent.config", tuning) == tuning


def test_other_numbers_and_words_in_tuning_settings_are_masked() -> None:
    settings = f"pin = 4711\naccount = 4711\ntimeout = {CANARY}"
    assert apply_allowlist("agent.config", settings) == "pin = ***\naccount = ***\ntimeout = ***"


def test_jvm_tuning_options_stay_but_options_with_free_text_are_removed() -> None:
    java = " 13  1 02:03 java -Xss160k -XX:+UseSerialGC -XX:MaxDirectMemorySize=8m"
    assert apply_allowlist("agent.processes", f"{java} -XX:OnError={CANARY}") == java


def test_command_lines_keep_only_the_program_heap_size_and_main_class() -> None:
    text = (
        f" 12  1 01:02 /usr/bin/qemu-system-x86_64 -object secret,id=s0,data={CANARY} -name guest\n"
        f" 13  1 02:03 java -Xmx2048M -Dk={CANARY} -cp a.jar org.midonet.midolman.Midolman {CANARY}\n"
        f" 14  1 02:03 python2 /usr/bin/wdog {CANARY}\n"
    )
    assert apply_allowlist("agent.processes", text) == (
        " 12  1 01:02 /usr/bin/qemu-system-x86_64\n"
        " 13  1 02:03 java -Xmx2048M org.midonet.midolman.Midolman\n"
        " 14  1 02:03 python2 /usr/bin/wdog\n"
    )
