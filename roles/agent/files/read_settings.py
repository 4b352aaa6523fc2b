# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print a host's settings as `mn-conf dump -h local` does, without Java. The collector sends this program to hosts, which may only have
Python 2.7.

MidoNet keeps its settings in ZooKeeper. A host's own node overrides its template, then the default template, then the schemas.
The argument is the file with the host's ID. Exit code 1 means that mn-conf may still understand what this program does not.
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
MARK_OF_V5 = ("/usr/share/midolman/midolman.jar", "/usr/share/midonet-cluster")

TIMEOUT_S = 10
NO_SERVER = 75

# MidoNet 5 stores JSON, and 2015.06 HOCON. Both have one setting a line, and references such as ${zookeeper.session_timeout}.
MEMBER = re.compile(r"""(?:"([^"\\]*)"|([\w-]+))(?: : |=| )(.+?),?\Z""")
MAX_REFERENCES = 20
BARE_WORD = re.compile(r'"(?!include|true|false|null)[A-Za-z][A-Za-z0-9-]*"\Z')


def text_of(zookeeper, path):
    body = zookeeper.one(GET_DATA, path)
    return take_bytes(body, 0)[0].decode("utf-8") if body else ""


def root_key():
    root = setting("root_key") or OLD_ROOT
    is_v5 = any(os.access(service_path(path), os.F_OK) for path in MARK_OF_V5)
    return ROOT if is_v5 and root == OLD_ROOT else root


def parse(text):
    """The values by path, each as it is written. Raises ValueError for a line of another form, such as the item of a list."""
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
    """The values by path. Raises KeyError if no cluster has deployed the schemas, of which mn-conf has copies."""
    config = root_key() + "/config/"
    schemas = ["schemas/" + name for name in sorted(each_child(zookeeper.one(GET_CHILDREN, config + "schemas")))]
    if "schemas/agent" not in schemas:
        raise KeyError("no schema under " + config)
    template = parse(text_of(zookeeper, config + "template-mappings")).get((host_id,), "default")
    settings = {}
    for source in schemas + ["templates/default", "templates/" + template.strip('"'), "nodes/" + host_id]:
        settings.update(parse(text_of(zookeeper, config + source)))
    zookeeper.close()
    return {path: resolve(value, settings) for path, value in settings.items() if not is_annotation(path, settings)}


def is_annotation(path, settings):
    """Schemas give the description and the type of a setting beside it."""
    name, _underscore, suffix = path[-1].rpartition("_")
    return suffix == "description" or (suffix == "type" and path[:-1] + (name,) in settings)


def resolve(value, settings):
    for _step in range(MAX_REFERENCES):
        if not value.startswith("${"):
            return value
        value = settings[tuple(value[2:-1].split("."))]
    raise ValueError("references form a loop")


def unquoted(text):
    """Without its quotes, if HOCON needs none."""
    return text[1:-1] if BARE_WORD.match(text) else text


def render(settings):
    """Yield the lines of nested HOCON."""
    opened = ()
    for path in sorted(settings) + [(None,)]:
        while opened != path[: len(opened)]:
            opened = opened[:-1]
            yield "    " * len(opened) + "}"
        for name in path[len(opened) : -1]:
            yield "    " * len(opened) + unquoted('"%s"' % name) + " {"
            opened += (name,)
        if path in settings:
            yield "    " * len(opened) + unquoted('"%s"' % path[-1]) + "=" + unquoted(settings[path])


def main(host_id_file):
    """Print all settings, or else one line on standard error. Returns the exit code."""
    host_id = setting("host_uuid", [host_id_file])
    servers = setting("zookeeper_hosts")
    if not host_id or not servers:
        return 1
    # In any order, so that the hosts of a fleet do not all ask the same server.
    for server in sorted(servers.split(","), key=lambda _server: random.random()):
        try:
            lines = list(render(read_settings(ZooKeeper(server.strip(), time.time() + TIMEOUT_S), host_id)))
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
