#!/bin/sh
# `ip route show dev eth1` (iproute2 6.1.0) omits every multipath route, even if eth1 is one of its next hops. On a router with two uplinks
# neither interface seems to have a default route. `ip route show via 192.0.2.1` omits it too.
# Seen: only "192.0.2.0/30 proto kernel scope link src 192.0.2.2", while `ip route get 10.1.1.1` leaves through eth1 or eth2.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download iproute2=6.1.0-3 libbpf1 libbsd0 libcap2 libelf1 libmnl0
for package in *.deb; do dpkg-deb -x "$package" .; done
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu) PATH=$here/sbin:$PATH unshare --map-root-user --net sh -eu <<'SHELL'
for number in 1 2; do
  ip link add "eth$number" type veth peer name "peer$number"
  ip link set "eth$number" up
  ip link set "peer$number" up
done
ip address add 192.0.2.2/30 dev eth1
ip address add 192.0.2.6/30 dev eth2
ip route add default nexthop via 192.0.2.1 dev eth1 nexthop via 192.0.2.5 dev eth2
ip route get 10.1.1.1
ip route | tee all.txt
ip route show dev eth1 | tee eth1.txt
ip route show via 192.0.2.1 | tee via.txt
SHELL
grep -q 'nexthop via 192.0.2.1 dev eth1' all.txt
if grep -q -e default -e nexthop eth1.txt via.txt
then
  echo "it behaves differently now"
  exit 1
fi
