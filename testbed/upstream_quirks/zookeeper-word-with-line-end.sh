#!/bin/sh
# `echo srvr | nc HOST 2181`, the form that ZooKeeper's manual shows, can print nothing for a healthy server. ZooKeeper 3.8.0 reads four
# bytes and closes with the line end unread, so the kernel resets the connection. OpenBSD's nc then quits without reading the answer.
# It is a race, which nc loses on a busy host; here it shares one processor with the server, at idle priority. `printf srvr` always works.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download libzookeeper-java=3.8.0-11+deb12u2 netcat-openbsd=1.219-1 \
  libdropwizard-metrics-java libslf4j-java libsnappy-java
for package in *.deb; do dpkg-deb -x "$package" .; done
cat >ask.sh <<'SHELL'
ip link set lo up
java -Xmx64m -XX:TieredStopAtLevel=1 -Dzookeeper.admin.enableServer=false -cp 'usr/share/java/*' \
  org.apache.zookeeper.server.ZooKeeperServerMain 2181 data >/dev/null 2>&1 &
trap 'kill $!' EXIT
ask() { "$1" srvr | chrt --idle 0 bin/nc.openbsd -w 3 127.0.0.1 2181; }
answers() { for _ in $(seq 20); do ask "$1"; done | grep -c Mode; }
for _ in $(seq 60); do
  ask printf | grep -q Mode && break
  sleep 1
done
with=$(answers echo)
without=$(answers printf)
echo "answers to 20 requests: $with with a line end, $without without"
[ "$with" -lt 20 ] && [ "$without" -eq 20 ]
SHELL
unshare --map-root-user --net taskset -c 0 sh ask.sh
