#!/bin/sh
# `ip -j route` (iproute2 6.1.0) prints `mtu lock 1400` and `mtu 1400` alike. A locked MTU turns off path MTU discovery for the route: its
# packets leave without DF. You need to know that when you look for an MTU problem, and only the text output shows it.
# Seen: "metrics":[{"mtu":1400}] for both routes.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download iproute2=6.1.0-3 libbpf1 libbsd0 libcap2 libelf1 libmnl0
for package in *.deb; do dpkg-deb -x "$package" .; done
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu) PATH=$here/sbin:$PATH unshare --map-root-user --net sh -eu <<'SHELL'
ip link add eth1 type veth peer name peer1
ip link set eth1 up
ip address add 192.0.2.2/30 dev eth1
ip route add 10.1.0.0/16 via 192.0.2.1 mtu lock 1400
ip route add 10.2.0.0/16 via 192.0.2.1 mtu 1400
ip route show root 10.0.0.0/8 | tee route.txt
ip -j route show root 10.0.0.0/8 | tee route.json
SHELL
grep -q 'mtu lock 1400' route.txt
python3 - <<'PYTHON'
import json

with open("route.json") as file:
    locked, free = json.load(file)
del locked["dst"], free["dst"]
assert locked == free, "it behaves differently now"
PYTHON
