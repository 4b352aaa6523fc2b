# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""web.xml of midonet-api (2015.06 and before): the parameters that configure it.

<context-param>
  <param-name>zookeeper-zookeeper_hosts</param-name>
  <!-- comma separated list of ZooKeeper servers -->
  <param-value>127.0.0.1:2181</param-value>
</context-param>
"""

from __future__ import annotations

from ..parsing.lines import outcome
from ..parsing.parsed import Parsed
from ..parsing.xml_text import tags


def parse(text: str) -> Parsed[dict[str, str]]:
    """Context parameters by name ("zookeeper-zookeeper_hosts"), stripped. Parameters of servlets and filters are skipped.

    The file is truncated if </web-app> is missing.
    """
    values: dict[str, str] = {}
    name: str | None = None
    understood = False
    complete = False
    in_context_param = False
    for tag in tags(text):
        if tag.name == "web-app":
            understood = True
            complete = complete or tag.closes
        elif tag.name == "context-param":
            understood = True
            in_context_param = not tag.closes
            name = None
        elif tag.closes or not in_context_param:
            continue
        elif tag.name == "param-name":
            name = tag.text
        elif tag.name == "param-value" and name:
            values[name] = tag.text
    return outcome(text, values, understood, [], truncated=not complete)
