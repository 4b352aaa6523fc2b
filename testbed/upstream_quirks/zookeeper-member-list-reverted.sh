#!/bin/sh
# ZooKeeper 3.8.0 with reconfigEnabled=true removes a new member from zoo.cfg. Add server.3 to the file on every host and restart one server
# at a time, as with 3.4: each server takes the old list from the running ones and rewrites its file, and the ensemble stays at two.
# Seen after both restarts: no error, `conf` lists server.1 and server.2 only, and no file mentions server.3.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download libzookeeper-java=3.8.0-11+deb12u2 libdropwizard-metrics-java libslf4j-java libsnappy-java
for package in *.deb; do dpkg-deb -x "$package" .; done
cat >ensemble.py <<'PYTHON'
import pathlib
import socket
import subprocess
import time

JAVA = "java -Xmx64m -XX:TieredStopAtLevel=1 -Dzookeeper.admin.enableServer=false -Dzookeeper.4lw.commands.whitelist=* -cp usr/share/java/*"
SERVER = "org.apache.zookeeper.server.quorum.QuorumPeerMain"


def configure(number, members):
    folder = pathlib.Path(str(number)).absolute()
    (folder / "data").mkdir(parents=True, exist_ok=True)
    (folder / "data" / "myid").write_text(str(number))
    lines = [f"server.{member}=127.0.0.1:{2880 + member}:{3880 + member}" for member in range(1, members + 1)]
    lines += [f"dataDir={folder}/data", f"clientPort={2180 + number}", "clientPortAddress=127.0.0.1", "reconfigEnabled=true"]
    lines += ["tickTime=200", "initLimit=50", "syncLimit=50"]
    (folder / "zoo.cfg").write_text("\n".join(lines) + "\n")


def ask(number, word):
    try:
        with socket.create_connection(("127.0.0.1", 2180 + number), 2) as connection:
            connection.sendall(word)
            return connection.makefile().read()
    except OSError:
        return ""


def start(number):
    return subprocess.Popen([*JAVA.split(), SERVER, f"{number}/zoo.cfg"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def wait(number):
    for _attempt in range(120):
        if "Mode: " in ask(number, b"srvr"):
            return
        time.sleep(0.5)
    raise SystemExit(f"server {number} does not start")


servers = {}
try:
    for number in (1, 2):
        configure(number, members=2)
        servers[number] = start(number)
    for number in (1, 2):
        wait(number)
    for number in (1, 2):
        servers[number].terminate()
        servers[number].wait()
        configure(number, members=3)
        servers[number] = start(number)
        wait(number)
    time.sleep(1)
    answer = ask(2, b"conf")
finally:
    for server in servers.values():
        server.kill()
        server.wait()
print(answer[answer.index("membership") :])
files = "".join(path.read_text() for number in servers for path in pathlib.Path(str(number)).glob("zoo.cfg*") if path.suffix != ".bak")
assert "server.2=" in answer and "server.3=" not in answer + files, "it behaves differently now"
PYTHON
unshare --map-root-user --net sh -c 'ip link set lo up && exec python3 ensemble.py'
