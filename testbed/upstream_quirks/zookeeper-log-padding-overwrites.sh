#!/bin/sh
# ZooKeeper 3.4.8 acknowledges a write and then alters it in its transaction log, if the write is much larger than preAllocSize. It grows
# the log by writing one zero at the next multiple of that size, even where a transaction already is. The default of 64 MB is not affected.
# Seen with preAllocSize=64 (kilobytes): a client reads back 300,000 times "x", while the log has zeros among them.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
for artifact in org.apache.zookeeper:zookeeper:3.4.8 org.slf4j:slf4j-api:1.6.1; do
  mvn --quiet --batch-mode dependency:copy -Dartifact="$artifact" -DoutputDirectory=jars
done
cat >Padding.java <<'JAVA'
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

class Padding {
    public static void main(String[] arguments) throws Exception {
        File data = new File("data");
        ServerCnxnFactory port = ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", 0), 10);
        port.startup(new ZooKeeperServer(data, data, 2000));
        ZooKeeper client = new ZooKeeper("localhost:" + port.getLocalPort(), 30000, event -> {});
        String value = "x".repeat(300000);
        client.create("/large", value.getBytes(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.create("/next", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        boolean served = value.equals(new String(client.getData("/large", false, null)));
        String log = new String(Files.readAllBytes(new File(data, "version-2/log.1").toPath()), "ISO-8859-1");
        boolean altered = log.contains("xxxxxxxx\0xxxxxxxx");
        System.out.println(served && altered ? "served whole, altered in the log" : "it behaves differently now");
        System.exit(served && altered ? 0 : 1);
    }
}
JAVA
timeout 90 java -Xmx96m -XX:TieredStopAtLevel=1 -Djava.net.preferIPv4Stack=true -Dzookeeper.preAllocSize=64 -cp 'jars/*' Padding.java
