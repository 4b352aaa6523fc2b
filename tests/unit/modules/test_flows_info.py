# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the commands that flows_info runs, its handling of failing tools and saved dumps, and its documentation."""

from __future__ import annotations

import gzip

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import source
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.matching import FlowFilter
from ansible_collections.midonet.diagnostics.plugins.modules import flows_info

from tests.support.hosts.flows_info import NEW, OLD, install_dpctl, params, read_file, run_module


@pytest.mark.parametrize(("generation", "directory"), [("new", NEW), ("old", OLD)])
def test_the_generation_of_mm_dpctl_is_detected(tmp_path, monkeypatch, generation, directory):
    calls = install_dpctl(tmp_path, monkeypatch, generation, f"cat {directory}/dump-06.txt")
    result = run_module(tmp_path)
    assert (result["flows"], result["complete"], result["note"]) == (200, True, "")
    assert calls()[-1] == {"new": "--timeout 60 datapath --dump midonet", "old": "--timeout 60 --dump-dp midonet"}[generation]
    assert result["source"].endswith(calls()[-1])


def test_mm_dpctl_is_only_ever_asked_to_show_or_dump():
    verbs = {"--show", "--dump", "--show-dp", "--dump-dp"}
    harmless = {"--timeout", "{timeout}", "datapath", "{datapath}", "mm-dpctl"}
    for show_and_dump in source.COMMANDS:
        for command in show_and_dump:
            assert len(verbs & set(command)) == 1
            assert set(command) <= verbs | harmless


@pytest.mark.parametrize("name", ["-x", "--delete", "", "a b", "a;b", "midonet\n", "a/b", "x" * 65])
def test_a_datapath_name_that_is_not_a_plain_word_is_refused(name):
    with pytest.raises(source.SourceError):
        source.commands(name, 5)


def test_a_heavy_dump_is_refused_unless_forced(tmp_path, monkeypatch):
    """FLOWS is the count that the fake mm-dpctl shows for the datapath. Its dump always has 200 flows."""
    calls = install_dpctl(tmp_path, monkeypatch, "new", f"cat {NEW}/dump-06.txt")
    monkeypatch.setenv("FLOWS", "1340149")
    with pytest.raises(source.SourceError, match=r"^datapath midonet has 1340149 flows, more than limit_flows=200000; force=true .*"):
        run_module(tmp_path)
    assert not any("--dump" in call for call in calls())
    assert run_module(tmp_path, force=True)["flows"] == 200
    assert run_module(tmp_path, limit_flows=2000000)["flows"] == 200


def test_no_sort_is_passed_on_to_mm_dpctl(tmp_path, monkeypatch):
    calls = install_dpctl(tmp_path, monkeypatch, "new", f"cat {NEW}/dump-06.txt")
    run_module(tmp_path, no_sort=True)
    assert calls()[-1] == "--timeout 60 datapath --dump midonet --no-sort"


def test_a_tool_that_fails_after_some_flows_gives_an_incomplete_result_with_its_error(tmp_path, monkeypatch):
    install_dpctl(tmp_path, monkeypatch, "old", f"head -c 20000 {OLD}/dump-06.txt; echo; echo 'Out of memory' >&2; exit 3")
    result = run_module(tmp_path)
    assert result["complete"] is False
    assert result["note"].startswith("the tool ended with code 3: Out of memory; the dump ends inside a flow: ")


@pytest.mark.parametrize(
    ("dump", "error"),
    [
        ("exit 3", "it said nothing"),
        ("echo 'Out of memory' >&2; exit 3", "Out of memory"),
        ("echo 'Out of memory'; exit 3", "Out of memory"),
    ],
)
def test_a_tool_that_fails_at_once_is_an_error_that_quotes_it(tmp_path, monkeypatch, dump, error):
    install_dpctl(tmp_path, monkeypatch, "new", dump)
    with pytest.raises(source.SourceError) as raised:
        run_module(tmp_path)
    assert str(raised.value) == f"the tool ended with code 3: {error}"


def test_a_missing_datapath_is_an_error(tmp_path, monkeypatch):
    install_dpctl(tmp_path, monkeypatch, "none", "true")
    with pytest.raises(source.SourceError, match="No such device"):
        run_module(tmp_path)


def test_a_missing_tool_is_an_error(tmp_path, monkeypatch):
    monkeypatch.setattr(source, "module_is_loaded", lambda _name: True)
    with pytest.raises(source.SourceError, match=r"^mm-dpctl is not on this host$"):
        run_module(tmp_path)


COMPRESSED_200_FLOWS = gzip.compress((NEW / "dump-06.txt").read_bytes())


def test_a_compressed_dump_gives_the_same_result_as_the_plain_one(tmp_path):
    (tmp_path / "dump.gz").write_bytes(COMPRESSED_200_FLOWS)
    assert read_file(tmp_path / "dump.gz") | {"source": ""} == read_file(NEW / "dump-06.txt") | {"source": ""}


def test_all_members_of_a_concatenated_gzip_file_are_read(tmp_path):
    (tmp_path / "dump.gz").write_bytes(COMPRESSED_200_FLOWS * 2)
    assert read_file(tmp_path / "dump.gz")["flows"] == 400


def test_a_truncated_gzip_file_gives_an_incomplete_result(tmp_path):
    (tmp_path / "dump.gz").write_bytes(COMPRESSED_200_FLOWS[:-5000])
    result = read_file(tmp_path / "dump.gz")
    assert 0 < result["flows"] < 200
    assert result["complete"] is False
    assert result["note"].startswith("cannot read the rest of the file: ")


@pytest.mark.parametrize("name", [".", "missing"])
def test_a_path_that_is_not_a_file_is_an_error(tmp_path, name):
    with pytest.raises(source.SourceError, match="no such file"):
        read_file(tmp_path / name)


def test_a_dump_of_open_vswitch_is_refused(tmp_path):
    dump = tmp_path / "dump.txt"
    dump.write_text("in_port(2),eth_type(0x0800),ipv4(dst=10.0.0.2,frag=no), packets:1, bytes:98, used:1.2s, actions:3\n")
    with pytest.raises(ValueError, match="format of Open vSwitch, which is not supported; use mm-dpctl"):
        flows_info.from_file(params(path=str(dump)), None)


def test_the_documentation_lists_exactly_the_options():
    documented = yaml.safe_load(flows_info.DOCUMENTATION)["options"]
    assert {*documented, "query"} == set(flows_info.arguments())  # a documentation fragment describes "query"


def test_the_documentation_lists_exactly_the_results_with_their_types():
    result = read_file(NEW / "dump-06.txt")
    documented = yaml.safe_load(flows_info.RETURN)["dump"]["contains"]
    assert set(documented) == set(result)
    types = {"str": str, "int": int, "bool": bool, "list": list, "dict": dict}
    for name, about in documented.items():
        assert result[name] is None or isinstance(result[name], types[about["type"]]), name
        if about["type"] == "list" and about["elements"] == "dict" and result[name] and about["sample"]:
            assert set(result[name][0]) == set(about["sample"][0]), name


def test_the_samples_of_the_documentation_were_really_returned():
    documented = yaml.safe_load(flows_info.RETURN)["dump"]["contains"]
    path = str(NEW / "dump-06.txt")
    unfiltered = flows_info.from_file(params(path=path), None)
    filtered = flows_info.from_file(params(path=path), FlowFilter(address="10.0.12.110", dst_port=443))
    assert set(documented) == set(unfiltered)
    for name, value in documented.items():
        if name in ("source", "matches"):  # the sample of top shows a flow
            continue
        sample, result = value["sample"], (filtered if name.startswith("match") else unfiltered)[name]
        assert all(item in result for item in sample) if isinstance(result, list) else sample == result, name


def test_a_tool_that_keeps_printing_is_stopped_at_the_deadline():
    """The deadline is moved into the past instead of waiting for it."""
    command = source.Command(["yes"], 60)
    try:
        assert command.read(2) == b"y\n"
        command.deadline -= 60
        assert (command.read(2), command.stop_reason) == (b"", "stopped after 60 s")
    finally:
        command.close()
