package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

type work = collect.Work

// A thread is the profile of one node's main thread, during the time in which it delays clients.
//
// That time is the whole run if the node is always busy, and otherwise its long busy periods. A stall,
// a slow command, a burst and an overload all show as busy periods, and differ only in the work that
// fills them. If that work is unusual, the thread is episodic, and each kind of work is weighed by how
// far it exceeds its usual level. The backlog after a stall is then blamed on the stall, although most
// of it is ordinary commands.
type thread struct {
	*pass
	node     int
	periods  []serverstats.BusyPeriod // nil for the whole run
	episodic bool
	ioBound  bool // the periods are those of the I/O threads, for which the main thread waits
	atQuota  bool // the profile leaves out the time for which a CPU limit stops the thread

	inside, outside []work  // the work that was sampled during the periods, and at other times
	busy            float64 // utilization during the periods
	length          float64 // seconds that those samples cover together

	caught    float64 // estimated number of operations that the long busy periods delay
	waiting   float64 // the same, with each operation weighted by the length of its period
	share     float64 // the thread's share of the delay
	held      float64 // in a window, the share of the slow operations that its busy periods have held up
	missesSLO bool    // it has no share of the delay, but would miss the latency SLO on its own
	claimed   float64 // sum of the weights that rules have found on this thread
}

// findThreads returns the threads that delay clients or are saturated, or else the busiest one.
func (p *pass) findThreads() (all []*thread) {
	d := &p.delay
	// The threads divide the time that the slow operations spend on a node, less the part that pauses explain.
	part := float64(d.parts.Queue*(1-p.pauses.part)) + d.parts.Execution
	long, isOneLongWait := d.long(), true
	candidates, caught := p.threadsWithPeriods(long)
	if d.parts.Client >= notable && slices.ContainsFunc(candidates, (*thread).delaysHandshakes) {
		part += d.parts.Client
	}
	// An operation can also wait many times, each time briefly, if it has many commands or the node is loaded.
	repeats := slices.ContainsFunc(p.fanOut, func(n float64) bool { return n >= 2 }) ||
		slices.ContainsFunc(p.s.Nodes, func(n result.Node) bool { return n.Utilization >= loaded })
	if caught == 0 && part >= notable && repeats {
		// No period is long enough by itself, so use those that are at least half as long as the longest.
		long, isOneLongWait = 0, false
		for i := range p.cl.Nodes {
			for _, period := range p.longPeriods(i, 0) {
				long = max(long, period.Length()/2)
			}
		}
		candidates, caught = p.threadsWithPeriods(long)
	}
	slices.SortStableFunc(candidates, func(a, b *thread) int {
		return cmp.Or(cmp.Compare(b.waiting, a.waiting), cmp.Compare(b.busy, a.busy))
	})
	if isOneLongWait {
		// Operations also wait on a node for other reasons, as with WAIT. The threads therefore get all of that
		// time only if their busy periods have caught a notable share of the slow operations.
		part = d.share(float64(part*fraction(caught, notable*d.operations)), caught)
	}
	waiting := 0.0
	for _, t := range candidates {
		waiting += t.waiting
	}
	for i, t := range candidates {
		delaysMany := t.waiting > 0 && t.waiting >= slight*candidates[0].waiting
		exceedsLimit := slices.ContainsFunc(p.missedOn(cpuMetrics...), func(c result.Condition) bool {
			return slices.Index(p.site(c.Quantity), p.nodeRef(t.node)) == 0
		})
		if i == 0 || t.busy >= saturated || delaysMany || exceedsLimit {
			// Even a healthy run reports the profile of one thread.
			t.share = float64(part * fraction(t.waiting, waiting))
			if p.Window != nil && isOneLongWait {
				// Where a window's operations waited is only an estimate from the whole run, but this is not.
				t.held = fraction(t.waiting, max(waiting, d.operations))
			}
			t.load()
			at := len(all)
			if exceedsLimit && p.Window != nil && len(p.missedOn(cpuMetrics...)) == len(p.missed) {
				at = 0 // The window is examined for this thread's load, and not for a delay.
			}
			all = slices.Insert(all, at, t)
		}
	}
	if d.limit == 0 || d.limit >= long {
		return all
	}
	// A much worse problem elsewhere must not hide a node that would miss the SLO on its own.
	candidates, _ = p.threadsWithPeriods(2 * d.limit)
	for _, t := range candidates {
		if t.caught > d.tolerated && !slices.ContainsFunc(all, func(o *thread) bool { return o.node == t.node }) {
			t.missesSLO = true
			t.load()
			all = append(all, t)
		}
	}
	return all
}

// delaysHandshakes reports whether t sets up connections during a long busy period. A pool opens new connections when
// its others get no reply, and an operation that waits for one of them does so in the client.
func (t *thread) delaysHandshakes() bool {
	return t.periods != nil &&
		slices.ContainsFunc(t.Work(t.node), func(w work) bool { return isConnecting(&w) && includes(t.periods, w.At) })
}

// threadsWithPeriods returns a thread for each node, and the number of operations that are caught in
// busy periods of at least the given length. It leaves the periods out if nothing is too slow.
func (p *pass) threadsWithPeriods(long time.Duration) (all []*thread, caught float64) {
	for i, n := range p.s.Nodes {
		t := &thread{pass: p, node: i, busy: n.Utilization}
		if p.delay.matters() {
			t.periods = p.longPeriods(i, long)
			io := slices.DeleteFunc(p.cl.Nodes[i].Usage().IOThreadBusyPeriods(), func(b serverstats.BusyPeriod) bool {
				return !p.canDelay(b, long)
			})
			// Saturated I/O threads hold up clients while the main thread has time to spare, so its own periods miss
			// the delay.
			t.ioBound = n.Utilization < saturated && lengthOf(io) > 2*t.timeIn() &&
				lengthOf(io) >= slight*p.measured().Seconds()
			if t.ioBound {
				t.periods = io
			}
		}
		served, squares := n.Commands, 0.0
		if p.writesWait() { // a replica then holds up its primary's clients
			served = max(served, p.s.Nodes[p.primaryOf(i)].Commands)
		}
		for _, period := range t.periods {
			t.caught += max(float64(period.Commands), float64(served*period.Length().Seconds()))
			if served == 0 && t.busy >= saturated { // The node may be blocked for so long that it executes nothing.
				t.caught += p.Exposed(p.delay.scope, []int{i}, []collect.Interval{{From: period.From, To: period.To}})
			}
			squares += float64(period.Length().Seconds() * min(period.Length(), p.delay.latency).Seconds())
		}
		if p.delay.matters() && t.busy >= saturated && served > 0 { // a closed loop or a pool leaves brief gaps
			t.caught = max(t.caught, float64(max(served, p.s.Offered-p.s.Throughput.Mean)*p.measured().Seconds()))
			squares = 0
		}
		if failures := p.cl.Failures(); failures != nil && t.caught+float64(len(t.periods)) > 0 {
			// Operations that time out may never be executed, so the node's commands miss them. They count only up
			// to the number that started during the periods.
			t.caught = max(t.caught,
				min(float64(failures[i][checker.ServerSlow].Failed+failures[i][checker.PoolExhausted].Failed),
					float64(t.timeIn()/p.measured().Seconds()*p.started())))
		}
		if t.caught > 0 && p.Exposed(p.delay.scope, []int{i}, nil) == 0 { // The slow operations never get there.
			t.caught, t.periods, squares = 0, nil, 0
		}
		t.waiting = t.caught
		if squares > 0 {
			// A period delays an operation by at most its own length, so those shorter than the slow operations'
			// latency count for less.
			t.waiting *= squares / t.timeIn() / p.delay.latency.Seconds()
		}
		all, caught = append(all, t), caught+t.caught
	}
	return all, caught
}

// longPeriods returns the busy periods of node i that last for at least the given time. It leaves out
// those that are due to [pauses] or a slow link, and those of a replica that no client is waiting for, as while it
// loads its data.
func (p *pass) longPeriods(i int, least time.Duration) []serverstats.BusyPeriod {
	return slices.DeleteFunc(p.cl.Nodes[i].Usage().BusyPeriods(), func(b serverstats.BusyPeriod) bool {
		return !p.canDelay(b, least) || p.isPause(i, b) || p.isLinkBacklog(i, b) ||
			b.Commands == 0 && !p.writesWait() && !p.isPrimaryAt(i, b.From)
	})
}

// canDelay reports whether an operation that starts in the window can wait for the given time in b. The period may
// begin earlier, so it includes the cause of a backlog that reaches into the window.
func (p *pass) canDelay(b serverstats.BusyPeriod, wait time.Duration) bool {
	return b.Length() >= wait && p.Window.Overlaps(b.From, b.To.Add(-wait))
}

// isPrimaryAt reports whether node i is a primary at the given time.
func (p *pass) isPrimaryAt(i int, at sim.Time) bool {
	_, replica := p.cl.Shape.ShardOf(i)
	is := replica < 0
	for _, e := range p.promotions {
		if e.At <= at && (int(e.Node) == i || int(e.About) == i) {
			is = int(e.Node) == i
		}
	}
	return is
}

// writesWait reports whether any workload waits for replicas to acknowledge its writes.
func (p *pass) writesWait() bool {
	for i := range p.cl.Config.Workloads {
		if p.cl.Config.Workloads[i].Acks > 0 {
			return true
		}
	}
	return false
}

// primaryOf returns the primary of node i at the end of the run, which may be i itself.
func (p *pass) primaryOf(i int) int {
	if primary := p.cl.Nodes[i].PrimaryOf(); primary != slots.None && int(primary) < len(p.cl.Nodes) {
		return int(primary)
	}
	return i
}

// timeIn returns the total length of the periods in seconds.
func (t *thread) timeIn() float64 { return lengthOf(t.periods) }

func lengthOf(periods []serverstats.BusyPeriod) (seconds float64) {
	for _, period := range periods {
		seconds += period.Length().Seconds()
	}
	return seconds
}

// load reads the node's samples, and decides which part of the run to profile.
func (t *thread) load() {
	// The long busy periods outside the window are neither suspects nor part of the usual level.
	unrelated := slices.DeleteFunc(t.usage(t.node).BusyPeriods(), func(b serverstats.BusyPeriod) bool {
		return b.Length() < t.delay.long() || t.canDelay(b, t.delay.long()) || includes(t.periods, b.From)
	})
	all := matching(t.Work(t.node), func(w *work) bool { return !includes(unrelated, w.At) })
	whole := t.measured().Seconds() - lengthOf(unrelated)
	t.length = whole
	// Periods that fill nearly the whole run leave no usual level to compare them with.
	if len(t.periods) > 0 && t.timeIn() < (1-slight)*whole {
		if most := t.longestPeriod(); most.Length().Seconds() >= (1-notable)*t.timeIn() {
			t.periods = []serverstats.BusyPeriod{most}
		}
		for _, w := range all {
			if includes(t.periods, w.At) {
				t.inside = append(t.inside, w)
			} else {
				t.outside = append(t.outside, w)
			}
		}
		t.discountSockets()
		t.episodic = true // for now, so that the tests below weigh each kind of work against its usual level
		// On a node whose usual work is also unusual, only the kind of work sets the periods apart.
		kinds := groupBy(t.inside, workTime, func(w *work) (serverstats.Category, bool) {
			return w.Sample.Category, t.isUnusual(w)
		})
		kindSetsApart := func(kind group[serverstats.Category]) bool {
			return t.setsApart(func(w *work) bool { return w.Sample.Category == kind.id && t.isUnusual(w) })
		}
		// Background work can also be the only work of a quiet node, and then only its long pieces do.
		blocks := func(w *work) bool { return !w.IsCommand && w.Took >= t.delay.long() }
		t.episodic = t.setsApart(t.isUnusual) || t.setsApart(blocks) || slices.ContainsFunc(kinds, kindSetsApart) ||
			t.weigh(t.isBursty) >= significant && t.rises(t.isBursty)
		// Otherwise the periods are chance, unless one of them is too long for that.
		rest := total(t.outside, anyWork, workTime) / (whole - t.timeIn())
		if t.episodic || rest < 1-significant && t.longestPeriod().Length().Seconds() >= slight*whole {
			t.busy = t.longestPeriod().Utilization
			return
		}
	}
	t.inside, t.outside, t.periods = matching(all, t.isInWindow), nil, nil
	t.busy = t.Utilization(t.node)
}

func (p *pass) isInWindow(w *work) bool { return p.Window.Overlaps(w.End.Add(-w.Took), w.End) }

// includes reports whether one of the periods, which must be in order of time, includes the given time.
func includes(periods []serverstats.BusyPeriod, at sim.Time) bool {
	i, _ := slices.BinarySearchFunc(periods, at, func(b serverstats.BusyPeriod, at sim.Time) int {
		return cmp.Compare(b.To, at)
	})
	return i < len(periods) && periods[i].From <= at
}

// discountSockets makes the work in the periods add up to no more than their length. Commands that have
// queued up share their system calls, so each takes less time for socket I/O than the mean.
func (t *thread) discountSockets() {
	socketTime := func(w *work) float64 { return float64(w.Count * (w.Each - w.Took).Seconds()) }
	excess := fraction(total(t.inside, anyWork, workTime)-t.timeIn(), total(t.inside, anyWork, socketTime))
	for i := range t.inside {
		t.inside[i].Time -= float64(excess * socketTime(&t.inside[i]))
	}
}

// unthrottled returns the profile of t's own work if a CPU limit stops it, but not its peers. The limit
// is then only where an uneven load ends. Otherwise it returns t.
func (t *thread) unthrottled() *thread {
	const overMean = 2
	runs := func(w *work) bool { return w.Category != serverstats.Throttled }
	peers, used := t.peers(), 0.0
	for _, i := range peers {
		used += t.s.Nodes[i].Quota
	}
	// The node may execute more commands than its peers, or costlier ones.
	standsOut := t.overMean() >= overMean || overMean*used <= float64(len(peers))
	if t.s.Nodes[t.node].Quota < saturated || t.part(runs) > 1-slight || !standsOut {
		return t
	}
	own := *t
	own.inside = matching(t.Work(t.node), runs)
	own.outside = nil
	own.periods = nil
	own.episodic, own.atQuota = false, true
	return &own
}

// setsApart reports whether the work that matches accounts for the periods, and takes a smaller part of
// the busy time outside them.
func (t *thread) setsApart(match func(*work) bool) bool {
	usual := fraction(total(t.outside, match, workTime), total(t.outside, anyWork, workTime))
	return t.weigh(match) >= significant && t.part(match) >= usual+slight
}

// isUnusual reports whether w can start a busy period for a reason other than chance.
func (p *pass) isUnusual(w *work) bool {
	return !w.IsRequest() || w.Resent || p.isSlow(w) || isBig(w) || p.isBursty(w) || p.isBatched(w) ||
		p.isPipelined(w)
}

func (t *thread) longestPeriod() serverstats.BusyPeriod {
	return slices.MaxFunc(t.periods, func(a, b serverstats.BusyPeriod) int {
		return cmp.Compare(a.Length(), b.Length())
	})
}

// period returns the span of the busy periods, or the zero value if the profile covers the whole run.
func (t *thread) period() result.Period {
	if len(t.periods) == 0 {
		return result.Period{}
	}
	last := t.periods[len(t.periods)-1].To
	return result.Period{
		FromS:   t.periods[0].From.Sub(0).Seconds(),
		ToS:     last.Sub(0).Seconds(),
		Ongoing: last >= t.cl.Span.To,
	}
}

// profile returns the exact breakdown of the thread's time, for the report's details.
func (t *thread) profile() result.Profile {
	var period result.Period
	if len(t.periods) > 0 && t.longestPeriod().Length() >= 2*t.cl.Span.Bucket {
		period = t.period()
	}
	profile := t.Profile(t.node, period)
	byWorkload := func(w *work) (int, bool) { return w.Workload, w.IsRequest() && w.Workload >= 0 }
	busy := total(t.inside, anyWork, workTime)
	for _, w := range groupBy(t.inside, workTime, byWorkload) {
		if w.amount >= notable*busy {
			profile.Workloads = append(profile.Workloads, t.workloadRef(w.id).Name)
		}
	}
	return profile
}

// Filters and measures for sampled work.

func anyWork(*work) bool        { return true }
func workTime(w *work) float64  { return w.Time }
func workCount(w *work) float64 { return w.Count }

// total sums a measure over the work that matches.
func total(all []work, match func(*work) bool, measure func(*work) float64) (sum float64) {
	for i := range all {
		if match(&all[i]) {
			sum += measure(&all[i])
		}
	}
	return sum
}

// matching returns the work that matches.
func matching(all []work, match func(*work) bool) (some []work) {
	for i := range all {
		if match(&all[i]) {
			some = append(some, all[i])
		}
	}
	return some
}

// A group is the work that has one thing in common, such as its key.
type group[K cmp.Ordered] struct {
	id     K
	amount float64
	first  *work
}

// groupBy sums a measure for each ID, and returns the groups from largest to smallest. It skips work
// for which id returns false.
func groupBy[K cmp.Ordered](all []work, measure func(*work) float64, id func(*work) (K, bool)) (groups []group[K]) {
	index := map[K]int{}
	for i := range all {
		if k, ok := id(&all[i]); ok {
			if _, seen := index[k]; !seen {
				index[k], groups = len(groups), append(groups, group[K]{id: k, first: &all[i]})
			}
			groups[index[k]].amount += measure(&all[i])
		}
	}
	slices.SortFunc(groups, func(a, b group[K]) int {
		return cmp.Or(cmp.Compare(b.amount, a.amount), cmp.Compare(a.id, b.id))
	})
	return groups
}

// leaders returns the groups that are at least a third as large as the largest.
func leaders[K cmp.Ordered](groups []group[K]) (top []group[K], sum float64) {
	for _, g := range groups {
		if g.amount >= significant*groups[0].amount {
			top, sum = append(top, g), sum+g.amount
		}
	}
	return top, sum
}

func byKey(w *work) (wire.Key, bool)         { return w.Key, w.OneKey && w.HasKey() }
func bySlot(w *work) (slots.Slot, bool)      { return w.Slot, w.HasKey() }
func byWorkload(w *work) (int, bool)         { return w.Workload, w.Workload >= 0 }
func byCommand(w *work) (wire.Command, bool) { return w.Command, w.IsCommand }

// part returns the share of the profiled time that goes to the work that matches.
func (t *thread) part(match func(*work) bool) float64 {
	return fraction(total(t.inside, match, workTime), total(t.inside, anyWork, workTime))
}

// weigh returns how much of the thread's trouble is due to the work that matches, from 0 to 1.
func (t *thread) weigh(match func(*work) bool) float64 {
	if !t.episodic {
		return t.part(match)
	}
	in := t.timeIn()
	excess := func(match func(*work) bool) float64 {
		return total(t.inside, match, workTime)/in - total(t.outside, match, workTime)/(t.length-in)
	}
	return fraction(excess(match), excess(anyWork))
}

// standsOut reports whether work of the given weight is a cause in its own right.
func (t *thread) standsOut(weight float64) bool {
	return weight >= significant || t.episodic && weight >= notable
}

// blame reports that some work keeps the thread busy. The culprit is a noun phrase in the singular,
// and the subjects identify it. If the running rule has already blamed the same subjects for as much on
// another thread, blame adds this thread to that finding and returns a finding that is discarded.
func (t *thread) blame(weight float64, match func(*work) bool, subjects []result.Ref, culprit phrase) *finding {
	piece := time.Duration(0)
	start := sim.Never
	isCommand := false
	for _, w := range matching(t.inside, match) {
		isCommand = isCommand || w.IsCommand
		if w.Each > piece {
			piece, start = w.Each, w.End.Add(-w.Took)
		}
	}
	// Work blocks a thread if single pieces of it account for the wait.
	blocks := piece >= t.measured()/10
	if !blocks && t.episodic {
		period := t.longestPeriod().Length()
		isOneOfMany := isCommand && piece < period/10 // The period is then a matter of how many commands there are.
		blocks = piece >= min(t.delay.long(), period)/2 && !isOneOfMany
	}
	amount := total(t.inside, match, workTime)
	if blocks {
		amount = piece.Seconds()
	}
	for _, f := range t.found {
		alike := f.blocks == blocks && amount >= (1-notable)*f.amount && amount <= (1+notable)*f.amount
		if f.rule == t.rule && f.threads > 0 && alike &&
			slices.Equal(f.Subjects[:len(f.Subjects)-f.threads], subjects) {
			t.extend(f, weight)
			f.threads++
			return new(finding)
		}
	}
	f := t.conclude(weight, subjects, "%s", culprit)
	f.threads, f.blocks, f.amount = 1, blocks, amount
	if blocks {
		f.add(true, " blocks %s for up to %s", t.label(), longest(piece))
		if len(t.periods) == 1 && !isCommand {
			f.add(true, " at %s", instant("from", start))
		}
	} else if t.atQuota {
		f.add(true, " takes %s of the CPU time of %s, which is at its CPU limit",
			percent(result.Share, t.part(match)), t.label())
	} else {
		f.add(true, " takes %s of the busy time of %s, which is %s",
			percent(result.Share, t.part(match)), t.label(), t.state())
	}
	return f
}

// conclude reports a finding of the given weight about the thread. Its severity is that of the
// thread's utilization, until [pass.attribute] adds its share of the delay.
func (t *thread) conclude(weight float64, subjects []result.Ref, format string, args ...any) *finding {
	severity := result.Info
	// A busy period is saturated by definition, so only a node that is busy throughout lacks headroom.
	if t.periods == nil && t.busy >= saturated {
		severity = t.nearLimit()
	} else if t.isSkewed() {
		severity = result.Minor
	}
	f := t.report(severity, append(slices.Clip(subjects), t.nodeRef(t.node)), format, args...)
	f.Weight, f.Period, f.reach = float64(weight*t.busy), t.period(), t.reach()
	t.claim(f, weight)
	if severity > result.Info {
		f.bottleneck = t.relief(weight)
	}
	if t.missesSLO {
		// The thread is a further reason for the miss. Its lower weight keeps it behind the threads that have the
		// delay.
		f.Weight = float64(slight * f.Weight)
		for _, c := range t.missed {
			if c.Quantity.IsLatency() && !t.hasNoLatency(c) {
				f.credit(c, min(t.relief(weight), t.mostOf(f, c.Quantity)))
			}
		}
	}
	if t.share == 0 && t.onlyReplicates() {
		f.Weight = float64(slight * f.Weight) // It ranks behind the primary whose writes keep it busy.
	}
	return f
}

// extend adds work of the given weight on t to f, a finding about another thread.
func (t *thread) extend(f *finding, weight float64) {
	f.Subjects, f.reach = append(f.Subjects, t.nodeRef(t.node)), f.reach.plus(t.reach())
	t.claim(f, weight)
}

// claim gives f the part that work of the given weight has in the thread's delay and utilization.
func (t *thread) claim(f *finding, weight float64) {
	t.claimed += weight
	f.delay += float64(t.share * weight)
	f.relief += float64(max(t.share, t.held) * t.relief(weight))
	if t.episodic { // The weight is then that of the periods alone.
		weight = float64(weight * fraction(t.timeIn(), t.length*t.Utilization(t.node)))
	}
	t.accountForUtilization(f, weight)
}

// accountForUtilization credits f, which takes a share of the thread's busy time, with the part of the excess over each
// limit on the thread's utilization that this makes up.
func (t *thread) accountForUtilization(f *finding, share float64) {
	for _, c := range t.missedOn(cpuMetrics...) {
		if c.IsUpperBound() && slices.Contains(t.site(c.Quantity), t.nodeRef(t.node)) {
			value := t.Value(c.Quantity)
			f.credit(c, max(share/significant, fraction(share*value, value-float64(c.Low))))
		}
	}
}

// relief returns the share of the wait for the thread that would go away without work of the given weight. A backlog
// shrinks in proportion to the work, but a steady queue is gone once the thread has enough headroom.
func (t *thread) relief(weight float64) float64 {
	if t.episodic {
		return weight
	}
	return min(1, weight/significant)
}

// onlyReplicates reports whether t is the thread of a replica that no request waits for.
func (t *thread) onlyReplicates() bool {
	return t.s.Nodes[t.node].Role == "replica" && !t.writesWait() && t.part((*work).IsRequest) < slight
}

// reach returns the reach of the work that t profiles.
func (t *thread) reach() reach {
	// Brief periods stand for many more that were too short to be profiled.
	if !t.episodic || t.longestPeriod().Length() < t.delay.long() {
		return t.exposure([]int{t.node})
	}
	var intervals []collect.Interval
	for _, period := range t.longPeriods(t.node, t.delay.long()) {
		intervals = append(intervals, collect.Interval{From: period.From, To: period.To})
	}
	return t.exposure([]int{t.node}, intervals...)
}

// nearLimit returns the severity of a saturated resource. A closed loop saturates one by design.
func (p *pass) nearLimit() result.Severity {
	if p.s.IsClosedLoop() {
		return result.Minor
	}
	return result.Warning
}

// label names the thread's node by the role that it has in the profiled time.
func (t *thread) label() string {
	if t.isPrimaryAt(t.node, t.end()) {
		return t.s.FinalLabel(t.cl.NodeName(t.node))
	}
	return t.name(t.node)
}

// end returns the end of the profiled time.
func (t *thread) end() sim.Time {
	switch {
	case len(t.periods) > 0:
		return t.longestPeriod().To
	case len(t.Window) > 0:
		return t.Window[len(t.Window)-1].To
	}
	return t.cl.Span.To
}

// state says how busy the thread is, and when.
func (t *thread) state() phrase {
	switch n := len(t.periods); {
	case t.ioBound:
		return say("limited by its I/O threads%s", t.whenLongest())
	case n > 1:
		return say("saturated in %s of up to %s", count("periods", n, "period"), longest(t.longestPeriod().Length()))
	case t.isSkewed() && t.busy < saturated && !t.delay.matters():
		return say("at %s CPU while the others average %s",
			percent(result.Utilization, t.busy), percent("others", t.othersBusy()))
	case t.part(isWaiting) >= slight:
		return say("%s busy%s", percent(result.Utilization, t.busy), during(t.period()))
	}
	return say("at %s CPU%s", percent(result.Utilization, t.busy), during(t.period()))
}

// isWaiting reports whether the thread can be off the CPU during w.
func isWaiting(w *work) bool {
	return slices.Contains([]serverstats.Category{
		serverstats.Throttled, serverstats.CoreWait, serverstats.AppendOnlyFile, serverstats.InjectedStalls,
		serverstats.MachinePauses,
	}, w.Category)
}

// eachThread returns a detector that calls detect for each thread that is worth explaining: one that
// delays clients, or that is loaded or violates an SLO on utilization or balance.
func eachThread(detect func(*thread)) func(*pass) {
	return func(p *pass) {
		for _, t := range p.threads {
			if t.share > 0 || t.missesSLO || t.isLoaded() || t.missesBalance() && p.wanted() {
				detect(t)
			}
		}
	}
}

// isLoaded reports whether the amount of work can be the thread's problem.
func (t *thread) isLoaded() bool {
	return t.busy >= loaded || t.ioBound || len(t.missedOn(cpuMetrics...)) > 0
}

// cpuMetrics are the metrics that any work on a main thread makes worse.
var cpuMetrics = append(metric.About(metric.AboutNodeCPU), metric.ReplicaUtilizationMax, metric.ReplicaUtilizationMean)

// narrow finds what the given work has in common: a few keys, a hash tag, or just its workloads. It
// returns a filter for that part of the work, its subjects, and a phrase such as " on the key a".
func (p *pass) narrow(all []work, measure func(*work) float64) (func(*work) bool, []result.Ref, phrase) {
	const maxKeys = 4
	match, whole := anyWork, total(all, anyWork, measure)
	var subjects []result.Ref
	var where phrase
	keys, inKeys := leaders(groupBy(all, measure, byKey))
	if len(keys) > 0 && len(keys) <= maxKeys && inKeys >= dominant*whole {
		match = func(w *work) bool {
			return w.OneKey && slices.ContainsFunc(keys, func(g group[wire.Key]) bool { return g.id == w.Key })
		}
		for _, g := range keys {
			subjects = append(subjects, p.keyRef(g.id))
		}
		where = say(" on %s %s", either(len(keys) == 1, "the key", "the keys"), list(subjects, "key"))
	} else if top := groupBy(all, measure, bySlot); len(top) > 0 && top[0].amount >= dominant*whole && !p.s.Slotless {
		if tag, ok := slots.Tag(p.keyRef(top[0].first.Key).Name); ok {
			match = func(w *work) bool { return w.HasKey() && w.Slot == top[0].id }
			subjects, where = refs(result.Ref{Kind: result.TagRef, Name: tag}, slotRef(top[0].id)),
				say(" on keys with the hash tag {%s}", tag)
		}
	}
	senders := p.senders(matching(all, match), measure)
	if len(senders) > 0 && where == nil {
		where = say(" in %s %s", either(len(senders) == 1, "workload", "workloads"), list(senders, "workload"))
		top := groupBy(all, measure, byWorkload)[0]
		if len(senders) == 1 && top.first.HasKey() && p.Workloads()[top.id].Spec.KeyPattern != "" {
			where = say(" on %s%s", p.Workloads()[top.id].Spec.KeyPattern, where)
		}
		match = func(w *work) bool { return w.Workload >= 0 && slices.Contains(senders, p.workloadRef(w.Workload)) }
	}
	return match, append(subjects, senders...), where
}

// senders returns the workloads that send most of the given work.
func (p *pass) senders(all []work, measure func(*work) float64) (workloads []result.Ref) {
	top, _ := leaders(groupBy(all, measure, byWorkload))
	for _, g := range top {
		workloads = append(workloads, p.workloadRef(g.id))
	}
	return workloads
}

// both returns a filter for the work that matches a and b.
func both(a, b func(*work) bool) func(*work) bool { return func(w *work) bool { return a(w) && b(w) } }
