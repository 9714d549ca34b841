package network

import (
	"slices"
	"time"

	"hotslot/sim"
)

// A nic is a host's full-duplex network interface.
type nic struct {
	picosPerByte int64      // at the baseline rate; 0 means unlimited bandwidth
	sending      interval   // the latest uninterrupted period of sending
	receiving    []interval // periods reserved for receiving, sorted and disjoint

	creditOut, creditIn *credit // nil unless the NIC can burst

	usage sim.Tallies[nicUsage]
}

// A nicUsage holds what a NIC has done in one window, for outbound and for inbound traffic.
type nicUsage [2]struct {
	busy  time.Duration
	saved time.Duration // how much longer the NIC would have been busy without bursting
}

// Indexes into a nicUsage.
const (
	outbound = iota
	inbound
)

// addBusy records that one side of the NIC is busy during [from, to), or with a negative sign takes that back.
func (c *nic) addBusy(side int, from, to sim.Time, sign time.Duration) {
	for _, w := range c.usage {
		w.Counters[side].busy += sign * w.Overlap(from, to)
	}
}

// An interval is the half-open period [from, to).
type interval struct{ from, to sim.Time }

// picosPerByte converts a bandwidth in bytes per second to picoseconds per byte.
func picosPerByte(bandwidth int64) int64 {
	if bandwidth == 0 {
		return 0
	}
	return max(1, 1_000_000_000_000/bandwidth)
}

// transmitTime returns the time needed to send or receive the given number of bytes at
// the baseline rate.
func (c *nic) transmitTime(bytes int64) time.Duration {
	return time.Duration(bytes * c.picosPerByte / 1000)
}

// send queues bytes for sending and returns when the first and the last one leave.
func (c *nic) send(depart sim.Time, bytes int64) (first, last sim.Time) {
	if depart > c.sending.to {
		c.sending = interval{depart, depart}
	}
	start := c.sending.to
	c.sending.to = start.Add(c.transferTime(c.creditOut, outbound, start, bytes))
	c.addBusy(outbound, start, c.sending.to, 1)
	return start, c.sending.to
}

// transferTime returns the duration of a transfer that can draw on the given credit, and
// records the time that bursting saves on that side.
func (c *nic) transferTime(cr *credit, side int, start sim.Time, bytes int64) time.Duration {
	atBaseline := c.transmitTime(bytes)
	if cr == nil {
		return atBaseline
	}
	d := cr.spend(start, bytes, atBaseline)
	for u := range c.usage.At(start) {
		u[side].saved += atBaseline - d
	}
	return d
}

// sendableBy returns how many of the bytes queued at depart would leave by the deadline,
// and whether that is all of them.
func (c *nic) sendableBy(deadline, depart sim.Time, bytes int64) (sendable int64, all bool) {
	start := max(c.sending.to, depart)
	if c.picosPerByte == 0 || start.Add(c.transmitTime(bytes)) <= deadline {
		return bytes, true
	}
	available := max(0, deadline.Sub(start))
	if cr := c.creditOut; cr != nil {
		paid := available + min(max(0, cr.left(start)), c.transmitTime(bytes))
		sendable = min(int64(available)*1000/cr.picosPerByte, int64(paid)*1000/c.picosPerByte, bytes)
		return sendable, sendable == bytes
	}
	return int64(available) * 1000 / c.picosPerByte, false
}

// abortSending discards the bytes that have not been sent by the given time.
func (c *nic) abortSending(now sim.Time) {
	c.addBusy(outbound, max(now, c.sending.from), c.sending.to, -1)
	c.sending.to = min(c.sending.to, now)
	if c.creditOut != nil {
		c.creditOut.refund(now)
	}
}

// receive reserves NIC time for an incoming message, given the arrival time of its
// first byte, and returns the time at which its last byte has been received.
//
// Reservations are made in the order of sending, not of arrival. Each one fills the gaps
// that earlier ones have left, so a message never waits for another that is still in
// transit.
func (c *nic) receive(now, first sim.Time, bytes int64) sim.Time {
	if c.picosPerByte == 0 {
		return first
	}
	expired := 0
	for expired < len(c.receiving) && c.receiving[expired].to <= now {
		expired++
	}
	c.receiving = slices.Delete(c.receiving, 0, expired)

	start := 0
	for start < len(c.receiving) && c.receiving[start].to < first {
		start++
	}
	needed := c.transferTime(c.creditIn, inbound, first, bytes)
	merged, end := interval{first, first}, start
	for ; end < len(c.receiving) && merged.to.Add(needed) > c.receiving[end].from; end++ {
		next := c.receiving[end]
		needed -= max(0, next.from.Sub(merged.to))
		c.addBusy(inbound, merged.to, next.from, 1)
		merged = interval{min(merged.from, next.from), next.to}
	}
	c.addBusy(inbound, merged.to, merged.to.Add(needed), 1)
	merged.to = merged.to.Add(needed)
	c.receiving = slices.Replace(c.receiving, start, end, merged)
	return merged.to
}
