package node

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Persistence is what a process writes to its disk, by the names of redis.conf.
type Persistence struct {
	Save            string           `toml:"save" also:"rdb, bgsave" about:"seconds and changes after which a snapshot is written, such as \"60 10000\" (save); the last was at a random time before the run"`
	AppendOnly      bool             `toml:"appendonly" also:"aof" about:"writes are appended to a file before they are answered (appendonly)"`
	AppendFsync     string           `toml:"appendfsync" default:"everysec" choices:"always, everysec, no" about:"when that file is synced to disk: before each reply, once per second by another thread, or by the kernel (appendfsync)"`
	NoFsyncMeantime bool             `toml:"no_appendfsync_on_rewrite" about:"the file is not synced while a snapshot is written (no-appendfsync-on-rewrite)"`
	RewriteGrowth   int              `toml:"auto_aof_rewrite_percentage" default:"100" range:"0 to 1000000" about:"per cent by which the file grows until it is written anew; 0: never (auto-aof-rewrite-percentage)"`
	RewriteMin      int64            `toml:"auto_aof_rewrite_min_size" default:"64MiB" unit:"bytes" about:"size below which it is not (auto-aof-rewrite-min-size)"`
	Fsync           sim.Distribution `toml:"fsync" default:"1ms" also:"disk" about:"how long the disk takes to sync a file, or a distribution"`
}

// persists reports whether the process writes its data to disk.
func (p *Persistence) persists() bool { return p.AppendOnly || p.Save != "" }

// Durability ranks how few writes a power failure costs: 0 without persistence, 1 with snapshots, and 2 to 4 with the
// append-only file by appendfsync.
func (p *Persistence) Durability() int {
	switch {
	case p.AppendOnly:
		return 2 + slices.Index([]string{"no", "everysec", "always"}, p.AppendFsync)
	case p.Save != "":
		return 1
	}
	return 0
}

// A SavePoint makes a process write a snapshot when its last one is so old and there were so many changes since
// (saveparam).
type SavePoint struct {
	Age     time.Duration
	Changes int64
}

// ParseSave reads save points as redis.conf has them: pairs of seconds and changes. An empty text has none.
func ParseSave(text string) (points []SavePoint, err error) {
	words := strings.Fields(text)
	for i := 0; i < len(words); i += 2 {
		pair := [2]int{}
		for j := range pair {
			n := 0
			if i+j < len(words) {
				n, err = strconv.Atoi(words[i+j])
			}
			if err != nil || n < 1 || n > math.MaxInt32 {
				return nil, fmt.Errorf(`%q is no list of seconds and changes. Write one such as "60 10000"`, text)
			}
			pair[j] = n
		}
		points = append(points, SavePoint{time.Duration(pair[0]) * time.Second, int64(pair[1])})
	}
	return points, nil
}

// shortestAge returns after how long a process that changes enough writes a snapshot.
func (c *common) shortestAge() int {
	shortest := time.Second
	for i, p := range c.savePoints {
		if i == 0 || p.Age < shortest {
			shortest = p.Age
		}
	}
	return int(shortest)
}

// postponeMax is how long a process puts off a write to a file that is being synced (flushAppendOnlyFile).
const postponeMax = 2 * time.Second

// autosync is after how many bytes a child syncs what it has written (REDIS_AUTOSYNC_BYTES): others wait for that.
const autosync = 4 << 20

// A disk is what a process has written, and what the disk of its host is at.
type disk struct {
	slower time.Duration // that each fsync takes now
	syncs  uint64        // so far

	changes int64    // to keys, since the process began (dirty); a replica counts as its primary does
	saved   int64    // those of the last snapshot
	savedAt sim.Time // when that was complete (lastsave)

	appended  uint64   // offset up to which the append-only file has the replication stream
	counted   int64    // and the changes up to there
	unsynced  int64    // bytes of it that are in the kernel alone
	size      int64    // of the file
	base      int64    // the same when it was written anew
	synced    sim.Time // when it was synced last (aof_last_fsync)
	syncing   sim.Time // until when the other thread syncs it
	postponed sim.Time // since when a write waits for that (aof_flush_postponed_start); 0: none does
	rewrites  bool     // it is to be written anew as soon as there is no child (aof_rewrite_scheduled)
}

// fsync returns how long the disk takes to sync a file. A child that writes a snapshot syncs about half of the time,
// and the disk first completes that.
func (mb *member) fsync() time.Duration {
	d := &mb.disk
	d.syncs++
	took := mb.common.fsync.At(mb.draws.fsync.At(d.syncs)) + d.slower
	if c := &mb.child; c.active && (c.saves || c.export == nil && !mb.repl.Diskless()) {
		whole := int(transferTime(autosync, mb.Replication.SnapshotRate))
		took += time.Duration(max(0, sim.Below(mb.draws.fsync.Sub(1).At(d.syncs), 2*whole+1)-whole))
	}
	return took
}

// SlowDisk makes each fsync on the node's host take longer by so much, or takes that back.
func (n *Node) SlowDisk(now sim.Time, longer time.Duration) {
	n.disk.slower += longer
	n.happened(now, wire.EventDisk, int64(n.disk.slower))
}

// flushAppendOnlyFile appends to the file what the cycle has changed. Its replies wait for that and, with appendfsync
// always, for the disk. Under everysec another thread syncs the file. A write to a file that is being synced would wait
// for the disk too, so it is put off for up to two seconds.
func (mb *member) flushAppendOnlyFile(at sim.Time) sim.Time {
	d := &mb.disk
	if !mb.AppendOnly || mb.loading.active {
		return at
	}
	bytes := int64(mb.repl.Offset - d.appended)
	if bytes > 0 {
		if mb.AppendFsync == "everysec" && at < d.syncing {
			if d.postponed == 0 {
				d.postponed = at
			}
			if at.Sub(d.postponed) < postponeMax {
				return at
			}
			d.synced = at // counts as if another sync had begun
			at = mb.awaitDisk(at, d.syncing)
		}
		at = at.Add(mb.streaming(bytes) + time.Duration(d.changes-d.counted)*mb.Costs.Append)
		d.appended, d.counted, d.postponed = mb.repl.Offset, d.changes, 0
		d.size += bytes
		d.unsynced += bytes
	}
	switch {
	case d.unsynced == 0 || mb.NoFsyncMeantime && mb.child.active:
		return at
	case mb.AppendFsync == "always":
		at = mb.awaitDisk(at, at.Add(mb.fsync()))
	case mb.AppendFsync == "everysec" && at >= d.syncing && at.Sub(d.synced) >= time.Second:
		d.syncing = at.Add(mb.fsync())
	default:
		return at
	}
	d.synced, d.unsynced = at, 0
	return at
}

// awaitDisk blocks the thread until the disk is done with a file.
func (mb *member) awaitDisk(at, until sim.Time) sim.Time {
	mb.cycle.offCore += until.Sub(at)
	mb.usage.AddBackground(&mb.usage.Syncing, at, until)
	mb.noteBlock(at, until, wire.BlockedByFsync)
	return until
}

// follow counts changes as the primary does.
func (d *disk) follow(changes int64) {
	d.saved, d.counted, d.changes = min(d.saved, changes), min(d.counted, changes), changes
}

// loaded begins to append to the file after the data that were loaded. Those of a primary are first written to a new
// file (restartAOFAfterSYNC).
func (d *disk) loaded(offset uint64, ofPrimary bool) {
	d.appended, d.unsynced, d.rewrites = offset, 0, ofPrimary
}

// saveCron starts a child that writes a snapshot, or the append-only file anew, if that is due (serverCron).
func (mb *member) saveCron(at sim.Time) sim.Time {
	d := &mb.disk
	if !mb.persists() || mb.child.active {
		return at
	}
	if mb.AppendOnly && d.rewrites {
		return mb.forkToSave(at, true)
	}
	for _, p := range mb.common.savePoints {
		if d.changes-d.saved >= p.Changes && at.Sub(d.savedAt) > p.Age {
			return mb.forkToSave(at, false)
		}
	}
	if !mb.AppendOnly {
		return at
	}
	if d.base == 0 { // as after a start
		d.base = max(1, mb.snapshotBytes())
		d.size += d.base
	}
	if mb.RewriteGrowth > 0 && d.size > mb.RewriteMin && d.size*100/d.base-100 >= int64(mb.RewriteGrowth) {
		return mb.forkToSave(at, true)
	}
	return at
}

// forkToSave starts a child that writes a file (rdbSaveBackground, rewriteAppendOnlyFileBackground).
func (mb *member) forkToSave(at sim.Time, rewrites bool) sim.Time {
	bytes := mb.snapshotBytes()
	mb.child = child{active: true, saves: true, rewrites: rewrites, serial: mb.child.serial + 1, bytes: bytes, changes: mb.disk.changes,
		size: mb.disk.size}
	mb.notePersistence(at, wire.EventSaving, bytes)
	at = mb.fork(at, bytes)
	mb.child.done = at.Add(transferTime(bytes, mb.Replication.SnapshotRate))
	return at
}

// savingDone notes that a child has written a file (backgroundSaveDoneHandler, backgroundRewriteDoneHandler).
func (mb *member) savingDone(at sim.Time, c *child) {
	d := &mb.disk
	if !c.rewrites {
		d.saved, d.savedAt = c.changes, at
	} else {
		d.base = max(1, c.bytes+d.size-c.size)
		d.size, d.rewrites = d.base, false
	}
	copied := int64(-1)
	if c.copied.Counts() {
		copied = c.copied.Bytes()
	}
	mb.notePersistence(at, wire.EventSaved, copied)
}

// notePersistence adds to the timeline what the node's child does.
func (mb *member) notePersistence(at sim.Time, kind wire.EventKind, bytes int64) {
	e := wire.Event{At: at, Kind: kind, Node: slots.Owner(mb.id), About: slots.None, A: bytes}
	if mb.child.rewrites {
		e.B = 1
	}
	mb.Observer.Happened(e)
}
