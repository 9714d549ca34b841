package serverstats

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Category is a kind of work on the main thread. Besides the constants, there is one
// category for each command; see [Executing].
type Category uint16

// The categories of work other than executing a command.
const (
	EventLoop      Category = iota // fixed cost of each iteration
	Reads                          // reading from clients
	Commands                       // rejecting commands, tracking reads, and serving blocked clients
	Writes                         // writing to clients
	Accepts                        // accepting connections
	Handshakes                     // TLS handshakes
	FanOut                         // delivering published messages to subscribers
	Monitors                       // feeding MONITOR clients
	Invalidations                  // sending the invalidation messages of CLIENT TRACKING
	Cron                           // fixed cost of serverCron and clusterCron, and active rehashing
	Expiration                     // deleting expired keys
	Eviction                       // enforcing maxmemory
	Replication                    // replication, on both the primary and the replica
	ClusterBus                     // packets, links and nodes.conf
	Migration                      // moving slots, on top of the cost of the commands
	AppendOnlyFile                 // writing the file and waiting for fsync
	Forks                          // forking and copy-on-write
	Loading                        // loading a snapshot and freeing the old data
	Flushes                        // freeing the keys for FLUSHALL
	InjectedStalls                 // faults from the scenario
	Throttled                      // stopped by the CPU quota
	CoreWait                       // runnable, but waiting for a core
	MachinePauses                  // paused by the kernel or the hypervisor

	firstCommand

	// Categories is the number of categories, including those of the commands.
	Categories = firstCommand + Category(wire.NumCommands)
)

// Executing returns the category for the execution of command c.
func Executing(c wire.Command) Category { return firstCommand + Category(c) }

// Command returns the command whose execution c stands for, if any.
func (c Category) Command() (command wire.Command, ok bool) {
	return wire.Command(c - firstCommand), c >= firstCommand
}

// IsBackground reports whether c is neither the execution of a command nor the socket I/O and
// bookkeeping that every request causes.
func (c Category) IsBackground() bool { return c-Accepts < firstCommand-Accepts }

// An Account holds the main-thread time that one category of work took within the
// measurement window. Work is counted in full when it starts, so the accounts can add up to
// more than the busy time, for example if the process is killed.
type Account struct {
	Series  []time.Duration // per bucket, from the start of the run
	Longest time.Duration   // longest uninterrupted piece; 0 if all were shorter than 50 µs
}

// longWork is the duration from which a piece of work counts toward Account.Longest.
const longWork = 50 * time.Microsecond

// A ledger holds the accounts of one node. Short pieces of work, which are nearly all of
// them, are summed in a flat array and posted to the accounts once per bucket.
type ledger struct {
	from, to sim.Time // the measured part of the open bucket
	bucket   int
	open     [Categories]time.Duration
	accounts [Categories]*Account
}

// AddWork attributes the busy time [from, to) to category c.
func (u *Usage) AddWork(c Category, from, to sim.Time) {
	if c.IsBackground() && to > u.meter.From && from < u.meter.To {
		u.sampleWork(c, from, to)
		if c == MachinePauses {
			u.busy.nextPause = u.meter.overlap(from, to)
		}
	}
	l := &u.ledger
	if d := to.Sub(from); d < longWork && from >= l.from && to <= l.to {
		l.open[c] += d
		return
	}
	u.postWork(c, from, to)
}

// postWork is the slow path of AddWork. It also opens the bucket in which the work ends.
func (u *Usage) postWork(c Category, from, to sim.Time) {
	m, l := u.meter, &u.ledger
	if c >= firstCommand && from < m.To && to >= m.To { // RecordCommand misses a command that outlasts the run.
		u.sampleWork(c, from, to)
	}
	from, to = max(from, m.From), min(to, m.To)
	if from >= to {
		return
	}
	u.spread(u.account(c).Series, from, to, 1)
	u.RecordBlock(c, from, to)
	if to > l.to {
		u.closeBucket()
		l.bucket = u.buckets.Index(to - 1)
		l.from, l.to = max(m.From, m.bounds[l.bucket]), min(m.To, m.bounds[l.bucket+1])
	}
}

// DiscardWork removes work that was recorded in advance by a process that died at the given time.
// Call it after CancelBusy. The accounts are scaled down to the busy time that remains in each bucket.
func (u *Usage) DiscardWork(at sim.Time) {
	accounts := u.Accounts()
	for b := u.buckets.Index(at); b < len(u.Series); b++ {
		var total time.Duration
		for _, a := range accounts {
			if a != nil {
				total += a.Series[b]
			}
		}
		for _, a := range accounts {
			if a != nil && total > u.Series[b] {
				a.Series[b] = time.Duration(float64(a.Series[b]) * float64(u.Series[b]) / float64(total))
			}
		}
	}
}

// RecordBlock notes that work of category c kept the thread from serving clients throughout
// [from, to). AddWork does this for a single piece of work, so RecordBlock is needed only
// for an unbroken series of short pieces.
func (u *Usage) RecordBlock(c Category, from, to sim.Time) {
	if d := u.meter.overlap(from, to); d >= longWork {
		u.account(c).Longest = max(u.account(c).Longest, d)
	}
}

func (u *Usage) account(c Category) *Account {
	if u.ledger.accounts[c] == nil {
		u.ledger.accounts[c] = &Account{Series: make([]time.Duration, len(u.Series))}
	}
	return u.ledger.accounts[c]
}

// closeBucket posts the sums of the open bucket to the accounts.
func (u *Usage) closeBucket() {
	l := &u.ledger
	for c, d := range &l.open {
		if d != 0 {
			u.account(Category(c)).Series[l.bucket] += d
			l.open[c] = 0
		}
	}
}

// Accounts returns the account of each category, or nil for one that has had no work.
func (u *Usage) Accounts() *[Categories]*Account {
	u.closeBucket()
	return &u.ledger.accounts
}

// Work returns the total time spent on category c.
func (u *Usage) Work(c Category) time.Duration {
	total := u.ledger.open[c]
	if a := u.ledger.accounts[c]; a != nil {
		for _, d := range a.Series {
			total += d
		}
	}
	return total
}
