#!/bin/sh
# `ovs-vsctl del-controller` (Open vSwitch 3.1.0) deletes all flows of the bridge, including those added with `ovs-ofctl add-flow`. Removing
# a controller that has been dead for months cuts off a bridge in fail mode secure. ovs-vsctl(8) doesn't mention it, only
# ovs-vswitchd.conf.db(5) does.
# Seen: "in_port=1 actions=output:2" before, no flow after; nothing ever listened at the controller's address.
set -eu
here=$(mktemp -d)
trap 'kill $(cat "$here"/run/*.pid 2>/dev/null) 2>/dev/null; rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download openvswitch-switch=3.1.0-2+deb12u1 openvswitch-common=3.1.0-2+deb12u1 \
  libbpf1 libcap-ng0 libelf1 libnuma1 libunbound8 libxdp1
for package in *.deb; do dpkg-deb -x "$package" .; done
LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu)
PATH=$here/usr/bin:$here/usr/sbin:$here/usr/lib/openvswitch-switch:$PATH
mkdir run
OVS_RUNDIR=$here/run OVS_DBDIR=$here/run OVS_LOGDIR=$here/run OVS_SYSCONFDIR=$here/run
export LD_LIBRARY_PATH PATH OVS_RUNDIR OVS_DBDIR OVS_LOGDIR OVS_SYSCONFDIR
unshare --map-root-user --net sh -eu <<'SHELL'
ip link set lo up
ovsdb-tool create run/conf.db usr/share/openvswitch/vswitch.ovsschema
ovsdb-server run/conf.db --remote="punix:$OVS_RUNDIR/db.sock" --pidfile --detach --no-chdir --log-file 2>/dev/null
ovs-vsctl --no-wait init
ovs-vswitchd --enable-dummy=override --disable-system --pidfile --detach --no-chdir --log-file 2>/dev/null
ovs-vsctl add-br br0 -- set bridge br0 datapath_type=dummy fail_mode=secure -- set-controller br0 tcp:127.0.0.1:6653
ovs-ofctl add-flow br0 in_port=1,actions=output:2
ovs-ofctl --no-stats dump-flows br0 | tee before
ovs-vsctl del-controller br0
ovs-ofctl --no-stats dump-flows br0 | tee after
SHELL
if ! grep -q 'in_port=1 actions=output:2' before || grep -q actions after
then
  echo "it behaves differently now"
  exit 1
fi
