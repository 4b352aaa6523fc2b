#!/bin/sh
# `ping 10.1` pings 10.0.0.1, but `ip route get 10.1` (iproute2 6.1.0) shows the route to 10.1.0.0: ping reads short addresses as inet_aton
# does, ip appends zeros. With both commands you test one host and look at the route to another.
# Seen: "PING 10.1 (10.0.0.1)" with an answer from this host, and "10.1.0.0 via 192.0.2.1 dev eth1".
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download iproute2=6.1.0-3 iputils-ping=3:20221126-1+deb12u1 libbpf1 libbsd0 libcap2 libelf1 libmnl0
for package in *.deb; do dpkg-deb -x "$package" .; done
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu) PATH=$here/sbin:$here/bin:$PATH unshare --map-root-user --net sh -eu <<'SHELL'
ip link add eth1 type veth peer name peer1
ip link set lo up
ip link set eth1 up
ip address add 10.0.0.1/32 dev lo
ip address add 192.0.2.2/30 dev eth1
ip route add 10.0.0.0/8 via 192.0.2.1
ping -c 1 10.1 | tee ping.txt
ip route get 10.1 | tee route.txt
SHELL
if ! grep -q '^PING 10.1 (10.0.0.1)' ping.txt || ! grep -q '^10.1.0.0 via 192.0.2.1 dev eth1' route.txt
then
  echo "it behaves differently now"
  exit 1
fi
