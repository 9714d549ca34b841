package measurement

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hotslot/sim/cluster"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// kinds lists for each kind of event the names of its numbers A, B and C ("_" hides one), and its text. Faults are
// in plain words, the rest is as in the log of Redis 7.0 (cluster.c, replication.c, sentinel.c), with the names of
// nodes. See field for what braces stand for.
var kinds = [wire.EventKinds]struct{ numbers, text string }{
	// What is done to the cluster.
	wire.EventKill:           {"", "is killed"},
	wire.EventLose:           {"", "is lost with its host"},
	wire.EventRestart:        {"kept_data", "is restarted, empty"},
	wire.EventPause:          {"", "is paused"},
	wire.EventResume:         {"", "is resumed"},
	wire.EventBlock:          {"length_ns", "is blocked for {A ns}"},
	wire.EventDisk:           {"longer_ns", "its disk takes {A ns} longer for each fsync"},
	wire.EventFork:           {"length_ns", "forks, and is blocked for {A ns}"},
	wire.EventPartition:      {"", "the partition {event} begins"},
	wire.EventHeal:           {"", "{event} is over"},
	wire.EventLinkChange:     {"", "the bad link {event} begins"},
	wire.EventReplicationCut: {"", "its replication link to {about} is cut"},

	// Failure detection and roles.
	wire.EventMeet:            {"", "meets {about}"},
	wire.EventPFAIL:           {"", "*** NODE {about} possibly failing"},
	wire.EventPFAILCleared:    {"", "{about} answers again"},
	wire.EventFAIL:            {"reports", "Marking node {about} as failing (quorum reached)."},
	wire.EventFAILCleared:     {"", "Clear FAIL state for node {about}: replica is reachable again."},
	wire.EventStateFail:       {"", "Cluster state changed: fail{because}"},
	wire.EventStateOK:         {"", "Cluster state changed: ok"},
	wire.EventEpochCollision:  {"epoch", "WARNING: configEpoch collision with node {about}. configEpoch set to {A}"},
	wire.EventReplicaMigrated: {"", "Migrating to orphaned master {about}"},
	wire.EventBecamePrimary:   {"config_epoch", "configEpoch set to {A}; serves the slots{of}"},
	wire.EventBecameReplica:   {"", "Reconfiguring myself as a replica of {about}"},

	// Elections and manual failovers.
	wire.EventElectionScheduled: {"delay_ms rank offset", "Start of election delayed for {A} milliseconds (rank #{B}, offset {C})."},
	wire.EventElectionDelayed:   {"added_ms rank", "Replica rank updated to #{B}, added {A} milliseconds of delay."},
	wire.EventElectionStarted:   {"epoch", "Starting a failover election for epoch {A}."},
	wire.EventElectionExpired:   {"epoch", "Currently unable to failover: Failover attempt expired."},
	wire.EventElectionWon:       {"epoch", "Failover election won: I'm the new master."},
	wire.EventNoElection:        {"age_ms", "Currently unable to failover: {reason}"},
	wire.EventVoteGranted:       {"epoch", "Failover auth granted to {about} for epoch {A}"},
	wire.EventVoteRefused:       {"epoch claimed_epoch slot_epoch", "Failover auth denied to {about}: {reason}"},
	wire.EventManualFailover:    {"mode", "Manual failover user request accepted."},
	wire.EventManualFailoverEnd: {"", "Manual failover over: {reason}"},
	wire.EventWritesPaused:      {"until_ns", "pauses {paused} for a failover"},
	wire.EventWritesResumed:     {"", "resumes {paused}"},

	// Replication, persistence and scripts.
	wire.EventReplicationLost: {"", "Connection with master lost.{because}"},
	wire.EventPartialResync:   {"bytes", "Successful partial resynchronization with master {about}, {A} bytes."},
	wire.EventFullResync:      {"bytes", "Full resync from master {about}, {A} bytes{because}"},
	wire.EventSynced:          {"offset", "MASTER <-> REPLICA sync: Finished with success"},
	wire.EventWriteLost:       {"writes keys", "lost: {A acknowledged write} to {B key}"},
	wire.EventLoaded:          {"bytes", "DB loaded from disk: {A} bytes"},
	wire.EventSaving:          {"bytes rewrites_aof", "Background saving started"},
	wire.EventSaved:           {"copied_bytes rewrites_aof", "Background saving terminated with success"},
	wire.EventBusy:            {"after_ns", "Slow script detected: still in execution after {A ms} milliseconds."},
	wire.EventNotBusy:         {"", "the script is over"},

	// Slot migration. Steps describe single slots together: see slotsText and ownersText.
	wire.EventSlotOwner:        {"first last config_epoch", ""},
	wire.EventSlotMigrating:    {"first last", ""},
	wire.EventSlotImporting:    {"first last", ""},
	wire.EventSlotStable:       {"first last", ""},
	wire.EventKeysMoved:        {"keys bytes slot", ""},
	wire.EventKeysDropped:      {"keys", "drops {A key} of slots that it does not own any more"},
	wire.EventMigrationStarted: {"slots", "{event} begins to move {A slot}"},
	wire.EventMigrationDone:    {"slots keys", "{event} is done: {A slot} with {B key}"},
	wire.EventMigrationFailed:  {"slots keys", "{event} has failed after {A slot}: {failure}"},
	wire.EventAtomicStarted:    {"slots task", "begins to export {A slot} to {about}"},
	wire.EventAtomicSnapshot:   {"bytes task", "forks a child that writes a snapshot of the slots: {A} bytes"},
	wire.EventAtomicStreaming:  {"waiting task", "the snapshot has been sent; {A} bytes of writes wait"},
	wire.EventAtomicPaused:     {"_ task", "pauses writes"},
	wire.EventAtomicDone:       {"keys task paused_ns", "the slots have changed owner, with {A key}; writes waited for {C ns}"},
	wire.EventAtomicFailed:     {"_ task", "the export to {about} has failed{because}"},

	// Sentinels. Their log calls other kinds by name, after a plus.
	wire.EventSUp:             {"", "-sdown {about}"},
	wire.EventODown:           {"sentinels quorum", "+odown {about} #quorum {A}/{B}"},
	wire.EventOUp:             {"", "-odown {about}"},
	wire.EventTiltOver:        {"", "-tilt {about}"},
	wire.EventNewEpoch:        {"epoch", "+new-epoch {A}"},
	wire.EventVoteForLeader:   {"epoch", "+vote-for-leader {about} {A}"},
	wire.EventElectedLeader:   {"epoch", ""},
	wire.EventPromotedReplica: {"config_epoch", ""},
	wire.EventSwitchPrimary:   {"_ config_epoch", "+switch-master {A node} {about}"},
	wire.EventFailoverAborted: {"", "-failover-abort-{reason} {about}"},
}

// reasonTexts are the words of the log for why there is no election (clusterLogCantFailover), or no vote
// (clusterSendFailoverAuthIfNeeded).
var reasonTexts = [wire.Reasons]string{
	wire.DataAge:      "Disconnected from master for longer than allowed.",
	wire.NoFailover:   "cluster-replica-no-failover is set",
	wire.OldEpoch:     "reqEpoch ({A}) is less than curEpoch",
	wire.AlreadyVoted: "already voted for epoch {A}",
	wire.NotReplica:   "it is a master node",
	wire.PrimaryUp:    "its master is up",
	wire.VotedShard:   "can't vote about this master before twice the node timeout",
	wire.StaleSlots:   "a slot's epoch ({C}) is larger than reqEpoch ({B})",
}

// text describes an event.
func (tl *timeline) text(e wire.Event) string {
	switch {
	case e.Kind == wire.EventRefused:
		return "refuses a command: " + refusalOf(e, nodeName(tl.cl, e.About))
	case e.Kind == wire.EventBlock && e.B != wire.BlockedByScenario:
		return fmt.Sprintf("is blocked for %s by %s", length(time.Duration(e.A)), blockedBy(tl.cl, e.B, wire.Key(e.C)))
	}
	return strings.TrimSpace(tl.expand(tl.template(e), e))
}

// template returns the text of an event's kind, or that of a special case.
func (tl *timeline) template(e wire.Event) string {
	for _, special := range []struct {
		kind wire.EventKind
		is   bool
		text string
	}{
		{wire.EventKill, e.A == 1, "is shut down"},
		{wire.EventRestart, e.A == 1, "is restarted with its data"},
		{wire.EventRestart, e.B == 1, "is started for the first time"},
		{wire.EventDisk, e.A == 0, "its disk is as fast as before"},
		{wire.EventFAIL, e.A == 0, "FAIL message received about {about}"},
		{wire.EventFAILCleared, e.Reason == wire.NobodyTook,
			"Clear FAIL state for node {about}: is reachable again and nobody is serving its slots after some time."},
		{wire.EventBecamePrimary, isSlotless(tl.cl), "MASTER MODE enabled, in the place of {about}"},
		{wire.EventBecameReplica, isSlotless(tl.cl), "REPLICAOF {about} enabled"},
		{wire.EventManualFailover, e.A == int64(gossip.FailoverForce), "Forced failover user request accepted."},
		{wire.EventManualFailover, e.A == int64(gossip.FailoverTakeover), "Taking over the master user request accepted."},
		{wire.EventManualFailoverEnd, e.Reason == wire.TimedOut, "Manual failover timed out."},
		{wire.EventReplicationLost, e.A == 1, "MASTER <-> REPLICA sync: connection lost{because}"},
		{wire.EventSaving, e.B == 1, "Background append only file rewriting started"},
		{wire.EventSaved, e.B == 1, "Background AOF rewrite terminated with success"},
		{wire.EventMigrationStarted, e.A == 0, "{event} begins"}, // it fixes open slots
		{wire.EventMigrationDone, e.A == 0, "{event} is done: there was nothing to do"},
	} {
		if special.kind == e.Kind && special.is {
			return special.text
		}
	}
	if e.Kind >= wire.EventSDown {
		return cmp.Or(kinds[e.Kind].text, "+"+e.Kind.String()+" {about}")
	}
	return cmp.Or(kinds[e.Kind].text, e.Kind.String()+"{of}{because}")
}

// expand replaces the names in braces by the fields of an event.
func (tl *timeline) expand(template string, e wire.Event) string {
	before, rest, found := strings.Cut(template, "{")
	if !found {
		return template
	}
	name, after, _ := strings.Cut(rest, "}")
	return before + tl.placeholder(name, e) + tl.expand(after, e)
}

// placeholder formats a field of an event. A number may be followed by its unit, or by what it counts.
func (tl *timeline) placeholder(name string, e wire.Event) string {
	switch name {
	case "about":
		return nodeName(tl.cl, e.About)
	case "of":
		return strings.TrimSuffix(" of "+nodeName(tl.cl, e.About), " of ")
	case "event":
		return tl.scenarioEvent(e)
	case "failure":
		return tl.migrationFailureFor(tl.scenarioEvent(e))
	case "reason":
		return tl.expand(cmp.Or(reasonTexts[e.Reason], e.Reason.String()), e)
	case "because":
		return because(e.Reason)
	case "paused":
		if tl.cl.Rules.PausesReads {
			return "reads and writes"
		}
		return "writes"
	}
	n := [...]int64{e.A, e.B, e.C}[name[0]-'A']
	switch unit := strings.TrimSpace(name[1:]); unit {
	case "":
		return fmt.Sprint(n)
	case "ns":
		return time.Duration(n).String()
	case "ms":
		return fmt.Sprint(time.Duration(n).Milliseconds())
	case "node":
		return nodeName(tl.cl, slots.Owner(n))
	default:
		return english.Plural(int(n), unit, "")
	}
}

func because(r wire.Reason) string {
	if r == wire.NoReason {
		return ""
	}
	return fmt.Sprintf(" (%s)", r)
}

// blockedBy names what blocked a node, given the number B of an EventBlock, and the key if it was a command.
func blockedBy(cl *cluster.Cluster, by int64, key wire.Key) string {
	c, is := wire.BlockedBy(by)
	switch {
	case by == wire.BlockedByScenario:
		return "an event of the scenario"
	case by == wire.BlockedByFork:
		return byForking
	case by == wire.BlockedByFsync:
		return "fsync of its append-only file"
	case !is:
		return "one cycle of its event loop"
	case c.Keyed():
		return fmt.Sprintf("%s of %s", c, cl.Config.Keys.Name(key))
	}
	return c.String()
}

// refusalOf returns the error reply to a command of an operator.
func refusalOf(e wire.Event, about string) string {
	return wire.Refusal(e.A).Text(slots.Slot(e.B), about)
}
