"""Test redaction in the layouts that each configuration format allows. The secrets are plain words, so no pattern recognises them."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from support import Run, make_command

COMMANDS = {command.id: command for command in load_commands(sorted(Path(__file__).parents[4].glob("roles/*/commands.yml")))}
WORDS = ("marmalade", "window")
NEEDED = "10.9.8.7"


class Format(NamedTuple):
    """A configuration format and its layouts, in which KEY is a setting's name, and ONE and TWO are the words of its value."""

    command: str
    heading: str
    needed: str  # a setting that must survive before and after each layout
    layouts: tuple[str, ...]
    unnamed: tuple[str, ...] = ()  # layouts in which a host cannot recognise the secret


def parameter(value: str, name: str = "<param-name>keystone-KEY</param-name>") -> str:
    return f"<context-param>{name}{value}</context-param>"


PLAIN = ("KEY=ONE", "KEY = ONE TWO", "KEY: ONE", "\tKEY\t=\tONE", "# KEY = ONE", "KEY =\n  ONE", "KEY = ONE\n  TWO")
COMMENTS = ("# ONE", "### ONE TWO", "### ONE")
FORMATS = {
    "web.xml": Format(
        "api.config",
        "### /usr/share/midonet-api/WEB-INF/web.xml",
        parameter(f"\n<param-value>\n{NEEDED}\n</param-value>\n", "\n<param-name>\nzookeeper-zookeeper_hosts\n</param-name>"),
        (
            parameter("<param-value>ONE</param-value>"),
            parameter("\n<param-value>\n  ONE\n</param-value>\n"),
            parameter("\n<param-value>ONE\n\n\tTWO</param-value>", "<param-name>\nKEY\n</param-name>"),
            parameter("<param-value\n>ONE</param-value\n>"),
            parameter('<param-value id="a">ONE &amp; TWO</param-value>'),
            parameter("<param-value><![CDATA[ONE<TWO>]]></param-value>"),
            parameter("<param-value>\n<![CDATA[\nONE\n]]>\n</param-value>"),
            parameter("<!-- <param-value>ONE</param-value> -->\n<param-value>TWO</param-value>"),
            parameter("<param-value>ONE<!-- a -->TWO</param-value>"),
            parameter("<param-value>\n### ONE\nTWO='a'\n</param-value>"),
            parameter("<param-value>ONE</param-value>").replace("context", "init") * 2,
            "<a>http://user:ONE@host/</a>",
        ),
        (parameter("", "<param-value>ONE</param-value><param-name>KEY</param-name>"), "<description>\nONE\n</description>"),
    ),
    "logback.xml": Format(
        "agent.config",
        "### /etc/midolman/logback.xml",
        f'<logger name="{NEEDED}" level="INFO"/>',
        (
            "<KEY>ONE</KEY>",
            "<name>a</name>\n<KEY>\nONE\nTWO\n</KEY>",
            '<a KEY="ONE > TWO"/>',
            "<a\nKEY\n=\n'ONE\nTWO'/>",
            '<property name="KEY"\n value="ONE"/>',
        ),
        ('<!DOCTYPE a [\n<!ENTITY KEY "ONE">\n]>', "<!--\nONE\n-->", "<level>INFO</level>ONE", "<?note ONE?>"),
    ),
    "ini": Format(
        "api.config",
        "### /root/.midonetrc",
        f"api_url = http://{NEEDED}/",
        (*PLAIN, "; KEY = ONE", 'KEY = "ONE', "KEY = ONE\n\n  [TWO]", "my KEY = ONE", "proxy = http://user:ONE@host/"),
        (*COMMENTS, "KEY = a\n  ONE: TWO"),
    ),
    "properties": Format(
        "zookeeper.config",
        "",
        f"server.1={NEEDED}:2888:3888",
        (*PLAIN, "ssl.KEY ONE TWO", "KEY=\\\nONE\\\nTWO", "KEY=a\\\nONE:TWO", "! KEY=ONE", "  my\\ KEY=ONE", "  KEY \\\n  ONE"),
        (*COMMENTS, "! ONE", "  ! ONE"),
    ),
    "hocon": Format(
        "agent.settings",
        "### local",
        f'cassandra.servers = "{NEEDED}"',
        (
            *PLAIN,
            '"a"."KEY" = "ONE"',
            "KEY += ONE",
            'KEY =\n"ONE"',
            'KEY = """\nONE:\n[TWO]\n"""',
            'KEY = [\n  "ONE",\n  "TWO"\n]',
            "a { b { KEY : ONE TWO } }",
            'servers = a, KEY = "ONE, TWO"',
            'servers = "a","KEY":["ONE","TWO"]',
            "servers = a, KEY =\n  ONE",
        ),
        (*COMMENTS, "// ONE", 'servers = "a"#ONE', 'servers = "a"//ONE', "  KEY\n  = ONE"),
    ),
    "yaml": Format(
        "cassandra.config",
        "",
        f"listen_address: {NEEDED}",
        (
            "KEY: ONE\n  TWO",
            "a:\n  KEY:\n    ONE",
            "KEY: |\n  ONE:\n\n  [TWO]",
            "KEY: >-\n  ONE\n  TWO",
            "KEY: 'ONE\n  TWO: a'",
            "KEY: &a !!str ONE",
            "KEY:\n- ONE\n- TWO",
            "KEY:\n  [ONE]",
            "a:\n  - KEY: ONE",
            '"my KEY": ONE',
            "seed_provider: [{parameters: [{seeds: a, KEY: ONE TWO}]}]",
            "seed_provider:\n  - {KEY: ONE}",
        ),
        (*COMMENTS, "? KEY\n: ONE"),
    ),
    "shell": Format(
        "agent.config",
        "### /etc/midolman/midolman-env.sh",
        f'MIDO_ZOOKEEPER_HOSTS="{NEEDED}"',
        (
            'export KEY="ONE TWO"',
            "readonly KEY='ONE TWO'",
            'KEY="ONE\nTWO: a"',
            "KEY=ONE\\\nTWO",
            "KEY=(\n  ONE\n)",
            "MAX_HEAP_SIZE=1G;KEY=ONE",
            "MAX_HEAP_SIZE=1G KEY='ONE TWO'",
            'JVM_OPTS="$JVM_OPTS -Da.KEY=ONE"',
            'JVM_OPTS="$JVM_OPTS \\\n  -Da.KEY=ONE"',
            "  : ${KEY:=ONE}",
        ),
        (*COMMENTS, "read KEY <<END\nONE\nEND", "  $LOGIN ONE"),
    ),
    "quagga": Format(
        "bgp.files",
        "### /etc/quagga/bgpd.conf",
        f" neighbor {NEEDED} remote-as 1",
        ("KEY ONE", "enable KEY 8 ONE", "\tneighbor 10.0.0.1\tKEY\tONE TWO", "! KEY ONE", "!KEY ONE"),
        ("! ONE", "### ONE TWO", " neighbor 10.0.0.1 description ONE"),
    ),
}


def file_with(form: Format, layout: str, key: str, newline: str) -> str:
    setting = layout.replace("KEY", key).replace("ONE", WORDS[0]).replace("TWO", WORDS[1])
    return f"{form.heading}\n" + f"{form.needed}\n{setting}\n{form.needed}\n".replace("\n", newline)


def on_controller(form: Format, text: str) -> str:
    return Pseudonymiser(b"key").scrub(Output(form.command, 1, "ok", stdout=text), COMMANDS[form.command]).stdout


def is_masked(text: str, clean: str) -> bool:
    has_secret = any(word in clean for word in WORDS)
    return not has_secret and clean.count(NEEDED) == 2 and clean.count("\n") == text.count("\n")


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("name", FORMATS)
def test_the_controller_masks_a_value_of_any_name(name, newline):
    form = FORMATS[name]
    files = [file_with(form, layout, key, newline) for layout in (*form.layouts, *form.unnamed) for key in ("password", "motto")]
    masked = {text: on_controller(form, text) for text in files}
    assert not [clean for text, clean in masked.items() if not is_masked(text, clean)]


@pytest.mark.slow
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("name", FORMATS)
def test_a_password_does_not_leave_the_host(name, newline, tmp_path):
    form = FORMATS[name]
    files = {f"file{number}": file_with(form, layout, "password", newline) for number, layout in enumerate(form.layouts)}
    for file, text in files.items():
        (tmp_path / file).write_bytes(text.encode())
    run = Run([make_command(file, f"cat {tmp_path / file}", scrub=COMMANDS[form.command].scrub) for file in files], "dash")
    sent = {text: run.outputs[file].stdout for file, text in files.items()}
    assert not [clean for text, clean in sent.items() if not is_masked(text, clean)]
    assert not [clean for text, clean in sent.items() if not is_masked(text, on_controller(form, clean))]
