package collect

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hotslot/reports/text"
	"hotslot/sim/cluster"
	"hotslot/sim/gossip"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// eventFormats gives, for each event kind, the names of the arguments A, B and C ("_"
// skips one) and a text template. Protocol events use the log messages of Redis 7.0
// (cluster.c, replication.c, sentinel.c), with node names instead of IDs. See
// timeline.placeholder for the template syntax.
var eventFormats = [wire.NumEventKinds]struct{ numbers, text string }{
	// Injected faults.
	wire.EventKill:           {"", "is killed"},
	wire.EventHostCrash:      {"", "goes down with its host"},
	wire.EventRestart:        {"kept_data", "is restarted without its data"},
	wire.EventPause:          {"", "is paused"},
	wire.EventResume:         {"", "is resumed"},
	wire.EventBlock:          {"length_ns", "is blocked for {A ns}"},
	wire.EventDisk:           {"longer_ns", "fsync latency increases by {A ns}"},
	wire.EventFlush:          {"keys lazy", "deletes {A} keys for FLUSHALL"},
	wire.EventFork:           {"length_ns", "forks and is blocked for {A ns}"},
	wire.EventPartition:      {"", "partition {event} starts"},
	wire.EventHeal:           {"", "{event} ends"},
	wire.EventLinkChange:     {"", "link degradation {event} starts"},
	wire.EventReplicationCut: {"", "its replication link to {about} is cut"},

	// Failure detection and roles.
	wire.EventMeet:            {"", "meets {about}"},
	wire.EventPFAIL:           {"", "*** NODE {about} possibly failing"},
	wire.EventPFAILCleared:    {"", "{about} is reachable again"},
	wire.EventFAIL:            {"reports", "Marking node {about} as failing (quorum reached)."},
	wire.EventFAILCleared:     {"", "Clear FAIL state for node {about}: replica is reachable again."},
	wire.EventStateFail:       {"", "Cluster state changed: fail{because}"},
	wire.EventStateOK:         {"", "Cluster state changed: ok"},
	wire.EventEpochCollision:  {"epoch", "WARNING: configEpoch collision with node {about}. configEpoch set to {A}"},
	wire.EventReplicaMigrated: {"", "Migrating to orphaned master {about}"},
	wire.EventBecamePrimary:   {"config_epoch", "configEpoch set to {A}; serves the slots{of}"},
	wire.EventBecameReplica:   {"", "Reconfiguring myself as a replica of {about}"},

	// Elections and manual failovers.
	wire.EventElectionScheduled: {"delay_ms rank offset",
		"Start of election delayed for {A} milliseconds (rank #{B}, offset {C})."},
	wire.EventElectionDelayed:   {"added_ms rank", "Replica rank updated to #{B}, added {A} milliseconds of delay."},
	wire.EventElectionStarted:   {"epoch", "Starting a failover election for epoch {A}."},
	wire.EventElectionExpired:   {"epoch", "Currently unable to failover: Failover attempt expired."},
	wire.EventElectionWon:       {"epoch", "Failover election won: I'm the new master."},
	wire.EventNoElection:        {"age_ms", "Currently unable to failover: {reason}"},
	wire.EventVoteGranted:       {"epoch", "Failover auth granted to {about} for epoch {A}"},
	wire.EventVoteRefused:       {"epoch claimed_epoch slot_epoch", "Failover auth denied to {about}: {reason}"},
	wire.EventManualFailover:    {"mode", "Manual failover user request accepted."},
	wire.EventManualFailoverEnd: {"", "Manual failover ended: {reason}"},
	wire.EventWritesPaused:      {"until_ns", "pauses {paused} for a failover"},
	wire.EventWritesResumed:     {"", "resumes {paused}"},

	// Replication, persistence and scripts.
	wire.EventReplicationLost: {"", "Connection with master lost.{because}"},
	wire.EventPartialResync:   {"bytes", "Successful partial resynchronization with master {about}, {A} bytes."},
	wire.EventFullResync:      {"bytes", "Full resync from master {about}, {A} bytes{because}"},
	wire.EventSynced:          {"offset", "MASTER <-> REPLICA sync: Finished with success"},
	wire.EventWriteLost:       {"writes keys", "loses {A acknowledged write} to {B key}"},
	wire.EventLoaded:          {"bytes", "DB loaded from disk: {A} bytes"},
	wire.EventSaving:          {"bytes rewrites_aof", "Background saving started"},
	wire.EventSaved:           {"copied_bytes rewrites_aof", "Background saving terminated with success"},
	wire.EventBusy:            {"after_ns", "Slow script detected: still in execution after {A ms} milliseconds."},
	wire.EventNotBusy:         {"", "the slow script has finished"},

	// Slot migration. Per-slot events have no template; see slotsText and ownersText.
	wire.EventSlotOwner:        {"first last config_epoch", ""},
	wire.EventSlotMigrating:    {"first last", ""},
	wire.EventSlotImporting:    {"first last", ""},
	wire.EventSlotStable:       {"first last", ""},
	wire.EventKeysMoved:        {"keys bytes slot", ""},
	wire.EventKeysDropped:      {"keys", "deletes {A key} in slots that it no longer owns"},
	wire.EventMigrationStarted: {"slots", "{event} starts migrating {A slot}"},
	wire.EventMigrationDone:    {"slots keys", "{event} finished: migrated {A slot} and {B key}"},
	wire.EventMigrationFailed:  {"slots keys", "{event} failed after {A slot}: {failure}"},
	wire.EventAtomicStarted:    {"slots task", "starts exporting {A slot} to {about}"},
	wire.EventAtomicSnapshot:   {"bytes task", "forks to snapshot the slots ({A} bytes)"},
	wire.EventAtomicStreaming:  {"waiting task", "snapshot sent; {A} bytes of writes are buffered"},
	wire.EventAtomicPaused:     {"_ task", "pauses writes"},
	wire.EventAtomicDone: {"keys task paused_ns",
		"slot ownership transferred with {A key}; writes were paused for {C ns}"},
	wire.EventAtomicFailed: {"_ task", "the export to {about} failed{because}"},

	// Sentinel. Kinds without a template are logged as "+" followed by their name.
	wire.EventSDownCleared:    {"", "-sdown {about}"},
	wire.EventODown:           {"sentinels quorum", "+odown {about} #quorum {A}/{B}"},
	wire.EventODownCleared:    {"", "-odown {about}"},
	wire.EventTiltEnd:         {"", "-tilt {about}"},
	wire.EventNewEpoch:        {"epoch", "+new-epoch {A}"},
	wire.EventVoteForLeader:   {"epoch", "+vote-for-leader {about} {A}"},
	wire.EventElectedLeader:   {"epoch", ""},
	wire.EventPromotedReplica: {"config_epoch", ""},
	wire.EventSwitchPrimary:   {"_ config_epoch", "+switch-master {A node} {about}"},
	wire.EventFailoverAborted: {"", "-failover-abort-{reason} {about}"},
}

// reasonTexts holds the log messages for why a replica cannot start an election
// (clusterLogCantFailover) and why a vote is denied (clusterSendFailoverAuthIfNeeded).
var reasonTexts = [wire.NumReasons]string{
	wire.DataTooOld:    "Disconnected from master for longer than allowed.",
	wire.NoFailover:    "cluster-replica-no-failover is set",
	wire.OldEpoch:      "reqEpoch ({A}) is less than curEpoch",
	wire.AlreadyVoted:  "already voted for epoch {A}",
	wire.NotReplica:    "it is a master node",
	wire.PrimaryUp:     "its master is up",
	wire.VotedForShard: "can't vote about this master before twice the node timeout",
	wire.StaleSlots:    "a slot's epoch ({C}) is larger than reqEpoch ({B})",
}

// text returns the description of e.
func (tl *timeline) text(e wire.Event) string {
	switch {
	case e.Kind == wire.EventRefused:
		return "rejects a command: " + refusalText(e, NodeName(tl.cl, e.About))
	case e.Kind == wire.EventBlock && e.B != wire.BlockedByScenario:
		return fmt.Sprintf("is blocked for %s by %s", text.Micros.Short(micros(time.Duration(e.A))),
			BlockedBy(tl.cl, e.B, wire.Key(e.C)))
	}
	return strings.TrimSpace(tl.expand(tl.template(e), e))
}

// template returns the text template for e, which for some kinds depends on the arguments.
func (tl *timeline) template(e wire.Event) string {
	for _, special := range []struct {
		kind wire.EventKind
		is   bool
		text string
	}{
		{wire.EventKill, e.A == 1, "is shut down"},
		{wire.EventRestart, e.A == 1, "is restarted with its data"},
		{wire.EventRestart, e.B == 1, "is started for the first time"},
		{wire.EventDisk, e.A == 0, "fsync latency returns to normal"},
		{wire.EventFAIL, e.A == 0, "FAIL message received about {about}"},
		{wire.EventFAILCleared, e.Reason == wire.NoTakeover,
			"Clear FAIL state for node {about}: is reachable again and nobody is serving its slots after some time."},
		{wire.EventBecamePrimary, IsSlotless(tl.cl), "MASTER MODE enabled, replacing {about}"},
		{wire.EventBecameReplica, IsSlotless(tl.cl), "REPLICAOF {about} enabled"},
		{wire.EventManualFailover, e.A == int64(gossip.FailoverForce), "Forced failover user request accepted."},
		{wire.EventManualFailover, e.A == int64(gossip.FailoverTakeover),
			"Taking over the master user request accepted."},
		{wire.EventManualFailoverEnd, e.Reason == wire.FailoverTimedOut, "Manual failover timed out."},
		{wire.EventReplicationLost, e.A == 1, "MASTER <-> REPLICA sync: connection lost{because}"},
		{wire.EventSaving, e.B == 1, "Background append only file rewriting started"},
		{wire.EventSaved, e.B == 1, "Background AOF rewrite terminated with success"},
		{wire.EventMigrationStarted, e.A == 0, "{event} starts"}, // the tool only repairs open slots
		{wire.EventMigrationDone, e.A == 0, "{event} finished: nothing to do"},
	} {
		if special.kind == e.Kind && special.is {
			return special.text
		}
	}
	if e.Kind >= wire.EventSDown {
		return cmp.Or(eventFormats[e.Kind].text, "+"+e.Kind.String()+" {about}")
	}
	return cmp.Or(eventFormats[e.Kind].text, e.Kind.String()+"{of}{because}")
}

// expand replaces each {placeholder} in template with its value for e.
func (tl *timeline) expand(template string, e wire.Event) string {
	before, rest, found := strings.Cut(template, "{")
	if !found {
		return template
	}
	name, after, _ := strings.Cut(rest, "}")
	return before + tl.placeholder(name, e) + tl.expand(after, e)
}

// placeholder returns the value of a template placeholder for e. The arguments A, B and C
// may be followed by a format ("ns", "ms" or "node"), or by a noun to pluralize.
func (tl *timeline) placeholder(name string, e wire.Event) string {
	switch name {
	case "about":
		return NodeName(tl.cl, e.About)
	case "of":
		return strings.TrimSuffix(" of "+NodeName(tl.cl, e.About), " of ")
	case "event":
		return tl.scenarioEvent(e)
	case "failure":
		return tl.migrationFailureFor(tl.scenarioEvent(e))
	case "reason":
		return tl.expand(cmp.Or(reasonTexts[e.Reason], e.Reason.String()), e)
	case "because":
		return reasonSuffix(e.Reason)
	case "paused":
		if tl.cl.Behavior.PausesReads {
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
		return NodeName(tl.cl, slots.Owner(n))
	default:
		return english.Plural(int(n), unit, "")
	}
}

func reasonSuffix(r wire.Reason) string {
	if r == wire.NoReason {
		return ""
	}
	return fmt.Sprintf(" (%s)", r)
}

// BlockedBy describes what blocked a node. by is the B argument of an EventBlock, and key
// is the command's key, if any.
func BlockedBy(cl *cluster.Cluster, by int64, key wire.Key) string {
	c, ok := wire.BlockedBy(by)
	switch {
	case by == wire.BlockedByScenario:
		return "a scenario event"
	case by == wire.BlockedByFork:
		return workNames[serverstats.Forks]
	case by == wire.BlockedByFsync:
		return "fsync of its append-only file"
	case by == wire.BlockedByFlush:
		return "FLUSHALL"
	case !ok:
		return "a long event loop cycle"
	case c.HasKeys():
		return fmt.Sprintf("%s on %s", cl.Config.Costs.CommandName(c), cl.Config.Keys.Name(key))
	}
	return c.String()
}

// refusalText returns the error reply for a rejected administrative command.
func refusalText(e wire.Event, about string) string {
	return wire.Refusal(e.A).Text(slots.Slot(e.B), about)
}
