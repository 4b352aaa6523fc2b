# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The layouts that each configuration format allows for a secret. The secrets are plain words, so no pattern recognises them."""

from __future__ import annotations

from typing import NamedTuple

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser

from tests.support.hosts.commands import COMMANDS

SECRET_WORDS = ("marmalade", "window")
NEEDED_VALUE = "10.9.8.7"


class ConfigFormat(NamedTuple):
    """A configuration format and its layouts, in which KEY is a setting's name, and ONE and TWO are the words of its value."""

    command: str
    heading: str
    needed: str  # a setting that must survive before and after each layout
    layouts: tuple[str, ...]
    unnamed: tuple[str, ...] = ()  # layouts in which a host cannot recognise the secret


def parameter(value: str, name: str = "<param-name>keystone-KEY</param-name>") -> str:
    """Format a parameter of web.xml."""
    return f"<context-param>{name}{value}</context-param>"


PLAIN = ("KEY=ONE", "KEY = ONE TWO", "KEY: ONE", "\tKEY\t=\tONE", "# KEY = ONE", "KEY =\n  ONE", "KEY = ONE\n  TWO")
COMMENTS = ("# ONE", "### ONE TWO", "### ONE")
FORMATS = {
    "web.xml": ConfigFormat(
        "api.config",
        "### /usr/share/midonet-api/WEB-INF/web.xml",
        parameter(f"\n<param-value>\n{NEEDED_VALUE}\n</param-value>\n", "\n<param-name>\nzookeeper-zookeeper_hosts\n</param-name>"),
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
    "logback.xml": ConfigFormat(
        "agent.config",
        "### /etc/midolman/logback.xml",
        f'<logger name="{NEEDED_VALUE}" level="INFO"/>',
        (
            "<KEY>ONE</KEY>",
            "<name>a</name>\n<KEY>\nONE\nTWO\n</KEY>",
            '<a KEY="ONE > TWO"/>',
            "<a\nKEY\n=\n'ONE\nTWO'/>",
            '<property name="KEY"\n value="ONE"/>',
        ),
        ('<!DOCTYPE a [\n<!ENTITY KEY "ONE">\n]>', "<!--\nONE\n-->", "<level>INFO</level>ONE", "<?note ONE?>"),
    ),
    "ini": ConfigFormat(
        "api.config",
        "### /root/.midonetrc",
        f"api_url = http://{NEEDED_VALUE}/",
        (*PLAIN, "; KEY = ONE", 'KEY = "ONE', "KEY = ONE\n\n  [TWO]", "my KEY = ONE", "proxy = http://user:ONE@host/"),
        (*COMMENTS, "KEY = a\n  ONE: TWO"),
    ),
    "properties": ConfigFormat(
        "zookeeper.config",
        "",
        f"server.1={NEEDED_VALUE}:2888:3888",
        (*PLAIN, "ssl.KEY ONE TWO", "KEY=\\\nONE\\\nTWO", "KEY=a\\\nONE:TWO", "! KEY=ONE", "  my\\ KEY=ONE", "  KEY \\\n  ONE"),
        (*COMMENTS, "! ONE", "  ! ONE"),
    ),
    "hocon": ConfigFormat(
        "agent.settings",
        "### local",
        f'cassandra.servers = "{NEEDED_VALUE}"',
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
    "yaml": ConfigFormat(
        "cassandra.config",
        "",
        f"listen_address: {NEEDED_VALUE}",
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
    "shell": ConfigFormat(
        "agent.config",
        "### /etc/midolman/midolman-env.sh",
        f'MIDO_ZOOKEEPER_HOSTS="{NEEDED_VALUE}"',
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
    "quagga": ConfigFormat(
        "bgp.files",
        "### /etc/quagga/bgpd.conf",
        f" neighbor {NEEDED_VALUE} remote-as 1",
        ("KEY ONE", "enable KEY 8 ONE", "\tneighbor 10.0.0.1\tKEY\tONE TWO", "! KEY ONE", "!KEY ONE"),
        ("! ONE", "### ONE TWO", " neighbor 10.0.0.1 description ONE"),
    ),
}


def file_with(form: ConfigFormat, layout: str, key: str, newline: str) -> str:
    """Return a file with a secret setting in this layout, between two settings that must survive."""
    setting = layout.replace("KEY", key).replace("ONE", SECRET_WORDS[0]).replace("TWO", SECRET_WORDS[1])
    return f"{form.heading}\n" + f"{form.needed}\n{setting}\n{form.needed}\n".replace("\n", newline)


def on_controller(form: ConfigFormat, text: str) -> str:
    """Redact a file's text as the controller does."""
    return Pseudonymiser(b"key").scrub(Output(form.command, 1, "ok", stdout=text), COMMANDS[form.command]).stdout


def assert_masked(text: str, clean: str) -> None:
    """Assert that the secret is gone, and that the needed settings and all lines of a file from file_with() remain."""
    assert not any(word in clean for word in SECRET_WORDS), clean
    assert clean.count(NEEDED_VALUE) == 2, clean
    assert clean.count("\n") == text.count("\n"), clean
