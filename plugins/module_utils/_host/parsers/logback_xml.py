# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""logback.xml of the agent, the cluster and the API: levels, and where they log to.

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

from typing import Dict, List, Optional, TypedDict

from ._lines import first, outcome, unread
from ._parsed import Parsed
from ._xml import tags


class Logback(TypedDict):
    """Levels in capitals."""

    root_level: Optional[str]  # None: the file has no root (its level is then DEBUG, as logback's default)
    loggers: Dict[str, str]  # those with a level of their own
    files: List[str]  # of the appenders, with variables unexpanded


_DEPTH = 200


def parse(text: str) -> Parsed[Logback]:
    """Parse the file, skipping comments. It counts as truncated without </configuration>."""
    data = Logback(root_level=None, loggers={}, files=[])
    anything = complete = False
    inside: List[str] = []
    for tag in tags(text):
        anything = anything or tag.name == "configuration"
        if tag.closes:
            complete = complete or tag.name == "configuration"
            if tag.name in inside:
                while inside.pop() != tag.name:
                    pass
            continue
        level = tag.attributes.get("level", "").upper()
        if tag.name == "root" and level:
            data["root_level"] = level
        elif tag.name == "logger" and level and "name" in tag.attributes:
            data["loggers"][tag.attributes["name"]] = level
        elif tag.name == "level" and tag.attributes.get("value") and inside and inside[-1] == "root":
            data["root_level"] = tag.attributes["value"].upper()
        elif tag.name.lower() == "file" and tag.text:
            data["files"].append(tag.text)
        if not tag.alone and len(inside) < _DEPTH:
            inside.append(tag.name)
    return outcome(text, data, anything, [] if anything else [unread(line) for line in first(text)], cut=anything and not complete)
