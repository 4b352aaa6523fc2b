# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Provide a read-only ZooKeeper client, and look up MidoNet's ZooKeeper settings on this host.

The collector inlines this module into the programs that import it. They run on hosts, which may only have Python 2.7 and no libraries.
"""

import collections
import itertools
import os
import re
import socket
import struct
import time

CONFIG_FILES = ("~/.midonetrc", "/etc/midonet/midonet.conf", "/etc/midolman/midolman.conf", "/usr/share/midonet-api/WEB-INF/web.xml")
# Up to 2015.06 this is the default. Later releases take it to mean /midonet.
OLD_ROOT = "/midonet/v1"

GET_DATA = 4
GET_CHILDREN = 8
SYNC = 9
CLOSE_SESSION = -11
NO_NODE = -101
NOT_PERMITTED = -102
AUTHENTICATION_REQUIRED = -124
THROTTLED = -127
# The limit on outstanding requests: half the number at which our own check warns.
WINDOW = 10
SLOW_S = 0.1
TIMEOUT_S = 2
# A reply may take this share of the time left, because Java pauses for seconds to collect garbage. The rest is for another server.
PATIENCE = 0.25
MAX_WAIT_S = 15
# After each burst the server is left alone for longer than the burst took, so most requests of other clients find it idle.
BURST = 200
REST_PER_BURST = 1.25
# A burst that would call for a longer pause has mostly been waiting for the network.
MAX_REST_S = 0.1
# A session's first requests are sent without pauses, because this many only take a fraction of a second.
UNPACED_REQUESTS = 5000


class AuthenticationRequired(EnvironmentError):
    """The error raised when the server refuses requests from anonymous clients."""

    def __str__(self):
        return "it requires clients to authenticate"


class ZooKeeper(object):
    """A ZooKeeper session that only reads.

    It does not accept a server in read-only mode, whose ephemeral nodes prove nothing. Its methods raise EnvironmentError if this server
    fails, and ValueError if trying another server would not help.

    Attributes:
        deadline: The Unix time after which reading nodes raises ValueError.
        zxid: The server's last transaction ID as of the latest read, or 0 before the first.
        session: The session ID.
    """

    def __init__(self, server, deadline):
        self.deadline = deadline
        self.zxid = 0
        self.requests = 0
        self.rest_until = 0
        self.connection = connect(server, TIMEOUT_S)
        self.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.replies = self.connection.makefile("rb")
        # Protocol version, last transaction seen, timeout in ms, session ID, an empty password, and "not read-only".
        self.connection.sendall(framed(struct.pack(">iqiqi17x", 0, 0, 20000, 0, 16)))
        self.session = struct.unpack_from(">q", self.receive(), 8)[0]

    def receive(self):
        """Read one length-prefixed message from the server, and return it without the prefix."""
        size = struct.unpack(">i", self.take(4))[0]
        if not 0 < size < 1 << 28:
            raise EnvironmentError("it does not speak ZooKeeper's protocol")
        return self.take(size)

    def take(self, size):
        """Read exactly `size` bytes, or raise EnvironmentError if the server closes the connection first."""
        data = self.replies.read(size)
        if len(data) < size:
            raise EnvironmentError("it closed the connection, as servers without a quorum do")
        return data

    def each(self, operation, paths):
        """Send GET_DATA or GET_CHILDREN for each path, and yield (path, reply body). The body is None if the node does not exist.

        Each burst is read completely before it is yielded, so `paths` may be a generator that itself uses this session.
        """
        paths = iter(paths)
        while True:
            burst = list(itertools.islice(paths, BURST))
            if not burst:
                return
            # Python 2.7 has no "yield from".
            for reply in self.paced(operation, burst):  # pylint: disable=use-yield-from
                yield reply

    def paced(self, operation, paths):
        """Send one burst of requests, and return a list of (path, reply body).

        Once the session has exceeded UNPACED_REQUESTS, it pauses between bursts to leave the server time for other clients.
        """
        self.requests += len(paths)
        if self.requests > UNPACED_REQUESTS:
            time.sleep(max(0, min(MAX_REST_S, self.rest_until - time.time())))
        began = time.time()
        replies = list(self.pipelined(operation, paths))
        ended = time.time()
        self.rest_until = ended + REST_PER_BURST * (ended - began)
        return replies

    def pipelined(self, operation, paths):
        """Yield (path, reply body) for each path, keeping at most WINDOW requests outstanding.

        The body is None if the node does not exist. A request that the server throttles is retried after the others.

        Raises:
            EnvironmentError: The server fails or requires authentication.
            ValueError: The deadline has passed, an ACL denies access, or ZooKeeper returns another error.
        """
        waiting = collections.deque(paths)
        sent = collections.deque()
        while waiting or sent:
            sent_at = time.time()
            if sent_at > self.deadline:
                raise ValueError("the time was up")
            if waiting and len(sent) <= WINDOW // 2:
                batch = [waiting.popleft() for _index in range(min(len(waiting), WINDOW - len(sent)))]
                self.connection.settimeout(max(TIMEOUT_S, min(MAX_WAIT_S, PATIENCE * (self.deadline - sent_at))))
                self.connection.sendall(b"".join(request(operation, path) for path in batch))
                sent.extend(batch)
            reply = self.receive()
            path = sent.popleft()
            self.zxid, error = struct.unpack_from(">qi", reply, 4)
            waited_s = time.time() - sent_at
            # Back off from a slow server, because the agents' requests matter more than ours.
            if waited_s > SLOW_S or error == THROTTLED:
                time.sleep(min(1, max(SLOW_S, waited_s)))
            if error == THROTTLED:
                waiting.append(path)
            elif error in (0, NO_NODE):
                yield path, None if error else reply[16:]
            elif error == AUTHENTICATION_REQUIRED:
                raise AuthenticationRequired()
            elif error == NOT_PERMITTED:
                raise ValueError("the ACL of %s does not let anonymous clients read it" % path)
            else:
                raise ValueError("ZooKeeper returns error %d for %s" % (error, path))

    def one(self, operation, path):
        """Send GET_DATA or GET_CHILDREN for one path, and return the reply body, or None if the node does not exist."""
        return dict(self.each(operation, [path]))[path]

    def sync(self):
        """Wait until the server has applied all that the leader has proposed, and return its zxid. This writes nothing."""
        self.connection.sendall(framed(struct.pack(">ii", 1, SYNC) + framed(b"/")))
        zxid, error = struct.unpack_from(">qi", self.receive(), 4)
        if error == AUTHENTICATION_REQUIRED:
            raise AuthenticationRequired()
        if error:
            raise EnvironmentError("it responds to a sync with error %d" % error)
        return zxid

    def close(self):
        """Close the session, ignoring errors, and wait for the server to hang up. It logs a warning if the client hangs up first."""
        try:
            self.connection.settimeout(TIMEOUT_S)
            self.connection.sendall(framed(struct.pack(">ii", 1, CLOSE_SESSION)))
            self.replies.read()
        except EnvironmentError:
            pass


def connect(server, timeout_s):
    """Open a TCP connection to "HOST", "HOST:PORT" or "[ADDRESS]:PORT". The default port is 2181."""
    host, port = re.match(r"\[?(.*?)\]?(?::(\d+))?\Z", server).groups()
    return socket.create_connection((host, int(port or 2181)), timeout_s)


def framed(message):
    """Prefix bytes with their length, as ZooKeeper's protocol does for messages and strings."""
    return struct.pack(">i", len(message)) + message


def request(operation, path):
    """Encode a GET_DATA or GET_CHILDREN request that sets no watch."""
    name = path.encode("utf-8")
    return framed(struct.pack(">iii", 1, operation, len(name)) + name + b"\0")


def take_bytes(body, offset):
    """Return (the length-prefixed bytes at an offset, the offset after them). A negative length, which means null, gives empty bytes."""
    end = offset + 4 + max(0, struct.unpack_from(">i", body, offset)[0])
    return body[offset + 4 : end], end


def each_child(body):
    """Yield the names in the body of a GET_CHILDREN reply, or nothing if the body is None because the node does not exist."""
    offset = 4
    for _index in range(struct.unpack_from(">i", body)[0] if body else 0):
        name, offset = take_bytes(body, offset)
        yield name.decode("utf-8", "replace")


def service_path(path):
    """Return the path at which the host sees one of MidoNet's files.

    If MidoNet runs in a container, $service_root is the container's root directory. A path that starts with "~" is always on the host.
    """
    if path.startswith("~"):
        return os.path.expanduser(path)
    return os.environ.get("service_root", "") + path  # noqa: SIM112


def setting(name, files=CONFIG_FILES):
    """Return a MidoNet setting such as "zookeeper_hosts", or None if it is not set.

    An environment variable such as MIDO_ZOOKEEPER_HOSTS takes precedence. Otherwise the value comes from the first file that has it, either
    as "name = value" or as a parameter in web.xml.
    """
    variable = os.environ.get("MIDO_ZOOKEEPER_" + name.split("zookeeper_")[-1].upper())
    if variable:
        return variable
    for path in map(service_path, files):
        if os.access(path, os.R_OK):
            with open(path, "rb") as stream:
                text = re.sub(r"(?s)<!--.*?-->", "", stream.read().decode("latin-1"))
            match = re.search(r"(?m)(?:^[ \t]*%s[ \t]*[=:][ \t]*|%s</param-name>\s*<param-value>\s*)([^<\s][^<\r\n]*)" % (name, name), text)
            if match:
                # MidoNet's image of the agent puts the servers in quotes.
                return re.split(r"\s[#;]", match.group(1))[0].strip().strip("\"'")
    return None
