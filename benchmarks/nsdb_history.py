#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that topologies rebuilt from real ZooKeeper files match what was written: `make bench NAME=nsdb_history`.

This was written without sight of the reader. The expected zxids and times come from the servers' replies, never from their files. It fails
if a snapshot is wrong or contains a secret, or if the reader refuses more than 1 in 20 reads that the logs cover.
"""

from __future__ import annotations

import argparse
import contextlib
import itertools
import json
import os
import random
import re
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(ROOT / ".build"), str(ROOT / "testbed")]

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program  # noqa: E402
from formats import nsdb, nsdb_legacy  # noqa: E402
from formats.nsdb import Node  # noqa: E402
from nsdb_from_files import Member, NsdbSnapshot, read, read_copy  # noqa: E402
from zookeeper_server import CREATE, DEBIAN_CLASSPATH, DELETE, EXISTS, SET_DATA, Session, Write, _packed, _sized  # noqa: E402

KINDS: dict[str, Any] = {}
exec(read_program(ROOT / "roles/topology/files/nsdb_kinds.py"), KINDS)
# 3.4.8 damages its own log if a transaction is larger than preAllocSize, which is in kilobytes.
JAVA = "java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dzookeeper.snapCount=200 -Dzookeeper.preAllocSize=1024".split()
SETTINGS = """tickTime=200 initLimit=100 syncLimit=50 maxSessionTimeout=60000 forceSync=no clientPortAddress=127.0.0.1
admin.enableServer=false 4lw.commands.whitelist=*""".split()
CREATE_CONTAINER, CLOSE_SESSION = 19, -11
CLOCK = "/other/clock"  # every multi writes it, so its stat tells whether and when the multi counted
SECRET = "zebra7quartz"
TIMEOUT_S = 60


class Server:
    """One ZooKeeper process."""

    def __init__(self, folder: Path, port: int, java: list[str]) -> None:
        """Start the server that is configured in the folder."""
        self.folder, self.port, self.java = folder, port, java
        self.start()

    def start(self) -> None:
        """Start the process, without waiting until it serves."""
        command = [*self.java, "org.apache.zookeeper.server.quorum.QuorumPeerMain", str(self.folder / "zoo.cfg")]
        with (self.folder / "output").open("a") as output:
            self.process = subprocess.Popen(command, stdout=output, stderr=output)

    def kill(self) -> None:
        """Kill the process, and wait for it to exit."""
        self.process.kill()
        self.process.wait()

    def purge(self) -> None:
        """Delete all but the last three snapshot files and their transaction logs."""
        command = [*self.java, "org.apache.zookeeper.server.PurgeTxnLog", str(self.folder / "log"), str(self.folder / "data"), "-n", "3"]
        subprocess.run(command, capture_output=True, check=True)

    def mode(self) -> str:
        """Return "leader", "follower" or "standalone", or "" if the server is not serving."""
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.port), 2) as connection:
            connection.sendall(b"srvr")
            return "".join(re.findall(r"Mode: (\w+)", connection.makefile().read()))
        return ""


def configure(folder: Path, lines: list[str]) -> Path:
    """Create a server's directories and zoo.cfg with these extra lines, and return the path of zoo.cfg."""
    for name in ("data", "log"):
        (folder / name).mkdir(parents=True, exist_ok=True)
    (folder / "data/myid").write_text(folder.name)
    (folder / "zoo.cfg").write_text("\n".join([*SETTINGS, f"dataDir={folder}/data", f"dataLogDir={folder}/log", *lines, ""]))
    return folder / "zoo.cfg"


def wait_for(servers: list[Server], to_serve: bool = True) -> None:
    """Wait until all servers serve, or none does if `to_serve` is false. Exit on timeout."""
    deadline = time.monotonic() + TIMEOUT_S
    while any(bool(server.mode()) != to_serve for server in servers):
        if time.monotonic() > deadline:
            raise SystemExit("ZooKeeper did not settle:\n" + "".join((one.folder / "output").read_text()[-900:] for one in servers))
        time.sleep(0.2)


def logged_zxids(folder: Path) -> Iterator[int]:
    """Yield the zxid of each transaction in a server's logs."""
    for log in folder.glob("log/*/log.*"):
        data, offset = log.read_bytes(), 16
        while length := int.from_bytes(data[offset + 8 : offset + 12], "big"):
            yield int.from_bytes(data[offset + 24 : offset + 32], "big")
            offset += 13 + length


def zxid_in_name(file: Path) -> int:
    """Parse the zxid from the name of a log or snapshot file."""
    return int(file.name.split(".")[1], 16)


def format_node(kind: str, node: dict[str, Any]) -> str:
    """Format a node so that equal nodes give equal strings."""
    return f"{kind} {json.dumps(node, sort_keys=True)}"


class Client(Session):
    """A session that can expire, and send any request."""

    def __init__(self, port: int, timeout_ms: int) -> None:
        """Open a session with the given timeout."""
        self._socket = socket.create_connection(("127.0.0.1", port), timeout=10)
        self._replies = self._socket.makefile("rb")
        self._socket.sendall(_sized(struct.pack("!iqiq", 0, 0, timeout_ms, 0) + _sized(bytes(16)) + b"\0"))
        self._reply()

    def request(self, operation: int, body: bytes = b"") -> bytes:
        """Send a request, and return the reply without its header."""
        self._socket.sendall(_sized(struct.pack("!ii", 1, operation) + body))
        return self._reply()[16:]

    def stat(self, path: str) -> tuple[int, ...]:
        """Return a node's mzxid, mtime, number of children and pzxid, or zeros if it does not exist."""
        return struct.unpack("!8xq8xq24xiq", self.request(EXISTS, _sized(path.encode()) + b"\0") or bytes(68))


class Event(NamedTuple):
    """A committed transaction. `changes` maps each path to its new content, or to None if it was deleted."""

    zxid: int
    time_ms: int | None  # no client learns when a session ended
    changes: dict[str, str | None]


class Writer:
    """A client that changes the topology at random and remembers each committed transaction."""

    def __init__(self, servers: list[Server], options: argparse.Namespace) -> None:
        """Connect to the first server and write the initial tree."""
        self.servers, self.options, self.random = servers, options, random.Random(options.seed)
        self.root = nsdb_legacy.ROOT if options.legacy else nsdb.ROOT
        self.kinds = {kind.name: kind for kind in KINDS["LEGACY" if options.legacy else "V5"]}
        self.lock, self.done = threading.Lock(), threading.Event()
        self.bursts = threading.Semaphore(0)  # rationed, or on a busy machine each slow reading would make the next one slower
        self.client = Client(servers[0].port, 60000)
        self.ids = [self.new_id() for _ in range(25)]
        self.events: list[Event] = []
        self.paths = {""}
        self.places: dict[str, tuple[str, str]] = {}
        self.lists: dict[str, list[str]] = {}
        self.agents: dict[str, list[str]] = {}  # each session's ephemerals, by a node whose pzxid will date its end
        self.counts: Counter[str] = Counter()
        self.last_zxid = 0
        # Ballast between the kinds makes a snapshot slow enough to be torn.
        ballast = {f"{self.root}/{'' if options.legacy else 'models/'}Ballast{number % 20}/{number}": Node() for number in range(4000)}
        self.commit(self.client, self.writes({CLOCK: Node(), **ballast, **dict(self.new_object("Port", one) for one in self.ids)}))

    def new_id(self) -> str:
        """Return a reproducible random UUID."""
        return str(uuid.UUID(int=self.random.getrandbits(128)))

    def path_of(self, kind: str, *steps: str) -> str:
        """Build a node's path, and remember its kind and key."""
        path = f"{self.root}/" + self.kinds[kind].pattern.removeprefix(KINDS["ZOOM"]).replace("?", "").replace("*", "{}").format(*steps)
        self.places[path] = kind, "/".join(steps)
        return path

    def new_object(self, kind: str, identity: str) -> tuple[str, Node]:
        """Return the path and a random new version of an object, with a secret that the reader must omit."""
        path, number = self.path_of(kind, identity), self.random.randrange(1, 4)
        listed = self.lists.setdefault(path, [])
        start = self.random.randint(0, len(listed))
        listed[start : start + self.random.randrange(3)] = self.random.choices(self.ids, k=self.random.randrange(4))
        if self.random.random() < 0.2:
            self.random.shuffle(listed)
        row: dict[str, Any] = dict.fromkeys(("ruleIds", "routeIds", "ruleList", "security_groups"), listed)
        row |= {"name": f"name{number}", "tunnelKey": number, "adminStateUp": number > 1, "asNumber": number, "peerAS": number}
        row |= {"action": ("drop", "accept")[number % 2], "condition": {"nwProto": number}}
        row = {name: value for name, value in row.items() if self.random.random() < 0.9} | {"id": identity}
        hidden = {"password" if kind == "BgpPeer" else "remark": f"{SECRET}{number}"}
        if self.options.legacy:
            return path, Node(json.dumps({"data": row | hidden, "version": "1.9"}).encode())
        return path, Node((nsdb.text(kind, row) + "".join(f'{name}: "{value}"\n' for name, value in hidden.items())).encode())

    def writes(self, nodes: dict[str, Node]) -> list[Write]:
        """Return the operations that create or update the nodes, including their missing parents."""
        tree: dict[str, Node] = {}
        for path, node in nodes.items():
            nsdb.add(tree, path, node)
        needed = [path for path in tree if path in nodes or path not in self.paths]
        return [Write(SET_DATA if path in self.paths else CREATE, path, tree[path]) for path in needed]

    def stat(self, path: str, reconnect: bool = False) -> tuple[int, ...]:
        """Return Client.stat of a path, retrying until a server responds.

        With `reconnect`, open a new session first. That is itself a transaction, so the session sees all earlier ones.
        """
        for attempt in range(TIMEOUT_S * 5):
            with contextlib.suppress(OSError):
                if attempt or reconnect:
                    self.client = Client(self.random.choice(self.servers).port, 60000)
                return self.client.stat(path)
            time.sleep(0.2)
        raise TimeoutError("no server serves the writer")

    def commit(self, client: Client, writes: list[Write]) -> bool:
        """Send the writes as one multi, and return whether it was committed. If so, record its event."""
        with contextlib.suppress(OSError, RuntimeError):
            client.multi([*writes, Write(SET_DATA, CLOCK, Node(SECRET.encode()))])
        zxid, time_ms, *_ = self.stat(CLOCK, reconnect=client is not self.client)
        self.counts["failed multis" if zxid == self.last_zxid else "multis"] += 1
        if zxid == self.last_zxid:
            return False
        self.last_zxid = zxid
        changes: dict[str, str | None] = {}
        for operation, path, node in writes:
            (self.paths.discard if operation == DELETE else self.paths.add)(path)
            if path in self.places:
                name, key = self.places[path]
                kind = self.kinds[name]
                data = path.rpartition("/")[2].encode() if kind.decode in KINDS["NAME_DECODERS"] else node.data
                changes[path] = None if operation == DELETE else format_node(name, KINDS["decode_node"](kind, key, data))
        self.events.append(Event(zxid, time_ms, changes))
        return True

    def change_objects(self) -> None:
        """Change three random objects in one multi, which sometimes fails on purpose."""
        kinds = self.random.sample(["Port", "Chain", "Router", "BgpPeer", "Rule", "NeutronPort"], 3)
        nodes = dict(self.new_object(kind, self.random.choice(self.ids)) for kind in kinds)
        path, node = next(iter(nodes.items()))
        writes = self.writes(nodes | {f"/other{path}": node})
        if not path.endswith(self.ids[0]):
            writes += [Write(DELETE, path), Write(CREATE, path, node)][: self.random.randrange(3)]
        if self.random.random() < 0.12:
            writes.insert(self.random.randint(0, len(writes)), Write(DELETE, "/missing"))
        self.commit(self.client, writes)

    def start_agent(self) -> None:
        """Open a short-lived session with an agent's ephemeral nodes.

        Sometimes another session recreates its MAC entry as a persistent node, which must outlive the agent's session.
        """
        host, first, is_legacy = self.new_id(), self.ids[0], self.options.legacy
        agent, marker = Client(self.random.choice(self.servers).port, 1500), f"/other/agents/{host}"
        active = self.path_of("PortActive", *((first, host) if is_legacy else (host, first)))
        entry = self.path_of("MacEntry", first, *(() if is_legacy else ("0",)), f"02:00:00:00:00:01,{host},0000000001")
        nodes = dict([self.new_object("Network", first)]) | dict.fromkeys((active, entry, f"{marker}/alive"), Node(is_ephemeral=True))
        if not self.commit(agent, self.writes(nodes)):
            return
        is_taken = self.random.random() < 0.3 and self.commit(self.client, [Write(DELETE, entry), Write(CREATE, entry)])
        self.agents[marker] = [active] if is_taken else [active, entry]
        if self.random.random() < 0.4:
            agent.request(CLOSE_SESSION)
            self.counts["sessions closed"] += 1
        if self.options.containers:
            create = _packed(Write(CREATE, f"/other/{host}", Node(SECRET.encode())))[9:-4]  # without a multi's header, and the flags
            self.counts["containers"] += bool(self.client.request(CREATE_CONTAINER, create + struct.pack("!i", 4)))
            self.commit(self.client, [Write(CREATE, f"/other/{host}/lock"), Write(DELETE, f"/other/{host}/lock")])

    def run(self) -> None:
        """Write a burst of changes for each release of `bursts`, until `done` is set."""
        while not self.done.wait(0.15):
            if not self.bursts.acquire(blocking=False):
                continue
            with self.lock, contextlib.suppress(ConnectionError):
                for _ in range(8):
                    self.change_objects()
                if self.random.random() < 0.4:
                    self.start_agent()

    def logged_events(self) -> list[Event]:
        """Record the sessions that have ended, and return all events in zxid order."""
        with self.lock:
            self.stat(CLOCK, reconnect=True)
            for marker in list(self.agents):
                *_, children, zxid = self.stat(marker)
                if not children:
                    self.events.append(Event(zxid, None, dict.fromkeys(self.agents.pop(marker))))
                    self.counts["sessions ended"] += 1
            return sorted(self.events, key=lambda event: event.zxid)


class Trial:
    """A series of reads during restarts, loss of quorum and file damage, each compared with the writer's events."""

    def __init__(self, servers: list[Server], options: argparse.Namespace) -> None:
        """Create the writer on running servers."""
        self.servers, self.options, self.random = servers, options, random.Random(options.seed)
        self.members = {server.folder.name: Member(server.folder / "zoo.cfg", server.port) for server in servers}
        self.writer = Writer(servers, options)
        self.events = self.writer.logged_events()
        self.counts: Counter[str] = Counter()

    def difference(self, nodes: dict[str, list[Any]], zxid: int) -> list[str]:
        """List the nodes that are missing or extra, compared with what was written up to the zxid."""
        state = {path: text for event in self.events if event.zxid <= zxid for path, text in event.changes.items()}
        written = Counter(filter(None, state.values()))
        given = Counter(format_node(kind, node) for kind in self.writer.kinds for node in nodes.get(kind, ()))
        return sorted([f"{text} is lacking" for text in written - given] + [f"{text} is extra" for text in given - written])

    def errors(self, nsdb: NsdbSnapshot, *times: int) -> list[str]:
        """List a snapshot's errors in the present, at the given times (epoch ms) and at its oldest time.

        The exact end of a session is unknown, so any moment between the two surrounding multis is accepted.
        """
        errors = ["a secret"] * (SECRET in nsdb.text + nsdb.refusal)
        if nsdb.refusal:
            return errors
        errors += self.difference(nsdb.nodes, nsdb.zxid)
        events = [event for event in self.events if event.zxid <= nsdb.zxid]
        for time_ms in filter(None, (*times, nsdb.oldest_ms)):
            if (nodes := nsdb.at(time_ms)) is not None:
                first = max((event.zxid for event in events if event.time_ms and event.time_ms <= time_ms), default=0)
                end = min((event.zxid for event in events if event.time_ms and event.zxid > first), default=nsdb.zxid + 1)
                zxids = [first, *(event.zxid for event in events if first < event.zxid < end)]
                errors += [f"at {time_ms} ({first:#x}): {one}" for one in min((self.difference(nodes, zxid) for zxid in zxids), key=len)]
        return errors

    def logs_cover(self, folder: Path, time_ms: int, zxid: int) -> bool:
        """Return whether a server's logs have all writes up to the zxid, since the last snapshot file before `time_ms`."""
        start = max((zxid_in_name(file) for file in folder.glob("data/*/snapshot.*") if file.stat().st_mtime * 1000 <= time_ms), default=0)
        return {event.zxid for event in self.events if start < event.zxid <= zxid} <= set(logged_zxids(folder))

    def report(self, subject: str, verdict: str, detail: str, nsdb: NsdbSnapshot, errors: list[str]) -> None:
        """Count and print the result of a read. With --keep, save the files of a failure."""
        verdict = "WRONG" if errors else verdict
        self.counts[f"{subject}: {verdict}"] += 1
        outcome = nsdb.refusal or f"member {nsdb.host} at {nsdb.zxid:#x}, back to {nsdb.oldest_ms}"
        print(f"{self.counts.total()} {subject}: {verdict}; {detail}; {outcome}", *errors[:4], sep="\n    ", flush=True)
        if self.options.keep and verdict in ("WRONG", "refused within reach"):
            kept = shutil.copytree(self.servers[0].folder.parent, self.options.keep / str(self.counts.total()), dirs_exist_ok=True)
            (kept / "topology.nsdb").write_text(nsdb.text)
            (kept / "events.json").write_text(json.dumps({"errors": errors, "events": self.events}))

    def random_time(self) -> int:
        """Pick the time of a random event, or the millisecond before it."""
        return self.random.choice([event.time_ms for event in self.events if event.time_ms]) - self.random.randrange(2)

    def read_once(self, phase: str) -> None:
        """Read the present or a random earlier time while the writer is busy, and check the result."""
        times = [self.random_time()] if self.random.random() < 0.65 else []
        python, floor = self.random.choice([sys.executable, *self.options.python]), self.writer.last_zxid
        self.writer.bursts.release(5)
        nsdb = read(self.members, times[0] / 1000 if times else None, python)
        self.events = self.writer.logged_events()
        errors, detail = self.errors(nsdb, *times), f"{phase}, {times or 'now'}, {Path(python).name}"
        if not nsdb.refusal and nsdb.is_confirmed and nsdb.zxid < floor:
            errors.append(f"older than {floor:#x}, which was written before")
        if nsdb.refusal or (times and nsdb.at(times[0]) is None):
            able = [one.folder.name for one in self.servers if one.mode() and (not times or self.logs_cover(one.folder, times[0], floor))]
            verdict, detail = "refused within reach" if able else "refused out of reach", f"{detail}, in reach of {able}"
        else:
            verdict = "equal" if nsdb.is_confirmed else "equal, unconfirmed"
        self.report("read", verdict, detail, nsdb, errors)

    def phases(self) -> Iterator[str]:
        """Restart, kill and purge servers, and yield the name of each resulting state."""
        yield "young"
        restarted = next(server for server in self.servers if server.mode() != "leader")
        restarted.kill()
        restarted.start()
        wait_for(self.servers)
        yield "restarted"
        leader = next(server for server in self.servers if server.mode() != "follower")
        if others := [server for server in self.servers if server is not leader]:
            leader.kill()
            time.sleep(1)
            wait_for(others)
        yield "leader dead" if others else "older"
        leader.kill()
        leader.start()
        wait_for(self.servers)
        yield "leader back"
        for server in self.servers:
            server.purge()
        yield "purged"

    def read_without_quorum(self) -> None:
        """Check a read from an isolated leader with an uncommitted write, and another with all servers stopped."""
        *followers, leader = sorted(self.servers, key=Server.mode)
        client = Client(leader.port, 60000)
        for server in followers or [leader]:
            server.kill()
        with contextlib.suppress(OSError, RuntimeError):
            client.multi([Write(SET_DATA, CLOCK)])
        wait_for(self.servers, to_serve=False)
        for detail in ("leader alone", "all dead")[not followers :]:
            nsdb = read(self.members, time.time() - 3600)
            errors = self.errors(nsdb, self.random_time())
            if not nsdb.refusal and (nsdb.is_confirmed or nsdb.zxid < self.events[-1].zxid):
                errors.append("confirmed, or not the furthest")
            self.report("no quorum", "refused" if nsdb.refusal else "equal, unconfirmed", detail, nsdb, errors)
            leader.kill()

    def read_damaged(self, damage: str) -> None:
        """Check a read from a copy of a server's files, one of which is cut, zeroed, holed, flipped or removed."""
        source = self.random.choice(self.servers).folder
        copy = shutil.copytree(source, source.with_name("copy"))
        zxids = sorted(set(logged_zxids(copy)))
        crossings = [(last, following) for last, following in itertools.pairwise(zxids) if last >> 32 != following >> 32]
        files = sorted(copy.glob(self.random.choice(["log/*/log.*", "data/*/snapshot.*"])), key=zxid_in_name)
        file = self.random.choice([files[-1], self.random.choice(files)])
        data, stat = file.read_bytes(), file.stat()
        offset = self.random.randrange(len(data.rstrip(b"\0")) or 1)
        rest = data[offset:]
        flipped = bytes(byte ^ 1 for byte in rest[:1]) + rest[1:]
        ends = {"cut": b"", "zeroed": bytes(len(rest)), "holed": bytes(4096) + rest[4096:], "flipped": flipped}
        file.write_bytes(data[:offset] + ends.get(damage, rest))
        os.utime(file, ns=(stat.st_atime_ns, stat.st_mtime_ns))
        if damage == "removed":
            file.unlink()
        committed = self.events[-1].zxid if self.random.random() < 0.7 else None
        nsdb = read_copy(configure(copy, []), committed, time.time() - 3600, crossings)
        errors = self.errors(nsdb, *(self.random_time() for _ in range(4)))
        if not nsdb.refusal and nsdb.is_confirmed and nsdb.zxid != committed:
            errors.append("confirmed at another zxid")
        verdict = "refused" if nsdb.refusal else "equal" if nsdb.zxid >= self.events[-1].zxid else "earlier, marked"
        self.report("copy", verdict, f"{file.name} {damage} at {offset}, committed {committed}", nsdb, errors)
        shutil.rmtree(copy)

    def run(self) -> None:
        """Read in every phase, then without a quorum, then from damaged files."""
        with ThreadPoolExecutor() as pool:
            writing = pool.submit(self.writer.run)
            try:
                for number, phase in enumerate(self.phases()):
                    for _ in range(number, self.options.reads, 5):
                        self.read_once(phase)
            finally:
                self.writer.done.set()
            writing.result()
        deadline = time.monotonic() + TIMEOUT_S
        while self.writer.agents and time.monotonic() < deadline:
            time.sleep(0.5)
            self.writer.logged_events()
        self.events = self.writer.logged_events()
        self.read_without_quorum()
        for damage in ("cut", "zeroed", "holed", "flipped", "removed") * (self.options.reads // 10):
            self.read_damaged(damage)


def main() -> bool:
    """Run the trial, print its totals, and return whether it passed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--classpath", default=DEBIAN_CLASSPATH)
    parser.add_argument("--members", type=int, choices=(1, 3), default=1)
    parser.add_argument("--reads", type=int, default=50)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--port", type=int, default=21800, help="the first of nine")
    parser.add_argument("--python", action="append", default=[], help="another interpreter, for some of the reads")
    parser.add_argument("--legacy", action="store_true", help="write the tree of MidoNet 2015.06")
    parser.add_argument("--containers", action="store_true", help="also write container nodes, which 3.4 lacks")
    parser.add_argument("--gz", action="store_true", help="compress the snapshots, which 3.4 cannot")
    parser.add_argument("--keep", type=Path, help="a folder for the files of each failure")
    options = parser.parse_args()
    java = [*JAVA, "-Dznode.container.checkIntervalMs=1000", "-cp", options.classpath]
    ports = {number + 1: options.port + 3 * number for number in range(options.members)}
    lines = [f"server.{number}=127.0.0.1:{port + 1}:{port + 2}" for number, port in ports.items() if options.members > 1]
    lines += ["snapshot.compression.method=gz"] * options.gz
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as running:
        servers = []
        for number, port in ports.items():
            servers.append(Server(configure(Path(folder, str(number)), [*lines, f"clientPort={port}"]).parent, port, java))
            running.callback(servers[-1].kill)
        wait_for(servers)
        trial = Trial(servers, options)
        trial.run()
    counts = trial.counts
    print(f"written: {dict(trial.writer.counts)}", *(f"{count:5} {name}" for name, count in sorted(counts.items())), sep="\n")
    within_reach = options.reads - counts["read: refused out of reach"]
    return not any("WRONG" in name for name in counts) and counts["read: refused within reach"] * 20 <= within_reach


if __name__ == "__main__":
    sys.exit(not main())
