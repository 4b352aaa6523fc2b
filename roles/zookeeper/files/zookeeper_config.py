# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the settings of this host's ZooKeeper that decide how it can be queried."""

import io
import os
import re

from java_properties import java_properties

ONLY_TLS = "ZooKeeper has only a TLS port (secureClientPort), and the reader needs a plain one (clientPort)"


class ServerConfig(object):
    """The settings in a zoo.cfg and its dynamic configuration file.

    Attributes:
        container: The prefix "/proc/PID/root" for the server's paths if it runs in a container, otherwise "".
        own_line: The value of this server's own "server.N" setting, or "" if it is not known.

    Raises:
        EnvironmentError: zoo.cfg cannot be read.
    """

    def __init__(self, path):
        self.path = path
        self.container = re.match(r"(/proc/\d+/root)?", path).group()
        self.settings = parse_settings(read_text(path))
        self.settings.update(parse_settings(self.optional_text(self.settings.get("dynamicConfigFile", ""))))
        my_id = self.optional_text(self.settings.get("dataDir", "") + "/myid").strip()
        self.own_line = self.settings.get("server." + my_id, "")

    def optional_text(self, path):
        """Return the text of a file, given its path as the server sees it, or "" if it is missing or unreadable."""
        path = self.container + path
        return read_text(path) if os.path.isfile(path) and os.access(path, os.R_OK) else ""

    def has(self, name, value):
        """Return whether a setting has this value, ignoring the case in the file. `value` must be in lower case."""
        return self.settings.get(name, "").lower() == value

    def count_voters(self):
        """Count the configured ensemble members that are not observers."""
        return sum(name.startswith("server.") and not names_observer(line) for name, line in self.settings.items())

    def is_observer(self):
        """Return whether this server is an observer according to its "server.N" line, which overrides peerType."""
        return names_observer(self.own_line)

    def is_tls_only(self):
        """Return whether the server has a TLS client port but no plain one.

        The ports can be separate settings, or follow at the end of the "server.N" line as ";PLAIN PORT;TLS PORT".
        """
        _peer_ports, plain, secure = (self.own_line + ";;").split(";")[:3]
        has_tls = bool(secure) or "secureClientPort" in self.settings
        has_plain = bool(plain) or "clientPort" in self.settings
        return has_tls and not has_plain


def own_config():
    """Return the configuration that $ZOO_CFG names, or an empty one."""
    try:
        return ServerConfig(os.environ.get("ZOO_CFG", ""))
    except EnvironmentError:
        return ServerConfig(os.devnull)


def names_observer(server_line):
    """Return whether the value of a "server.N" setting declares an observer."""
    return ":observer" in server_line.lower()


def read_text(path):
    """Read a UTF-8 file, replacing invalid bytes."""
    with io.open(path, encoding="utf-8", errors="replace") as stream:
        return stream.read()


def parse_settings(text):
    """Return the settings that have a value, by name."""
    return {name: value for _line, name, value in java_properties(text) if value}
