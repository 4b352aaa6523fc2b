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
import socket
import struct
import sys

BOOTSTRAP_FILES = ("~/.midonetrc", "/etc/midonet/midonet.conf", "/etc/midolman/midolman.conf")
# Up to 2015.06 this is the default. Later releases take it to mean their own.
OLD_ROOT = "/midonet/v1"
ROOT = "/midonet"
MARK_OF_V5 = ("/usr/share/midolman/midolman.jar", "/usr/share/midonet-cluster")

GET_DATA = 4
GET_CHILDREN = 8
CLOSE_SESSION = -11
NO_NODE = -101
SESSION_MS = 5000
TIMEOUT_S = 2
NO_SERVER = 75

# MidoNet 5 stores JSON, and 2015.06 HOCON. Both have one setting a line, and references such as ${zookeeper.session_timeout}.
MEMBER = re.compile(r"""(?:"([^"\\]*)"|([\w-]+))(?: : |=| )(.+?),?\Z""")
MOST_REFERENCES = 20
BARE_WORD = re.compile(r'"(?!include|true|false|null)[A-Za-z][A-Za-z0-9-]*"\Z')


class ZooKeeper(object):
    """A session that only reads. Raises EnvironmentError if the server does not answer, and ValueError if it refuses a request."""

    def __init__(self, server):
        host, _colon, port = server.strip().partition(":")
        self.connection = socket.create_connection((host, int(port or 2181)), TIMEOUT_S)
        self.replies = self.connection.makefile("rb")
        # Protocol version, last transaction seen, timeout, session ID, and an empty password.
        self.exchange(struct.pack(">iqiqi16x", 0, 0, SESSION_MS, 0, 16))

    def exchange(self, message):
        self.connection.sendall(struct.pack(">i", len(message)) + message)
        header = self.replies.read(4)
        if len(header) < 4:
            raise EnvironmentError("the server closed the connection")
        return self.replies.read(struct.unpack(">i", header)[0])

    def request(self, operation, path):
        """The body of the reply; None if there is no such node."""
        name = path.encode("utf-8")
        reply = self.exchange(struct.pack(">iii", 1, operation, len(name)) + name + b"\0")
        error = struct.unpack_from(">iqi", reply)[2]
        if error not in (0, NO_NODE):
            raise ValueError("ZooKeeper answers error %d for %s" % (error, path))
        return None if error else reply[16:]

    def text(self, path):
        body = self.request(GET_DATA, path)
        return take_text(body)[0] if body else ""

    def children(self, path):
        body = self.request(GET_CHILDREN, path) or b"\0\0\0\0"
        rest = body[4:]
        for _index in range(struct.unpack_from(">i", body)[0]):
            name, rest = take_text(rest)
            yield name

    def close(self):
        self.exchange(struct.pack(">ii", 1, CLOSE_SESSION))


def take_text(data):
    """The text at the start of the data, and what follows it."""
    end = 4 + max(0, struct.unpack_from(">i", data)[0])
    return data[4:end].decode("utf-8"), data[end:]


def setting_in(paths, name):
    """The value of "name = value" in the first of the files that has it."""
    for path in map(os.path.expanduser, paths):
        if os.access(path, os.R_OK):
            with open(path, "rb") as stream:  # Python 2.7 has no pathlib
                match = re.search(r"(?m)^[ \t]*%s[ \t]*[=:][ \t]*(\S.*?)\s*$" % name, stream.read().decode("latin-1"))
            if match:
                return match.group(1)
    return None


def root_key():
    root = os.environ.get("MIDO_ZOOKEEPER_ROOT_KEY") or setting_in(BOOTSTRAP_FILES, "root_key") or OLD_ROOT
    is_v5 = any(os.access(path, os.F_OK) for path in MARK_OF_V5)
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
    schemas = ["schemas/" + name for name in zookeeper.children(config + "schemas")]
    if "schemas/agent" not in schemas:
        raise KeyError("no schema under " + config)
    template = parse(zookeeper.text(config + "template-mappings")).get((host_id,), "default")
    settings = {}
    for source in schemas + ["templates/default", "templates/" + template.strip('"'), "nodes/" + host_id]:
        settings.update(parse(zookeeper.text(config + source)))
    zookeeper.close()
    return {path: resolve(value, settings) for path, value in settings.items() if not is_annotation(path, settings)}


def is_annotation(path, settings):
    """Schemas give the description and the type of a setting beside it."""
    name, _underscore, suffix = path[-1].rpartition("_")
    return suffix == "description" or (suffix == "type" and path[:-1] + (name,) in settings)


def resolve(value, settings):
    for _step in range(MOST_REFERENCES):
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
    host_id = setting_in([host_id_file], "host_uuid")
    servers = os.environ.get("MIDO_ZOOKEEPER_HOSTS") or setting_in(BOOTSTRAP_FILES, "zookeeper_hosts")
    if not host_id or not servers:
        return 1
    # In any order, so that the hosts of a fleet do not all ask the same server.
    for server in sorted(servers.split(","), key=lambda _server: random.random()):
        try:
            lines = list(render(read_settings(ZooKeeper(server), host_id)))
        except EnvironmentError:
            continue
        except (KeyError, ValueError, struct.error):
            return 1
        getattr(sys.stdout, "buffer", sys.stdout).write(("\n".join(lines) + "\n\n").encode("utf-8"))
        return 0
    sys.stderr.write("no ZooKeeper server answers\n")
    return NO_SERVER


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1]))
