package node

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// A SavePoint triggers a snapshot once the last one is older than Age and at least
// Changes keys have changed since (the save directive in redis.conf).
type SavePoint struct {
	Age     time.Duration
	Changes int64
}

// ParseSave parses the value of the save directive, which is a list of pairs of seconds
// and changes such as "3600 1 60 10000". It returns an error unless every number is a
// positive 32-bit integer and part of a pair. An empty string yields no save points.
func ParseSave(text string) (points []SavePoint, err error) {
	fields := strings.Fields(text)
	for i := 0; i < len(fields); i += 2 {
		var pair [2]int
		for j := range pair {
			if i+j < len(fields) {
				pair[j], err = strconv.Atoi(fields[i+j])
			}
			if err != nil || pair[j] < 1 || pair[j] > math.MaxInt32 {
				return nil, fmt.Errorf(`%q is not a list of seconds and changes. For example: "60 10000"`, text)
			}
		}
		points = append(points, SavePoint{time.Duration(pair[0]) * time.Second, int64(pair[1])})
	}
	return points, nil
}

// shortestInterval returns the smallest Age among points, or one second if there are none.
func shortestInterval(points []SavePoint) time.Duration {
	if len(points) == 0 {
		return time.Second
	}
	return slices.MinFunc(points, func(a, b SavePoint) int { return cmp.Compare(a.Age, b.Age) }).Age
}

const (
	// maxFlushDelay is how long an AOF write is postponed while an fsync is in progress.
	maxFlushDelay = 2 * time.Second

	// autosyncBytes is how much a child writes between its fsyncs (REDIS_AUTOSYNC_BYTES).
	autosyncBytes = 4 << 20
)

// A disk tracks a node's RDB snapshots and its append-only file (AOF).
type disk struct {
	proc   *process
	random sim.Stream

	// The next two fields survive a restart.
	extraLatency time.Duration // added to each fsync by Node.SlowDisk
	fsyncs       uint64        // number of fsyncs so far

	lastSave   sim.Time // when the last snapshot finished (server.lastsave)
	savedDirty int64    // database.dirty as of the last snapshot

	aofOffset        uint64   // replication offset up to which the AOF has been written
	aofDirty         int64    // database.dirty at aofOffset
	aofSize          int64    // aof_current_size
	aofBaseSize      int64    // size after the last rewrite (aof_rewrite_base_size); 0 if not known yet
	unsynced         int64    // bytes written since the last fsync
	lastFsync        sim.Time // aof_last_fsync
	fsyncUntil       sim.Time // when the background fsync finishes
	postponedSince   sim.Time // aof_flush_postponed_start; 0 if no write is postponed
	rewriteScheduled bool     // aof_rewrite_scheduled

	// State at the time of the latest fork for saveRDB or rewriteAOF.
	forkBytes, forkDirty, forkAOFSize int64
}

func (d *disk) reset() {
	*d = disk{proc: d.proc, random: d.random, extraLatency: d.extraLatency, fsyncs: d.fsyncs}
}

// SlowDisk adds the given latency to every fsync on the node's host. A negative
// value undoes an earlier call.
func (n *Node) SlowDisk(now sim.Time, extra time.Duration) {
	n.disk.extraLatency += extra
	n.proc.emit(now, wire.EventDisk, int64(n.disk.extraLatency), 0)
}

// fsyncTime returns the duration of the next fsync. A child that is writing a file
// spends about half of its time in its own fsyncs, and the disk finishes those first.
func (d *disk) fsyncTime(childUsesDisk bool) time.Duration {
	d.fsyncs++
	took := d.proc.env.fsync.At(d.random.At(d.fsyncs)) + d.extraLatency
	if childUsesDisk {
		childFsync := int(transferTime(autosyncBytes, d.proc.env.SnapshotRate))
		took += time.Duration(max(0, sim.Below(d.random.Sub(1).At(d.fsyncs), 2*childFsync+1)-childFsync))
	}
	return took
}

// flushAppendOnlyFile appends the cycle's writes to the AOF. With appendfsync always, it
// also waits for the fsync. With everysec, a background thread does the fsync; because a
// write during that fsync would block, the write is postponed for up to two seconds.
func (d *disk) flushAppendOnlyFile(at sim.Time, db *database, child *childProcess) sim.Time {
	env := d.proc.env
	everysec := env.AppendFsync == "everysec"
	if bytes := int64(db.repl.Offset - d.aofOffset); bytes > 0 {
		if everysec && at < d.fsyncUntil {
			if d.postponedSince == 0 {
				d.postponedSince = at
			}
			if at.Sub(d.postponedSince) < maxFlushDelay {
				return at
			}
			d.lastFsync = at // Redis counts this as the start of another fsync.
			at = d.wait(at, d.fsyncUntil.Sub(at), latencyPendingFsync)
		}
		work := env.Costs.StreamWrite(bytes) - env.Costs.Encryption(bytes) +
			time.Duration(db.dirty-d.aofDirty)*env.Costs.AOFAppend
		at = d.proc.spend(at, serverstats.AppendOnlyFile, work)
		d.aofOffset, d.aofDirty, d.postponedSince = db.repl.Offset, db.dirty, 0
		d.aofSize += bytes
		d.unsynced += bytes
	}
	switch {
	case d.unsynced == 0 || env.NoFsyncOnRewrite && child.active:
		return at
	case env.AppendFsync == "always":
		at = d.wait(at, d.fsyncTime(child.usesDisk(db.repl)), latencyFsyncAlways)
	case everysec && at >= d.fsyncUntil && at.Sub(d.lastFsync) >= time.Second:
		d.fsyncUntil = at.Add(d.fsyncTime(child.usesDisk(db.repl)))
	default:
		return at
	}
	d.lastFsync, d.unsynced = at, 0
	return at
}

// wait blocks the main thread on the disk.
func (d *disk) wait(at sim.Time, took time.Duration, e latencyEvent) sim.Time {
	p := d.proc
	end := p.waitOffCore(at, serverstats.AppendOnlyFile, took)
	p.sampleLatency(e, end, took)
	p.reportBlock(at, end, wire.BlockedByFsync)
	return end
}

// clampDirty caps the recorded change counts at the given value. A replica's count can
// go down when it starts to follow another primary.
func (d *disk) clampDirty(dirty int64) {
	d.savedDirty, d.aofDirty = min(d.savedDirty, dirty), min(d.aofDirty, dirty)
}

// restartAOF resumes appending at the given offset after loading. After a full sync, it
// also schedules a rewrite (restartAOFAfterSYNC).
func (d *disk) restartAOF(offset uint64, afterFullSync bool) {
	d.aofOffset, d.unsynced, d.rewriteScheduled = offset, 0, afterFullSync
}

// nextJob returns the snapshot or AOF rewrite that serverCron should start, if any.
func (d *disk) nextJob(at sim.Time, db *database) (job childJob, due bool) {
	env := d.proc.env
	if env.AppendOnly && d.rewriteScheduled {
		return rewriteAOF, true
	}
	for _, p := range env.savePoints {
		if db.dirty-d.savedDirty >= p.Changes && at.Sub(d.lastSave) > p.Age {
			return saveRDB, true
		}
	}
	if !env.AppendOnly {
		return 0, false
	}
	if d.aofBaseSize == 0 { // The process starts with a freshly rewritten file.
		d.aofBaseSize = max(1, db.snapshotBytes())
		d.aofSize += d.aofBaseSize
	}
	growth := d.aofSize*100/d.aofBaseSize - 100
	return rewriteAOF, env.RewritePercentage > 0 && d.aofSize > env.RewriteMinSize &&
		growth >= int64(env.RewritePercentage)
}

// beginSave records the start of a job that writes a file of the given size
// (rdbSaveBackground, rewriteAppendOnlyFileBackground).
func (d *disk) beginSave(at sim.Time, job childJob, bytes, dirty int64) {
	d.forkBytes, d.forkDirty, d.forkAOFSize = bytes, dirty, d.aofSize
	d.proc.emit(at, wire.EventSaving, bytes, flag(job == rewriteAOF))
}

// finishSave records the end of the job (backgroundSaveDoneHandler,
// backgroundRewriteDoneHandler).
func (d *disk) finishSave(at sim.Time, job childJob, copied *keyspace.CopyOnWrite) {
	if job == rewriteAOF {
		d.aofBaseSize = max(1, d.forkBytes+d.aofSize-d.forkAOFSize)
		d.aofSize, d.rewriteScheduled = d.aofBaseSize, false
	} else {
		d.savedDirty, d.lastSave = d.forkDirty, at
	}
	copiedBytes := int64(-1) // unknown
	if copied.Active() {
		copiedBytes = copied.PeakBytes()
	}
	d.proc.emit(at, wire.EventSaved, copiedBytes, flag(job == rewriteAOF))
}
