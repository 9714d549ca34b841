package wire

// A MissCause is the reason why a lookup did not find its key. A real server counts all of them as keyspace_misses.
type MissCause uint8

// The causes of a miss.
const (
	KeyNeverWritten  MissCause = iota // the key has not existed since the run began
	KeyDeleted                        // a client deleted it, or took its last element
	KeyExpired                        // its TTL ran out
	KeyEvicted                        // it was evicted, or did not fit when the run began
	KeyFlushed                        // FLUSHALL deleted it
	KeyNotReplicated                  // the node is a replica, and only its primary has the key
	KeyMoved                          // the node is a replica, and its primary has moved the key to another shard
	KeyLost                           // a fault or a migration has lost it
	NumMissCauses                     // the number of causes
)
