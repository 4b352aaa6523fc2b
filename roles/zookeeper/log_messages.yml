---
# Known messages of ZooKeeper 3.3 to 3.9 and its clients. The first match wins.
# docs/reference/check-keys.md describes the keys. Run `make generate` after a change.
messages:
  - id: zookeeper_shutdown
    pattern:
      - Unexpected exception causing shutdown
      - Severe unrecoverable error
  - id: zookeeper_peer_unreachable
    pattern: Cannot open channel to
  - id: zookeeper_connection_broken
    pattern: Connection broken for id
    exception: 'EOFException|SocketException|IOException: Channel eof|$'
    routine: true
  - id: zookeeper_frame_too_long
    pattern: Len error
    lost: ZooKeeper refuses a client's large requests, and closes its connection
    remedy: Find out what the client writes. If it needs that size, raise jute.maxbuffer on all servers and clients
  - id: zookeeper_too_many_connections
    pattern: Too many connections
    routine: true
  - id: zookeeper_session_refused
    pattern: Refusing session request for client
    refuses: client
    remedy: Restart the refused client, which has seen newer data than this server has. For an agent, this interrupts VM traffic
  - id: zookeeper_unknown_member
    pattern: [Invalid server id, from a server with our own ID]
    refuses: peer
    remedy: Give the refused server a myid of its own that every zoo.cfg lists, and restart the servers that you changed one at a time
  - id: zookeeper_authentication_required
    pattern: does not match with any of the expected authentication scheme
    routine: true
  # A client without TLS, such as ours, on the secure port.
  - id: zookeeper_handshake_failed
    pattern: Unsuccessful handshake with session 0x0
    routine: true
  - id: zookeeper_not_tls
    pattern: Exception caught
    exception: '(?:DecoderException: .*)?NotSslRecordException'
    routine: true
  - id: zookeeper_slow_disk
    pattern:
      - [fsync-ing the write ahead log, took]
    risk: sessions may expire while ZooKeeper waits for its disk
    remedy: Put the transaction log (dataLogDir) on a disk of its own, or stop what else keeps that disk busy
  - id: zookeeper_bad_config
    pattern: Invalid config, exiting abnormally
  - regex: Backend connection is lost|timed out for connection string|Session 0x\w+ for server
    refuted_by: zookeeper_connection
    remedy: Make sure ZooKeeper has a quorum and is reachable from this host
  - regex: No snapshot found
    remedy: >-
      After an upgrade from 3.4, set snapshot.trust.empty=true for the first start. Otherwise, if the others have a quorum, stop this server,
      move dataDir/version-2 away as a backup, and dataLogDir/version-2 too. The server will resync when it starts
  - id: zookeeper_corrupt_data
    pattern: Unable to load database on disk
    regex: Unable to load database|CRC check failed|is older than the last zxid|is less than (?:the current|accepted|our) epoch
    remedy: >-
      Check that the other servers have a quorum, and stop this one. Move dataDir/version-2 away as a backup, and dataLogDir/version-2 too. The server will
      resync when it starts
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
  # Each time a follower joins. Whether it is in sync has its own check.
  - id: zookeeper_follower_joined
    pattern: Got zxid
    routine: true

harmless:
  # A client or probe, such as ours, hung up.
  - exception: (?:ServerCnxn.)?EndOfStreamException|CancelledKeyException
  - pattern: [Close of session 0x, close of session 0x, Error sending data synchronously]
    exception: '(?:IO|Socket)Exception: (?:Connection reset|Broken pipe)|ClosedChannelException'
  - pattern: [Exception reading or writing challenge, 'Exception handling connection, addr']
    exception: 'EOFException|SocketException: Connection reset|$'
  # These clients have no session: a scanner's "GET " is read as a length, and an election has its own check.
  - pattern: [Close of session 0x0, close of session 0x0]
    exception: 'IOException: (?:Len error|ZooKeeperServer not running)'
  - pattern:
      - Unable to read additional data from client
      - 'close of session 0x0: Len error'
      - 'close of session 0x0: ZooKeeperServer not running'
      - 'close of session 0x0: null'
      - [close of session 0x, Connection reset by peer]
      - Connection request from old client
  # These accompany every closed connection between voters.
  - pattern: [Send worker leaving thread, Interrupting SendWorker, Interrupted while waiting for message on queue]
    exception: InterruptedException|$
