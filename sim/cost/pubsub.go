package cost

import "time"

// The constants in this file were measured with PUBLISH to between 1 and 1,000 subscribers
// (internal/run/integration/testdata/pubsub/costs.csv).
const (
	// pushPercent is the cost of a write to a subscriber relative to that of a reply.
	// A subscriber sends no next request that could carry its acknowledgment, so the
	// kernel has one more packet to handle.
	pushPercent = 133

	// pushBytePercent is the equivalent of pushPercent for the per-byte cost. All subscribers
	// get the same message, which is still in the CPU cache. Redis took 0.12 to 0.19 ns per
	// byte.
	pushBytePercent = 70

	// Up to cachedSubscribers connections stay in the CPU cache. Work for any further
	// connections costs uncachedPercent percent more. Only the combined effect at 1,000
	// subscribers was measured; the threshold is an estimate.
	cachedSubscribers = 128
	uncachedPercent   = 62
)

// FanOut returns the cost of copying a message into the output buffers of the given
// number of receivers, on a node with the given number of subscriber connections.
func (c *Model) FanOut(receivers, connections int) time.Duration {
	return withCacheMisses(time.Duration(receivers)*c.Deliver, connections)
}

// SubscriberWrite returns the cost of one write of the given size to a subscriber, on a
// node with the given number of subscriber connections.
func (c *Model) SubscriberWrite(bytes int64, connections int) time.Duration {
	saved := time.Duration(bytes*c.WriteByte/1000) * (100 - pushBytePercent) / 100
	if connections > cachedSubscribers { // Only cached output buffers are cheaper to write.
		saved = saved * cachedSubscribers / time.Duration(connections)
	}
	return withCacheMisses(c.SocketWrite(bytes)+c.Write*(pushPercent-100)/100-saved, connections)
}

func withCacheMisses(work time.Duration, connections int) time.Duration {
	if connections <= cachedSubscribers {
		return work
	}
	return work + work*uncachedPercent/100*time.Duration(connections-cachedSubscribers)/time.Duration(connections)
}

// SendCopies returns the cost of sending broadcast packets over the cluster bus, given
// their number and the total size of their payloads.
func (c *Model) SendCopies(packets int, bytes int64) time.Duration {
	return time.Duration(packets)*c.PublishSend + time.Duration(bytes*c.PublishSendByte/1000)
}

// ReceiveCopies returns the cost of receiving published messages from the cluster bus,
// given their number and the total size of their payloads.
func (c *Model) ReceiveCopies(packets int, bytes int64) time.Duration {
	return time.Duration(packets)*c.PublishReceive + time.Duration(bytes*c.PublishReceiveByte/1000)
}

// LinkWrites returns the cost of writing to the given number of cluster bus links. The
// messages that are published in one cycle share a write. PublishSend includes their
// encryption.
func (c *Model) LinkWrites(links int) time.Duration {
	return time.Duration(links) * (c.Write - c.Encryption(0))
}
