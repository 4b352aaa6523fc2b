---
# Known messages of ZooKeeper 3.3 to 3.9 and its clients. The first match wins.
# docs/add-a-check.md describes the keys. Run `make generate` after a change.
messages:
  - id: zookeeper_shutdown
    pattern:
      - Unexpected exception causing shutdown
      - Severe unrecoverable error
  - id: zookeeper_peer_unreachable
    pattern: Cannot open channel to
  - id: zookeeper_connection_broken
    pattern: Connection broken for id
    routine: true
    tolerable: true
  - id: zookeeper_frame_too_long
    pattern: Len error
  - id: zookeeper_too_many_connections
    pattern: Too many connections
    ignored: true
  - id: zookeeper_session_refused
    pattern: Refusing session request for client
    ignored: true
  - id: disk_full
    pattern: No space left on device
  - id: zookeeper_slow_disk
    pattern:
      - [fsync-ing the write ahead log, took]
    tolerable: true
  - id: zookeeper_single_server
    pattern: Invalid configuration, only one server specified
    ignored: true
  - id: zookeeper_bad_config
    pattern: Invalid config, exiting abnormally
  - regex: Backend connection is lost|timed out for connection string|Session 0x\w+ for server
    remedy: Make sure ZooKeeper has a quorum and is reachable from this host
  - regex: No snapshot found
    remedy: >-
      Copy the newest snapshot from another server into dataDir/version-2, or move that directory away if the others have a quorum: the
      server will resync. After an upgrade from 3.4, set snapshot.trust.empty=true for the first start
  - id: zookeeper_corrupt_data
    pattern: Unable to load database on disk
    regex: Unable to load database|CRC check failed|is older than the last zxid|is less than (?:the current|accepted|our) epoch
    remedy: Check that the other servers have a quorum. Move dataDir/version-2 away, and the server will resync from them
  - id: zookeeper_my_id_missing
    pattern: myid file is missing
    regex: myid file is missing
    remedy: Write the server's ID to the myid file in its dataDir
  - regex: seen zxid
    remedy: >-
      ZooKeeper's data is older than what its clients have seen, as after a restore: restart all agents and API servers in turn, which
      interrupts VM traffic
  - regex: Packet len\S* is out of range
    remedy: 'Raise jute.maxbuffer for both this service and the ZooKeeper servers: a reply exceeds the limit'
  - id: out_of_memory
    pattern: OutOfMemoryError

# Programs that keep logging harmless events, such as probes (including ours) that disconnect.
harmless:
  - EndOfStreamException
  - Unable to read additional data from client
  - caught end of stream exception
  - will be dropped if server is in r-o mode
  - Exception reading or writing challenge
  - Exception handling connection, addr
  - 'due to java.io.IOException: Connection reset by peer'
  - Close of session 0x
  - close of session 0x0    # no session yet: a scanner's "GET " is read as a length
  - CancelledKeyException
  - Error sending data synchronously
  - Connection request from old client
  - ZooKeeperServer not running    # for each client during an election; the server's mode has its own check
  - Got zxid    # each time a follower joins; whether it is in sync has its own check
  # These accompany every closed connection between voters.
  - Send worker leaving thread
  - Interrupting SendWorker
  - Interrupted while waiting for message on queue
