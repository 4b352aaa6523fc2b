#!/bin/sh
# After `ip link set br0 type bridge ageing_time 300` the bridge forgets MAC addresses after 3 seconds, not 300. The unit is 1/100 s, but
# ip-link(8) (iproute2 6.1.0) says "the number of seconds a MAC address will be kept". The bridge floods traffic for every host that pauses
# longer.
# Seen with ageing_time 200: `bridge fdb` shows the address at first, and no longer 4 seconds later.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download iproute2=6.1.0-3 libbpf1 libbsd0 libcap2 libelf1 libmnl0
for package in *.deb; do dpkg-deb -x "$package" .; done
zgrep -A 2 "FDB entries ageing time" usr/share/man/man8/ip-link.8.gz | grep "^seconds a MAC address"
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu) PATH=$here/sbin:$PATH unshare --map-root-user --net sh -eu <<'SHELL'
ip link add br0 type bridge ageing_time 200
ip link add eth1 type veth peer name peer1
ip link set eth1 master br0
for link in br0 eth1 peer1; do ip link set "$link" up; done
python3 - <<'PYTHON'
import socket

frame = bytes.fromhex("ffffffffffff 020000000009 88b5") + bytes(46)
with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as wire:
    wire.bind(("peer1", 0))
    wire.send(frame)
PYTHON
bridge fdb show br br0 | grep 02:00:00:00:00:09
sleep 4
if bridge fdb show br br0 | grep 02:00:00:00:00:09
then
  echo "it behaves differently now"
  exit 1
fi
SHELL
