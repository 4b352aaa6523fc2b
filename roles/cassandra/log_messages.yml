---
# Known messages of Cassandra 2.x to 5.x. The first match wins.
# docs/reference/check-keys.md describes the keys. Run `make generate` after a change.
messages:
  - id: cassandra_disk_failed
    pattern:
      - FSWriteError
      - FSReadError
      - Stopping gossiper
    lost: Cassandra cannot use its disk
  - id: cassandra_no_room
    pattern: Not enough space for compaction
    risk: the disk will fill up
  - id: cassandra_overloaded
    pattern:
      - messages were dropped in last
      - Not marking nodes down due to local pause
      - [Gossip stage has, pending tasks]
    risk: requests to this node may time out
  - id: cassandra_gc
    pattern: ' GC in '
    routine: true
  - id: cassandra_advice
    pattern: [tombstone_warn_threshold, exceeding specified threshold, Unlogged batch covering, Aggregation query used, large partition]
    routine: true
  - id: cassandra_node_down
    pattern: is now DOWN
  - id: cassandra_cluster_name
    pattern: ClusterName mismatch
    refuses: peer
    remedy: Restart the refused node with the same cluster_name in cassandra.yaml as the others
  - id: cassandra_partitioner
    pattern: Partitioner mismatch
    refuses: peer
    remedy: Rebuild the refused node with the same partitioner in cassandra.yaml as the others
  - regex: already exists, cancelling join
    remedy: Start the node with -Dcassandra.replace_address=ITS_ADDRESS, or remove its predecessor from the ring first (nodetool removenode)
  - regex: Saved cluster name
    remedy: Set cluster_name back to the name that the data was written under
  - regex: Cannot change the number of tokens
    remedy: Set num_tokens back to the number that the node joined the ring with
  - id: cassandra_seeds_unreachable
    pattern: Unable to gossip with any
    regex: Unable to gossip with any
    remedy: Make sure that this node reaches a running seed on port 7000, and has the seed's cluster_name and encryption settings
  - regex: CommitLogRe(?:play|ad)Exception
    remedy: >-
      Move the broken segment out of the commit log directory and keep it as a backup. The node loses its writes, so repair it once it is up
  - id: cassandra_corrupt_table
    pattern: CorruptSSTableException
    lost: a table cannot be read
    regex: CorruptSSTableException
    remedy: Scrub the table with sstablescrub, which deletes unreadable rows, and repair the node once it is up
  - regex: Unable to lock JVM memory
    remedy: Raise the memlock limit for the service's user
  - id: cassandra_client_hung_up
    exception: '(?:IO|NativeIo|Errors.NativeIo|Socket)Exception: .*(?:Connection reset|Broken pipe)'
    routine: true

# A client negotiates a protocol version, as our probe does.
harmless:
  - {pattern: Invalid or unsupported protocol version, exception: 'ProtocolException|$'}
