# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the root logger's level from the logback.xml of the agent, the cluster or the API.

<configuration scan="true">
    <appender name="LOG-FILE" class="ch.qos.logback.core.rolling.RollingFileAppender">
        <file>${midolman.log.dir}midolman.log</file>
    </appender>
    <logger name="org.midonet.event" level="INFO" additivity="false"> <appender-ref ref="EVENT-FILE"/> </logger>
    <root level="INFO"> <appender-ref ref="LOG-FILE"/> </root>
</configuration>

Since 2015.03, the agent's levels come from mn-conf, and this file only sets the destination.
"""

from __future__ import annotations

from typing import TypedDict

from ..parsing.lines import outcome
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed
from ..parsing.xml_text import tags


class Logback(TypedDict):
    """The settings that are read from logback.xml."""

    root_level: str | None  # in upper case; None if the file sets none, in which case logback uses DEBUG


_MAX_DEPTH = 200


@memoised
def parse(text: str) -> Parsed[Logback]:
    """Find the root logger's level in a logback.xml, skipping comments.

    The level is either <root level="INFO"> or a <level value="INFO"/> inside <root>. A file without </configuration> counts as truncated.
    """
    config = Logback(root_level=None)
    understood = False
    complete = False
    open_elements: list[str] = []
    for tag in tags(text):
        if tag.name == "configuration":
            understood = True
            complete = complete or tag.closes
        if tag.closes:
            _close_element(open_elements, tag.name)
            continue
        if tag.name == "root" and tag.attributes.get("level"):
            config["root_level"] = tag.attributes["level"].upper()
        elif tag.name == "level" and open_elements[-1:] == ["root"] and tag.attributes.get("value"):
            config["root_level"] = tag.attributes["value"].upper()
        if not tag.self_closing and len(open_elements) < _MAX_DEPTH:
            open_elements.append(tag.name)
    return outcome(text, config, understood, [], truncated=not complete)


def _close_element(open_elements: list[str], name: str) -> None:
    """Pop the innermost element of this name off the stack, along with any left open inside it. Ignore a name that is not open."""
    if name in open_elements:
        while open_elements.pop() != name:
            pass
