#!/bin/sh
# A monthly purge, autopurge.purgeInterval=720, stops working with ZooKeeper 3.10.0. It converts the hours to milliseconds in 32 bits, gets
# a negative number, and takes that to mean "off". It logs this only at INFO. 596 hours still work, and so do 720 in 3.9.4.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
fetch() { mvn -q -B -Dmaven.repo.local=repository org.apache.maven.plugins:maven-dependency-plugin:2.8:copy -DoutputDirectory="$1" -Dartifact="$2"; }
for library in org.slf4j:slf4j-api:2.0.13 org.slf4j:slf4j-simple:2.0.13 io.dropwizard.metrics:metrics-core:4.1.12.1 \
  org.xerial.snappy:snappy-java:1.1.10.5 commons-io:commons-io:2.17.0; do
  fetch lib "$library"
done
for version in 3.9.4 3.10.0; do
  fetch "$version" "org.apache.zookeeper:zookeeper:$version"
  fetch "$version" "org.apache.zookeeper:zookeeper-jute:$version"
done
# expect VERSION HOURS MESSAGE
expect() {
  printf '%s\n' "dataDir=$here/data-$1-$2" clientPortAddress=127.0.0.1 clientPort=21983 admin.enableServer=false "autopurge.purgeInterval=$2" >zoo.cfg
  timeout 10 java -Xmx64m -cp "$1/*:lib/*" org.apache.zookeeper.server.quorum.QuorumPeerMain ./zoo.cfg >log 2>&1 || true
  echo "$1 with $2 hours: $(grep -o 'purgeInterval set to .*' log)"
  grep -o "Purge task $3" log
}
expect 3.9.4 720 started
expect 3.10.0 596 started
expect 3.10.0 720 'is not scheduled'
