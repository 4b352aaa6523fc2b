#!/bin/sh
# `ntp-ctl status` (ntpd-rs 1.9.0) keeps the last stratum after the daemon has given up its only source. Stratum 16 therefore only shows
# a daemon that has not synchronised since its start.
# Seen 20 polls after a stratum 1 server fell silent: "Stratum: 2", and "Missing polls: 8" for that source.
# The daemon runs in a user namespace, where it cannot set the clock. A small library turns its adjustments into reads.
set -eu
here=$(mktemp -d)
trap 'kill $(cat "$here"/*.pid 2>/dev/null) 2>/dev/null || true; rm -rf "$here"' EXIT
cd "$here"
curl -fsS -o ntpd-rs.deb http://deb.debian.org/debian/pool/main/r/rust-ntpd/ntpd-rs_1.9.0-1+b2_amd64.deb
curl -fsS -o libc.deb http://deb.debian.org/debian/pool/main/g/glibc/libc6_2.43-7_amd64.deb
for package in *.deb; do dpkg-deb -x "$package" .; done
cc -shared -fPIC -o read_only.so -x c - <<'C'
#include <sys/syscall.h>
#include <sys/timex.h>
#include <unistd.h>
int clock_adjtime(int clock, struct timex *change) { change->modes = 0; return syscall(SYS_clock_adjtime, clock, change); }
int ntp_adjtime(struct timex *change) { return clock_adjtime(0, change); }
C
cat >server.py <<'PYTHON'
import socket
import struct
import time

with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as port:
    port.bind(("127.0.0.2", 123))
    while True:
        request, client = port.recvfrom(512)
        now = struct.pack("!Q", int((time.time() + 2208988800) * 2**32))
        head = struct.pack("!BBbb8s4s", 0x24, 1, request[2], -20, bytes(8), b"GPS")
        port.sendto(head + now + request[40:48] + now + now, client)
PYTHON
cat >ntp.toml <<CONFIGURATION
observability = { observation-path = "$here/socket", log-level = "error" }
source-defaults = { poll-interval-limits = { min = 0, max = 0 }, initial-poll-interval = 0 }
source = [{ mode = "server", address = "127.0.0.2" }]
synchronization = { minimum-agreeing-sources = 1 }
CONFIGURATION
unshare --map-root-user --net sh -eu <<'SHELL'
ip link set lo up
python3 server.py &
echo $! >server.pid
LD_PRELOAD=$PWD/read_only.so usr/bin/ntp-daemon -c ntp.toml &
echo $! >daemon.pid
sleep 20
kill "$(cat server.pid)"
rm server.pid
sleep 20
libraries=usr/lib/x86_64-linux-gnu
"$libraries/ld-linux-x86-64.so.2" --library-path "$libraries" usr/bin/ntp-ctl -c ntp.toml status | tee status
SHELL
if ! grep -q 'Stratum:.2$' status || ! grep -q 'Missing polls:.*8$' status; then
  echo "it behaves differently now" >&2
  exit 1
fi
