package livecluster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/text"
	"hotslot/reports/page/figure"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// The kinds of notes that a task can wait for.
const (
	killed       = "kill"               // the reader kills a node
	suspected    = "pfail"              // a connected primary flags a node PFAIL
	failed       = "fail"               // a majority agrees
	promoted     = "promotion"          // a replica wins its election
	demoted      = "demotion"           // a primary becomes a replica
	recovered    = "recovery"           // the client gets its first reply from a promoted replica
	spared       = "no-failover"        // a primary is reconnected before it is flagged FAIL
	restarted    = "quick-restart"      // a killed primary is back before it has been replaced
	emptied      = "empty-replica"      // a replica has lost its keys by copying a primary that has none
	noElection   = "no-election"        // a replica may not replace its primary
	noMajority   = "no-majority"        // a connected primary sees no majority
	unreplicated = "unreplicated-write" // a primary acknowledges the reader's write while no replica can receive it
	writeLost    = "lost-write"
	rejected     = "CLUSTERDOWN" // one of the reader's commands fails with this error
	allMoved     = "all-keys-moved"
	keysMoved    = "keys-moved" // but not all of them
	asked        = "ASK"        // this and the next two are replies to the reader
	moved        = "MOVED"
	tryAgain     = "TRYAGAIN"
	answered     = "reply"             // the reader gets an answer without a redirect
	whileCopied  = "reply-during-copy" // likewise, from the source of an atomic migration
	leftOpen     = "left-open"         // the tool fails in the middle of a slot
	repaired     = "repair"            // --cluster fix closes it
	handedOver   = "handover"          // the target owns the slot
)

// milestones lists those kinds.
var milestones = []string{killed, suspected, failed, promoted, demoted, recovered, spared, restarted, emptied,
	noElection, noMajority, unreplicated, writeLost, rejected, keysMoved, allMoved, asked, moved, tryAgain, answered,
	whileCopied, leftOpen, repaired, handedOver}

// reasons explains why a replica starts no election, or a primary refuses its vote.
var reasons = map[wire.Reason]string{
	wire.DataTooOld:    "It has not been in sync with its primary for too long, or not since it restarted.",
	wire.NoFailover:    "It has cluster-replica-no-failover set.",
	wire.JustStarted:   "It has only just started.",
	wire.OldEpoch:      "It already knows of a later epoch.",
	wire.AlreadyVoted:  "It has already voted in this epoch.",
	wire.NotReplica:    "It does not know the candidate as a replica.",
	wire.PrimaryUp:     "It has not flagged the candidate's primary FAIL.",
	wire.VotedForShard: "It has recently voted to replace the same primary.",
	wire.StaleSlots:    "It knows of a newer owner of the slots.",
}

// A story holds the notes of a run so far, and what later notes need to know about the past.
type story struct {
	notes        []figure.Note
	outages      []*outage     // by node; nil unless the reader has taken a primary away
	failedAt     []sim.Time    // by node: when it was last flagged FAIL
	scheduledAt  []sim.Time    // by node: when it last scheduled an election
	hadKeys      []bool        // by node: whether it had any when it last asked for a full copy
	slotMap      []slots.Owner // the client's, as last noted; indexed like run.watched
	keysOnTarget int           // of the moving slot, as last noted
	losses       int           // entries of the checker's list that have been noted
}

// An outage holds the stages of one primary's absence. A time is 0 until its stage is reached.
type outage struct {
	began, suspected, failed, promoted sim.Time
	successor                          slots.Owner // from the promotion until the client has reached it, or slots.None
	hasRestarted                       bool        // the primary has been killed, and has started again
	isOver                             bool        // the primary is back, in whatever role
}

func (r *run) beginStory() {
	r.story = story{notes: []figure.Note{}, outages: make([]*outage, len(r.names)),
		failedAt: make([]sim.Time, len(r.names)), scheduledAt: make([]sim.Time, len(r.names)),
		hadKeys: make([]bool, len(r.names))}
	for _, entry := range r.watched {
		r.slotMap = append(r.slotMap, r.Client.OwnerOf(0, entry.First))
	}
}

// note adds a note about the present moment. Arguments of type slots.Owner become names.
func (r *run) note(kind, format string, args ...any) { r.noteAt(r.Sched.Now(), kind, format, args...) }

func (r *run) noteAt(at sim.Time, kind, format string, args ...any) {
	for i, arg := range args {
		if node, ok := arg.(slots.Owner); ok {
			args[i] = r.name(node)
		}
	}
	r.notes = append(r.notes,
		figure.Note{At: time.Duration(at), Kind: kind, Text: strings.TrimSpace(fmt.Sprintf(format, args...))})
}

// seconds formats a duration with one decimal.
func seconds(d time.Duration) string { return fmt.Sprintf("%.1f\u00a0s", d.Seconds()) }

// narrate adds the notes for the latest wake-up.
func (r *run) narrate() {
	for _, e := range r.events {
		r.narrateFault(e)
		r.narrateDetection(e)
		r.narrateElection(e)
		r.narrateMigration(e)
	}
	r.events = r.events[:0]
	r.narrateReturns()
	for ; r.losses < len(r.History.Losses); r.losses++ {
		if loss := r.History.Losses[r.losses]; loss.Writes > 0 {
			r.note(writeLost, "%v discards its data, and the cluster loses %v.",
				slots.Owner(loss.Node), text.Plural(loss.Writes, "acknowledged write"))
		}
	}
	for i, entry := range r.watched {
		if owner := r.Client.OwnerOf(0, entry.First); owner != r.slotMap[i] {
			r.slotMap[i] = owner
			if owner != slots.None && r.hasClient() {
				r.note("", "The client updates its slot map: %v → %v.", describeRange(entry), owner)
			}
		}
	}
	if r.move != nil && r.Sched.Now() <= r.busyUntil {
		r.narrateKeys()
	}
}

func (r *run) narrateFault(e wire.Event) {
	node := e.Node
	if e.Kind == wire.EventPartition || e.Kind == wire.EventHeal {
		node = slots.Owner(r.Faults.Targets[e.A][0])
		r.isolated[node] = e.Kind == wire.EventPartition
	}
	var wasConnected bool
	switch e.Kind {
	case wire.EventKill:
		wasConnected = !r.isolated[node]
		r.note(killed, "%v is killed.", node)
	case wire.EventPartition:
		wasConnected = r.Nodes[node].Up()
		r.note("", "%v is cut off from the other nodes, but not from clients.", node)
	case wire.EventRestart:
		if e.A == 1 {
			r.note("", "%v restarts, and loads its data from disk. Its timers start over.", node)
		} else {
			r.note("", "%v restarts without its data, which was only in memory. Its timers start over.", node)
		}
		if o := r.outages[node]; o != nil && !o.isOver {
			o.hasRestarted = true
		}
	case wire.EventHeal:
		r.note("", "%v is reconnected.", node)
	}
	if !wasConnected || !r.isOwner(node) {
		return
	}
	if last := r.outages[node]; last == nil || last.successor == slots.None {
		r.outages[node] = &outage{began: e.At, successor: slots.None}
	}
}

// narrateReturns notes each primary that is back without having been replaced.
func (r *run) narrateReturns() {
	for id, o := range r.outages {
		node := slots.Owner(id)
		if o == nil || o.isOver || !r.isConnected(node) {
			continue
		}
		doubters := r.nodesWhere(func(other slots.Owner) bool {
			view := r.Nodes[other].GossipState()
			_, isSilent := view.SilentSince(node)
			return r.isConnected(other) && (isSilent || view.Flags(node)&(gossip.PFAIL|gossip.FAIL) != 0)
		})
		o.isOver = !r.isOwner(node) || doubters == nil && r.Nodes[node].Serving()
		if !o.isOver || !r.isOwner(node) || o.promoted != 0 {
			continue
		}
		kind := ""
		switch {
		case o.hasRestarted:
			kind = restarted
		case o.failed == 0 && r.countOwners() == numShards: // Only its timely return has prevented a failover.
			kind = spared
		}
		r.note(kind, "%v answers again, and stays primary.", node)
	}
}

// countOwners returns the number of connected nodes that consider themselves primaries with slots.
func (r *run) countOwners() int {
	return len(r.nodesWhere(func(node slots.Owner) bool { return r.isConnected(node) && r.isOwner(node) }))
}

// flagging returns the connected primaries that have set one of the given flags on a node.
func (r *run) flagging(suspect slots.Owner, flags gossip.NodeFlags) []slots.Owner {
	return r.nodesWhere(func(node slots.Owner) bool {
		return r.isConnected(node) && r.isOwner(node) && r.Nodes[node].GossipState().Flags(suspect)&flags != 0
	})
}

func (r *run) narrateDetection(e wire.Event) {
	switch e.Kind {
	case wire.EventPFAIL:
		r.narrateSuspicion(e.Node, e.About)
	case wire.EventFAIL:
		if e.A == 0 || e.At.Sub(r.failedAt[e.About]) < reactionTime { // Several nodes can conclude it at once.
			return
		}
		r.failedAt[e.About] = e.At
		r.labelCause(e.Node, "pfail", r.name(e.About)+": PFAIL")
		r.note(failed, "Heartbeats tell %v that %d of the %d primaries suspect %v, so PFAIL becomes FAIL.",
			e.Node, e.A, numShards, e.About)
		replicas := r.nodesWhere(func(node slots.Owner) bool {
			return node != e.About && r.isConnected(node) && r.Nodes[node].PrimaryOf() == e.About
		})
		if replicas == nil && r.hasReplicas() && r.Nodes[e.Node].GossipState().Slots(e.About) > 0 {
			r.note("", "%v has no working replica, so nobody can take over.", e.About)
		}
		if o := r.outages[e.About]; o != nil && o.failed == 0 {
			o.failed = e.At
		}
	case wire.EventStateFail:
		switch {
		case !r.isOwner(e.Node) || !r.hasClient() || r.isRepairing:
		case e.Reason == wire.Minority:
			r.note("", "%v cannot reach a majority, so it rejects commands with CLUSTERDOWN.", e.Node)
		default:
			r.note("", "%v rejects all commands with CLUSTERDOWN while some slots have no working owner.", e.Node)
		}
	}
}

// narrateSuspicion notes that a node has flagged another PFAIL, if that matters.
func (r *run) narrateSuspicion(node, suspect slots.Owner) {
	view := r.Nodes[node].GossipState()
	switch reports := len(r.flagging(suspect, gossip.PFAIL|gossip.FAIL)); {
	case !r.isConnected(node): // It suspects everybody.
		return
	case r.isConnected(suspect) && !r.isOwner(suspect): // It has just been reconnected, and its timers are stale.
		return
	case !r.isOwner(node):
		if view.PrimaryOf(node) == suspect {
			r.note("", "%v flags %v PFAIL, but only primaries count toward a majority.", node, suspect)
		}
		return
	case reports == 1:
		r.note(suspected, "%v has waited %v for %v, and flags it PFAIL. FAIL takes %d primaries.",
			node, seconds(r.NodeTimeout), suspect, view.Quorum())
	default:
		r.note(suspected, "%v flags %v PFAIL too. Its next heartbeats will say so.", node, suspect)
	}
	if o := r.outages[suspect]; o != nil && o.suspected == 0 {
		o.suspected = r.Sched.Now()
	}
	reachable := r.nodesWhere(func(other slots.Owner) bool {
		return view.Slots(other) > 0 && view.Flags(other)&(gossip.PFAIL|gossip.FAIL) == 0
	})
	if view.Slots(suspect) > 0 && max(len(reachable), r.countOwners()) < view.Quorum() {
		r.note(noMajority, "%v is the only primary left. Alone, it can neither declare FAIL nor elect a replica.", node)
	}
}

func (r *run) narrateElection(e wire.Event) {
	switch e.Kind {
	case wire.EventNoElection:
		r.note(noElection, "%v may not start an election. %v", e.Node, reasons[e.Reason])
	case wire.EventElectionScheduled:
		r.scheduledAt[e.Node] = e.At
		if e.A > 0 {
			r.note("", "%v waits %v before its election, so that FAIL can reach every voter.",
				e.Node, seconds(time.Duration(e.A)*time.Millisecond))
		}
	case wire.EventElectionStarted:
		r.note("", "%v asks the primaries for their votes in epoch %d.", e.Node, e.A)
	case wire.EventVoteGranted:
		r.note("", "%v votes for %v.", e.Node, e.About)
	case wire.EventVoteRefused:
		switch {
		case !r.isOwner(e.Node):
		case r.Nodes[e.About].PrimaryOf() == e.Node:
			r.note("", "%v is back, and refuses to vote for its own replacement.", e.Node)
		default:
			r.note("", "%v refuses to vote for %v. %v", e.Node, e.About, reasons[e.Reason])
		}
	case wire.EventElectionExpired:
		r.note("", "%v did not get a majority in epoch %d. It will try again in a new epoch.", e.Node, e.A)
	case wire.EventElectionWon:
		r.note(promoted, "%v wins with %v, and takes over the slots of %v with epoch %d.",
			e.Node, text.Plural(e.B, "vote"), e.About, e.A)
		if o := r.outages[e.About]; o != nil {
			o.promoted, o.successor = e.At, e.Node
		}
	case wire.EventSlotOwner:
		if e.About != e.Node && e.About != slots.None {
			r.labelCause(e.Node, "election", fmt.Sprintf("%v: epoch %d", r.name(e.About), e.C))
		}
	case wire.EventFullResync:
		r.hadKeys[e.Node] = r.hasKeysOf(e.Node, e.About)
		if len(r.commands) > 0 {
			r.note("", "%v cannot continue from its own data, and asks %v for a full copy.", e.Node, e.About)
		}
	case wire.EventSynced:
		if r.hadKeys[e.Node] && !r.hasKeysOf(e.Node, e.About) {
			r.note(emptied, "%v has replaced its data with a copy of %v's. Now neither has any keys.", e.Node, e.About)
		}
	case wire.EventBecameReplica:
		r.note(demoted, "%v learns that %v has a higher epoch, and becomes its replica.", e.Node, e.About)
	}
}

// hasKeysOf reports whether a replica has any keys in the slots of its primary.
func (r *run) hasKeysOf(replica, primary slots.Owner) bool {
	n := r.Nodes[replica]
	return n.DB().CountOwned(n.GossipState().Table(), primary) > 0
}

// narrateRecovery notes the length of an outage when the client gets its first reply from the promoted replica.
// Without steady traffic, that would measure only how long the reader has waited to send a command.
func (r *run) narrateRecovery(at sim.Time, node slots.Owner) {
	for id, o := range r.outages {
		if o != nil && o.successor == node && r.hasSteadyTraffic() {
			total, parts := r.describeWaits(o, at)
			primary := slots.Owner(id)
			r.noteAt(at, recovered, "The client reaches %v, %v after %v went away.", node, seconds(total), primary)
			r.notes[len(r.notes)-1].Parts = parts
			o.successor = slots.None
		}
	}
}

// describeWaits returns the time from the start of an outage to the given end, and the waits that it consists of.
// There are none if timers were still running from an earlier fault.
func (r *run) describeWaits(o *outage, end sim.Time) (total time.Duration, parts []figure.Part) {
	// Truncate each time as the page's clock does, so that the waits add up to the times shown.
	shown := func(at sim.Time) time.Duration { return time.Duration(at).Truncate(100 * time.Millisecond) }
	total = shown(end) - shown(o.began)
	moments := []sim.Time{o.began, o.suspected.Add(-r.NodeTimeout), o.suspected, o.failed, o.promoted, end}
	if !slices.IsSorted(moments) {
		return total, nil
	}
	for i, what := range []string{"to next ping", "node timeout", "to FAIL", "election", "client reload"} {
		length := shown(moments[i+1]) - shown(moments[i])
		parts = append(parts, figure.Part{Text: seconds(length) + " " + what, Length: length})
	}
	return total, parts
}

func (r *run) narrateMigration(e wire.Event) {
	if r.isRepairing && e.Kind == wire.EventMigrationStarted {
		r.note("", "The tool starts a repair. It chooses one owner, and moves any other keys there.")
	}
	if r.isRepairing && e.Kind != wire.EventMigrationDone && e.Kind != wire.EventMigrationFailed {
		return // The intermediate states of a repair last too briefly to matter.
	}
	if e.Node != slots.None && !r.Nodes[e.Node].GossipState().IsPrimary() {
		return // In some versions, replicas repeat what their primaries do.
	}
	switch e.Kind {
	case wire.EventMigrationDone:
		if r.isRepairing {
			r.note(repaired, "The tool has closed the slot, and given it to %v.", r.OwnerOf(r.movingSlot()))
		}
		r.isRepairing = false
	case wire.EventSlotImporting:
		r.note("", "SETSLOT IMPORTING: %v is ready to import slot %d from %v.", e.Node, e.A, e.About)
	case wire.EventSlotMigrating:
		r.note("", "SETSLOT MIGRATING: %v will send slot %d to %v, but still owns it.", e.Node, e.A, e.About)
	case wire.EventSlotOwner:
		if r.move != nil && e.Node == r.target && e.About == r.target && e.A == int64(r.movingSlot()) && e.A == e.B {
			command := "SETSLOT NODE: "
			if r.move.Tool.Atomic {
				command = ""
			}
			r.note(handedOver, "%v%v owns slot %d from now on.", command, e.Node, e.A)
		}
	case wire.EventAtomicSnapshot:
		r.note("", "%v starts to copy the slot to %v. It keeps all keys, and serves them as usual.", e.Node, e.About)
	case wire.EventAtomicPaused:
		r.note("", "%v has the copy. %v pauses writes for the handover.", e.About, e.Node)
	case wire.EventAtomicDone:
		pause := text.Seconds(time.Duration(e.C).Seconds())
		r.note("", "%v deletes its keys. Writes were paused for %v.", e.Node, pause)
	case wire.EventAtomicFailed:
		r.note("", "The copy fails, and %v keeps the slot with all its keys.", e.Node)
	case wire.EventMigrationFailed:
		switch {
		case r.OpenSlots() == 0:
			r.note("", "The tool stops with an error.")
		case r.keysOnTarget == 0:
			r.note("", "The tool stops with an error before any key has moved, and leaves the slot open.")
		default:
			r.note(leftOpen, "The tool stops with an error, and leaves the slot open.")
		}
		r.isRepairing = false
	}
}

// narrateKeys notes that keys have left the source for the target.
func (r *run) narrateKeys() {
	count := r.Nodes[r.target].DB().CountKeysInSlot(r.movingSlot())
	if count > r.keysOnTarget && !r.move.Tool.Atomic {
		// The keys of a batch arrive one by one.
		r.notes = slices.DeleteFunc(r.notes, func(n figure.Note) bool {
			return n.Kind == keysMoved && r.Sched.Now().Sub(sim.Time(n.At)) < time.Millisecond
		})
		if total := len(r.Index.KeysIn(r.movingSlot())); count < total {
			r.note(keysMoved, "MIGRATE: %v now has %d of the slot's %d keys.", r.target, count, total)
		} else {
			r.note(allMoved, "MIGRATE: %v now has all keys of the slot.", r.target)
		}
	}
	r.keysOnTarget = count
}

// narrateReply notes a reply to one of the reader's commands, unless it is an error.
func (r *run) narrateReply(at sim.Time, m *wire.Message) {
	node, command := slots.Owner(m.From), r.reader.sent[m.ID.Number()].text
	switch {
	case m.Status == wire.Ask:
		r.noteAt(at, asked, "%v replies ASK: it owns the slot, but not this key. The client tries %v, just this once.",
			node, m.To)
	case m.Status == wire.Moved:
		r.noteAt(at, moved, "%v replies MOVED: slot %d belongs to %v.", node, m.Slot, m.To)
	case m.Status == wire.TryAgain:
		r.noteAt(at, tryAgain, "%v replies TRYAGAIN to %v, because it has only some of these keys.", node, command)
	case m.Status != wire.OK:
	case m.Command.Writes() && !r.reachesReplica(node):
		r.noteAt(at, unreplicated, "%v acknowledges %v, although no replica can receive it.", node, command)
	case m.Flags&wire.FlagNil != 0 && !m.Command.Writes():
		r.noteAt(at, "", "%v replies nil to %v, because it does not have the data.", node, command)
	case m.Hops > 0:
		r.noteAt(at, "", "%v answers %v, on the second try.", node, command)
	case r.Nodes[node].IsExporting():
		r.noteAt(at, whileCopied, "%v answers %v in the middle of the migration.", node, command)
	default:
		r.noteAt(at, answered, "%v answers %v.", node, command)
	}
}

// reachesReplica reports whether a primary has a working link to a replica.
func (r *run) reachesReplica(primary slots.Owner) bool {
	return r.nodesWhere(func(node slots.Owner) bool {
		return node != primary && r.Nodes[node].PrimaryOf() == primary && r.isInSync(node)
	}) != nil
}

// narrateFailure notes that one of the reader's commands has failed.
func (r *run) narrateFailure(f *client.Failure) {
	switch command := r.reader.sent[f.ID.Number()].text; f.Status {
	case wire.TryAgain: // The reply has a note.
	case wire.ClusterDown:
		r.noteAt(f.At, rejected, "%v fails with CLUSTERDOWN.", command)
	case wire.ConnectionError:
		r.noteAt(f.At, "", "%v fails, because the client cannot connect.", command)
	default:
		r.noteAt(f.At, "", "%v fails with %v.", command, f.Status)
	}
}
