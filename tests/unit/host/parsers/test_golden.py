# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the output of MidoNet's own classes, and compare every field of every flow, port and datapath with the expected JSON.

GOLDEN_DIR names another directory of the same layout; directories and cases may have any names:

<generation>/<case>.txt with <case>.json   a list ("datapaths"), a datapath ("ports") or a dump ("flows"); the truth's keys tell which
<generation>/<case>.txt without a truth    show-* and mm-ctl* must be understood to the last line
<generation>/tostring-catalogue.tsv        class, tab, its toString
big/*.txt.xz with COUNTS.txt               dumps too large for a truth: flows and drop flows are counted
cli/                                       see test_golden_cli.py

The truth holds what the classes hold, the text only what they print; where the two differ, see `expected_flow`. A field that the
truth has and nothing here compares makes a test fail, as does one that the parser returns and the truth does not have.
"""

from __future__ import annotations

import io
import json
import lzma
import os
import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import tools
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import flow_parser, summary
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.overlay import mm_dpctl
from formats.mm_dpctl import as_parsed

from tests.support import TESTS

GOLDEN = Path(os.environ.get("GOLDEN_DIR") or TESTS / "golden/data")
PRINTED_FLAGS = 0x1FF  # FIN … NS; the classes print nothing for other bits
METADATA = {"generation", "case"}  # the metadata keys of an expected JSON file
FLOW = {"keys", "actions", "packets", "bytes", "tcp_flags", "tcp_flag_names", "last_used_ms"}
OLD_FLOW, NEW_FLOW = FLOW | {"masks_per_key"}, FLOW | {"match", "mask"}
PORT = {"no", "name", "type", "stats"}
SHOW = {"name", "index", "supports_megaflows", "stats", "ports"}
KINDS = {"list": "datapaths", "show": "ports", "dump": "flows"}

if not GOLDEN.is_dir():
    pytest.fail(f"GOLDEN_DIR: there is no directory {GOLDEN}", pytrace=False)

TEXTS = [path for path in sorted(GOLDEN.rglob("*.txt")) if "cli" not in path.relative_to(GOLDEN).parts and path.name != "COUNTS.txt"]


def truth_of(path: Path) -> dict[str, Any] | None:
    """Load the expected JSON beside a text, if it has one."""
    file = path.with_suffix(".json")
    if not file.is_file():
        return None
    found = json.loads(file.read_text(encoding="utf-8"))
    return found if isinstance(found, dict) else None


def params(paths: list[Path]) -> list[Any]:
    return [pytest.param(path, id=str(path.relative_to(GOLDEN))) for path in paths]


def cases(kind: str) -> list[Any]:
    """Return the texts whose expected JSON is of this kind, as test parameters."""
    return params([path for path in TEXTS if KINDS[kind] in (truth_of(path) or {})])


def read(path: Path) -> str:
    with path.open(encoding="utf-8", errors="surrogateescape", newline="") as file:
        return file.read()


def as_printed(value: Any) -> Any:
    """Return an expected value without the unknown TCP flag bits, which toString omits."""
    if isinstance(value, list):
        return [as_printed(item) for item in value]
    if isinstance(value, dict):
        flags = value.get("key") == "TCPFlags"
        return {name: item & PRINTED_FLAGS if flags and name == "flags" else as_printed(item) for name, item in value.items()}
    return value


def is_old(truth: dict[str, Any], path: Path) -> bool:
    return str(truth.get("generation", path.parent.name)).startswith("201")


def masks_per_key(flow: dict[str, Any]) -> list[Any]:
    """Return the expected mask for each key of a flow, or None for each in 2014.11, which prints no masks."""
    masks = flow.get("masks_per_key")
    return [None] * len(flow["keys"]) if masks is None else as_printed(masks)


def expected_flow(flow: dict[str, Any], old: bool) -> dict[str, Any]:
    """Return the fields that the parser must extract from a flow.

    Old dumps print keys and masks, while 5.x prints FlowMatch and FlowMask. In 5.x, the printed parts of the keys are compared in `match`.
    The rest, such as the priority and ARP's hardware addresses, cannot be recovered.
    """
    assert set(flow) <= (OLD_FLOW if old else NEW_FLOW), "the truth of a flow has fields that nothing here compares"
    shown = {
        "keys": as_printed(flow["keys"]) if old else None,
        "masks_per_key": masks_per_key(flow) if old else None,
        "match": None if old else flow["match"],
        "mask": None if old else as_printed(flow["mask"]),
    }
    rest = {name: as_printed(flow.get(name)) for name in ("actions", "packets", "bytes", "tcp_flag_names", "last_used_ms")}
    flags = flow.get("tcp_flags")
    return {**shown, **rest, "tcp_flags": None if flags is None else flags & PRINTED_FLAGS}


def test_the_directory_has_golden_texts() -> None:
    found = [path for path in GOLDEN.rglob("*") if path.suffix in (".txt", ".tsv", ".xz")]
    assert found, f"{GOLDEN} holds no <generation>/<case>.txt"


def flows_of(text: str) -> list[dict[str, Any]]:
    """Parse a dump's flows, without their lists of unknown lines."""
    flows: list[dict[str, Any]] = flow_parser.flows(text)
    return [{name: value for name, value in flow.items() if name != "unknown"} for flow in flows]


@pytest.mark.parametrize("path", cases("show"))
def test_a_datapath_parses_to_its_expected_json(path: Path) -> None:
    truth = truth_of(path) or {}
    parsed = mm_dpctl.parse_show(read(path))
    assert (parsed.state, parsed.unparsed, parsed.error) == ("ok", [], None)
    assert set(truth) - METADATA <= SHOW
    assert all(set(port) == PORT for port in truth["ports"])
    # 2015.06 sorts ports by number; 5.x prints them in the kernel's order.
    expected = as_parsed(truth)
    for ports in (expected["ports"], parsed.data["ports"]):
        ports.sort(key=lambda port: port["number"])
    assert parsed.data == expected


@pytest.mark.parametrize("path", cases("dump"))
def test_every_flow_of_a_dump_parses_to_its_expected_json(path: Path) -> None:
    truth, text = truth_of(path) or {}, read(path)
    assert set(truth) - METADATA == {"flow_count", "flows"}
    assert [flow["unknown"] for flow in flow_parser.flows(text)] == [[] for _flow in truth["flows"]]
    old = is_old(truth, path)
    for number, (flow, true_flow) in enumerate(zip(flows_of(text), truth["flows"], strict=True)):
        assert flow == expected_flow(true_flow, old), f"flow {number}"


@pytest.mark.parametrize("path", cases("dump"))
def test_cut_dump_keeps_every_complete_flow(path: Path) -> None:
    """About twenty flows of each dump are tried. The cut is right after the flow, and 40 characters into the next."""
    text, truth = read(path), truth_of(path) or {}
    old = is_old(truth, path)
    whole = [expected_flow(flow, old) for flow in truth["flows"]]
    flow_ends = [text.index("\n", found.end()) for found in re.finditer("last ?used ?time: ", text, re.IGNORECASE)]
    for complete_flows, end in list(enumerate(flow_ends, 1))[:: max(1, len(flow_ends) // 20)]:
        for cut in (end + 1, end + 40):
            assert flows_of(text[:cut])[:complete_flows] == whole[:complete_flows], f"cut at {cut}"


@pytest.mark.parametrize("path", cases("dump"))
def test_the_reducer_counts_the_same_flows(path: Path) -> None:
    truth = truth_of(path) or {}
    with path.open("rb") as stream:
        found = summary.reduce(stream, keep=10**6)
    assert (found["announced"], found["flows"], found["complete"]) == (truth["flow_count"], len(truth["flows"]), True)
    assert (found["unknown_lines"], found["unknown_flows"]) == (0, 0)
    assert sum(row["flows"] for row in found["drops"]) == sum(not flow["actions"] for flow in truth["flows"])
    assert (found["packets"], found["bytes"]) == tuple(sum(flow[name] for flow in truth["flows"]) for name in ("packets", "bytes"))


PARSER_BY_PREFIX = {"show": mm_dpctl.parse_show, "mm-ctl": tools.parse_mm_ctl}


def parser_for(path: Path) -> Any:
    return next((parse for prefix, parse in PARSER_BY_PREFIX.items() if path.name.startswith(prefix)), None)


@pytest.mark.parametrize(
    "path", params([path for path in TEXTS if parser_for(path) and not set(KINDS.values()) & set(truth_of(path) or {})])
)
def test_text_without_a_truth_is_understood_to_the_last_line(path: Path) -> None:
    parsed = parser_for(path)(read(path))
    assert (parsed.state, parsed.unparsed, parsed.error) == ("ok", [], None)


CATALOGUES = [
    pytest.param(*line.split("\t", 1), id=f"{path.parent.name}-{number}")
    for path in sorted(GOLDEN.rglob("*.tsv"))
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1)
    if "\t" in line
]


@pytest.mark.parametrize(("name", "text"), CATALOGUES)
def test_the_tostring_of_each_midonet_class_is_parsed(name: str, text: str) -> None:
    """The catalogue covers classes that may not occur in any dump.

    FlowMatch of 2015.06 appears only in logs. DpPort, Flow and fragments of dumps are parsed in their context.
    """
    if name.startswith("FlowKey"):
        assert flow_parser.parse_key(text)["key"] == name[len("FlowKey") :]
    elif name.startswith("FlowAction"):
        kind = name[len("FlowAction") :].replace("Userspace", "ToUserspace")
        assert flow_parser.parse_action(text)["action"] == kind
    elif name == "FlowMask":
        assert isinstance(flow_parser.parse_mask(text), list)
    elif name == "FlowMatch" and "EtherType=2048" not in text:
        assert isinstance(flow_parser.parse_match(text), dict)


BIG = sorted(GOLDEN.rglob("*.txt.xz"))


def counts(path: Path) -> dict[str, int]:
    """Read a large dump's expected counts from COUNTS.txt, using the generation in the dump's file name.

    A line looks like ``v5 flows=100000 lines=852282 bytes=73135299 drops=2996``.
    """
    for line in (path.parent / "COUNTS.txt").read_text(encoding="utf-8").splitlines():
        name, *rest = line.split()
        if name in path.name:
            return {word: int(number) for word, _equals, number in (field.partition("=") for field in rest)}
    raise AssertionError(f"COUNTS.txt has no line for {path.name}")


@pytest.mark.skipif(not BIG, reason=f"there are no big dumps in {GOLDEN}")
@pytest.mark.parametrize("path", params(BIG))
def test_a_big_dump_has_the_counts_that_counts_txt_lists(path: Path) -> None:
    expected = counts(path)
    with lzma.open(path, "rb") as stream:
        data = stream.read()
    found = summary.reduce(io.BytesIO(data), keep=10**6)
    assert (found["flows"], found["unknown_lines"]) == (expected["flows"], 0)
    assert sum(row["flows"] for row in found["drops"]) == expected["drops"]
    assert (len(data), data.count(b"\n")) == (expected["bytes"], expected["lines"])
    assert found["complete"] == (found["announced"] == expected["flows"])
