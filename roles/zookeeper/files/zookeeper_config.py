# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the settings of this host's ZooKeeper that decide how it can be queried."""

import io
import os
import re

ONLY_TLS = "ZooKeeper has only a TLS port (secureClientPort), and the reader needs a plain one (clientPort)"


class ServerConfig(object):
    """A zoo.cfg with its dynamic part. Raises EnvironmentError."""

    def __init__(self, path):
        self.path = path
        self.container = re.match(r"(/proc/\d+/root)?", path).group()
        self.settings = settings_in(text_of(path))
        self.settings.update(settings_in(self.optional_text(self.settings.get("dynamicConfigFile", ""))))
        my_id = self.optional_text(self.settings.get("dataDir", "") + "/myid").strip()
        self.own_line = self.settings.get("server." + my_id, "")

    def optional_text(self, path):
        path = self.container + path
        return text_of(path) if os.path.isfile(path) and os.access(path, os.R_OK) else ""

    def has(self, name, value):
        return self.settings.get(name, "").lower() == value

    def count_voters(self):
        return sum(name.startswith("server.") and not names_observer(line) for name, line in self.settings.items())

    def is_observer(self):
        """Go by the server's line, which overrides peerType."""
        return names_observer(self.own_line)

    def is_tls_only(self):
        """Check the settings and the server's line, which may end in ";PLAIN PORT;TLS PORT"."""
        _peer_ports, plain, secure = (self.own_line + ";;").split(";")[:3]
        return bool(secure or "secureClientPort" in self.settings) and not plain and "clientPort" not in self.settings


def own_config():
    """Return the configuration that $ZOO_CFG names, or an empty one."""
    try:
        return ServerConfig(os.environ.get("ZOO_CFG", ""))
    except EnvironmentError:
        return ServerConfig(os.devnull)


def names_observer(server_line):
    return ":observer" in server_line.lower()


def text_of(path):
    with io.open(path, encoding="utf-8", errors="replace") as stream:
        return stream.read()


def settings_in(text):
    return dict(re.findall(r"(?m)^[ \t]*([\w.]+)[ \t]*[=:][ \t]*(.*\S)", text))
