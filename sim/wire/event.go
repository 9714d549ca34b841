package wire

import (
	"hotslot/sim"
	"hotslot/sim/slots"
)

// An Event is an entry in the timeline of a run: a fault injected by the scenario, or an
// action or change of state at a node.
type Event struct {
	At    sim.Time
	Kind  EventKind
	Node  slots.Owner // the node that acts or observes
	About slots.Owner // the other node involved, or slots.None
	// Reason is the cause, for the kinds that have one.
	Reason Reason
	// A, B and C are arguments whose meaning depends on Kind.
	A, B, C int64
}

// Causes of an EventBlock, stored in field B. See BlockedByCommand for the other values.
const (
	BlockedByScenario = 0  // a stall injected by the scenario
	BlockedByCycle    = 1  // an event loop iteration with many commands
	BlockedByFork     = -1 // a fork for a snapshot
	BlockedByFsync    = -2 // an fsync of the append-only file
	BlockedByFlush    = -3 // freeing the keys for FLUSHALL
	BlockedByResync   = -4 // freeing a replica's old data before it loads a snapshot
)

// BlockedByCommand returns the B value of an EventBlock caused by command c.
func BlockedByCommand(c Command) int64 { return int64(c) + 2 }

// BlockedBy is the inverse of BlockedByCommand. It returns false if b stands for a cause
// other than a command.
func BlockedBy(b int64) (c Command, ok bool) { return Command(b - 2), b >= 2 }

// EventKind is the kind of an Event.
type EventKind uint8

// The kinds of events. Each comment gives the meaning of the Event fields that the kind
// uses. Durations and times are in nanoseconds unless another unit is given.
const (
	// Faults and actions injected by the scenario.
	EventKill      EventKind = iota // the process exits; A: 1 for a clean shutdown
	EventHostCrash                  // the host crashes
	EventRestart                    // the process starts; A: 1 if it kept its data; B: 1 for its first start
	EventPause                      // the process is paused
	EventResume                     // the paused process continues
	// the main thread is blocked; A: duration; B: cause (see BlockedBy); C: key of the command
	EventBlock
	// A: index of the scenario event; B: 1 if it separates nodes and not only clients
	EventPartition
	EventHeal           // A: index of the scenario event
	EventLinkChange     // latency or loss is added; A and B as for EventPartition
	EventReplicationCut // About: the primary
	EventDisk           // A: time added to each fsync from now on, or 0 to restore the disk
	// FLUSHALL; A: keys deleted; B: 1 if a background thread frees them; C: index of the scenario event
	EventFlush
	EventFork // A: how long the fork blocks the main thread

	// Failure detection and cluster state.
	EventPFAIL        // About: the node suspected of having failed
	EventPFAILCleared // About: the node that is responding again
	EventFAIL         // About: the failed node; A: number of failure reports, or 0 if learned from a FAIL message
	EventFAILCleared  // About: the node no longer marked as failed; Reason: why
	EventStateFail    // the node considers the cluster down; Reason: why
	EventStateOK      // the node considers the cluster up again

	// Elections and roles.
	EventElectionScheduled // A: delay in ms; B: rank; C: replication offset
	EventElectionDelayed   // A: ms added; B: new rank
	EventElectionStarted   // A: epoch
	EventElectionExpired   // A: epoch
	EventNoElection        // a replica of a failed primary cannot start an election; Reason: why
	EventVoteGranted       // About: the candidate; A: epoch
	// About: the candidate; A: epoch; Reason; for StaleSlots, B and C: the candidate's and the slot's configEpoch
	EventVoteRefused
	EventElectionWon       // A: epoch; B: votes received
	EventEpochCollision    // About: the other primary; A: the new epoch
	EventBecamePrimary     // About: the primary it replaces, if any; A: configEpoch
	EventBecameReplica     // About: its primary
	EventReplicaMigrated   // About: the orphaned primary that it joins
	EventSlotOwner         // About: the new owner in the node's view; A, B: first and last slot; C: configEpoch
	EventManualFailover    // About: the primary; A: 0 for the default mode, 1 for FORCE, 2 for TAKEOVER
	EventManualFailoverEnd // About: the primary; Reason: the cause
	EventWritesPaused      // A: time at which the pause ends
	EventWritesResumed
	EventMeet    // About: the node named in CLUSTER MEET
	EventRefused // an administrative command is rejected; About: the node it names, if any; A: a Refusal; B: slot

	// Replication and data.
	EventReplicationLost // About: the primary; Reason: the cause; A: 1 during a full resync
	EventPartialResync   // About: the primary; A: bytes
	EventFullResync      // About: the primary; A: bytes of the snapshot
	EventSynced          // a full resync is complete; About: the primary; A: replication offset
	EventWriteLost       // A: acknowledged writes lost; B: keys affected
	EventLoaded          // the dataset has been loaded from disk; A: bytes
	EventSaving          // a background save starts; A: bytes; B: 1 for an AOF rewrite
	EventSaved           // the save is complete; A: bytes copied on write, or -1 if unknown; B: 1 for an AOF rewrite
	EventBusy            // a script exceeds busy-reply-threshold; A: its running time so far
	EventNotBusy         // the script has ended
	EventKeysDropped     // A: keys deleted because the node no longer owns their slots

	// Slot migration.
	EventSlotMigrating // About: the target; A, B: first and last slot
	EventSlotImporting // About: the source; A, B: first and last slot
	EventSlotStable    // A, B: first and last slot whose migration state was cleared
	EventKeysMoved     // About: the target; A: keys; B: bytes; C: slot

	// Atomic slot migration, recorded at the source. The About field holds the target node,
	// and B holds the task number.
	EventAtomicStarted   // A: number of slots
	EventAtomicSnapshot  // the snapshot starts; A: bytes
	EventAtomicStreaming // the snapshot has been sent; A: bytes of buffered writes
	EventAtomicPaused    // writes are paused for the handover
	EventAtomicDone      // the target owns the slots; A: keys; C: how long writes were paused
	EventAtomicFailed    // Reason: why the migration failed; A: 1 if the target will retry

	// Resharding by the operator's tool.
	EventMigrationStarted // A: slots to move; B: index of the scenario event
	EventMigrationDone    // A: slots moved; B: keys moved; C: index of the scenario event
	EventMigrationFailed  // the tool has stopped early; A, B and C as for EventMigrationDone

	// Sentinel events, named after those in Sentinel's log.
	EventSDown            // +sdown; About: the node that the Sentinel considers down
	EventSDownCleared     // -sdown
	EventODown            // +odown: a quorum considers the primary down; A: number of votes; B: the quorum
	EventODownCleared     // -odown
	EventNewEpoch         // A: epoch
	EventTryFailover      // About: the primary; A: 1 if SENTINEL FAILOVER asked for it
	EventVoteForLeader    // About: the Sentinel voted for; A: epoch
	EventElectedLeader    // About: the primary; A: epoch
	EventSelectedReplica  // About: the replica chosen for promotion
	EventPromotedReplica  // About: the replica that now reports itself as a primary; A: configEpoch
	EventReconfSent       // About: the replica that was sent REPLICAOF for the new primary
	EventReconfInProgress // About: the replica that reports it is following the new primary
	EventReconfDone       // About: the replica that is now in sync with the new primary
	EventFailoverEnd      // About: the old primary
	EventFailoverAborted  // About: the primary; Reason: the cause
	EventSwitchPrimary    // About: the new primary; A: the old primary; B: configEpoch
	EventConvertToReplica // About: a node that wrongly reports itself as a primary and is sent REPLICAOF
	EventFixReplicaConfig // About: a replica that follows the wrong primary and is sent REPLICAOF
	EventTilt             // the Sentinel's timer was delayed, so it enters TILT mode and only monitors
	EventTiltEnd          // the Sentinel leaves TILT mode

	// Fingerprints include the numbers of the kinds, so further kinds go here.
	EventAddressUpdated // About: the node for which a different address is now known

	NumEventKinds // the number of kinds
)

// An EventFormat says how the events of one kind appear in a timeline.
type EventFormat struct {
	Name      string // name of the kind in timelines, triggers and thresholds
	Arguments string // names of the arguments A, B and C, separated by spaces; "_" skips one
	// Text is a template for the event's description. {about} stands for the other node, and {A}, {B} and
	// {C} for the arguments. An argument may be followed by a format, as in {A ns}, {A ms} and {A node}, or
	// by a noun to pluralize, as in {A key}. Package collect defines these and the other placeholders.
	Text string
}

// eventFormats holds the format of each kind. Protocol events use the log messages of Redis 7.0
// (cluster.c, replication.c, sentinel.c), with node names instead of IDs.
var eventFormats = [NumEventKinds]EventFormat{
	// Injected faults.
	EventKill:           {"kill", "", "is killed"},
	EventHostCrash:      {"host-crash", "", "goes down with its host"},
	EventRestart:        {"restart", "kept_data", "is restarted without its data"},
	EventPause:          {"pause", "", "is paused"},
	EventResume:         {"resume", "", "is resumed"},
	EventBlock:          {"block", "length_ns", "is blocked for {A ns}"},
	EventDisk:           {"disk", "longer_ns", "fsync latency increases by {A ns}"},
	EventFlush:          {"flush", "keys lazy", "deletes {A} keys for FLUSHALL"},
	EventFork:           {"fork", "length_ns", "forks and is blocked for {A ns}"},
	EventPartition:      {"partition", "", "partition {event} starts"},
	EventHeal:           {"heal", "", "{event} ends"},
	EventLinkChange:     {"link-degraded", "", "link degradation {event} starts"},
	EventReplicationCut: {"replication-cut", "", "its replication link to {about} is cut"},

	// Failure detection and roles.
	EventMeet:           {"meet", "", "meets {about}"},
	EventAddressUpdated: {"address-updated", "", "Address updated for node {about}"},
	EventPFAIL:          {"pfail", "", "*** NODE {about} possibly failing"},
	EventPFAILCleared:   {"pfail-cleared", "", "{about} is reachable again"},
	EventFAIL:           {"fail", "reports", "Marking node {about} as failing (quorum reached)."},
	EventFAILCleared:    {"fail-cleared", "", "Clear FAIL state for node {about}: replica is reachable again."},
	EventStateFail:      {"state-fail", "", "Cluster state changed: fail{because}"},
	EventStateOK:        {"state-ok", "", "Cluster state changed: ok"},
	EventEpochCollision: {"epoch-collision", "epoch",
		"WARNING: configEpoch collision with node {about}. configEpoch set to {A}"},
	EventReplicaMigrated: {"replica-migrated", "", "Migrating to orphaned master {about}"},
	EventBecamePrimary:   {"became-primary", "config_epoch", "configEpoch set to {A}; serves the slots{of}"},
	EventBecameReplica:   {"became-replica", "", "Reconfiguring myself as a replica of {about}"},

	// Elections and manual failovers.
	EventElectionScheduled: {"election-scheduled", "delay_ms rank offset",
		"Start of election delayed for {A} milliseconds (rank #{B}, offset {C})."},
	EventElectionDelayed: {"election-delayed", "added_ms rank",
		"Replica rank updated to #{B}, added {A} milliseconds of delay."},
	EventElectionStarted: {"election-started", "epoch", "Starting a failover election for epoch {A}."},
	EventElectionExpired: {"election-expired", "epoch", "Currently unable to failover: Failover attempt expired."},
	EventElectionWon:     {"election-won", "epoch", "Failover election won: I'm the new master."},
	EventNoElection:      {"no-election", "age_ms", "Currently unable to failover: {reason}"},
	EventVoteGranted:     {"vote-granted", "epoch", "Failover auth granted to {about} for epoch {A}"},
	EventVoteRefused: {"vote-denied", "epoch claimed_epoch slot_epoch",
		"Failover auth denied to {about}: {reason}"},
	EventManualFailover:    {"manual-failover", "mode", "Manual failover user request accepted."},
	EventManualFailoverEnd: {"manual-failover-end", "", "Manual failover ended: {reason}"},
	EventWritesPaused:      {"writes-paused", "until_ns", "pauses {paused} for a failover"},
	EventWritesResumed:     {"writes-resumed", "", "resumes {paused}"},
	EventRefused:           {Name: "refused"},

	// Replication, persistence and scripts.
	EventReplicationLost: {"replication-lost", "", "Connection with master lost.{because}"},
	EventPartialResync: {"partial-resync", "bytes",
		"Successful partial resynchronization with master {about}, {A} bytes."},
	EventFullResync: {"full-resync", "bytes", "Full resync from master {about}, {A} bytes{because}"},
	EventSynced:     {"synced", "offset", "MASTER <-> REPLICA sync: Finished with success"},
	EventWriteLost:  {"write-lost", "writes keys", "loses {A acknowledged write} to {B key}"},
	EventLoaded:     {"loaded", "bytes", "DB loaded from disk: {A} bytes"},
	EventSaving:     {"bgsave", "bytes rewrites_aof", "Background saving started"},
	EventSaved:      {"bgsave-done", "copied_bytes rewrites_aof", "Background saving terminated with success"},
	EventBusy:       {"busy", "after_ns", "Slow script detected: still in execution after {A ms} milliseconds."},
	EventNotBusy:    {"not-busy", "", "the slow script has finished"},

	// Slot migration. Per-slot events have no template, because a step lists many slots at once.
	EventSlotOwner:        {"slot-owner", "first last config_epoch", ""},
	EventSlotMigrating:    {"slot-migrating", "first last", ""},
	EventSlotImporting:    {"slot-importing", "first last", ""},
	EventSlotStable:       {"slot-stable", "first last", ""},
	EventKeysMoved:        {"keys-moved", "keys bytes slot", ""},
	EventKeysDropped:      {"keys-dropped", "keys", "deletes {A key} in slots that it no longer owns"},
	EventMigrationStarted: {"migration-started", "slots", "{event} starts migrating {A slot}"},
	EventMigrationDone:    {"migration-done", "slots keys", "{event} finished: migrated {A slot} and {B key}"},
	EventMigrationFailed:  {"migration-failed", "slots keys", "{event} failed after {A slot}: {failure}"},
	EventAtomicStarted:    {"atomic-started", "slots task", "starts exporting {A slot} to {about}"},
	EventAtomicSnapshot:   {"atomic-snapshot", "bytes task", "forks to snapshot the slots ({A} bytes)"},
	EventAtomicStreaming:  {"atomic-streaming", "waiting task", "snapshot sent; {A} bytes of writes are buffered"},
	EventAtomicPaused:     {"atomic-paused", "_ task", "pauses writes"},
	EventAtomicDone: {"atomic-done", "keys task paused_ns",
		"slot ownership transferred with {A key}; writes were paused for {C ns}"},
	EventAtomicFailed: {"atomic-failed", "_ task", "the export to {about} failed{because}"},

	// Sentinel. Kinds without a template are logged as "+" followed by their name.
	EventSDownCleared:     {"sdown-cleared", "", "-sdown {about}"},
	EventODown:            {"odown", "sentinels quorum", "+odown {about} #quorum {A}/{B}"},
	EventODownCleared:     {"odown-cleared", "", "-odown {about}"},
	EventTiltEnd:          {"tilt-over", "", "-tilt {about}"},
	EventNewEpoch:         {"new-epoch", "epoch", "+new-epoch {A}"},
	EventVoteForLeader:    {"vote-for-leader", "epoch", "+vote-for-leader {about} {A}"},
	EventElectedLeader:    {"elected-leader", "epoch", ""},
	EventPromotedReplica:  {"promoted-slave", "config_epoch", ""},
	EventSwitchPrimary:    {"switch-master", "_ config_epoch", "+switch-master {A node} {about}"},
	EventFailoverAborted:  {"failover-abort", "", "-failover-abort-{reason} {about}"},
	EventSDown:            {Name: "sdown"},
	EventTryFailover:      {Name: "try-failover"},
	EventSelectedReplica:  {Name: "selected-slave"},
	EventReconfSent:       {Name: "slave-reconf-sent"},
	EventReconfInProgress: {Name: "slave-reconf-inprog"},
	EventReconfDone:       {Name: "slave-reconf-done"},
	EventFailoverEnd:      {Name: "failover-end"},
	EventConvertToReplica: {Name: "convert-to-slave"},
	EventFixReplicaConfig: {Name: "fix-slave-config"},
	EventTilt:             {Name: "tilt"},
}

// Format returns how events of the kind appear in a timeline.
func (k EventKind) Format() EventFormat { return eventFormats[k] }

// String returns the name of the kind as it appears in timelines and thresholds.
func (k EventKind) String() string { return eventFormats[k].Name }

// IsInjected reports whether the kind is in the first group, the faults and actions injected by the scenario.
func (k EventKind) IsInjected() bool { return k < EventPFAIL }

// ParseEventKind returns the kind with the given name.
func ParseEventKind(name string) (EventKind, bool) {
	for k := range NumEventKinds {
		if k.String() == name {
			return k, true
		}
	}
	return 0, false
}

// A Reason is the cause of an Event.
type Reason uint8

// Causes of events.
const (
	NoReason Reason = iota
	// Why the cluster is down.
	NoCoverage // a slot has no owner, or its owner has failed
	Minority   // the node cannot reach a majority of the primaries
	// Why a FAIL flag is cleared.
	IsReplica  // a replica, or a primary without slots, is reachable again
	NoTakeover // a primary is reachable and still owns its slots after twice the node timeout
	// Why a replica does not start an election.
	DataTooOld // its data is older than cluster-replica-validity-factor allows
	NoFailover // cluster-replica-no-failover is set
	// Why a vote is refused.
	NotVoting     // the voter is a replica or has no slots
	JustStarted   // the voter has just started
	OldEpoch      // the request's epoch is older than the voter's
	AlreadyVoted  // the voter has already voted in this epoch
	NotReplica    // the voter does not know the candidate as a replica
	PrimaryUp     // the voter does not consider the candidate's primary failed
	VotedForShard // the voter voted for a replica of the same primary within twice the node timeout
	StaleSlots    // a claimed slot has an owner with a higher configEpoch
	// How a manual failover ends.
	FailoverWon
	FailoverTimedOut
	// Why a replication link is lost, or a full resync is needed.
	ConnectionReset // the peer closed the connection or exited
	RoleChange      // the primary has changed
	BufferLimit     // the replica's output buffer exceeded its limit
	ReplTimeout     // nothing was received for repl-timeout
	BacklogTooShort // the replica's offset is no longer in the backlog
	HistoryDiverged // the replica's replication history has diverged from the primary's
	NeverSynced     // the replica has never synced
	// Why an atomic migration fails.
	PauseTimeout    // the write pause ended before the slots changed owner
	SlotsLost       // the source no longer owns the slots
	PeerUnavailable // the peer is not a primary, has an open slot or does not know the task
	NoMemory        // the target is out of memory
	Flushed         // the node executed FLUSHALL
	// Why a Sentinel aborts a failover.
	NotElected     // it did not win a majority in time
	NoGoodReplica  // no replica is both reachable and recent enough
	ReplicaTimeout // the chosen replica was not promoted in time
	NumReasons     // the number of reasons
)

var reasonNames = [NumReasons]string{
	NoCoverage: "coverage", Minority: "minority", IsReplica: "replica", NoTakeover: "nobody-took-its-slots",
	DataTooOld: "data-age", NoFailover: "no-failover",
	NotVoting: "not-voting", OldEpoch: "old-epoch", AlreadyVoted: "already-voted", NotReplica: "not-a-replica",
	PrimaryUp: "primary-is-up", VotedForShard: "voted-for-this-shard", StaleSlots: "stale-slots",
	FailoverWon: "won", FailoverTimedOut: "timed-out",
	ConnectionReset: "reset", RoleChange: "role-change", BufferLimit: "output-buffer-limit", ReplTimeout: "silence",
	BacklogTooShort: "backlog-too-short", HistoryDiverged: "other-history", NeverSynced: "empty",
	PauseTimeout: "pause-timeout", SlotsLost: "slots-lost", PeerUnavailable: "not-there",
	JustStarted: "just-started", NoMemory: "out-of-memory", Flushed: "flushed",
	NotElected: "not-elected", NoGoodReplica: "no-good-slave", ReplicaTimeout: "slave-timeout",
}

// String returns the name of the reason as it appears in timelines.
func (r Reason) String() string { return reasonNames[r] }
