"""Secrets are redacted wherever they appear in evidence, and text that only resembles a secret is kept."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import script
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command, Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.sed_rules import CLOSE, HOST_RULES, OPEN
from hypothesis import example, given
from hypothesis import strategies as st
from support import SHELLS, Run, available_shells, make_command

CANARY = "Canary9x7Q"
WORDS = st.sampled_from(["name", "password", "tokens", "cookie", "secret", "id"])
SAME = Pseudonymiser(b"a key")
SCRUB = SAME.scrub_text

PLACES = {
    "quagga password": f"hostname bgpd\npassword {CANARY}\nenable password {CANARY}\nlog stdout\n",
    "quagga encrypted": f"password 8 {CANARY}\nenable password 8 {CANARY}\n",
    "quagga neighbor": f" neighbor 203.0.113.1 remote-as 65001\n neighbor 203.0.113.1 password {CANARY}\n exit\n",
    "quagga neighbor with blanks": f" neighbor 203.0.113.1 password the {CANARY} word\n",
    "ospf": f" ip ospf message-digest-key 1 md5 {CANARY}\n ip ospf authentication-key {CANARY}\n",
    "key chain": f"key chain x\n key 1\n  key-string {CANARY}\n",
    "username": f"username admin password {CANARY}\n",
    "ini": f"[keystone]\nadmin_token = {CANARY}\nuser_password={CANARY}\nadmin_token: {CANARY}\n",
    "ini with blanks": f"password = my {CANARY} is long\n",
    "commented out": f"# password = {CANARY}\n;secret={CANARY}\n",
    "hocon": f'cluster.auth.keystone.admin_token = "{CANARY}"\ncluster {{ auth {{ keystone {{ user_password : {CANARY} }} }} }}\n',
    "mn-conf": f"agent.openstack.metadata.shared_secret : {CANARY}\n",
    "connection string": f'neutron_importer.connection_string = "jdbc:mysql://db:3306/neutron?user=n&password={CANARY}"\n',
    "tasks db": f'tasks_db_connection = "mysql://neutron:{CANARY}@db/neutron"\n',
    "jdbc": f"jdbc:mysql://db/neutron?user=neutron&password={CANARY}&ssl=true\n",
    "url": f"connecting to http://admin:{CANARY}@keystone:5000/v2.0 now\n",
    "web.xml": f"<param-name>keystone-admin_token</param-name>\n    <param-value>{CANARY}</param-value>\n",
    "web.xml apart": f"<context-param>\n<param-name>rest_api-password</param-name>\n\n<param-value>\n  {CANARY}\n</param-value>\n",
    "xml element": f"<password>{CANARY}</password><ns:secretKey>{CANARY}</ns:secretKey>\n",
    "xml attribute": f"<user name='x' password='{CANARY}' roles=\"a\"/>\n",
    "midonetrc": f"[cli]\nusername = admin\npassword = {CANARY}\n",
    "headers": f"GET / HTTP/1.0\r\nX-Auth-Token: {CANARY}\r\nAuthorization: Basic {CANARY}==\r\nCookie: a={CANARY}; b={CANARY}\r\n\r\n",
    "set-cookie": f"Set-Cookie: sessionId={CANARY}; Path=/; HttpOnly\r\n",
    "bearer in a log": f"12:01 DEBUG sending Bearer {CANARY}{CANARY} to api\n",
    "header in a log": f"12:02 WARN request failed: Authorization: Bearer {CANARY}, retrying\n",
    "json": f'{{"name": "x", "password": "{CANARY}", "n": 3, "adminToken":"{CANARY}"}}\n',
    "json number": '{"password": 4711471147, "name": "x"}\n',
    "json in a string": f'{{"body": "{{\\"password\\": \\"{CANARY}\\"}}"}}\n',
    "python": f"{{u'password': u'{CANARY}', 'x': 1}}\n",
    "yaml": f"options:\n    keystore: conf/.keystore\n    keystore_password: {CANARY}\n    truststore_password: '{CANARY}'\n",
    "ps -D": f"123 java -Djavax.net.ssl.keyStorePassword={CANARY} -Xmx1g -cp a.jar org.Main\n",
    "ps option": f"9 mysql --user x --password {CANARY} db\n9 tool --auth-token={CANARY} --secret {CANARY}\n",
    "environment": f"OS_PASSWORD={CANARY} OS_TOKEN={CANARY} PATH=/bin\nDB_PASS={CANARY} dbPass={CANARY}\n",
    "ss": f"ESTAB 0 0 10.0.0.1:179 10.0.0.2:4001 md5keys:10.0.0.2/32={CANARY},10.0.0.3={CANARY} cubic\n",
    "jaas": f'Server {{\n  o.a.z.DigestLoginModule required\n  user_super="{CANARY}"\n  password="{CANARY}";\n}};\n',
    "addauth": f"addauth digest super:{CANARY}\n",
    "ipsec": f'10.0.0.1 10.0.0.2 : PSK "{CANARY}"\n',
    "psk json": f'{{"psk": "{CANARY}"}}\n',
    "snmp": f"rocommunity {CANARY} 10.0.0.0/8\ncom2sec local localhost {CANARY}\nsnmp-server community {CANARY} RO\n",
    "fernet": f"value gAAAAAB{CANARY}{CANARY}{CANARY}== end\n",
    "jwt": f"id eyJhbGciOiJIUzI1NiJ9.eyJ{CANARY}{CANARY}.{CANARY} end\n",
    "private key": f"-----BEGIN RSA PRIVATE KEY-----\n{CANARY}\n{CANARY}ab\n-----END RSA PRIVATE KEY-----\nafter\n",
    "log at start": f'2015.07.01 INFO Loaded configuration: {{"user_password":"{CANARY}","port":8080}}\n',
    "log pair": f"DEBUG auth: user=admin, password={CANARY}, tenant=x\n",
    "short words": f"pwd={CANARY} pw={CANARY} creds={CANARY}\nauth-key: {CANARY}\n",
    "xml key and value": f'<add key="dbPassword" value="{CANARY}"/>\n',
    "yaml on the next line": f"password:\n    {CANARY}\n",
    "sentences": f"the password is {CANARY}\nlogin with token {CANARY} failed\npassword was changed to {CANARY}\n",
    "queries": f"GET /x?access_token={CANARY}&n=1\nhttps://h/x?X-Signature={CANARY}\n",
    "private key on a line": f"-----BEGIN PRIVATE KEY----- {CANARY} -----END PRIVATE KEY-----\n",
    "client tools": f"sshpass -p {CANARY} ssh h\ncurl -u admin:{CANARY} http://h\nIDENTIFIED BY '{CANARY}'\n",
}


@pytest.mark.parametrize("place", PLACES)
def test_a_planted_secret_goes(place):
    text = PLACES[place]
    clean = SCRUB(text)
    assert CANARY not in clean and "4711471147" not in clean
    assert clean.count("\n") == text.count("\n") and clean.count("\r") == text.count("\r")
    assert "***REDACTED(len=" in clean
    assert SCRUB(clean) == clean, "what is clean stays as it is"
    for innocent in ("remote-as 65001", "hostname bgpd", "Path=/bin", "after", "tenant=x", '"port":8080', "-Xmx1g"):
        assert (innocent in clean) == (innocent in text)


def test_forms_of_secrets():
    """Over a hundred forms of secret are redacted, and the surrounding lines are kept.

    secret_forms.txt says in which forms the secret may be an ordinary word.
    """
    _head, words, looks = re.split(r"^#.*\n", (Path(__file__).parent / "secret_forms.txt").read_text(), flags=re.MULTILINE)
    left = []
    for forms, secrets in ((words, ("wolkenkuckuck", "Zq7vLm2RtX9k")), (looks, ("Zq7vLm2RtX9k", "k3J9sLq0Zx81Vb7NcQ2mRt5Yw8Ea4Ud6"))):
        for form in forms.splitlines():
            text = f"first\n{form.encode().decode('unicode_escape')}\nlast: one\n"
            for secret in secrets:
                clean = SAME.scrub_text(text.replace("@", secret, 1), prose=True)
                kept = clean.startswith("first\n") and clean.endswith("\nlast: one\n") and clean.count("\n") == text.count("\n")
                whole = "sha8" not in re.sub(r"\*{3}REDACTED\(len=\d+,sha8=[0-9a-f]{8}\)\*{3}", "", clean)
                left += [form] if secret in clean or not kept or not whole else []
    assert left == []
    names = "DC1Rack2Node3 Http2Connection IPv4ToIPv6Mapper 0x14EC1B2EE3C0000 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001"
    assert SAME.scrub_text(names, prose=True) == names


def test_json_stays_json():
    for place in ("json", "json number", "json in a string", "psk json"):
        json.loads(SCRUB(PLACES[place]))


INNOCENT = [
    "PasswordAuthentication no\nservice password-encryption\npassword-authentication no\n",
    "Neighbor        V         AS MsgRcvd MsgSent   TblVer  InQ OutQ  Up/Down State/PfxRcd\n203.0.113.1  4 65001 10 11 0 0 0 00:01:02 3\n",
    "tokens: 15\nrpc tokens=3 token_ttl=3600 token_count: 4 tokens_per_node: 5\n",
    "num_tokens: 256\npassword_file = /etc/x\nsecretary: Anna\nbypass = true\ncompass: north\npassive_interface: eth0\n",
    " cookie=0x0, duration=1.2s, table=0, n_packets=0\nCommunity: 65000:100 65000:200\n neighbor 10.0.0.1 send-community both\n",
    "set community 65000:1 additive\n",
    "INFO the password was changed\nWARN wrong password for user x\nno password\npassword:\npassword = \n",
    "password = ${?OS_PASSWORD}\nrequire_password = true\npassword: null\n",
    "2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq state UP mode DEFAULT group default qlen 1000\n",
    "http://keystone:5000/v2.0 user@host ssh://git@host/x fe80::1 12:34:56:78:9a:bc\n",
    "key = value\nkeys: 3\nprivate-address 10.0.0.1\nmd5sum d41d8cd98f00b204e9800998ecf8427e\n",
    "router bgp 65000\n bgp router-id 10.0.0.1\n network 10.0.0.0/24\n neighbor 10.0.0.1 remote-as 65001\n",
    "authorizer: AllowAllAuthorizer\nauthenticator: AllowAllAuthenticator\n",
    "zk_packets_received\t12\nBasic question about Digest\n",
    '### /routers/5a7d6f1e-33c2-4d0e-90a2-17d1e0000001/routes basic\n["basic", "/bridges/5a7d6f1e-33c2-4d0e-90a2-17d1e0000001"]',
    "### /routers/5a7d6f1e-33c2-4d0e-90a2-17d1e0000001/routes\n\u0130stanbul\n",
]


@pytest.mark.parametrize("text", INNOCENT)
def test_harmless_text_is_unchanged(text):
    assert SCRUB(text) == text


def test_letters_that_expand_in_lower_case_do_not_shift_offsets():
    assert all(len(chr(one).lower()) == 1 for one in range(sys.maxunicode + 1) if one != 0x130)
    assert SCRUB(f"{chr(0x130) * 99}\npassword {CANARY}\nafter\n").endswith("***\nafter\n")


def test_equality_is_kept_and_the_key_matters():
    one = SCRUB(f"password {CANARY}\nneighbor 10.0.0.1 password {CANARY}\nneighbor 10.0.0.2 password Other\n")
    marks = re.findall(r"\*\*\*REDACTED\(len=(\d+),sha8=([0-9a-f]{8})\)\*\*\*", one)
    assert marks[0] == marks[1] != marks[2] and marks[0][0] == str(len(CANARY))
    assert Pseudonymiser(b"another").scrub_text(f"password {CANARY}\n") not in one


def test_all_of_an_output_is_scrubbed():
    text = f"password={CANARY}"
    clean = Pseudonymiser(b"k").scrub(Output("a.b", stdout=text, stderr=text, reason=text), Command("a.b", "a", "", {}))
    assert CANARY not in repr(clean)


@pytest.mark.parametrize("text", ["", "\udcff password=\udcfe\udcfd x", "pass" * 3000, "<name>" * 3000, "-" * 9000])
def test_hostile_text_is_handled(text):
    assert isinstance(SCRUB(text), str)


# The syntax around a secret carries meaning, so redaction must leave it intact.
AROUND = [
    '-A INPUT -m comment --comment "password: see the wiki" -p udp --dport 6677 -j DROP\n',
    '-A INPUT -p udp -m comment --comment "neighbor x password y" --dport 6677 -j DROP\n',
    'udp dport 6677 drop comment "secret = old rule" counter packets 1\n',
    "-A INPUT -m comment --comment authorization:ops -j DROP\n",
    "router 1 name Authorization: none at all state up asn 65000\n",
    "router 1 name cookie: monster state up asn 65000\n",
]


@pytest.mark.parametrize("text", AROUND)
def test_a_replacement_stays_within_its_quotes_and_options(text):
    clean = SCRUB(text)
    for word in re.findall(r"(?<!\S)(?:--dport 6677|-j DROP|drop|counter packets 1|state up|asn 65000)(?!\S)", text):
        assert word in clean
    assert clean.count('"') == text.count('"')


PIECES = ["password", "token", "Authorization", "sshpass -p ", "curl -u a:", "-----BEGIN PRIVATE KEY-----", "1x", *":= ,\"'\\{]é"]
NAMES = st.lists(st.sampled_from(PIECES), max_size=5).map("".join)


@given(NAMES, NAMES)
def test_a_rule_keeps_its_options(comment, prefix):
    words = shlex.split(SCRUB(f"-A INPUT --comment {json.dumps(comment)} -j LOG --log-prefix {json.dumps(prefix)} --log-uid"))
    assert words[:3] + words[4:7] + words[8:] == ["-A", "INPUT", "--comment", "-j", "LOG", "--log-prefix", "--log-uid"]


@given(st.recursive(NAMES | st.just(7), lambda one: st.dictionaries(WORDS, one) | st.lists(one), max_leaves=10))
@example([{"name": "secret", "id": "x"}])
def test_json_keeps_its_structure(value):
    def shape(one):
        if isinstance(one, dict):
            return {key: shape(inner) for key, inner in one.items()}
        return [shape(inner) for inner in one] if isinstance(one, list) else None

    for indent in (None, 2):
        assert shape(json.loads(SCRUB(json.dumps(value, indent=indent)))) == shape(value)


SEDS = {
    name: command
    for name, command in {"sed": "command sed", "posix": "command sed --posix", "busybox": "busybox sed"}.items()
    if shutil.which("busybox" if name == "busybox" else "sed")
}
ON_HOST = {
    "quagga_secrets": (
        *("quagga password", "quagga encrypted", "quagga neighbor", "quagga neighbor with blanks"),
        *("ospf", "key chain", "username"),
    ),
    "ini_secrets": ("ini", "ini with blanks", "commented out", "mn-conf", "connection string", "tasks db", "midonetrc", "url"),
    "config_secrets": ("yaml", "ini", "ini with blanks", "commented out", "mn-conf", "connection string", "tasks db", "midonetrc", "url"),
    "xml_secrets": ("web.xml", "web.xml apart"),
    "process_arguments": ("ps -D", "ps option", "url"),
}


def redact_on_host(rule, text, shell="dash", sed="sed", key=SAME.host_key, path=None):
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
@pytest.mark.parametrize("rule", ON_HOST)
def test_host_and_controller_say_the_same(shell, rule):
    """Equal values have equal pseudonyms, wherever they were hidden; and the pseudonym is all that changes."""
    text = "".join(PLACES[place] for place in ON_HOST[rule])
    clean = redact_on_host(rule, text, shell)
    assert clean == SAME.scrub_text(text) and CANARY not in clean
    assert SAME.scrub_text(clean) == clean


@pytest.mark.parametrize("sed", SEDS)
@pytest.mark.parametrize(("rule", "place"), [(rule, place) for rule, places in ON_HOST.items() for place in places])
def test_every_sed_and_no_key(sed, rule, place):
    text = PLACES[place]
    assert redact_on_host(rule, text, sed=sed) == SAME.scrub_text(text)
    without = redact_on_host(rule, text, sed=sed, key="")
    assert without == re.sub(r"\(len=\d+,sha8=\w+\)", "", SAME.scrub_text(text)) and "sha8" not in without


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize("rule", HOST_RULES)
def test_rules_on_the_host_keep_harmless_text(shell, rule):
    innocent = (INNOCENT[1], INNOCENT[8], INNOCENT[10], INNOCENT[11], "num_tokens: 256\nkeystore: x\nseeds: a,b\n")
    for text in (*innocent, "", "\n", "\n\n \n", "no end", "\\n %s * $x `y` \\\n"):
        # BusyBox's sed ends the last line once it has used the hold space.
        may_gain_newline = shell == "busybox" and text == "no end"
        assert redact_on_host(rule, text, shell) in (text, text + "\n" * may_gain_newline)


@pytest.mark.parametrize("shell", available_shells())
def test_values_of_any_kind(shell):
    every = bytes(set(range(1, 256)) - {*b"\r\n", *OPEN.encode(), *CLOSE.encode()}).decode("utf-8", "surrogateescape")
    for value in (
        every + "z",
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
        assert clean == SAME.scrub_text(text) and "sha8" in clean, value
    # Neither embedded separators nor nested secrets bypass redaction.
    for text in (f"password = {CANARY}{CLOSE} {CANARY}\n", f"{OPEN}password = {CANARY}\n", f"password = tcp://a:{CANARY}@h {CANARY}\n"):
        clean = SCRUB(redact_on_host("ini_secrets", text, shell))
        assert CANARY not in clean and clean.count("\n") == 1 and OPEN not in clean and CLOSE not in clean


@pytest.mark.parametrize("shell", available_shells())
def test_many_secrets_do_not_take_for_ever(shell):
    """Only a limited number get distinct pseudonyms, but all are hidden."""
    text = "".join(f"password = {CANARY}{number}\npassword = same\n" for number in range(300))
    clean = redact_on_host("ini_secrets", text, shell)
    assert CANARY not in clean and "same" not in clean
    assert clean.count("\n") == 600 and 50 < clean.count("sha8") < 400


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize(("tools", "words"), [(("sed", "openssl"), "sha8"), (("sed", "busybox"), "sha8"), (("sed",), "***REDACTED***")])
def test_tools_of_the_host(shell, tools, words, tmp_path):
    for name in tools:
        if not shutil.which(name):
            pytest.skip(f"no {name} here")
        (tmp_path / name).symlink_to(shutil.which(name))
    if shell == "busybox" and "sha8" not in words:
        pytest.skip("busybox sh may run its own sha256sum")
    text = f"password = {CANARY}\n"
    clean = redact_on_host("ini_secrets", text, shell, path=str(tmp_path))
    assert words in clean and CANARY not in clean
    if words == "sha8":
        assert clean == SAME.scrub_text(text)


@pytest.mark.parametrize("text", ["password zebra_password\n", "enable password zebra_password\n"])
def test_the_default_password_is_told_apart(text):
    told = text.replace("zebra_password", "***REDACTED(default)***")
    assert redact_on_host("quagga_secrets", text) == told == redact_on_host("quagga_secrets", text, key="") == SAME.scrub_text(text)


def test_a_command_of_which_secrets_are_hidden(tmp_path):
    """The full script derives pseudonyms from the run's key, which no command line or environment exposes."""
    file = tmp_path / "x.conf"
    file.write_text(f"password = {CANARY}\n" + "a = b\n" * 10 + "secret: zebra_password")
    look = "cat /proc/*/cmdline /proc/*/environ 2>/dev/null | tr '\\000' '\\n' | grep -c KEY; env | grep -c KEY".replace(
        "KEY", SAME.host_key
    )
    for shell in available_shells():
        run = Run(
            [
                make_command("file", f"cat {file}", scrub=("ini_secrets",)),
                make_command("much", f"cat {file}; yes 'password = {CANARY}'", scrub=("ini_secrets",), cap_bytes=2000),
                make_command("late", f"cat {file}; sleep 99", scrub=("ini_secrets",), timeout_s=1),
                make_command("look", look),
            ],
            shell,
            token_key=SAME.host_key,
        )
        assert run.outputs["file"].stdout == SAME.scrub_text(file.read_text())
        assert run.outputs["late"].stdout == run.outputs["file"].stdout and run.outputs["late"].state == "timeout"
        assert run.outputs["much"].truncated and len(run.outputs["much"].stdout) == 2000 and run.outputs["much"].state == "ok"
        assert CANARY not in "".join(output.stdout + output.stderr for output in run.outputs.values())
        # grep itself has the key among its arguments.
        assert run.outputs["look"].stdout.split()[1] == "0" and int(run.outputs["look"].stdout.split()[0]) <= 2
        assert run.left == []


@pytest.mark.parametrize("sed", SEDS)
def test_a_parameter_over_many_lines(sed):
    text = (
        f"<context-param>\n <param-name>\n keystone-admin_token\n </param-name>\n<param-value>{CANARY}\n a-token-{CANARY}</param-value>\n"
        "</context-param>\n<context-param>\n<param-name>host</param-name>\n<param-value>\nafter\n</param-value>\n</context-param>\n"
    )
    clean = redact_on_host("xml_secrets", text, sed=sed)
    assert CANARY not in clean and "after" in clean and clean.count("\n") == text.count("\n")


@pytest.mark.parametrize(
    "form",
    [
        *("amqp://guest:a@X@host/", "rabbit://a:b@one:5672,a:X@two", "nodetool -pw X status", "<password><![CDATA[X]]></password>"),
        *("password%3DX%26a", "password=b'X'", "token_id=X", "masterkey=X", "auth=digest:joe:X", '<a value="X" key="password"/>'),
        *("Credentials(joe,X)", "MD5 key X", "{'token': {'id': 'X'}}", "Cookie: a=b; sid=X", "passphrase for a is X", "mongo -p X"),
        *("htpasswd -b f joe X", "echo root:X | chpasswd", "\nsecret: |\n  first\n  X", '\n{"passwords": ["a", "X"]}'),
    ],
)
def test_a_secret_that_does_not_look_random_is_found_in_a_log(form):
    assert "Marigold" not in SCRUB("ERROR " + form.replace("X", "Marigold2041"), prose=True)


def test_the_deadline_interrupts_one_huge_text_and_spares_the_others():
    said = [Output("test.huge", stdout=f"password={CANARY}\n" * 1_000_000), Output("test.small", stdout=f"password={CANARY}")]
    clean = SAME.scrub_all(said, [make_command("huge", ""), make_command("small", "")], 0.5)
    assert [output.state for output in clean] == ["not_run", "ok"] and CANARY not in str(clean)


def test_a_filter_has_limited_processor_time_and_its_failure_is_reported():
    commands = [make_command("a", f"echo password={CANARY}", scrub=("ini_secrets",), timeout_s=20)]
    assert Run(commands, prefix="sed() { ulimit -t; }\n").outputs["a"].stdout == "11\n"
    output = Run(commands, prefix="sed() { return 137; }\n").outputs["a"]
    assert (output.state, output.stdout) == ("killed", "")
