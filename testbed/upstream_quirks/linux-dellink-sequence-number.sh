#!/bin/sh
# On Debian 12's Linux 6.1, the RTM_DELLINK notification of `ip link del` carries the sequence number of that request. The one of
# `ip tuntap del` has 0, as both have on Linux 7.3. A listener that knows notifications by their 0, like MidoNet's agent, misses the first.
# Seen on Linux 6.1.176. Needs python3 and iproute2.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download user-mode-linux=6.1um4+b13 busybox-static
for package in *.deb; do dpkg-deb -x "$package" .; done

cat >listen.py <<'PYTHON'
import os, socket, struct

RTMGRP_LINK, RTM_DELLINK = 1, 17
listener = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
listener.bind((0, RTMGRP_LINK))
listener.settimeout(10)
for command in ("ip link del tap0", "ip tuntap del tap0 mode tap"):
    os.system("ip tuntap add tap0 mode tap && " + command)
    kind = None
    while kind != RTM_DELLINK:
        _length, kind, _flags, sequence = struct.unpack_from("=IHHI", listener.recv(65536))
    print(command, "on", os.uname().release, "has sequence", sequence)
PYTHON
cat >init <<SHELL
#!/bin/sh
export PATH=/usr/sbin:/usr/bin
mount -t devtmpfs devtmpfs /dev
$here/bin/busybox insmod $(find "$here" -name tun.ko)
python3 $here/listen.py
$here/bin/busybox poweroff -f
SHELL
chmod +x init
setsid -w usr/bin/linux.uml mem=128M uml_dir="$here" rootfstype=hostfs ro quiet con=null con0=null,fd:1 init="$here/init" </dev/null >console 2>&1 || true
grep 'has sequence' console
if ! grep -q '^ip link del.* sequence [1-9]' console || ! grep -q '^ip tuntap del.* sequence 0' console; then
  echo "it behaves differently now"
  exit 1
fi
