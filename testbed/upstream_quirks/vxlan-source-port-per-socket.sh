#!/bin/sh
# A VXLAN device (iproute2 6.1.0, Linux 7.3) does not always derive its outer source port from the inner addresses and ports. For a connected
# UDP socket of the same host it uses a random hash that belongs to the socket, so the same inner flow takes another member of a bundle
# each time the socket is opened. A probe that is meant to stay on one path must use sendto() without connect().
# Seen: 8 sockets in turn, all from 10.0.0.1:5000 to 10.0.0.2:7, gave 1 outer source port unconnected and 8 connected.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download iproute2=6.1.0-3 libbpf1 libbsd0 libcap2 libelf1 libmnl0
for package in *.deb; do dpkg-deb -x "$package" .; done
cat >ports.py <<'PYTHON'
import socket

wire = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
wire.bind(("peer1", 0x0800))
wire.settimeout(5)
for mode in ("unconnected", "connected"):
    ports = set()
    for _ in range(8):
        with socket.socket(type=socket.SOCK_DGRAM) as sender:
            sender.bind(("10.0.0.1", 5000))
            if mode == "connected":
                sender.connect(("10.0.0.2", 7))
            sender.sendto(b"probe", ("10.0.0.2", 7))
        while not (packet := wire.recv(200)).endswith(b"probe"):
            pass
        ports.add(packet[20:22])
    print(mode, len(ports))
PYTHON
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu) PATH=$here/sbin:$here/bin:$PATH unshare --map-root-user --net sh -eu <<'SHELL'
ip link add eth1 type veth peer name peer1
ip link add vx0 type vxlan id 1 remote 192.0.2.2 dstport 6677
for link in peer1 eth1 vx0; do ip link set "$link" arp off up; done
ip address add 192.0.2.1/24 dev eth1
ip address add 10.0.0.1/24 dev vx0
ip neighbour replace 10.0.0.2 lladdr 02:00:00:00:00:02 dev vx0
python3 ports.py | tee ports.txt
SHELL
if ! grep -qx 'unconnected 1' ports.txt || ! grep -qx 'connected [6-8]' ports.txt; then
  echo "it behaves differently now"
  exit 1
fi
