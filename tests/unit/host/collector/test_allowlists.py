"""Test that redacted configuration and command lines keep tuning values and the values that facts need."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction import allowlists
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

ROOT = Path(__file__).resolve().parents[4]
COMMANDS = {command.id: command for command in load_commands(sorted((ROOT / "roles").glob("*/commands.yml")))}
RECORDS = {name: Record.open(str(ROOT / "tests/inventories" / name)) for name in ("demo-healthy", "demo-record")}


def cut(command_id: str, text: str) -> str:
    command = COMMANDS[command_id]
    return (
        allowlists.filter_arguments(text, command.arguments)
        if command.arguments is not None
        else allowlists.mask_settings(text, command.settings or ())
    )


@pytest.mark.parametrize(("name", "host"), [(name, host) for name, record in RECORDS.items() for host in record.hosts()])
def test_no_fact_is_lost(name: str, host: str) -> None:
    record = RECORDS[name]
    outputs = record.outputs(host)
    entry = record.host(host)
    about = {"name": host, "groups": entry.groups, "state": entry.state, "reason": "", "clock": {}}
    less = {
        (command_id, number): replace(output, stdout=cut(command_id, output.stdout))
        if COMMANDS[command_id].settings is not None or COMMANDS[command_id].arguments is not None
        else output
        for (command_id, number), output in outputs.items()
        if command_id in COMMANDS
    }
    assert facts.build(less, about) == facts.build(outputs, about)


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
    shown = cut("agent.config", CONFIGURATION)
    assert CANARY not in shown
    assert shown.count("\n") == CONFIGURATION.count("\n")
    for kept in ("zookeeper_hosts = 10.0.0.1:2181,10.0.0.2:2181", 'MAX_HEAP_SIZE="2048M"', 'level="DEBUG"', "[zookeeper]"):
        assert kept in shown


def test_a_list_below_a_needed_key_stays() -> None:
    assert cut("cassandra.config", "a: 1\ndata_file_directories:\n  - /data\n") == "a: ***\ndata_file_directories:\n  - /data\n"


def test_tuning_stays_but_no_other_number() -> None:
    tuning = 'session_timeout = 4000\n"bgp_holdtime"="3s"\nenabled: false\n'
    assert cut("agent.config", tuning) == tuning
    assert cut("agent.config", f"pin = 4711\naccount = 4711\ntimeout = {CANARY}") == "pin = ***\naccount = ***\ntimeout = ***"
    java = " 13  1 02:03 java -Xss160k -XX:+UseSerialGC -XX:MaxDirectMemorySize=8m"
    assert cut("agent.processes", f"{java} -XX:OnError={CANARY}") == java


def test_arguments() -> None:
    text = (
        f" 12  1 01:02 /usr/bin/qemu-system-x86_64 -object secret,id=s0,data={CANARY} -name guest\n"
        f" 13  1 02:03 java -Xmx2048M -Dk={CANARY} -cp a.jar org.midonet.midolman.Midolman {CANARY}\n"
        f" 14  1 02:03 python2 /usr/bin/wdog {CANARY}\n"
    )
    assert cut("agent.processes", text) == (
        " 12  1 01:02 /usr/bin/qemu-system-x86_64\n"
        " 13  1 02:03 java -Xmx2048M org.midonet.midolman.Midolman\n"
        " 14  1 02:03 python2 /usr/bin/wdog\n"
    )
