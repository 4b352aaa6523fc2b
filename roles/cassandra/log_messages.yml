---
# Known messages of Cassandra 2.x to 5.x. The first match wins.
# docs/add-a-check.md describes the keys. Run `make generate` after a change.
messages:
  - id: cassandra_disk_failed
    pattern:
      - FSWriteError
      - FSReadError
      - Stopping gossiper
  - id: disk_full
    pattern:
      - No space left on device
      - Not enough space for compaction
  - id: cassandra_fatal
    pattern:
      - Fatal exception
      - Fatal configuration error
  - id: cassandra_messages_dropped
    pattern: messages were dropped in last
    tolerable: true
  - id: cassandra_slow
    pattern:
      - ' GC in '
      - tombstone_warn_threshold
      - Not marking nodes down due to local pause
      - [Gossip stage has, pending tasks]
    routine: true
    tolerable: true
  - id: cassandra_node_down
    pattern: is now DOWN
    ignored: true
  - id: cassandra_cluster_name
    pattern: ClusterName mismatch
  - regex: already exists, cancelling join
    remedy: Start the node with -Dcassandra.replace_address=ITS_ADDRESS, or remove its predecessor from the ring first (nodetool removenode)
  - regex: Saved cluster name
    remedy: Set cluster_name back to the name that the data was written under
  - regex: Cannot change the number of tokens
    remedy: Set num_tokens back to the number that the node joined the ring with
  - id: cassandra_seeds_unreachable
    pattern: Unable to gossip with any
    regex: Unable to gossip with any
    remedy: Start a seed node and make sure its port 7000 is reachable
  - regex: CommitLogRe(?:play|ad)Exception
    remedy: Move the broken segment out of the commit log directory, which loses its writes, and repair the node once it is up
  - id: cassandra_corrupt_table
    pattern: CorruptSSTableException
    regex: CorruptSSTableException
    remedy: Scrub the table with sstablescrub, which deletes unreadable rows, and repair the node once it is up
  - id: memory_not_locked
    pattern: Unable to lock JVM memory
    regex: Unable to lock JVM memory
    remedy: Raise the memlock limit for the service's user
    ignored: true
  # Cassandra logs its JVM options at startup, which is not an actual error.
  - id: stays_when_out_of_memory
    pattern: not configured to stop on OutOfMemoryError
    ignored: true
  - id: out_of_memory
    pattern: OutOfMemoryError

# Clients that hang up or negotiate a protocol version, and advice about their queries.
harmless:
  - Connection reset by peer
  - Invalid or unsupported protocol version
  - exceeding specified threshold
  - Unlogged batch covering
  - Aggregation query used
  - large partition
