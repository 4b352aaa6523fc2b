#!/bin/sh
# The CSV of `chronyc -c tracking` (chrony 4.3) uses opposite signs: for a slow clock, system time (field 5) is positive and frequency
# (field 8) is negative. Only the text output says "slow" or "fast". A check for clocks that are ahead, made on field 5, reports those that
# are behind.
# Seen with a time server half a second ahead: "0.500121713 seconds slow" is 0.500122309 in the CSV, "31.320 ppm slow" is -31.320.
set -eu
here=$(mktemp -d)
trap 'kill $(cat "$here"/*.pid 2>/dev/null) 2>/dev/null; rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download chrony=4.3-2+deb12u3 libcap2 libseccomp2
for package in *.deb; do dpkg-deb -x "$package" .; done
cat >server.py <<'PYTHON'
import socket
import struct
import time

AHEAD = 0.5


def now():
    seconds = time.time() + 2208988800 + AHEAD
    return struct.pack("!II", int(seconds), int(seconds % 1 * 2**32))


with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as port:
    port.bind(("127.0.0.2", 123))
    while True:
        request, client = port.recvfrom(512)
        received = now()
        head = struct.pack("!BBbb8s4s", 0x24, 1, request[2], -20, bytes(8), b"GPS")
        port.sendto(head + received + request[40:48] + received + now(), client)
PYTHON
cat >chrony.conf <<CONFIGURATION
server 127.0.0.2 iburst minpoll 0 maxpoll 0
port 0
cmdport 0
bindcmdaddress $here/run/socket
pidfile $here/chronyd.pid
CONFIGURATION
mkdir -m 700 run
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu) unshare --map-root-user --net sh -eu <<'SHELL'
ip link set lo up
python3 server.py &
echo $! >server.pid
usr/sbin/chronyd -x -U -u root -f "$PWD/chrony.conf"
tries=0
until usr/bin/chronyc -h "$PWD/run/socket" tracking | grep 'Leap status *: Normal' || [ "$((tries += 1))" -gt 40 ]; do sleep 0.5; done
sleep 2
usr/bin/chronyc -h "$PWD/run/socket" tracking | tee text
usr/bin/chronyc -h "$PWD/run/socket" -c tracking | tee csv
SHELL
python3 - <<'PYTHON'
import re

with open("text") as text, open("csv") as csv:
    words = re.findall(r"(?:System time|Frequency) .* (slow|fast)", text.read())
    fields = csv.read().split(",")
for word, field in zip(words, (fields[4], fields[7])):
    print(word, field)
assert words[0] == "slow" and float(fields[4]) > 0, "it behaves differently now"
assert words[1] == ("slow" if float(fields[7]) < 0 else "fast"), "it behaves differently now"
PYTHON
