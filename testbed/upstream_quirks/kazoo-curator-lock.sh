#!/bin/sh
# kazoo 2.11.0 grants a lock while Curator 5.4.0 holds the lock at the same path. By default kazoo only counts contenders whose names look
# like its own, so a Python tool and a Java service can both enter what the lock protects.
# Seen: acquire() is True while /lock has _c_...-lock-0000000000 (Curator) and ...__lock__0000000002 (kazoo).
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
python3 -m pip install --quiet --disable-pip-version-check --target "$here" kazoo==2.11.0
apt-get -qq -o APT::Sandbox::User=root download libcurator-recipes-java=5.4.0-3 libcurator-framework-java=5.4.0-3 \
  libcurator-client-java=5.4.0-3 libzookeeper-java=3.8.0-11+deb12u2 libdropwizard-metrics-java libguava-java libslf4j-java libsnappy-java
for package in *.deb; do dpkg-deb -x "$package" .; done
cat >Holder.java <<'JAVA'
import java.io.File;
import java.net.InetSocketAddress;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

class Holder {
    public static void main(String[] arguments) throws Exception {
        File data = new File("data");
        ServerCnxnFactory port = ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", 0), 10);
        port.startup(new ZooKeeperServer(data, data, 500));
        String address = "127.0.0.1:" + port.getLocalPort();
        CuratorFramework client = CuratorFrameworkFactory.newClient(address, new RetryOneTime(100));
        client.start();
        new InterProcessMutex(client, "/lock").acquire();
        System.out.println(address);
        System.in.read();
        System.exit(0);
    }
}
JAVA
PYTHONPATH="$here" python3 - <<'PYTHON'
import subprocess

from kazoo.client import KazooClient

command = ["java", "-Xmx96m", "-XX:TieredStopAtLevel=1", "-cp", "usr/share/java/*", "Holder.java"]
with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as holder:
    client = KazooClient(holder.stdout.readline().strip())
    client.start()
    assert not client.Lock("/lock", extra_lock_patterns=["-lock-"]).acquire(blocking=False)
    acquired = client.Lock("/lock").acquire(blocking=False)
    print(acquired, client.get_children("/lock"))
    client.stop()
assert acquired, "it behaves differently now"
PYTHON
