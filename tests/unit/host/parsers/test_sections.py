# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split a command's output into its sections."""

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing.sections import Section, sections, with_absolute_lines
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import filesystems


def test_a_section_has_its_name_the_number_of_its_first_line_and_its_text() -> None:
    text = "before\n### inodes\ninside\n### empty\n"
    assert sections(text) == [Section("", 1, "before\n"), Section("inodes", 3, "inside\n"), Section("empty", 5, "")]


def test_empty_text_has_no_section_and_a_lone_heading_an_empty_one() -> None:
    assert sections("") == []
    assert sections("### x") == [Section("x", 2, "")]


def test_carriage_returns_are_no_part_of_a_name() -> None:
    assert [part.name for part in sections("### x\r\na\r\n")] == ["x"]


def test_a_comment_in_a_file_is_no_header() -> None:
    text = "### /etc/a.conf\n### a comment\nx = 1\n"
    assert sections(text, is_name=lambda name: name.startswith("/")) == [Section("/etc/a.conf", 2, "### a comment\nx = 1\n")]


def test_unparsed_lines_are_counted_from_the_start_of_the_whole_text() -> None:
    """Line 4 is a single word, which passes as a device name on a line of its own. So only line 5 is unparsed."""
    text = "x\n### inodes\nFilesystem Inodes IUsed IFree IUse% Mounted on\nnonsense\nnonsense too\n"
    part = sections(text)[-1]
    assert part is not None
    assert [line.line for line in with_absolute_lines(filesystems.parse_df(part.text), part).unparsed] == [5]
