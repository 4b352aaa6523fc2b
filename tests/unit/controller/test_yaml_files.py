# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Users' YAML files give the clean file's result, or a message with the line and the cause."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.waivers import MAX_WAIVERS, read_waivers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations.file import MAX_EXPECTATIONS, read_expectations
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import FileError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.yaml_file import MAX_BYTES, read_yaml

WAIVER = "- check: zookeeper.disk\n  reason: Défaut 🙂\n  until: 2027-01-31\n"


def waivers(tmp_path, content):
    path = tmp_path / "w.yml"
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return read_waivers(path, ["zookeeper.disk"])


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_a_file_is_read_as_windows_saves_it(tmp_path, encoding, line_end):
    content = WAIVER.replace("\n", line_end).rstrip().encode(encoding)
    assert waivers(tmp_path, content) == [{"check": "zookeeper.disk", "reason": "Défaut 🙂", "until": "2027-01-31"}]


@pytest.mark.parametrize("text", ["", "# none left\n", "waivers:\n", "[]"])
def test_a_file_whose_last_waiver_was_deleted_has_none(tmp_path, text):
    assert waivers(tmp_path, text) == []


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (WAIVER.encode("latin-1", "ignore"), "w.yml:2: .* save it as UTF-8"),
        (WAIVER.replace("01-31", "02-30"), 'w.yml:3: waiver 1: until: "2027-02-30" is not a valid date'),
        (WAIVER + "  until: 2028-01-31\n", 'w.yml:4: invalid YAML: "until" is given twice'),
        (WAIVER + "\thost: zk1\n", "w.yml:4: .* indent with spaces"),
        (WAIVER + "  host: *\n", "w.yml:4: .* in quotes"),
        (WAIVER + "  subject: ticket: 4711\n", "w.yml:4: .* in quotes"),
        (WAIVER + "  host: 010\n", "w.yml:4: waiver 1: host: is a number, not text: put it in quotes"),
        (WAIVER.replace("reason: ", "reason:\xa0"), "w.yml:[23]: .* no-break spaces"),
        (WAIVER + "---\n" + WAIVER, "w.yml:4: .* remove this `---`"),
        (WAIVER + WAIVER.replace("disk", "dsik"), "w.yml:4: waiver 2: there is no check zookeeper.dsik"),
        ("check: zookeeper.disk\n", "begin each with `- check:`"),
        ("- &loop [*loop]\n", "more than 200,000 values"),
        (WAIVER * (MAX_WAIVERS + 1), "more than 2,000 waivers"),
        ("#" * (MAX_BYTES + 1), "larger than 2 MB"),
    ],
    ids=lambda value: value[-40:],
)
def test_a_mistake_is_named_with_its_line(tmp_path, content, message):
    with pytest.raises(FileError, match=message):
        waivers(tmp_path, content)


def test_a_key_may_override_a_merged_one(tmp_path):
    path = tmp_path / "merged.yml"
    path.write_text("- &first {a: 1, b: 1}\n- {<<: &second {<<: *first, a: 2}, b: 3}\n- *second\n")
    assert read_yaml(path) == [{"a": 1, "b": 1}, {"a": 2, "b": 3}, {"a": 2, "b": 1}]


def test_too_many_expectations_are_refused(tmp_path):
    path = tmp_path / "many.yml"
    path.write_text("expectations:\n" + "- {}\n" * (MAX_EXPECTATIONS + 1))
    with pytest.raises(FileError, match="more than 2,000 expectations"):
        read_expectations(path)


@pytest.mark.parametrize(("service", "offered"), [("22", "tcp/22, or ip/22"), ("[tcp/80, 443]", "tcp/443$"), ("53/udp", "udp/53$")])
def test_a_port_without_its_protocol_is_refused(tmp_path, service, offered):
    path = tmp_path / "e.yml"
    path.write_text(f"expectations:\n- name: shut\n  from: internet\n  to: web1\n  service: {service}\n  expect: blocked\n")
    with pytest.raises(FileError, match=f"e.yml:5: service: .* must begin with a protocol: write {offered}"):
        read_expectations(path)
