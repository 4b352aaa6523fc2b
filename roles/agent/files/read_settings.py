# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print a host's MidoNet settings as `mn-conf dump -h local` does, but without starting Java.

MidoNet keeps its settings in ZooKeeper. In order of precedence, they come from the host's own node, its template, the default template and
the schemas. The argument is the path of the file with the host's ID.

The collector sends this program to hosts, which may only have Python 2.7.
"""

from __future__ import absolute_import, division, print_function

import os
import random
import re
import struct
import sys
import time

from zookeeper_client import GET_CHILDREN, GET_DATA, OLD_ROOT, ZooKeeper, each_child, service_path, setting, take_bytes

ROOT = "/midonet"
V5_MARKER_PATHS = ("/usr/share/midolman/midolman.jar", "/usr/share/midonet-cluster")

READ_TIME_S = 10
NO_SERVER = 75

# MidoNet 5 stores JSON, and 2015.06 HOCON. Both have one setting a line, and references such as ${zookeeper.session_timeout}.
# The groups are a quoted name, an unquoted name and the value.
MEMBER = re.compile(r"""(?:"([^"\\]*)"|([\w-]+))(?: : |=| )(.+?),?\Z""")
MAX_REFERENCES = 20
BARE_WORD = re.compile(r'"(?!include|true|false|null)[A-Za-z][A-Za-z0-9-]*"\Z')


def read_node_text(zookeeper, path):
    """Return the data of a ZooKeeper node as text, or "" if the node does not exist."""
    body = zookeeper.one(GET_DATA, path)
    return take_bytes(body, 0)[0].decode("utf-8") if body else ""


def root_key():
    """Return MidoNet's root path in ZooKeeper. MidoNet 5 takes the old default, /midonet/v1, to mean /midonet."""
    root = setting("root_key") or OLD_ROOT
    is_v5 = any(os.access(service_path(path), os.F_OK) for path in V5_MARKER_PATHS)
    return ROOT if is_v5 and root == OLD_ROOT else root


def parse(text):
    """Parse JSON or HOCON that has one setting on each line.

    Returns:
        The values as written, including any quotes, by path. A path is a tuple such as ("zookeeper", "session_timeout").

    Raises:
        ValueError: A line has another form, such as an item of a list.
    """
    settings = {}
    parents = ()
    for line in text.splitlines():
        line = line.strip()  # noqa: PLW2901
        member = MEMBER.match(line)
        if line in ("}", "},"):
            parents = parents[:-1]
        elif member and member.group(3) == "{":
            parents += (member.group(1) or member.group(2),)
        elif member and member.group(3) != "{}":
            settings[parents + (member.group(1) or member.group(2),)] = member.group(3)
        elif not member and line not in ("", "{", "{}"):
            raise ValueError("not a setting")
    return settings


def read_settings(zookeeper, host_id):
    """Read a host's effective settings, and close the ZooKeeper session.

    Returns:
        The values by path, as from parse(), with references resolved.

    Raises:
        KeyError: No cluster node has deployed the schemas (mn-conf has its own copies), or a reference has no target.
        ValueError: The settings cannot be read or parsed.
    """
    config = root_key() + "/config/"
    schemas = ["schemas/" + name for name in sorted(each_child(zookeeper.one(GET_CHILDREN, config + "schemas")))]
    if "schemas/agent" not in schemas:
        raise KeyError("no schema under " + config)
    template = parse(read_node_text(zookeeper, config + "template-mappings")).get((host_id,), "default")
    settings = {}
    for source in schemas + ["templates/default", "templates/" + template.strip('"'), "nodes/" + host_id]:
        settings.update(parse(read_node_text(zookeeper, config + source)))
    zookeeper.close()
    return {path: resolve(value, settings) for path, value in settings.items() if not is_annotation(path, settings)}


def is_annotation(path, settings):
    """Return whether a path is a NAME_description or NAME_type entry, which schemas store next to the setting NAME."""
    name, _underscore, suffix = path[-1].rpartition("_")
    return suffix == "description" or (suffix == "type" and path[:-1] + (name,) in settings)


def resolve(value, settings):
    """Follow references such as ${zookeeper.session_timeout}, and return the final value.

    Raises:
        KeyError: A reference has no target.
        ValueError: The references form a loop.
    """
    for _step in range(MAX_REFERENCES):
        if not value.startswith("${"):
            return value
        value = settings[tuple(value[2:-1].split("."))]
    raise ValueError("references form a loop")


def unquoted(text):
    """Strip the quotes from a string if HOCON does not need them."""
    return text[1:-1] if BARE_WORD.match(text) else text


def render(settings):
    """Yield the lines of nested HOCON for a dict of values by path."""
    open_sections = ()
    # The extra path at the end closes the sections that are still open.
    for path in sorted(settings) + [(None,)]:
        while open_sections != path[: len(open_sections)]:
            open_sections = open_sections[:-1]
            yield "    " * len(open_sections) + "}"
        for name in path[len(open_sections) : -1]:
            yield "    " * len(open_sections) + unquoted('"%s"' % name) + " {"
            open_sections += (name,)
        if path in settings:
            yield "    " * len(open_sections) + unquoted('"%s"' % path[-1]) + "=" + unquoted(settings[path])


def main(host_id_file):
    """Print the host's settings, and return the exit code.

    The code is NO_SERVER if no ZooKeeper server responds. It is 1 if this program cannot find or understand the settings, in which case
    mn-conf may still succeed.
    """
    host_id = setting("host_uuid", [host_id_file])
    servers = setting("zookeeper_hosts")
    if not host_id or not servers:
        return 1
    # Shuffle the servers, so that the hosts of a fleet do not all query the same one.
    for server in sorted(servers.split(","), key=lambda _server: random.random()):
        try:
            zookeeper = ZooKeeper(server.strip(), time.time() + READ_TIME_S)
            lines = list(render(read_settings(zookeeper, host_id)))
        except EnvironmentError:
            continue
        except (KeyError, ValueError, struct.error):
            return 1
        getattr(sys.stdout, "buffer", sys.stdout).write(("\n".join(lines) + "\n\n").encode("utf-8"))
        return 0
    sys.stderr.write("no ZooKeeper server responds\n")
    return NO_SERVER


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1]))
