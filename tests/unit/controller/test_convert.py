"""Invalid data gives one line with the place, the mistake and a hint."""

from __future__ import annotations

import datetime
from typing import Annotated, Any, Literal

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import FileError, convert
from msgspec import Meta, Struct, field


class Link(Struct, forbid_unknown_fields=True):
    name: Annotated[str, Meta(pattern="^[a-z]+$", max_length=8, description="one word")]
    mtu: Annotated[int, Meta(ge=68, le=9000)] = 1500
    state: Literal["up", "down"] | None = field(default=None, name="is")

    def __post_init__(self) -> None:
        if self.name == "lo" and self.state == "down":
            raise ValueError("lo cannot be down")


class Host(Struct, forbid_unknown_fields=True):
    links: Annotated[tuple[Link, ...], Meta(min_length=1)] = ()
    uses: dict[Literal["tunnel", "uplink"], str | Link] = {}
    since: datetime.date | None = None


def test_valid_data_becomes_the_type() -> None:
    assert convert({"links": [{"name": "a", "is": "up"}]}, Host, "x.yml") == Host((Link("a", state="up"),))


@pytest.mark.parametrize(
    ("value", "message"),
    [
        (None, "is nothing, not a mapping"),
        ({"link": []}, 'unknown key "link" (did you mean "links"?)'),
        ({1: 2}, 'unknown key "1" (known: links, since, uses)'),
        ({"a`\nb": 2}, 'unknown key "a` b" (known: links, since, uses)'),
        ({"links": []}, "links: is empty"),
        ({"links": [{"name": "a"}, {}]}, 'links[2]: "name" is missing'),
        ({"links": [{"name": "{a}"}]}, 'links[1].name: "{a}" does not look like one word'),
        ({"links": [{"name": "a" * 9}]}, "links[1].name: is longer than 8 characters"),
        ({"links": [{"name": "a", "mtu": 1}]}, "links[1].mtu: 1 is less than 68"),
        ({"links": [{"name": "a", "mtu": 9001}]}, "links[1].mtu: 9001 is more than 9000"),
        ({"links": [{"name": "a", "mtu": 99.5}]}, "links[1].mtu: 99.5 is not a whole number"),
        ({"links": [{"name": "a", "mtu": True}]}, "links[1].mtu: is true or false, not a number"),
        ({"links": [{"name": "lo", "is": "down"}]}, "links[1]: lo cannot be down"),
        ({"uses": {"tunel": "a"}}, 'uses: "tunel" is not one of tunnel, uplink (did you mean "tunnel"?)'),
        ({"uses": {"tunnel": "a", "uplink": 1}}, "uses.uplink: is a number, not text or a mapping"),
        ({"uses": {"uplink": {"name": "a", "is": "dwn"}}}, 'uses.uplink.is: "dwn" is not one of up, down (did you mean "down"?)'),
        ({"since": "2026-02-31"}, 'since: "2026-02-31" is not a valid date (a day, YYYY-MM-DD)'),
    ],
)
def test_invalid_data_is_refused_with_the_file_the_place_and_the_mistake(value: Any, message: str) -> None:
    """The place counts the items of a list from 1."""
    with pytest.raises(FileError) as caught:
        convert(value, Host, "x.yml")
    assert str(caught.value) == f"x.yml: {message}"


@pytest.mark.parametrize("value", [{"\ud800": 1}, {"uses": {"\ud800": "a"}}, {"links": [{"name": "\ud800"}]}])
def test_an_error_about_broken_unicode_can_be_printed(value: Any) -> None:
    with pytest.raises(FileError) as caught:
        convert(value, Host, "x.yml")
    assert str(caught.value).isprintable()
