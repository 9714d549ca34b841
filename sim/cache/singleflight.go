package cache

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A singleFlight tracks which keys one process is reading and which other reads
// are waiting for those replies.
type singleFlight struct {
	index   table // position of each key in flights, plus 1
	flights sim.Slab[[]waiter]
	spare   []waiter // slice from the last call to finish, kept for reuse
}

// A waiter is a read that shares another read's reply.
type waiter struct {
	req   Request
	start sim.Time
}

// begin marks key as being read. It returns false if a read is already in flight.
func (f *singleFlight) begin(key wire.Key) bool {
	if f.index.get(key) != 0 {
		return false
	}
	f.index.set(key, f.flights.New()+1)
	return true
}

// join makes w wait for the read of its key, which must be in flight.
func (f *singleFlight) join(w waiter) {
	waiters := &f.flights.All[f.index.get(w.req.Key)-1]
	*waiters = append(*waiters, w)
}

// finish ends the read of key, if there is one, and returns its waiters in
// arrival order. The slice is valid until the next call to finish.
func (f *singleFlight) finish(key wire.Key) []waiter {
	i := f.index.get(key)
	if i == 0 {
		return nil
	}
	f.index.remove(key)
	f.flights.Free(i - 1)
	f.spare, f.flights.All[i-1] = f.flights.All[i-1], f.spare[:0]
	return f.spare
}

// anyKey returns one of the keys being read, or false if there are none.
func (f *singleFlight) anyKey() (wire.Key, bool) {
	for _, c := range f.index.cells {
		if c.key != 0 {
			return wire.Key(c.key - 1), true
		}
	}
	return 0, false
}
