package slots

import (
	"strconv"
	"strings"
)

// A Distribution is a scheme for mapping keys to primaries.
type Distribution uint8

// Supported distributions. Only HashSlots uses Redis Cluster's slots.
const (
	HashSlots Distribution = iota // Redis Cluster hash slots
	Modula                        // client-side sharding by key hash modulo the number of servers
	Ketama                        // client-side sharding by consistent hashing
	Hazelcast                     // Hazelcast's 271 partitions
	Ignite                        // Apache Ignite's 1024 partitions
)

// A Division describes how keys are divided among the primaries in a run.
//
// Every distribution is expressed in terms of slots, so that routing and multi-key checks work
// the same way for all of them. With client-side sharding, all keys on server i are in slot i.
// In a data grid, each partition is a slot and each thread is a primary: thread t of member m
// is primary t*members + m.
type Division struct {
	Primaries int // at least 1
	By        Distribution
	Threads   int // threads per member; used only by data grids
}

// Table returns the initial owner of each slot. Slots that the distribution never uses still
// get an owner.
func (d Division) Table() *Table {
	if d.By == HashSlots {
		return Even(d.Primaries)
	}
	t := new(Table)
	if g, ok := grids[d.By]; ok {
		members := d.Primaries / d.Threads
		for partition, member := range g.assign(g.partitions, members) {
			t[partition] = Owner(partition%d.Threads*members + member)
		}
		return t
	}
	for s := range t {
		t[s] = Owner(s % d.Primaries)
	}
	return t
}

// A Finder maps keys to slots for one Division.
type Finder struct {
	Division
	ring ring
}

// Finder returns a Finder for d. With Ketama, the servers are placed on the hash ring under
// the names "server0", "server1", and so on.
func (d Division) Finder() *Finder {
	f := &Finder{Division: d}
	if d.By == Ketama {
		names := make([]string, d.Primaries)
		for i := range names {
			names[i] = "server" + strconv.Itoa(i)
		}
		f.ring = newRing(names, ketamaPoints)
	}
	return f
}

// Of returns the slot of key. Hash tags are honored in every distribution, since sharding
// clients and Twemproxy can be configured to support them.
func (f *Finder) Of(key string) Slot {
	switch {
	case f.By == HashSlots:
		return Of(key)
	case f.Primaries == 1 && f.By <= Ketama:
		return 0
	}
	if tag, ok := Tag(key); ok {
		key = tag
	}
	if g, ok := grids[f.By]; ok {
		return Slot(g.partition(strings.Clone(key))) // cloning keeps key from escaping to the heap
	}
	if f.By == Ketama {
		return Slot(f.ring.server(digest(key)))
	}
	return Slot(digest(key) % uint32(f.Primaries))
}
