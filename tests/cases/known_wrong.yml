# Cases of this directory that are still judged wrongly, and why. A case that comes right has to leave this list.

field/api-cannot-write: >-
  a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count

field/apparmor-noise-of-qemu: >-
  something that real healthy hosts have is taken for a fault

field/cassandra-unknown-settings: >-
  masking takes out the one word that the operator needs

field/dhcp-reply-is-not-built: >-
  a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count

field/dropped-over-mtu: >-
  the record shows packets being lost, by a counter or a kernel message, and the verdict is healthy

field/metadata-asks-localhost: >-
  a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count

field/metadata-secret-differs: >-
  a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count

field/no-host-takes-containers: >-
  a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count

field/no-java-8: >-
  why a service does not start stands in the record, in words that are not on our list, and is not told

field/rolling-upgrade: >-
  something that real healthy hosts have is taken for a fault

field/snat-has-no-ports-left: >-
  a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count

field/tunnel-checksums-are-wrong: >-
  the record shows packets being lost, by a counter or a kernel message, and the verdict is healthy

field/unknown-java-option: >-
  masking takes out the one word that the operator needs

field/vtep-tables-not-updated: >-
  a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count

field/zookeeper-empty-transaction-log: >-
  why a service does not start stands in the record, in words that are not on our list, and is not told

field/zookeeper-own-name-on-loopback: >-
  why a service does not start stands in the record, in words that are not on our list, and is not told
