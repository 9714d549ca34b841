// Package measurement says what one run came to: the value of each metric, the findings, the timeline in Redis's words,
// and the run's part of a result. The table of metrics is here too, since each row has its computation.
package measurement

import (
	"cmp"
	"time"

	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/cluster"
	"hotslot/sim/metrics"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

const slotCount = slots.Count

// A Run is a finished simulation, ready for questions.
type Run struct {
	strategy  string
	cl        *cluster.Cluster
	workloads []Workload
	keysIn    []int   // by slot: that its owner has, or the target of its migration
	stored    int     // all of them
	groups    []group // by workload
	all       group
	owners    owners
	tenures   []checker.Tenure // nil if no slot has changed its owner
	hot       hottest
	where     *checker.Places // nil until it has been counted

	Recorder *Recorder // nil unless it has watched the run
}

// A Workload is one workload of a run.
type Workload struct {
	*workloads.Workload
	Spec  *workloads.Spec
	First wire.Key // number of its first key in the run; workloads with equal keys share it
}

// A group is the operations of one workload, or of all.
type group struct {
	recorders      []*metrics.Recorder
	latency        *metrics.Histogram // of operations that ended well
	withUnanswered *metrics.Histogram // and for how long at least the unanswered ones have waited
	metrics.Measured
}

// New prepares a finished simulation for questions. of maps its demands to workloads.
func New(strategy string, cl *cluster.Cluster, all []Workload, of []int) *Run {
	m := &Run{strategy: strategy, cl: cl, workloads: all, keysIn: make([]int, slotCount),
		groups: make([]group, len(all))}
	m.all.latency = metrics.NewHistogram()
	for i := range m.groups {
		m.groups[i].latency = metrics.NewHistogram()
	}
	for i, r := range cl.Recorders {
		m.groups[of[i]].add(r)
		m.all.add(r)
	}
	m.all.addUnanswered()
	for i := range m.groups {
		m.groups[i].addUnanswered()
	}
	m.owners = m.findOwners()
	m.countKeys()
	m.countUnsampled()
	m.tenures = cl.Tenures()
	m.hot = m.findHottest()
	return m
}

func (g *group) add(r *metrics.Recorder) {
	g.recorders = append(g.recorders, r)
	g.latency.Add(r.Latency)
	g.Measured.Add(&r.Measured)
}

// addUnanswered adds the unanswered operations to the latencies.
func (g *group) addUnanswered() {
	g.withUnanswered = g.latency
	if g.Failed[wire.Unanswered] == 0 {
		return
	}
	g.withUnanswered = metrics.NewHistogram()
	g.withUnanswered.Add(g.latency)
	g.unanswered(0, sim.Never, func(waited time.Duration) {
		g.withUnanswered.Record(waited, &metrics.Blame{Client: waited})
	})
}

// unanswered calls f with the time that each unanswered operation has waited, of those that began in a window.
func (g *group) unanswered(from, to sim.Time, f func(waited time.Duration)) {
	for _, r := range g.recorders {
		first, end := r.Between(from, to)
		for i := first; i < end; i++ {
			for range r.Failures[i][wire.Unanswered] {
				f(r.Waited(i))
			}
		}
	}
}

// overdue returns how many operations began before an instant, and have waited for longer when the run ends than any
// took. They are unanswered, or in a long cycle of their node.
func (g *group) overdue(before sim.Time) (n uint64) {
	longest := metrics.Longest(g.recorders)
	for _, r := range g.recorders {
		_, end := r.Between(0, before)
		for i := range end {
			if r.Overdue(i, longest) {
				n += r.Pending(i)
			}
		}
	}
	return n
}

// duration returns the measured time in seconds.
func (m *Run) duration() float64 { return m.cl.Span.To.Sub(m.cl.Span.From).Seconds() }

// window returns the latencies of successful operations in a window.
func (g *group) window(from, to sim.Time) (w metrics.Window) {
	for _, r := range g.recorders {
		first, end := r.Between(from, to)
		for i := first; i < end; i++ {
			w.Add(&r.Series[i])
		}
	}
	return w
}

// due returns how many operations began in a window.
func (g *group) due(from, to sim.Time) (n uint64) {
	for _, r := range g.recorders {
		n += begun(r, from, to)
	}
	return n
}

// begun returns how many operations of a recorder, which may be nil, began in a window.
func begun(r *metrics.Recorder, from, to sim.Time) (n uint64) {
	if r == nil {
		return 0
	}
	first, end := r.Between(from, to)
	for _, due := range r.Due[first:end] {
		n += due
	}
	return n
}

// redirects counts the redirections in a window.
func (g *group) redirects(from, to sim.Time) (sum metrics.Redirections) {
	for _, r := range g.recorders {
		first, end := r.Between(from, to)
		for _, a := range r.Redirections[first:end] {
			sum.Moved += a.Moved
			sum.Ask += a.Ask
			sum.TryAgain += a.TryAgain
		}
	}
	return sum
}

// overloaded reports whether latency keeps growing: at least 0.5% of the operations pile up, and from the second to
// the last quarter of the run the mean latency grows accordingly.
func (g *group) overloaded() bool {
	var grown, begun int64
	for _, r := range g.recorders {
		grown += int64(r.InFlight()) - int64(r.InFlightFirst())
		begun += int64(r.Measured.Begun)
	}
	if len(g.recorders) == 0 || grown*200 < begun {
		return false
	}
	span := g.recorders[0].Span
	length := span.To.Sub(span.From)
	early := g.window(quarter(span.From, length, 1), quarter(span.From, length, 2))
	late := g.window(quarter(span.From, length, 3), span.To)
	silent := late.Count() == 0 && grown >= together // one cycle takes all of the last quarter
	return silent || late.Mean()-early.Mean() > length/2/200
}

// growingQueue returns the buffered writes of the clients at the end of the run if they keep growing, else 0.
func (m *Run) growingQueue() int {
	taken := uint64(0)
	for i := range m.workloads {
		taken += m.cl.Client.LocalCache.Buffered(i * workloads.LoadsMax)
	}
	return m.growing(m.cl.Queued, taken)
}

// growing returns the last of some samples of a queue if it keeps growing: from the second to the last quarter of the
// run by at least 0.5% of the operations that were added. Else it returns 0.
func (m *Run) growing(looks []int, added uint64) int {
	looks = looks[int(int64(len(looks))*int64(m.cl.Span.From)/int64(m.cl.Span.To)):]
	quarter := len(looks) / 4
	early, late := 0, 0
	for i := range quarter {
		early += looks[quarter+i]
		late += looks[len(looks)-quarter+i]
	}
	if quarter == 0 || late <= early || uint64(late-early)*400 < added*uint64(quarter) {
		return 0
	}
	return looks[len(looks)-1]
}

// overloaded reports whether latency or a queue of writes keeps growing until the run ends, or would if clients did not
// give up.
func (m *Run) overloaded() bool {
	return m.all.overloaded() || m.growingQueue() > 0 || m.clientsGiveUp() || m.poolsRunOut() || m.dead()
}

// dead reports whether the load is not carried where latencies cannot tell: in the last quarter of the run nothing
// succeeds though operations fail or wait, or 0.5% of all operations wait throughout it.
func (m *Run) dead() bool {
	from, to := m.cl.Span.From, m.cl.Span.To
	last := quarter(from, to.Sub(from), 3)
	waiting, served := m.all.overdue(last), m.all.window(last, to)
	return waiting*200 > m.all.due(from, to) || served.Count() == 0 && m.all.failedIn(last, to, "") > 0
}

// clientsGiveUp reports whether, in the last quarter of the run, at least 0.5% of the operations end because clients do
// not wait any longer or are refused, while something that they wait for is always in use.
func (m *Run) clientsGiveUp() bool {
	const always = 0.99
	last := quarter(m.cl.Span.From, m.cl.Span.To.Sub(m.cl.Span.From), 3)
	given := m.all.failedIn(last, m.cl.Span.To, wire.Timeout.String()) +
		m.all.failedIn(last, m.cl.Span.To, wire.Exhausted.String())
	if largest(m.nodes(m.rejected)) > 0 {
		given += m.all.failedIn(last, m.cl.Span.To, wire.Connection.String())
	}
	if given == 0 || given*200 < m.all.due(last, m.cl.Span.To) {
		return false
	}
	background := m.background()
	first := int(time.Duration(last) / m.cl.Span.Bucket)
	for i := range m.cl.Nodes {
		busy := m.shares(m.usage(i).Series)[first:]
		for _, work := range background[i] {
			for b, share := range work.CPU[first:] {
				busy[b] -= share
			}
		}
		if mean(busy) >= always || m.nic(i) >= always {
			return true
		}
	}
	return max(largest(m.proxyWorkers()), m.clientUtilization(), largest(m.cores())) >= always
}

// poolsRunOut reports whether at least 0.5% of the operations find no connection in each of the last three quarters
// of a run without an outage. A small pool leaves its node idle between requests.
func (m *Run) poolsRunOut() bool {
	from, length := m.cl.Span.From, m.cl.Span.To.Sub(m.cl.Span.From)
	for i := time.Duration(1); i < 4; i++ {
		begin, end := quarter(from, length, i), quarter(from, length, i+1)
		failed := m.all.failedIn(begin, end, wire.Exhausted.String())
		if failed == 0 || failed*200 < m.all.due(begin, end) {
			return false
		}
	}
	return m.cl.Outage.Slots == 0
}

// Hottest keys and slots are those with the most commands.
type hottest struct {
	inSlot []wire.Key // by slot
	onNode []hotKey   // by node: of its slots, as long as it had them
}

// A hotKey is the hottest key of a node.
type hotKey struct {
	key      wire.Key
	commands uint64 // on it; 0: there is no such key
	among    uint64 // commands of the node while it owned the key's slot; 0: all
	// asReplica is the share of the hottest key in its reads as a replica, while its shard had the key's slot.
	asReplica float64
}

// commands returns how many commands primaries executed for a key.
func (m *Run) commands(k wire.Key) uint64 { return m.cl.Meter.KeyCommands.Of(k) }

// findHottest looks at each key that was used. Of keys with as many commands, the one with the smallest number counts.
func (m *Run) findHottest() hottest {
	h := hottest{inSlot: make([]wire.Key, slotCount), onNode: make([]hotKey, len(m.cl.Nodes))}
	most := make([]uint64, slotCount) // 1 more than the commands on inSlot
	for _, w := range m.workloads {
		for slot, in := range w.Keys().InSlot {
			if in.Count > 0 && most[slot] == 0 {
				h.inSlot[slot], most[slot] = w.First+wire.Key(in.First), 1
			}
		}
	}
	for k, n := range m.cl.Meter.KeyCommands.Used() {
		if slot := m.cl.Keys.SlotOf(k); n >= most[slot] {
			h.inSlot[slot], most[slot] = k, n+1
		}
	}
	for slot, n := range most {
		if node, is := m.owners.of(slot); is && n > 1 && m.tenures == nil {
			hot := &h.onNode[node]
			if hot.add(h.inSlot[slot], n-1); hot.commands == n-1 {
				hot.key = min(hot.key, h.inSlot[slot])
			}
		}
	}
	had := make(tenureTotals, len(m.tenures))
	for _, t := range m.tenures {
		had.add(h.onNode, t.Node, hotKey{key: t.Key, commands: t.OfKey, among: t.OfNode})
	}
	m.addReplicaReads(h.onNode)
	return h
}

// addReplicaReads finds the hottest key of each node that has served reads as a replica. They are counted for the
// replicas of a shard together, and each has its part.
func (m *Run) addReplicaReads(onNode []hotKey) {
	if m.cl.Meter.ReplicaReads == nil {
		return
	}
	shards, all := make([]slots.Owner, len(onNode)), make([]uint64, len(onNode)) // all: by the primary of the shard
	for i := range shards {
		if shards[i] = m.shardOf(i); shards[i] != slots.None {
			all[shards[i]] += m.usage(i).AsReplica
		}
	}
	hot := m.hottestReads(shards)
	for i, of := range shards {
		if of == slots.None || m.usage(i).AsReplica == 0 {
			continue
		}
		h, key, among := &onNode[i], hot[of].key, cmp.Or(hot[of].among, all[of])
		part := ratio(float64(m.usage(i).AsReplica), float64(all[of]))
		commands := uint64(part * float64(hot[of].commands))
		if h.key == key && h.among > 0 {
			h.commands, h.among = h.commands+commands, h.among+uint64(part*float64(among))
		} else {
			h.add(key, commands)
		}
		if among >= fewCommands {
			h.asReplica = ratio(float64(hot[of].commands), float64(among))
		}
	}
}

// hottestReads returns the key that the replicas of each shard read most while the shard had its slot, by the last
// primary of the shard. shards has that primary for each node.
func (m *Run) hottestReads(shards []slots.Owner) []hotKey {
	hot := make([]hotKey, len(shards))
	if m.tenures == nil {
		for key, n := range m.cl.Meter.ReplicaReads.Used() {
			if owner := m.owners.last[m.cl.Keys.SlotOf(key)]; owner != slots.None {
				hot[owner].add(key, n)
			}
		}
		return hot
	}
	had := tenureTotals{}
	for _, t := range m.tenures {
		if reads := t.Replicas; reads.OfKey > 0 && t.Node != slots.None && shards[t.Node] != slots.None {
			had.add(hot, shards[t.Node], hotKey{key: reads.Key, commands: reads.OfKey, among: reads.All})
		}
	}
	return hot
}

// tenureTotals add up tenures by node and key: a node may have had a slot several times.
type tenureTotals map[[2]uint32]hotKey

// add adds a tenure, and updates the hottest key of its node.
func (s tenureTotals) add(onNode []hotKey, node slots.Owner, more hotKey) {
	is := [2]uint32{uint32(node), uint32(more.key)}
	sum := s[is]
	sum.commands, sum.among = sum.commands+more.commands, sum.among+more.among
	s[is] = sum
	hot := &onNode[node]
	if hot.add(more.key, sum.commands); hot.key == more.key {
		hot.among = sum.among
	}
}

// add notes how many commands there were on a key.
func (h *hotKey) add(key wire.Key, commands uint64) {
	if commands > h.commands {
		*h = hotKey{key: key, commands: commands}
	}
}

// node returns the number of a node or Sentinel by its name.
func (m *Run) node(name string) (int, bool) {
	for i := range m.cl.Shape.Hosts() {
		if m.cl.NodeName(i) == name {
			return i, true
		}
	}
	return 0, false
}

// micros returns a duration in microseconds.
func micros(d time.Duration) float64 { return float64(d) / 1e3 }
