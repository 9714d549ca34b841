package client

import (
	"cmp"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// noNode is an ActorID that matches no node.
const noNode = ^sim.ActorID(0)

// Values of Message.Part in a MsgRefresh timer. Queries that follow a probeTag or reconnectTag
// timer also carry its tag.
const (
	periodicTag  = iota // Config.RefreshInterval has elapsed
	probeTag            // it is time to find the nearest nodes
	delayedTag          // the delay after an error has elapsed
	reconnectTag        // it is time to reconnect to the node in Message.From
	notifiedTag         // Config.NotificationDelay has elapsed
)

// handshake stands for the first exchange on a new connection.
const handshake = wire.InfoReplica

// A refreshUser is the part of the client that a refresher depends on.
type refreshUser interface {
	// borrow sends a chain of commands on a pooled connection.
	borrow(now sim.Time, node sim.ActorID, head sim.Ref, m *wire.Message)
	// sendToOldAddress holds a chain of commands until their connection fails.
	sendToOldAddress(now sim.Time, to endpoint, head sim.Ref)
	// recordBlocked records that a refresh has blocked the chain that starts with m.
	recordBlocked(now, since sim.Time, m *wire.Message)
	// dropIfAbandoned frees commands that are no longer needed, and reports whether it did.
	dropIfAbandoned(head sim.Ref) bool
	// slotMapLoaded reports that a process has a new slot map, given the previous one.
	slotMapLoaded(now sim.Time, process uint16, before slotMap)
	// handleReconnect handles a timer or reply with reconnectTag.
	handleReconnect(now sim.Time, m wire.Message)
}

// A refresher reloads the slot maps of all processes.
//
// A refresh proceeds in rounds. Each round queries up to Config.RefreshSources
// nodes in parallel, and rounds continue until one node has answered or all have
// been tried. With Config.CheckReplicas, a final round asks every replica in the
// new map whether it is in sync. With Config.RefreshConnectsFirst, a round of handshakes
// comes first, and only the nodes that answer it are queried.
type refresher struct {
	cfg    *Config
	sched  *sim.Scheduler[wire.Message]
	net    *network.Network
	actor  sim.ActorID // receives the MsgRefresh timers
	user   refreshUser
	views  ClusterViews
	router *router
	pools  *connPools
	timers *timers

	oldAddresses *oldAddressLog

	states    []refreshState // by process
	sentinels []sim.ActorID  // if not empty, they are queried instead of the nodes
	command   wire.Command
	triggers  RefreshTriggers
	delays    [wire.NumStatuses]*sim.Quantiles // tabulated RefreshTrigger.Delay of each trigger
	draws     struct{ source, ownSource, lookup, delay sim.Stream }
}

// A refreshState is the state of one process's slot map refresh.
type refreshState struct {
	running   bool
	scheduled bool     // a delayedTag or notifiedTag timer is pending
	lastQuery sim.Time // when the latest query was sent, not counting probes
	dropUntil sim.Time // with Config.RefreshDropsEarly, when errors can trigger a refresh again
	queries   uint64   // number of queries sent so far
	errors    [wire.NumStatuses]int

	notifiedAt sim.Time // when a Sentinel last announced a failover

	sources sourceList
	round   queryRound
	lock    refreshLock

	connecting bool          // the round consists of handshakes
	connected  []sim.ActorID // nodes that have answered theirs

	best             slotMap // best reply so far; its table is nil if there is none
	bestOverlap      int     // how many nodes in the best reply were already known
	checkingReplicas bool
	unsynced         []sim.ActorID // replicas in the best reply that are not in sync
}

// A queryRound is a set of queries that were sent together.
type queryRound struct {
	first      uint64 // sequence number of the first query
	size       int
	pending    int // queries without a reply
	startedAt  sim.Time
	timeoutAt  sim.Time
	waitsUntil sim.Time // it does not time out before this time; see queryOldAddress
}

// A sourceList is the order in which a refresh tries nodes: by ascending ID from
// a random start, wrapping around and skipping the node that triggered the refresh.
type sourceList struct {
	nodes      []sim.ActorID
	skip       sim.ActorID
	skipIndex  int    // index of the skipped node in nodes, or -1
	size       int    // number of nodes, excluding the skipped one
	startDraw  uint64 // selects the first node
	tried      int    // nodes tried in earlier rounds
	triedSeeds int    // see queryNextSeed
}

func newSourceList(nodes []sim.ActorID, skip sim.ActorID, startDraw uint64) sourceList {
	l := sourceList{nodes: nodes, skip: skip, skipIndex: -1, size: len(nodes), startDraw: startDraw}
	if i, found := slices.BinarySearch(nodes, skip); found {
		l.skipIndex, l.size = i, l.size-1
	}
	return l
}

// untried returns the ith node not yet tried, counting from the position selected by startDraw.
// It falls back to the skipped node if that is the only one.
func (l *sourceList) untried(startDraw uint64, i int) sim.ActorID {
	if l.size == 0 {
		return l.skip
	}
	i = (sim.Below(startDraw, l.size) + max(0, l.tried) + i) % l.size
	if l.skipIndex >= 0 && i >= l.skipIndex {
		i++
	}
	return l.nodes[i]
}

// init sets up the refresher's own state and starts its timers.
func (r *refresher) init(shape *Topology, seed uint64) {
	r.states, r.sentinels = make([]refreshState, r.cfg.Processes), shape.sentinels()
	r.command, r.triggers = wire.ClusterSlots, r.cfg.refreshTriggers(shape.Sentinels > 0)
	every := r.cfg.RefreshInterval
	readsReplicas := r.cfg.AnyReadFrom(ReadFrom.UsesReplicas) && shape.Nodes() > shape.Primaries
	if shape.Distribution != slots.HashSlots && shape.Sentinels == 0 && !readsReplicas {
		clear(r.triggers) // the primaries never change, so there is nothing to discover
		every = 0
	}
	if command, ok := wire.ParseCommand(string(r.cfg.RefreshCommand)); ok && shape.Sentinels == 0 {
		r.command = command
	}
	for err := range wire.NumStatuses {
		if r.triggers.enabled(err) {
			r.delays[err] = r.triggers[err].Delay.Quantiles()
		}
	}
	r.draws.source = sim.NewStream(seed, "client/fetch")
	r.draws.ownSource = sim.NewStream(seed, "client/own-node")
	r.draws.lookup = sim.NewStream(seed, "client/seed")
	r.draws.delay = sim.NewStream(seed, "client/refresh")

	for process := range uint16(len(r.router.probes)) {
		if r.cfg.ColdStart {
			r.setTimer(0, wire.Message{Process: process, Part: probeTag})
		} else {
			r.recallProbes(process)
		}
	}
	for i := range r.states {
		if every == 0 {
			r.states[i].lastQuery = sim.Time(-r.cfg.RefreshMinInterval)
			continue
		}
		// Stagger the ages of the initial maps, so that periodic refreshes are evenly spread.
		age := every / time.Duration(len(r.states)) * time.Duration(i)
		if r.cfg.RefreshSynchronized || r.cfg.ColdStart {
			age = 0
		}
		r.states[i].lastQuery = sim.Time(-age)
		r.setTimer(sim.Time(every-age), wire.Message{Process: uint16(i), Part: periodicTag})
	}
}

// setTimer schedules the delivery of timer to handle, as a MsgRefresh message.
func (r *refresher) setTimer(at sim.Time, timer wire.Message) {
	ref, m := r.sched.New()
	*m = timer
	m.Kind = wire.MsgRefresh
	r.sched.Post(at, r.actor, ref)
}

// handle processes and frees a MsgRefresh timer, a reply to a query, or a pushed notification.
func (r *refresher) handle(now sim.Time, ref sim.Ref) {
	m := *r.sched.At(ref)
	r.sched.Free(ref)
	switch {
	case m.Flags&wire.FlagPushed != 0: // its Part is not a tag
		r.handlePush(now, &m)
	case m.Part == reconnectTag:
		r.user.handleReconnect(now, m)
	case m.Kind == wire.MsgRefresh:
		r.handleTimer(now, &m)
	case m.Part == probeTag:
		if m.Status == wire.OK {
			r.router.probeAnswered(m.Process, m.From, m.Hops)
		}
	case r.awaits(&m):
		r.handleReply(now, &m)
	case r.cfg.RefreshConcurrently && m.Status == wire.OK && m.Command != wire.InfoReplica:
		r.install(now, m.Process, r.slotMapFrom(m.From))
	}
}

func (r *refresher) handleTimer(now sim.Time, m *wire.Message) {
	switch s := &r.states[m.Process]; m.Part {
	case probeTag:
		r.probe(now, m.Process)
	case notifiedTag:
		r.handleNotified(now, m.Process)
	case delayedTag:
		s.scheduled = false
		if !s.running && (r.cfg.RefreshDropsEarly || now >= s.lastQuery.Add(r.cfg.RefreshMinInterval)) {
			r.startAfterError(now, m.Process, m.Status, m.From)
		}
	case periodicTag:
		// An error may have caused a refresh since the timer was set.
		if r.cfg.RefreshDropsEarly || now >= s.lastQuery.Add(r.cfg.RefreshInterval) {
			r.startIfIdle(now, m.Process)
		}
		next := s.lastQuery.Add(r.cfg.RefreshInterval)
		if r.cfg.RefreshDropsEarly || next <= now {
			next = now.Add(r.cfg.RefreshInterval)
		}
		r.setTimer(next, *m)
	}
}

// noteError requests a refresh if the error that node returned is a refresh trigger. The
// retries argument is the number of times that the failed command has already been
// retried.
func (r *refresher) noteError(now sim.Time, process uint16, err wire.Status, node sim.ActorID, retries uint16) {
	if delay, fired := r.countError(process, err, retries); fired {
		r.request(now, now.Add(delay), process, err, node)
	}
}

// countError counts an occurrence of err. It reports whether that triggers a refresh, and after what delay.
func (r *refresher) countError(process uint16, err wire.Status, retries uint16) (delay time.Duration, fired bool) {
	if !r.triggers.enabled(err) || r.cfg.Stateless {
		return 0, false
	}
	s, trigger := &r.states[process], &r.triggers[err]
	s.errors[err]++
	count := s.errors[err]
	if trigger.PerCommand {
		count = int(retries) + 1
	}
	return r.delays[err].At(r.draws.delay.Sub(int(process)).At(s.queries)), count%trigger.Nth == 0
}

// request asks for a refresh at the given time, or as soon after it as
// RefreshMinInterval allows. Unless RefreshConcurrently is set, the request is
// dropped if it would duplicate a refresh that is running or scheduled.
func (r *refresher) request(now, at sim.Time, process uint16, err wire.Status, node sim.ActorID) {
	s := &r.states[process]
	switch {
	case !r.cfg.RefreshDropsEarly:
		at = max(at, s.lastQuery.Add(r.cfg.RefreshMinInterval))
	case at < s.dropUntil:
		return
	default: // acquireTimeout in Lettuce's ClusterTopologyRefreshScheduler
		s.dropUntil = at.Add(r.cfg.RefreshMinInterval)
	}
	switch {
	case s.running && r.cfg.RefreshConcurrently && at == now:
		r.sendQuery(now, process, r.command, s.sources.untried(r.sourceDraw(process), 0))
	case s.running:
	case at == now:
		r.startAfterError(now, process, err, node)
	case !s.scheduled || r.cfg.RefreshConcurrently:
		s.scheduled = true
		r.setTimer(at, wire.Message{Process: process, Part: delayedTag, Status: err, From: node})
	}
}

// startAfterError starts a refresh in response to an error from node. Where the library
// allows it, a node that redirected is asked first, since it knows of the change,
// and a node that failed is skipped.
func (r *refresher) startAfterError(now sim.Time, process uint16, err wire.Status, node sim.ActorID) {
	redirected, from := err == wire.Moved || err == wire.Ask, r.cfg.RefreshFrom
	// Asking the node that redirected stands in for a random choice, but only while every known address answers.
	mustChoose := from == RefreshFromFirst || from == RefreshFromOwn ||
		from != RefreshFromStartNodes && r.net.Addresses.Changed()
	if redirected && r.cfg.RefreshSources <= 1 && !mustChoose {
		r.resetSources(process, node)
		r.states[process].sources.tried = -1 // this round does not use up a node from the list
		r.startRound(now, process, 1)
		r.sendQuery(now, process, r.command, node)
		return
	}
	// A library that first connects to all nodes includes the failed one, which costs time only at an old address.
	waitsForNode := r.cfg.RefreshConnectsFirst && r.net.Addresses.IsOld(node, r.router.maps[process].addresses.Of(node))
	if redirected || r.cfg.Pool.LockDuringRefresh || from == RefreshFromStartNodes || waitsForNode {
		node = noNode
	}
	r.resetSources(process, node)
	r.queryNextSources(now, process)
}

// startIfIdle starts a refresh, unless one is running or the process knows no nodes.
func (r *refresher) startIfIdle(now sim.Time, process uint16) {
	if !r.states[process].running && len(r.router.maps[process].known) > 0 {
		r.resetSources(process, noNode)
		r.queryNextSources(now, process)
	}
}

// resetSources lists the nodes for a new refresh.
func (r *refresher) resetSources(process uint16, skip sim.ActorID) {
	nodes := r.sentinels
	if len(nodes) == 0 {
		nodes = r.router.maps[process].known
	}
	r.states[process].sources = newSourceList(nodes, skip, r.sourceDraw(process))
}

// sourceDraw returns the random number that selects the first node for a process's next refresh.
func (r *refresher) sourceDraw(process uint16) uint64 {
	return r.applyRefreshFrom(process, r.draws.source.Sub(int(process)).At(r.states[process].queries))
}

// lookupDraw is like sourceDraw, but for the stateless lookup that drawIndex identifies.
func (r *refresher) lookupDraw(process uint16, drawIndex uint64) uint64 {
	return r.applyRefreshFrom(process, r.draws.lookup.At(drawIndex))
}

// applyRefreshFrom returns the given random number, or a fixed number if
// Config.RefreshFrom selects a fixed node.
func (r *refresher) applyRefreshFrom(process uint16, draw uint64) uint64 {
	switch r.cfg.RefreshFrom {
	case RefreshFromFirst, RefreshFromStartNodes:
		return 0
	case RefreshFromOwn:
		return r.draws.ownSource.At(uint64(process))
	}
	return draw
}

// queryNextSources starts a round with the next untried nodes. With RefreshFromStartNodes, the seeds come before
// the known nodes (JedisClusterInfoCache.renewClusterSlots).
func (r *refresher) queryNextSources(now sim.Time, process uint16) {
	if r.cfg.RefreshFrom == RefreshFromStartNodes && r.queryNextSeed(now, process) {
		return
	}
	sources := &r.states[process].sources
	n := max(1, min(r.cfg.RefreshSources, sources.size-sources.tried))
	r.startRound(now, process, n)
	command := r.command
	if r.cfg.RefreshConnectsFirst && len(r.sentinels) == 0 {
		r.states[process].connecting = true
		command = handshake
	}
	for i := range n {
		r.sendQuery(now, process, command, sources.untried(sources.startDraw, i))
	}
}

// startRound makes the process wait for the replies to its next n queries.
func (r *refresher) startRound(now sim.Time, process uint16, n int) {
	s := &r.states[process]
	s.running, s.round = true, queryRound{first: s.queries, size: n, pending: n, startedAt: now, timeoutAt: sim.Never}
	if !r.cfg.Pool.LockDuringRefresh {
		r.startTimeout(now, process)
	}
}

// startTimeout restarts the timeout of the current round.
func (r *refresher) startTimeout(now sim.Time, process uint16) {
	at := now.Add(r.cfg.replyTimeout())
	r.states[process].round.timeoutAt = at
	r.timers.addTimeout(timer{at: at, process: process})
}

// timesOutAt reports whether the process has a round in progress that times out at t.
func (r *refresher) timesOutAt(process uint16, t sim.Time) bool {
	s := &r.states[process]
	return s.running && s.round.timeoutAt == t
}

// handleTimeout ends a round that has timed out, unless the process keeps waiting.
func (r *refresher) handleTimeout(now sim.Time, process uint16) {
	s := &r.states[process]
	awaitsHandshakes := s.connecting && now.Sub(s.round.startedAt) < cmp.Or(r.cfg.Timeout, r.cfg.Deadline)
	waits := awaitsHandshakes || r.cfg.RefreshSelect == SelectAll
	for i := 0; waits && i < s.round.size; i++ {
		waits = r.net.Reachable(s.sources.untried(s.sources.startDraw, i), int(process))
	}
	if waits || now < s.round.waitsUntil {
		r.startTimeout(now, process)
	} else {
		r.endRound(now, process)
	}
}

// sendQuery sends command to node, at its address in the process's slot map.
func (r *refresher) sendQuery(now sim.Time, process uint16, command wire.Command, node sim.ActorID) {
	r.sendQueryTo(now, endpoint{process, node, r.router.maps[process].addresses.Of(node)}, command)
}

// sendQueryTo sends command on a private connection, or on a pooled one if Pool.LockDuringRefresh is set.
func (r *refresher) sendQueryTo(now sim.Time, to endpoint, command wire.Command) {
	process, node := to.process, to.node
	r.states[process].lastQuery = now
	ref, m := r.newQuery(process, command)
	switch {
	case r.net.Addresses.IsOld(node, to.address):
		r.queryOldAddress(now, to, ref)
	case r.cfg.Pool.LockDuringRefresh:
		r.user.borrow(now, node, ref, m)
	default:
		r.net.ToNode(now, node, ref, m)
	}
}

// The low bits of a query's ID hold its sequence number within its process.
const (
	querySeqBits = 20
	querySeqMask = 1<<querySeqBits - 1
)

func (r *refresher) newQuery(process uint16, command wire.Command) (sim.Ref, *wire.Message) {
	s := &r.states[process]
	id := wire.NewOpID(wire.ControlWorkload, uint64(process)<<querySeqBits|s.queries&querySeqMask)
	s.queries++
	ref, m := r.sched.New()
	*m = wire.Message{ID: id, Command: command, Process: process, Next: ref}
	return ref, m
}

// awaits reports whether query m belongs to a round in progress.
func (r *refresher) awaits(m *wire.Message) bool {
	s := &r.states[m.Process]
	return s.running && (uint64(m.ID)-s.round.first)&querySeqMask < uint64(s.round.size)
}

// abandoned reports whether the process has closed the connection of query m.
func (r *refresher) abandoned(m *wire.Message) bool {
	return m.Flags&wire.FlagPushed == 0 && m.Part != reconnectTag && !r.awaits(m) && !r.cfg.RefreshConcurrently
}

// handleReply processes the reply to a query in the current round, which may be an error.
func (r *refresher) handleReply(now sim.Time, m *wire.Message) {
	s := &r.states[m.Process]
	switch {
	case m.Status != wire.OK:
	case s.connecting:
		s.connected = append(s.connected, m.From)
	case m.Command != wire.InfoReplica:
		reply := r.slotMapFrom(m.From)
		if overlap := reply.overlap(r.router.maps[m.Process].roles); s.best.table == nil || overlap > s.bestOverlap {
			s.best, s.bestOverlap = reply, overlap
		}
	case r.cfg.CheckReplicas && !r.views.InSync(m.From):
		s.unsynced = append(s.unsynced, m.From)
	}
	if m.Conn != privateConn {
		r.returnConn(now, m)
	}
	s.round.pending--
	if s.round.pending == 0 || r.cfg.RefreshSelect == SelectFirst && s.best.table != nil && !s.checkingReplicas {
		r.endRound(now, m.Process)
	}
}

// slotMapFrom returns the slot map that node currently reports.
func (r *refresher) slotMapFrom(node sim.ActorID) slotMap {
	m := r.router.interner.load(r.views, node, r.router.nodes, r.command)
	m.addresses = r.views.Addresses(node)
	return m
}

// endRound is called when a round has enough replies or has timed out. It starts
// the next round or ends the refresh.
func (r *refresher) endRound(now sim.Time, process uint16) {
	s := &r.states[process]
	r.closeBorrowed(now, process)
	connected := s.connected
	s.connecting, s.connected = false, nil
	switch {
	case len(connected) > 0:
		s.sources.tried += s.round.size - len(connected)
		r.startRound(now, process, len(connected))
		for _, node := range connected {
			r.sendQuery(now, process, r.command, node)
		}
	case s.best.table == nil:
		s.sources.tried += s.round.size
		if s.sources.tried < max(1, s.sources.size) {
			r.queryNextSources(now, process)
		} else if r.cfg.SeedNodes != SeedsByName || !r.queryNextSeed(now, process) {
			r.stop(now, process)
		}
	case r.isHeldUp(now, s):
		s.checkingReplicas, s.best, s.unsynced = false, slotMap{}, s.unsynced[:0]
		r.stop(now, process)
		r.refreshAfterDelay(now, process)
	case (r.cfg.CheckReplicas || r.connectsToReplicas()) && !s.checkingReplicas && len(s.best.replicaList) > 0:
		s.checkingReplicas = true
		r.startRound(now, process, len(s.best.replicaList))
		for _, node := range s.best.replicaList {
			r.sendQueryTo(now, endpoint{process, node, s.best.addresses.Of(node)}, wire.InfoReplica)
		}
	default:
		loaded := s.best.without(s.unsynced)
		s.checkingReplicas, s.best, s.unsynced = false, slotMap{}, s.unsynced[:0]
		r.stop(now, process)
		r.install(now, process, loaded)
	}
}

// install replaces a process's slot map.
func (r *refresher) install(now sim.Time, process uint16, m slotMap) {
	before := r.router.maps[process]
	r.router.maps[process] = m
	r.user.slotMapLoaded(now, process, before)
	if r.router.probes != nil {
		r.probe(now, process)
	}
}

// probe queries the known replicas, and with FromNearest the primaries too, to see which
// ones reply first.
func (r *refresher) probe(now sim.Time, process uint16) {
	roles, round := r.router.maps[process].roles, r.router.nextProbeRound(process)
	probesPrimaries := r.cfg.AnyReadFrom(func(policy ReadFrom) bool { return policy == FromNearest })
	for _, node := range roles.known {
		if probesPrimaries || !roles.isPrimary(node) {
			ref, m := r.newQuery(process, r.command)
			m.Part, m.Hops = probeTag, round
			r.queryAt(now, node, r.router.maps[process].addresses.Of(node), ref)
		}
	}
}

// recallProbes finds the nearest nodes as a process did before the run began, when they were not busy.
func (r *refresher) recallProbes(process uint16) {
	nodes := slices.Clone(r.router.maps[process].known)
	roundTrip := make([]time.Duration, r.router.nodes)
	for _, node := range nodes {
		ref, m := r.newQuery(process, r.command)
		roundTrip[node] = r.net.RequestRoundTrip(m, node)
		r.sched.Free(ref)
	}
	slices.SortStableFunc(nodes, func(a, b sim.ActorID) int { return cmp.Compare(roundTrip[a], roundTrip[b]) })
	round := r.router.nextProbeRound(process)
	for _, node := range nodes {
		r.router.probeAnswered(process, node, round)
	}
}
