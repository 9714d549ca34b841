package importer

import (
	"cmp"
	"fmt"

	"hotslot/internal/live/evidence"
	"hotslot/internal/text"
	"hotslot/sim/versions"
)

// assumedIOThreads is the number of threads of a node that uses I/O threads, if no source shows it. It is the
// example in redis.conf.
const assumedIOThreads = 4

const measureActiveTime = "import memtier_benchmark --json-out-file=FILE from a load test, " +
	"or INFO from Valkey 9.1 or later, which reports active time"

// guessesIOThreads reports whether nodes use I/O threads, and no source shows how many.
func (d *Draft) guessesIOThreads() bool {
	return d.IOThreads() == 0 && d.AnyLoad(func(l *evidence.Load) bool { return l.IOThreads.InUse })
}

// offloadsIO reports whether the scenario's main threads leave all socket calls to I/O threads.
func (d *Draft) offloadsIO() bool {
	name, _ := d.version()
	behavior, _, _ := versions.Lookup(name)
	return behavior.IOThreadsOwnConnections && (d.IOThreads() > 1 || d.guessesIOThreads())
}

// ioThreadUsec returns the microseconds that an I/O thread that never sleeps spends on a socket read and its
// replies, or 0 if the loads do not show it.
func (d *Draft) ioThreadUsec(loads []*evidence.Load) float64 {
	typical := &evidence.TypicalCosts
	threads := float64(cmp.Or(d.IOThreads(), assumedIOThreads) - 1)
	var reads evidence.Calls
	for _, l := range loads {
		if busy := l.IOThreads.Total; busy > 0 {
			coldness := evidence.Coldness(min(1, busy/threads), l.Requests/threads)
			parsing := float64(l.Rate() * typical.Parse.Seconds()) // which the simulator adds
			usec := 1e6 * (busy/(1+float64(typical.WakeUp*coldness)) - parsing)
			reads = reads.Plus(evidence.Calls{Calls: l.Requests, Usec: max(usec, evidence.MinOverheadUsec*l.Requests)})
		}
	}
	return reads.Mean()
}

// DescribeBusyWaiting describes a node whose CPU time does not show its headroom. It returns "" if there
// is none.
func (d *Draft) DescribeBusyWaiting() string {
	n, cpu := d.WorstLoad(func(l *evidence.Load) float64 { return l.IOThreads.DoubtfulCPU })
	if n == nil {
		return ""
	}
	return fmt.Sprintf(
		"%s is at %s CPU, but with I/O threads that includes busy waiting, and it reports no active time",
		d.Label(n),
		text.Percent(cpu),
	)
}
