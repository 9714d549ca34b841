package cache

import "hotslot/sim"

// A singleFlight tracks which replies one process is fetching and which other reads
// are waiting for them.
type singleFlight struct {
	index   table // position of each reply in flights, plus 1
	flights sim.Slab[[]waiter]
	spare   []waiter // slice from the last call to finish, kept for reuse
}

// A waiter is a read that shares another read's reply.
type waiter struct {
	req   Request
	start sim.Time
}

// begin marks id as being read. It returns false if a read is already in flight.
func (f *singleFlight) begin(id replyID) bool {
	if f.index.get(id) != 0 {
		return false
	}
	f.index.set(id, f.flights.New()+1)
	return true
}

// join makes w wait for the read of id, which must be in flight.
func (f *singleFlight) join(id replyID, w waiter) {
	waiters := &f.flights.All[f.index.get(id)-1]
	*waiters = append(*waiters, w)
}

// finish ends the read of id, if there is one, and returns its waiters in
// arrival order. The slice is valid until the next call to finish.
func (f *singleFlight) finish(id replyID) []waiter {
	i := f.index.get(id)
	if i == 0 {
		return nil
	}
	f.index.remove(id)
	f.flights.Free(i - 1)
	f.spare, f.flights.All[i-1] = f.flights.All[i-1], f.spare[:0]
	return f.spare
}

// anyID returns one of the replies being read, or false if there are none.
func (f *singleFlight) anyID() (replyID, bool) {
	for _, c := range f.index.cells {
		if c.key != 0 {
			return replyID(c.key - 1), true
		}
	}
	return 0, false
}
