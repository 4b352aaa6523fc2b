"""Test that evidence files preserve any bytes, can be edited by hand, and stay readable when damaged."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import text
from hypothesis import given
from hypothesis import strategies as st


def output(**changes) -> Output:
    values = {
        "command_id": "underlay.ip_link",
        "round": 1,
        "state": "ok",
        "exit_code": 0,
        "duration_ms": 4,
        "stdout": "1: lo\n",
        "stderr": "",
        "truncated": False,
        "reason": "",
        "started": "2026-11-22T03:14:07Z",
    }
    return Output(**{**values, **changes})


def decode(raw: bytes) -> str:
    return raw.decode("utf-8", "surrogateescape")


HOSTILE = [
    "",
    "\n",
    "\n\n",
    "no newline",
    "a\nb",
    "==== underlay.other round=1\n",
    "==== stderr\n==== end\n",
    "\\==== x\n\\\\==== y\n====\n",
    '# host "other"\n',
    "a\r\nb\r\n\r",
    "\x00\x1b[31m\x0b\x0c\x85\u2028",
    decode(bytes(range(256))),
    decode(b"\xff\xfe====\n\xc3\x28"),
    "x" * 100_000,
]


@pytest.mark.parametrize("stdout", HOSTILE)
@pytest.mark.parametrize("stderr", HOSTILE)
def test_hostile_output_is_read_back_unchanged(stdout: str, stderr: str) -> None:
    outputs = [output(stdout=stdout, stderr=stderr), output(command_id="underlay.routes", stdout=stderr, stderr=stdout)]
    loaded = text.load(text.append("", outputs, "compute1"))
    assert loaded.outputs == tuple(outputs)
    assert (loaded.host, loaded.problems) == ("compute1", ())


@given(
    st.lists(
        st.builds(
            output,
            stdout=st.binary().map(decode),
            stderr=st.text(alphabet="\\=\n \rstderrend.#", max_size=40),
            reason=st.text(alphabet="\\=\n\r nr", max_size=20).map(str.strip),
            round=st.integers(1, 3),
            state=st.sampled_from(["ok", "failed", "timeout", "killed", "abandoned", "not_run"]),
            exit_code=st.one_of(st.none(), st.integers(0, 255)),
            truncated=st.booleans(),
        ),
        max_size=5,
    ),
    st.text(),
)
def test_any_outputs_are_read_back_unchanged_after_encoding_the_file(outputs: list[Output], host: str) -> None:
    raw = text.append("", outputs, host).encode("utf-8", "surrogateescape")
    loaded = text.load(decode(raw))
    assert loaded.outputs == tuple(outputs)
    assert (loaded.host, loaded.problems) == (host, ())


def test_a_later_round_is_appended_and_leaves_one_end_line() -> None:
    first, second = output(), output(round=2, stdout="later", exit_code=1, state="failed")
    both = text.append(text.append("", [first], "c"), [second], "c")
    assert text.load(both).outputs == (first, second)
    assert both.count("==== end") == 1


def test_a_file_that_was_written_by_hand_needs_only_the_command_ids() -> None:
    loaded = text.load("# edited by me\n\n==== zookeeper.ruok\nimok\n==== zookeeper.mntr rc=1\n")
    fields = [(entry.command_id, entry.round, entry.state, entry.exit_code, entry.stdout, entry.truncated) for entry in loaded.outputs]
    assert fields == [("zookeeper.ruok", 1, "ok", 0, "imok\n", False), ("zookeeper.mntr", 1, "failed", 1, "", False)]
    assert loaded.problems == ()


def test_a_carriage_return_is_ignored_in_a_header_and_kept_in_the_output() -> None:
    (entry,) = text.load("==== zookeeper.ruok round=2 state=ok\r\nimok\r\n").outputs
    assert (entry.round, entry.stdout) == (2, "imok\r\n")


def test_the_last_output_of_a_truncated_file_is_left_out_and_reported() -> None:
    whole = text.append("", [output(), output(command_id="underlay.routes", stdout="default via 10.0.0.1\n10.0.0.0/8 dev eth0\n")], "c")
    cut = text.load(whole[: whole.index("0/8 dev")])
    assert [entry.command_id for entry in cut.outputs] == ["underlay.ip_link"]
    assert cut.problems == ("the end line is missing: the file was cut off; left out: underlay.routes",)


def test_a_file_that_is_truncated_anywhere_loads_without_an_exception() -> None:
    whole = text.append("", [output(stderr="e"), output(command_id="a.b", reason="why\nnot", stdout="====\n")], 'ho"st')
    for length in range(len(whole)):
        text.load(whole[:length])


def test_malformed_lines_are_reported_and_the_rest_is_read() -> None:
    three_stray_lines = "what is this\n==== stderr\nlost\n"
    header_with_four_bad_values = "==== a.b round=x state=fine rc=1e9 ms= more words\n"
    loaded = text.load(three_stray_lines + header_with_four_bad_values + "kept\n======\nkept too\n==== c.d\nlast")
    assert [(entry.command_id, entry.stdout) for entry in loaded.outputs] == [("a.b", "kept\n======\nkept too\n"), ("c.d", "last\n")]
    assert len(loaded.problems) == 3 + 4 + 1  # the last is "======", which looks like a header


@given(st.text(alphabet='=\\ \nabc.#"hostround stderr end 0123456789', max_size=300))
def test_any_text_loads_without_an_exception(content: str) -> None:
    text.load(content)
    text.load("# midonet.diagnostics evidence 1\n# host " + content)


def test_a_header_may_have_a_long_run_of_blanks():
    assert text.load("==== a.b round=2" + " " * 100_000 + "rc=3 \r\n").outputs[0].exit_code == 3
