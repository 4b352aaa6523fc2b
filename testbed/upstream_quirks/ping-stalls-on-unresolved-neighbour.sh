#!/bin/sh
# `ping -c 60 -i 0.05` (iputils 20221126) takes three times as long if nobody answers ARP for the address as if only the replies are missing.
# The requests wait in the neighbour's queue and fill ping's small send buffer, so it sends no more until ARP has failed, every 3 s.
# A larger buffer (-S) removes the delay. The count and the interval therefore do not bound the time that a probe of a dead host takes.
# Seen: "time 9181ms" without an ARP reply, "time 3297ms" with a static entry, and "time 3329ms" without a reply but with -S 500000.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download iproute2=6.1.0-3 iputils-ping=3:20221126-1+deb12u1 libbpf1 libbsd0 libcap2 libelf1 libmnl0
for package in *.deb; do dpkg-deb -x "$package" .; done
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu) PATH=$here/sbin:$here/bin:$PATH unshare --map-root-user --net sh -eu <<'SHELL'
ip link add eth1 type veth peer name peer1
for link in lo eth1 peer1; do ip link set "$link" up; done
ip address add 192.0.2.1/24 dev eth1
ip neighbour add 192.0.2.3 lladdr 02:00:00:00:00:03 dev eth1
ping -n -q -c 60 -i 0.05 -W 1 192.0.2.2 >unresolved.txt &
ping -n -q -c 60 -i 0.05 -W 1 192.0.2.3 >static.txt &
ping -n -q -c 60 -i 0.05 -W 1 -S 500000 192.0.2.4 >large-buffer.txt &
wait
SHELL
grep transmitted unresolved.txt static.txt large-buffer.txt
milliseconds() { sed -n 's/.*time \([0-9]*\)ms/\1/p' "$1"; }
if [ "$(milliseconds unresolved.txt)" -lt 6000 ] || [ "$(milliseconds static.txt)" -gt 6000 ] || [ "$(milliseconds large-buffer.txt)" -gt 6000 ]
then
  echo "it behaves differently now"
  exit 1
fi
