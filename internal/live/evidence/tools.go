package evidence

import (
	"cmp"
	"math"
	"slices"
)

// The tools with which an operator collects output add load of their own. This file keeps it apart from
// the application's.

// WasMonitored reports whether a client started MONITOR between the samples of l.
func (l *Load) WasMonitored() bool { return l.Period == Interval && l.countedRate("monitor") > 0 }

// wasScanned reports whether l has the calls of redis-cli --bigkeys or a similar scan. Each sends
// DBSIZE, and then TYPE or OBJECT FREQ for every key that SCAN returns; see findBigKeys and findHotKeys.
func (l *Load) wasScanned() bool {
	scans := l.countedRate("scan")
	return l.countedRate("dbsize") > 0 && scans > 0 && l.countedRate("type")+l.countedRate("object|freq") >= scans
}

// countedRate returns the calls per second of the named command, whatever their treatment. Before Redis
// 7.0, the calls of a subcommand include those of its siblings.
func (l *Load) countedRate(name string) (rate float64) {
	for _, entry := range l.Entries() {
		if entry.Name == name || entry.Name == ParentCommand(name) {
			rate += entry.Calls.Calls
		}
	}
	return rate
}

// leaveOutKeyScans removes the calls of redis-cli's key scans from the simulated load.
func (l *Load) leaveOutKeyScans() {
	if !l.wasScanned() {
		return
	}
	// Every TYPE is followed by one command for the size. Any further ones are the application's.
	sizeCommands := []string{"strlen", "hlen", "llen", "scard", "zcard", "xlen"}
	types, all := l.countedRate("type"), 1e-9
	for _, name := range sizeCommands {
		all += l.Calls[name].Calls
	}
	scanned := types - l.countedRate("memory|usage")
	if math.Abs(all-types) < types/100 { // --keystats asks for both the length and the memory
		scanned = all
	}
	for _, name := range sizeCommands {
		l.move(name, scanned/all, keyScan)
	}
	for _, name := range []string{"dbsize", "scan", "type", "object", "object|freq", "memory", "memory|usage"} {
		l.move(name, 1, keyScan)
	}
}

// leftOutRequests returns the requests per second of the calls that are left out. A key scan pipelines
// its commands.
func (l *Load) leftOutRequests() (rate float64) {
	const perPage = 3 // SCAN, the types and the sizes
	for _, entry := range l.Others {
		switch {
		case entry.Treatment == keyScan && entry.Name == "scan":
			rate += perPage * entry.Calls.Calls
		case entry.Treatment != keyScan && entry.IsLeftOut():
			rate += entry.Calls.Calls
		}
	}
	return rate
}

// A clock is a range of values of [Sample.At], and the shortest interval that they can measure.
type clock struct{ from, to, minSeconds float64 }

var (
	unixClock   = clock{1e9, 1e11, 0.5} // has microseconds
	uptimeClock = clock{1, 1e9, 10}     // has whole seconds
)

// samplesOn returns the samples of s that c has timed, in order, except those of a monitoring system.
func (s *Server) samplesOn(c clock) []*Sample {
	if s == nil {
		return nil
	}
	samples := slices.DeleteFunc(slices.Clone(s.Samples), func(x *Sample) bool {
		return x.FromMonitoring || x.At < c.from || x.At >= c.to
	})
	slices.SortStableFunc(samples, func(a, b *Sample) int { return cmp.Compare(a.At, b.At) })
	return samples
}

// toolTimes returns the Unix time at the middle of each interval between two samples in which a node
// served MONITOR or a key scan.
func (e *Evidence) toolTimes() (times []float64) {
	for _, n := range e.Nodes {
		samples := n.samplesOn(unixClock)
		for i := 1; i < len(samples); i++ {
			l := loadBetween(samples[i-1:i+1], unixClock.minSeconds)
			if l != nil && (l.WasMonitored() || l.wasScanned()) {
				times = append(times, l.First.At+l.Seconds/2)
			}
		}
	}
	return times
}

// undisturbedLoad returns the load over the longest run of samples that includes none of the given Unix
// times. It returns nil if no such run is long enough to be typical.
func (s *Server) undisturbedLoad(toolTimes []float64) (longest *Load) {
	const minSeconds = 5
	samples, first := s.samplesOn(unixClock), 0
	for last := range samples {
		followsSample := func(at float64) bool { return samples[last].At < at && at < samples[last+1].At }
		if last+1 < len(samples) && !slices.ContainsFunc(toolTimes, followsSample) {
			continue
		}
		l := loadBetween(samples[first:last+1], minSeconds)
		if l != nil && (longest == nil || l.Seconds > longest.Seconds) {
			longest = l
		}
		first = last + 1
	}
	return longest
}
