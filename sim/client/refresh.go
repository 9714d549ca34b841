package client

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// refreshLoad takes the place of a load in the identity of what a process asks about the
// cluster, and of attempts to connect.
const refreshLoad = 62

// A fetch is how a process gets a new slot map: it asks some nodes together, then others if none of them answers, until
// it has asked all that it knows. Of several answers it takes the one with the most nodes that it has known before.
type fetch struct {
	lock
	busy   bool
	avoid  sim.ActorID   // who has given cause for it
	among  []sim.ActorID // nodes that were known when it began
	place  int           // in it, of the one to be avoided; -1: that is none of them
	choice int           // how many there are without that one
	first  uint64        // draw of the first to be asked
	tries  int           // nodes that have not answered
	last   sim.Time      // when the process asked last
	due    bool          // it is going to, after a pause
	count  uint64        // questions that the process has sent
	errors [wire.Verdicts]int

	// Of the questions that it waits for together:
	since    uint64 // the first, by count
	asked    int
	waiting  int // that have no answer yet
	deadline sim.Time

	found    slotMap // the answer to be taken; without a table where there is none yet
	familiar int     // nodes in it that the process has known
	checking bool    // it is there, and its replicas are asked whether they are in sync
	unsynced []sim.ActorID
}

// A refresher gets new slot maps for processes.
type refresher struct {
	*Client
	topology Topology
	slotMaps slotMaps
	guides   []sim.ActorID // who is asked for the slot map; empty if it is any node that is known
	asksWith wire.Command
	causes   Causes
	pauses   [wire.Verdicts]*sim.Quantiles // after a cause, by it
	draws    struct{ fetch, own, pause sim.Stream }
}

func newRefresher(c *Client, t Topology) refresher {
	r := refresher{Client: c, topology: t, guides: c.sentinels(), asksWith: wire.ClusterSlots,
		causes: c.Config.causes(c.Shape)}
	if command, ok := wire.ParseCommand(string(c.RefreshWith)); ok && len(r.guides) == 0 {
		r.asksWith = command
	}
	for v := range r.pauses {
		if r.causes[v].Nth > 0 {
			r.pauses[v] = r.causes[v].After.Quantiles()
		}
	}
	r.draws.fetch = sim.NewStream(c.seed, "client/fetch")
	r.draws.own = sim.NewStream(c.seed, "client/own-node")
	r.draws.pause = sim.NewStream(c.seed, "client/refresh")
	return r
}

// answerTimeout returns how long a process waits for an answer.
func (c *refresher) answerTimeout() time.Duration {
	if c.Timeout > 0 {
		return c.Timeout
	}
	return time.Second
}

// want loads the slot map of a process if an error of a node is a cause for it. It may be of a command that has been
// tried before.
func (c *refresher) want(now sim.Time, number uint16, v wire.Verdict, node sim.ActorID, tries uint16) {
	if pause, is := c.caused(number, v, tries); is {
		c.loadAt(now, now.Add(pause), number, v, node)
	}
}

// caused counts an error. It reports whether it is a cause to load the slot map, and after which pause.
func (c *refresher) caused(number uint16, v wire.Verdict, tries uint16) (pause time.Duration, is bool) {
	f, cause := &c.processes[number].fetch, &c.causes[v]
	if cause.Nth == 0 || c.Stateless {
		return 0, false
	}
	f.errors[v]++
	errors := f.errors[v]
	if cause.Tries {
		errors = int(tries) + 1
	}
	draw := c.draws.pause.Sub(int(number)).At(f.count)
	return c.pauses[v].At(draw), errors%cause.Nth == 0
}

// paused loads the slot map after the pause that an error was followed by.
func (c *refresher) paused(now sim.Time, ref sim.Ref, m *wire.Message) {
	number, v, node := m.Process, m.Verdict, m.From
	c.sched.Free(ref)
	f := &c.processes[number].fetch
	if f.due = false; !f.busy && now >= f.last.Add(c.RefreshMinInterval) {
		c.load(now, number, v, node)
	}
}

// loadAt loads a process's slot map at an instant, because of an error of a node, but not too soon after the last
// time. It does so once, however many errors there are meanwhile.
func (c *refresher) loadAt(now, at sim.Time, number uint16, v wire.Verdict, node sim.ActorID) {
	f := &c.processes[number].fetch
	at = max(at, f.last.Add(c.RefreshMinInterval))
	switch {
	case f.busy && c.RefreshConcurrently && at == now:
		c.ask(now, number, c.asksWith, c.pick(number, c.whom(number), 0))
	case f.busy:
	case at == now:
		c.load(now, number, v, node)
	case f.due && !c.RefreshConcurrently:
	default:
		f.due = true
		ref, m := c.sched.New()
		*m = wire.Message{Kind: wire.Refresh, Process: number, Part: wanted, Verdict: v, From: node}
		c.sched.Post(at, c.id, ref)
	}
}

// load asks for the slot map because of an error: the node that has redirected a command, since it knows better, and
// anybody but the node that has failed.
func (c *refresher) load(now sim.Time, number uint16, v wire.Verdict, node sim.ActorID) {
	informed := v == wire.Moved || v == wire.Ask
	if informed && c.RefreshSources <= 1 && c.RefreshFrom != RefreshFromFirst && c.RefreshFrom != RefreshFromOwn {
		c.beginFetch(number, node)
		c.processes[number].fetch.tries = -1 // the node is none of those that are picked
		c.expect(now, number, 1)
		c.ask(now, number, c.asksWith, node)
		return
	}
	if informed || c.Pool.Locked || c.RefreshFrom == RefreshFromStartNodes {
		node = nobody // it asks anybody
	}
	c.beginFetch(number, node)
	c.askSome(now, number)
}

// beginFetch begins a fetch in which one node is not to be asked.
func (c *refresher) beginFetch(number uint16, avoid sim.ActorID) {
	p := &c.processes[number]
	f := &p.fetch
	f.tries, f.avoid, f.among, f.place = 0, avoid, c.askable(p), -1
	f.choice = len(f.among)
	if i, is := slices.BinarySearch(f.among, avoid); is {
		f.choice, f.place = f.choice-1, i
	}
	f.first = c.whom(number)
}

// whom returns the draw that decides whom a process asks next for the slot map.
func (c *refresher) whom(number uint16) uint64 {
	return c.favourite(int(number), c.draws.fetch.Sub(int(number)).At(c.processes[number].fetch.count))
}

// favourite returns the draw that decides whom a process asks first: the given one, where that may be anybody.
func (c *refresher) favourite(process int, draws uint64) uint64 {
	switch c.RefreshFrom {
	case RefreshFromFirst, RefreshFromStartNodes:
		return 0
	case RefreshFromOwn:
		return c.draws.own.At(uint64(process))
	}
	return draws
}

// pick returns node i of those to be asked next: they follow the one that was drawn first, and those that have not
// answered, in the order of their numbers. If there is none, it is the one that was to be avoided.
func (c *refresher) pick(number uint16, first uint64, i int) sim.ActorID {
	f := &c.processes[number].fetch
	if f.choice == 0 {
		return f.avoid
	}
	i = (sim.Below(first, f.choice) + max(0, f.tries) + i) % f.choice
	if f.place >= 0 && i >= f.place {
		i++
	}
	return f.among[i]
}

// askable returns who can be asked for the slot map: Sentinels, or else any node that the process knows.
func (c *refresher) askable(p *process) []sim.ActorID {
	if len(c.guides) > 0 {
		return c.guides
	}
	return p.known
}

// askSome asks the next nodes for the slot map.
func (c *refresher) askSome(now sim.Time, number uint16) {
	f := &c.processes[number].fetch
	n := max(1, min(c.RefreshSources, f.choice-f.tries))
	c.expect(now, number, n)
	for i := range n {
		c.ask(now, number, c.asksWith, c.pick(number, f.first, i))
	}
}

// expect makes a process wait for the answers to the next so many questions.
func (c *refresher) expect(now sim.Time, number uint16, n int) {
	f := &c.processes[number].fetch
	f.busy, f.since, f.asked, f.waiting, f.deadline = true, f.count, n, n, sim.Never
	if !c.Pool.Locked {
		c.limitFetch(now, number)
	}
}

// limitFetch gives the answers that a process waits for as long as one may take.
func (c *refresher) limitFetch(now sim.Time, number uint16) {
	f := &c.processes[number].fetch
	f.deadline = now.Add(c.answerTimeout())
	c.await(&c.deadlines, deadline{at: f.deadline, process: uint32(number) + 1})
}

// ask sends a node a question: on a connection of its own, or on one of the pool if that locks.
func (c *refresher) ask(now sim.Time, number uint16, question wire.Command, node sim.ActorID) {
	c.processes[number].fetch.last = now
	ref, m := c.question(number, question)
	if c.Pool.Locked {
		c.conns.borrow(now, node, ref, m)
		return
	}
	c.net.ToNode(now, node, ref, m)
}

// question writes what a process asks about the cluster.
func (c *refresher) question(number uint16, command wire.Command) (sim.Ref, *wire.Message) {
	f := &c.processes[number].fetch
	ref, m := c.sched.New()
	*m = wire.Message{ID: fetchID(number, f.count), Command: command, Process: number, Next: ref}
	f.count++
	return ref, m
}

// countBits is how many bits of a question's identity count those of its process.
const countBits = 20

// fetchID returns the identity of a question of a process.
func fetchID(number uint16, count uint64) wire.OpID {
	return wire.NewOpID(refreshLoad, uint64(number)<<countBits|count&(1<<countBits-1))
}

// expects reports whether a process waits for the answer to a question, and has not given it up.
func (c *refresher) expects(m *wire.Message) bool {
	f := &c.processes[m.Process].fetch
	return f.busy && (uint64(m.ID)-f.since)&(1<<countBits-1) < uint64(f.asked)
}

// fetched takes what a node tells of the cluster: the answer to a question, or news.
func (c *refresher) fetched(now sim.Time, m *wire.Message) {
	switch {
	case m.Flags&wire.Pushed != 0:
		c.heard(now, m)
	case m.Part == measuring:
		c.measured(m)
	case c.expects(m):
		c.answered(now, m)
	case c.RefreshConcurrently && m.Verdict == wire.OK && m.Command != wire.InfoReplica:
		c.learn(now, m.Process, c.viewOf(m.From))
	}
}

// heard takes news that a process has not asked for: a node has closed its connections, or a Sentinel watches another
// primary. Who does not listen to Sentinels notices only that the primary hangs up, and then asks one.
func (c *refresher) heard(now sim.Time, m *wire.Message) {
	primary := sim.ActorID(c.processes[m.Process].table[0])
	switch {
	case !c.ListensToSentinels && m.From != primary:
	case m.Verdict != wire.OK:
		c.want(now, m.Process, wire.Connection, m.From, 0)
	default:
		c.learn(now, m.Process, c.viewOf(m.From))
	}
}

// answered takes an answer that a fetch waits for, or an error in its place.
func (c *refresher) answered(now sim.Time, m *wire.Message) {
	p := &c.processes[m.Process]
	f := &p.fetch
	switch {
	case m.Verdict != wire.OK:
	case m.Command != wire.InfoReplica:
		f.take(c.viewOf(m.From), p.roles)
	case !c.topology.InSync(m.From):
		f.unsynced = append(f.unsynced, m.From)
	}
	if m.Conn != 0 {
		c.takeBack(now, m)
	}
	f.waiting--
	if f.waiting == 0 || c.RefreshAnswer == AnswerFirst && f.found.table != nil && !f.checking {
		c.conclude(now, m.Process)
	}
}

// viewOf returns what a node tells of the cluster.
func (c *refresher) viewOf(node sim.ActorID) slotMap {
	return c.slotMaps.of(c.topology, node, c.Nodes(), c.asksWith)
}

// learn replaces what a process knows. Commands that follow wait until it has read that.
func (c *refresher) learn(now sim.Time, number uint16, b slotMap) {
	c.Processors.work(now, int(number), c.CPUPerSlotMap)
	p := &c.processes[number]
	p.slotMap = b
	if c.CloseRemoved {
		c.links.closeRemoved(now, number)
	}
	if c.WhenDisconnected == Detour { // it connects again to all nodes of the map
		clear(c.links.all[int(number)*c.Nodes():][:c.Nodes()])
	}
	if c.ReadFrom.nearest() {
		c.measure(now, number)
	}
}

// take keeps an answer if it has more of the nodes that are known than any before it.
func (f *fetch) take(b slotMap, known *roles) {
	familiar := 0
	for _, node := range known.known {
		if b.primaryOf[node] != slots.None {
			familiar++
		}
	}
	if f.found.table == nil || familiar > f.familiar {
		f.found, f.familiar = b, familiar
	}
}

// conclude goes on when all have answered that were asked, or have had their time: with other
// nodes if nobody has told a map, with the replicas in it if they are to be checked, or with the map.
func (c *refresher) conclude(now sim.Time, number uint16) {
	f := &c.processes[number].fetch
	c.hangUp(now, number)
	if f.found.table == nil {
		if f.tries += f.asked; f.tries >= max(1, f.choice) {
			c.unlock(now, number)
			return
		}
		c.askSome(now, number)
		return
	}
	if replicas := f.found.list; c.CheckReplicas && !f.checking && len(replicas) > 0 {
		f.checking = true
		c.expect(now, number, len(replicas))
		for _, node := range replicas {
			c.ask(now, number, wire.InfoReplica, node)
		}
		return
	}
	found := f.found.without(f.unsynced)
	f.checking, f.found, f.unsynced = false, slotMap{}, f.unsynced[:0]
	c.unlock(now, number)
	c.learn(now, number, found)
}

// wanted, as the part of a message Refresh, says that an error has made a process want the slot map.
const wanted = 2

// startPeriodic reloads each process's slot map when it is too old. The first has just got it when the run begins,
// the others one after another before that, unless all have got it together.
func (c *refresher) startPeriodic() {
	for i := range c.processes {
		if c.RefreshEvery == 0 {
			c.processes[i].fetch.last = sim.Time(-c.RefreshMinInterval)
			continue
		}
		age := time.Duration(0)
		if !c.RefreshTogether {
			age = c.RefreshEvery / time.Duration(len(c.processes)) * time.Duration(i)
		}
		c.processes[i].fetch.last = sim.Time(-age)
		ref, m := c.sched.New()
		*m = wire.Message{Kind: wire.Refresh, Process: uint16(i)}
		c.sched.Post(sim.Time(c.RefreshEvery-age), c.id, ref)
	}
}

// periodic loads the slot map if it is time to: it may have been loaded for another reason meanwhile.
func (c *refresher) periodic(now sim.Time, ref sim.Ref, m *wire.Message) {
	f := &c.processes[m.Process].fetch
	if now >= f.last.Add(c.RefreshEvery) && !f.busy && len(c.processes[m.Process].known) > 0 {
		c.beginFetch(m.Process, nobody)
		c.askSome(now, m.Process)
	}
	next := f.last.Add(c.RefreshEvery)
	if next <= now {
		next = now.Add(c.RefreshEvery)
	}
	c.sched.Post(next, c.id, ref)
}

// nobody is no node.
const nobody = ^sim.ActorID(0)
