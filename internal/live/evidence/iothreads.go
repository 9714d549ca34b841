package evidence

import (
	"cmp"
	"strconv"
)

// An IOThreadLoad describes the I/O threads of a server over the period of a [Load].
//
// What the CPU time of the main thread means depends on the server. In Redis 8 it is all work. In Redis 6 and 7,
// the main thread spins until the others finish a batch (handleClientsWithPendingWritesUsingThreads). Requests
// wait meanwhile, and the simulator counts that time too. Since Valkey 8, it spins when it has nothing to do
// (beforeSleep), so its CPU time can be near 100% at any load. Valkey 9.1 reports the work as active time.
type IOThreadLoad struct {
	InUse        bool    // whether they served a significant share of the requests
	IsActiveTime bool    // whether Load.CPU is the main thread's active time
	BusyWaiting  bool    // whether the measured CPU time includes an unknown amount of waiting
	DoubtfulCPU  float64 // that CPU time, if it is too high to show the headroom; Load.CPU may then be 0
	Total        float64 // work of all threads other than the main thread, in cores; 0 if unknown
	Busiest      float64 // work of the busiest of them, as a fraction of a core; 0 if unknown
}

const (
	// ioThreads is the key in [Sample.Numbers] for the number of threads, including the main thread.
	ioThreads = "io_threads"
	// ioThreadActiveTime, followed by the number of a thread, is the INFO field for its active seconds.
	ioThreadActiveTime = "used_active_time_io_thread_"
)

// addIOThread records that the thread with the given number exists. The main thread is number 0.
func (s *Sample) addIOThread(number string) {
	const maxThreads = 256
	s.Numbers[ioThreads] = max(s.Numbers[ioThreads], min(parseCount(number)+1, maxThreads))
}

// addIOThreadConfig records the settings that the nodes' threads show. These take precedence over a
// configuration file, which may not be in effect.
func (e *Evidence) addIOThreadConfig() {
	const name = "io-threads"
	configured := e.Config[name]
	delete(e.Config, name)
	for _, n := range e.Nodes {
		s := n.Latest()
		if s.Numbers[ioThreads] > 0 {
			e.addConfig(name, strconv.Itoa(int(s.Numbers[ioThreads])))
		}
		if s.Numbers["io_threaded_reads_processed"] > 0 && n.RunsAtLeast("6.0", "") && !n.RunsAtLeast("8.0", "") {
			e.addConfig("io-threads-do-reads", "yes")
		}
	}
	for _, value := range configured {
		e.addConfig(name, value)
	}
}

// IOThreads returns the io-threads setting of the first node that shows it, or 0 if none does.
func (e *Evidence) IOThreads() int {
	if values := e.Config["io-threads"]; len(values) > 0 {
		return int(parseCount(values[0]))
	}
	return 0
}

// usesIOThreads reports whether I/O threads served a significant share of l. io_threads_active is only
// a fallback, because it shows a single instant.
func (l *Load) usesIOThreads() bool {
	const counter, minShare = "io_threaded_writes_processed", 0.01
	if l.Last.Has(counter) && (l.Period != Interval || l.First.Has(counter)) {
		return l.RateOf(counter) > minShare*cmp.Or(l.SocketWrites, l.Requests)
	}
	return l.First.Numbers["io_threads_active"]+l.Last.Numbers["io_threads_active"] > 0 ||
		l.RateOf(ioThreadActiveTime+"1") > 0
}

// accountForIOThreads sets n.Load.IOThreads, and removes busy waiting from n.Load.CPU as far as INFO allows.
func (e *Evidence) accountForIOThreads(n *Node) {
	const (
		maxBusyWaitingCPU = 0.45 // below this, the CPU time is still a useful upper bound
		minExecuting      = 0.3  // share of the CPU time in commands, from which most of it must be work
	)
	l, t := n.Load, &n.Load.IOThreads
	threads := cmp.Or(int(l.Last.Numbers[ioThreads]), e.IOThreads())
	t.InUse = l.usesIOThreads()
	if !t.InUse || l.Period < SinceStartup {
		return
	}
	for i := 1; i < int(l.Last.Numbers[ioThreads]); i++ {
		active := min(1, l.RateOf(ioThreadActiveTime+strconv.Itoa(i)))
		t.Total += active
		t.Busiest = max(t.Busiest, active)
	}
	switch active := l.RateOf("used_active_time_main_thread"); {
	case active > 0:
		// Active time is wall time, so it exceeds the CPU time if the thread has to wait for a core.
		t.IsActiveTime = true
		l.CPU = min(active, cmp.Or(l.CPU, 1))
	case l.CPU == 0:
	case n.RunsAtLeast("8.0", "") && l.Last.HasMainThreadCPU():
		t.Total = max(0, l.RateOf("used_cpu_sys")+l.RateOf("used_cpu_user")-l.CPU)
		if threads > 1 {
			t.Busiest = min(1, t.Total/float64(threads-1))
		}
	default:
		t.BusyWaiting = true
		if l.CPU >= maxBusyWaitingCPU*min(1, cmp.Or(e.Cgroup.Limit(), 1)) {
			t.DoubtfulCPU = l.CPU
		}
		if n.RunsAtLeast("", "8.0") && l.Usec() < minExecuting*t.DoubtfulCPU*1e6 {
			l.CPU = 0
		}
	}
}
