#!/bin/sh
# `ip -j route` (iproute2 6.1.0) prints two members named "dst" for a route with `encap ip`: the destination and the tunnel's remote end.
# JSON readers don't complain and keep the last one, so the route to 10.8.0.0/16 becomes a host route to the tunnel's remote end.
# Seen: "dst":"10.8.0.0/16","encap":"ip","id":100,"src":"0.0.0.0","dst":"192.0.2.1"; json.load gives {"dst": "192.0.2.1"}.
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
ip route add 10.8.0.0/16 encap ip id 100 dst 192.0.2.1 via 192.0.2.1
ip route show 10.8.0.0/16
ip -j route show 10.8.0.0/16 | tee route.json
SHELL
python3 - <<'PYTHON'
import json

with open("route.json") as file:
    (route,) = json.load(file)
print(route["dst"])
assert route["dst"] == "192.0.2.1", "it behaves differently now"
PYTHON
