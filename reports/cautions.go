package reports

import (
	"fmt"
	"maps"
	"slices"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// cautionFormats describes each kind of [result.Caution], given the names of its subjects.
var cautionFormats = map[result.RefKind]string{
	result.SyncRef: "the run ends during the resync of %s. The writes during a full sync may overflow the output " +
		"buffer and restart it forever. Try a longer duration",
	result.StaleRef: "the reads from %s are still getting older when the run ends, because replication has stopped",
	result.ValuesRef: "a run never uses the largest values of %s, which would exceed a limit on latency. " +
		"Give those keys their own workload",
	result.WritesRef: "the hot keys of %s get too few writes in the run to show their stale reads. " +
		"Give those keys their own workload",
	result.ExpiryRef: "the keys of %s expire together after the run ends, and their readers then miss. " +
		"Try a duration that covers the TTL",
	result.RampRef: "the run ends too soon after the ramp of %s to show whether the origin keeps up. " +
		"Try a longer duration",
	result.RoutesRef: "a client still routes keys of %s to a stopped node when the run ends, so the recovery " +
		"may take longer than shown. Try a higher rate",
	result.ForkRef: "with the copy-on-write memory of a snapshot, a node needs more memory than a %s has. " +
		"To judge that, set node.resident_excess",
	result.LinkRef: "the run ends before the replicas of %s have synced. Their snapshots can fill its network link " +
		"and delay requests. Try a longer duration",
	result.FullRef: "%s starts to evict keys after the run ends, which can lower the hit ratio. " +
		"Try a longer duration",
	result.ErrorsRef: "the error rate of %s exceeds the limit, but other traffic dilutes it. " +
		"To judge it, limit errors.rate{workload: NAME}",
	result.FlushRef: "the keys that FLUSHALL deletes in event %s are gone, but do not count as lost writes or " +
		"wiped keys",
	result.ReplayRef: "the run ends before the recording of %s does. Try a longer duration",
	result.CrossSlotRef: "a run gives each command of %s one key, but real ones have several. They fail with " +
		"CROSSSLOT unless those are in one slot, so check that they share a hash tag",
	result.LoadingRef: "the run ends before the resync of %s does. A replica rejects reads while it loads a " +
		"snapshot, and may lack keys until then. Try a longer duration",
	result.HandshakeRef: "connections open at no cost, but in a failover, the TLS handshakes of %s client processes " +
		"may exceed a limit on latency. To judge that, use a pool with client.pool.connect_timeout",
	result.RestoreRef: "a key of %s is over 512 MiB. Unless it compresses to less, a real MIGRATE fails until you " +
		"raise proto-max-bulk-len and client-query-buffer-limit on the target",
	result.AppendRef: "APPEND does not grow the values of %s in a run, so real ones need more memory. " +
		"To judge that, use RPUSH on a list",
	result.EffectsRef: "%s runs a script or a command such as SUNIONSTORE, whose effect on memory depends on the " +
		"values. A run has none, so state the size of its keys with elements or stored_size",
	result.ScanRef: "KEYS in %s does not visit cluster.extra_data, so a real one blocks the node for longer. " +
		"To judge that, give that data to a workload",
	result.FreeRef: "the keys of %s expire after the run ends, and freeing one takes longer than a limit on " +
		"latency. Try a duration that covers the TTL",
}

// cautionLines warns of the strategies that may meet the SLO only because of what their runs leave out.
func cautionLines(rows []*result.Strategy, base *result.Strategy) []doc.Line {
	var all messageGroups
	for _, s := range rows {
		for _, msg := range slices.Concat(cautionsOf(s), smallerMigrations(s, base)) {
			all.add(s.Name, msg)
		}
	}
	return all.lines("CAUTION")
}

// PlanCautions warns of the plans of a review that may pass only because of what their runs leave out.
func PlanCautions(plans []result.Plan) []doc.Line {
	var all messageGroups
	for _, p := range plans {
		if p.Verdict == result.Fail {
			continue
		}
		for _, msg := range describeCautions(p.Cautions()) {
			all.add(p.Name(), msg)
		}
	}
	return all.lines("CAUTION")
}

// cautionsOf describes the cautions about s, if that meets the SLO.
func cautionsOf(s *result.Strategy) []string {
	if s == nil || !s.SLO.IsMet() {
		return nil
	}
	return describeCautions(s.Accounting.Cautions)
}

// describeCautions returns a statement for each kind of caution.
func describeCautions(cautions []result.Caution) (all []string) {
	names := map[result.RefKind][]string{}
	for _, c := range cautions {
		names[c.Subject.Kind] = append(names[c.Subject.Kind], c.Subject.Name)
	}
	for _, kind := range slices.Sorted(maps.Keys(cautionFormats)) {
		if names[kind] != nil {
			all = append(all, fmt.Sprintf(cautionFormats[kind], text.List(names[kind])))
		}
	}
	return all
}

// smallerMigrations describes the events that move as many slots with s as with a baseline that does not meet the SLO,
// but less than half of the data. Smaller values alone do not count, because they are a real improvement.
func smallerMigrations(s, base *result.Strategy) (all []string) {
	if base.SLO.IsMet() || !s.SLO.IsMet() {
		return nil
	}
	for _, now := range s.Migrations {
		for _, was := range base.Migrations {
			isSameMove := now.Event == was.Event && now.SlotsPlanned.Mean == was.SlotsPlanned.Mean
			if isSameMove && now.Keys.Mean < was.Keys.Mean && now.Bytes.Mean < was.Bytes.Mean/2 {
				moved := "no data"
				if now.Bytes.Mean > 0 {
					moved = "only " + text.Bytes.Short(now.Bytes.Mean)
				}
				all = append(all, fmt.Sprintf("event %s migrates %s, against %s with %s. "+
					"Check that its slots still hold the keys that you mean to move",
					now.Event, moved, text.Bytes.Short(was.Bytes.Mean), base.Name))
			}
		}
	}
	return all
}
