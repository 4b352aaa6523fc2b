#!/bin/sh
# On Linux 6.18, a UDP socket with IP_PMTUDISC_DONT still obeys a path MTU that another socket has caused to be cached. So after one packet with
# DF, its datagrams leave in fragments, and no longer test the narrow link. IP_PMTUDISC_OMIT sends them whole, also without DF.
# Seen: the sender fragments 0 datagrams with DONT before the packet with DF, 1 with DONT after it, and 0 with OMIT.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download iproute2=6.1.0-3 libbpf1 libbsd0 libcap2 libelf1 libmnl0
for package in *.deb; do dpkg-deb -x "$package" .; done
cat >send.py <<'PYTHON'
import socket
import time

IP_MTU_DISCOVER, DONT, DO, OMIT = 10, 0, 2, 5


def fragmented_so_far():
    with open("/proc/net/snmp") as file:
        names, values = (line.split() for line in file if line.startswith("Ip:"))
    return int(values[names.index("FragOKs")])


def fragmented_with(mode):
    before = fragmented_so_far()
    sender = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    sender.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, mode)
    sender.sendto(bytes(1522), ("198.51.100.2", 9))
    time.sleep(1)
    return fragmented_so_far() - before


seen = [fragmented_with(mode) for mode in (DONT, DO, DONT, OMIT)]
print("fragmented with DONT, DO, DONT, OMIT:", seen)
assert seen == [0, 0, 1, 0], "it behaves differently now"
PYTHON
uname -sr
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu) PATH=$here/sbin:$PATH unshare --map-root-user --net --mount sh -eu <<'SHELL'
mount -t tmpfs none /run
ip netns add sender
ip link add wide mtu 9000 type veth peer name eth0 netns sender mtu 9000
ip link add narrow mtu 1500 type veth peer name beyond
for link in wide narrow beyond; do ip link set "$link" up; done
ip address add 192.0.2.1/24 dev wide
ip address add 198.51.100.1/24 dev narrow
echo 1 >/proc/sys/net/ipv4/ip_forward
ip -n sender link set eth0 up
ip -n sender address add 192.0.2.2/24 dev eth0
ip -n sender route add default via 192.0.2.1
ip netns exec sender python3 send.py
SHELL
