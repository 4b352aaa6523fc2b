# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Secrets are redacted wherever they appear in evidence, and text that only resembles a secret is kept."""

from __future__ import annotations

import json
import re
import shlex
import sys
from pathlib import Path
from unittest.mock import ANY

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command, Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from hypothesis import example, given
from hypothesis import strategies as st

from tests.support.hosts.secrets import AWKWARD_NAMES, CANARY, HARMLESS_TEXTS, JSON_KEYS, PSEUDONYMISER, TEXTS_WITH_SECRETS, shape_of

scrub = PSEUDONYMISER.scrub_text


@pytest.mark.parametrize("place", TEXTS_WITH_SECRETS)
def test_a_planted_secret_is_replaced_and_the_text_around_it_is_kept(place):
    text = TEXTS_WITH_SECRETS[place]
    clean = scrub(text)
    assert CANARY not in clean and "4711471147" not in clean
    assert clean.count("\n") == text.count("\n") and clean.count("\r") == text.count("\r")
    assert "***REDACTED(len=" in clean
    assert scrub(clean) == clean, "redacting twice changes nothing"
    for harmless in ("remote-as 65001", "hostname bgpd", "Path=/bin", "after", "tenant=x", '"port":8080', "-Xmx1g"):
        assert (harmless in clean) == (harmless in text)


def secret_forms() -> list:
    """Pair each form in secret_forms.txt with the secrets that must be found in it. Only the first section finds ordinary words."""
    _head, by_context, by_looks = re.split(r"^#.*\n", Path(__file__).with_name("secret_forms.txt").read_text(), flags=re.MULTILINE)
    word, short_token, long_token = "wolkenkuckuck", "Zq7vLm2RtX9k", "k3J9sLq0Zx81Vb7NcQ2mRt5Yw8Ea4Ud6"
    return [
        *(pytest.param(form, [word, short_token], id=form) for form in by_context.splitlines()),
        *(pytest.param(form, [short_token, long_token], id=form) for form in by_looks.splitlines()),
    ]


PSEUDONYM = re.compile(r"\*{3}REDACTED\(len=(\d+),sha8=([0-9a-f]{8})\)\*{3}")


@pytest.mark.parametrize(("form", "secrets"), secret_forms())
def test_a_secret_in_a_log_is_replaced_and_the_lines_around_it_are_kept(form, secrets):
    """In a form, the first @ stands for the secret."""
    text = f"first\n{form.encode().decode('unicode_escape')}\nlast: one\n"
    for secret in secrets:
        clean = scrub(text.replace("@", secret, 1), prose=True)
        assert secret not in clean
        assert clean.startswith("first\n") and clean.endswith("\nlast: one\n")
        assert clean.count("\n") == text.count("\n")
        assert "sha8" not in PSEUDONYM.sub("", clean), "a pseudonym was damaged by a second replacement"


def test_class_names_and_ids_are_not_mistaken_for_random_secrets():
    names = "DC1Rack2Node3 Http2Connection IPv4ToIPv6Mapper 0x14EC1B2EE3C0000 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001"
    assert scrub(names, prose=True) == names


@pytest.mark.parametrize("place", ["json", "json number", "json in a string", "psk json"])
def test_redacted_json_is_still_valid(place):
    json.loads(scrub(TEXTS_WITH_SECRETS[place]))


@pytest.mark.parametrize("text", HARMLESS_TEXTS)
def test_harmless_text_is_unchanged(text):
    assert scrub(text) == text


DOTTED_CAPITAL_I = "\u0130"


def test_only_the_dotted_capital_i_gets_longer_in_lower_case():
    """The redaction searches a lower-case copy of the text, and makes an exception for only this letter."""
    assert [letter for letter in map(chr, range(sys.maxunicode + 1)) if len(letter.lower()) != 1] == [DOTTED_CAPITAL_I]


def test_letters_that_get_longer_in_lower_case_do_not_shift_the_replacement():
    assert scrub(f"{DOTTED_CAPITAL_I * 99}\npassword {CANARY}\nafter\n").endswith("***\nafter\n")


def test_equal_secrets_get_equal_pseudonyms_that_show_their_length():
    clean = scrub(f"password {CANARY}\nneighbor 10.0.0.1 password {CANARY}\nneighbor 10.0.0.2 password Other\n")
    first, same_secret, other_secret = PSEUDONYM.findall(clean)
    assert first == same_secret != other_secret
    length, _digest = first
    assert int(length) == len(CANARY)


def test_another_key_gives_another_pseudonym():
    text = f"password {CANARY}\n"
    assert Pseudonymiser(b"another").scrub_text(text) != scrub(text)


def test_all_of_an_output_is_scrubbed():
    text = f"password={CANARY}"
    clean = Pseudonymiser(b"k").scrub(Output("a.b", stdout=text, stderr=text, reason=text), Command("a.b", "a", "", {}))
    assert CANARY not in repr(clean)


@pytest.mark.parametrize("text", ["", "\udcff password=\udcfe\udcfd x", "pass" * 3000, "<name>" * 3000, "-" * 9000])
def test_hostile_text_raises_no_error(text):
    assert isinstance(scrub(text), str)


# The syntax around a secret carries meaning, so redaction must leave it intact.
RULES_WITH_KEYWORDS = [
    '-A INPUT -m comment --comment "password: see the wiki" -p udp --dport 6677 -j DROP\n',
    '-A INPUT -p udp -m comment --comment "neighbor x password y" --dport 6677 -j DROP\n',
    'udp dport 6677 drop comment "secret = old rule" counter packets 1\n',
    "-A INPUT -m comment --comment authorization:ops -j DROP\n",
    "router 1 name Authorization: none at all state up asn 65000\n",
    "router 1 name cookie: monster state up asn 65000\n",
]


@pytest.mark.parametrize("text", RULES_WITH_KEYWORDS)
def test_a_replacement_stays_within_its_quotes_and_options(text):
    clean = scrub(text)
    for word in re.findall(r"(?<!\S)(?:--dport 6677|-j DROP|drop|counter packets 1|state up|asn 65000)(?!\S)", text):
        assert word in clean
    assert clean.count('"') == text.count('"')


@given(AWKWARD_NAMES, AWKWARD_NAMES)
def test_a_firewall_rule_keeps_its_options_whatever_its_comment_and_log_prefix_are(comment, prefix):
    words = shlex.split(scrub(f"-A INPUT --comment {json.dumps(comment)} -j LOG --log-prefix {json.dumps(prefix)} --log-uid"))
    assert words == ["-A", "INPUT", "--comment", ANY, "-j", "LOG", "--log-prefix", ANY, "--log-uid"]


@given(st.recursive(AWKWARD_NAMES | st.just(7), lambda inner: st.dictionaries(JSON_KEYS, inner) | st.lists(inner), max_leaves=10))
@example([{"name": "secret", "id": "x"}])
def test_redacted_json_keeps_its_keys_and_nesting(value):
    for indent in (None, 2):
        assert shape_of(json.loads(scrub(json.dumps(value, indent=indent)))) == shape_of(value)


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
    """In a form, X stands for the secret."""
    assert "Marigold" not in scrub("ERROR " + form.replace("X", "Marigold2041"), prose=True)
