package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"hotslot/internal/importer/evidence"
	"hotslot/reports/text"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Workload is one workload of the imported scenario.
type Workload struct {
	Name         string
	Keys         []string           // a single pattern, or literal keys if Count is 1 and Fields and Tags are 0
	Count        int                // number of keys generated with %d
	Fields       int                // number of values of %f; 0 if the pattern has none
	Tags         int                // number of values of %t; 0 if the pattern has none
	Popularity   string             // key distribution in scenario syntax; "" means uniform
	Calls        map[string]float64 // ops/s, by command name
	Size         int                // keys per command; more than 1 means a batch
	Clump        float64            // mean number of commands that are sent together; 0 or 1 if they are not
	Burst        int                // commands per burst; 0 if the load is steady
	BurstSeconds float64            // length of a burst
	ValueSize    int                // in bytes; 0 if unknown
	StoredSize   int                // bytes per key in memory; 0 if unknown
	Counts       map[string]int     // mean number of elements requested, by command name; may be nil
	Periodic     bool               // whether its calls are so rare and slow that they arrive at fixed intervals
	FullReads    []string           // commands that read a large collection in full
	Elements     int                // size of that collection; 0 if there is none or its size is unknown
	Type         string             // Redis type of that collection
	TTL          time.Duration
	Source       string // where the keys come from, for a comment in the scenario
	sizeSource   string // the same for ValueSize; "" if it is from a recording
	sizeOrigin   sizeOrigin
	wasBinary    bool // Keys stands in for a key that is not valid text
}

// Rate returns the workload's commands per second.
func (w *Workload) Rate() float64 { return evidence.Sum(w.Calls) }

// rateOf returns the calls per second of the commands that have the given property.
func (w *Workload) rateOf(property func(wire.Command) bool) float64 {
	calls := maps.Clone(w.Calls)
	maps.DeleteFunc(calls, func(name string, _ float64) bool { return !evidence.CommandIs(name, property) })
	return evidence.Sum(calls)
}

// queueProtocol recognizes a job queue by the calls of its producers and blocking consumers.
// It returns the queue's protocol and the number of jobs added and taken per second.
// The protocol is "" if w is not a job queue.
func (w *Workload) queueProtocol() (protocol string, added, taken float64) {
	added, taken = w.rateOf(func(c wire.Command) bool { return c.Adds() && !c.Blocks() }), w.rateOf(wire.Command.Blocks)
	switch c := w.Calls; {
	case w.Source != sourceMonitor || w.realKey() == "" || w.Burst > 0 || added == 0 ||
		added+taken+c["xack"] < dominantShare*w.Rate():
	case c["blpop"]+c["brpop"] > 0:
		protocol = "list"
	case c["blmove"]+c["brpoplpush"] > 0:
		protocol = "reliable-list"
	case c["xreadgroup"] > 0:
		protocol, taken = "stream", max(taken, c["xack"])
	}
	return protocol, added, taken
}

// period returns the seconds from one call or burst of w to the next.
func (w *Workload) period() float64 { return text.Round(float64(max(1, w.Burst))/w.Rate(), 3) }

// scaled returns a copy of w with all rates multiplied by share.
func (w Workload) scaled(share float64) Workload {
	calls := map[string]float64{}
	for name, rate := range w.Calls {
		calls[name] = share * rate
	}
	w.Calls = calls
	return w
}

// slowReadUsec is the execution time, in microseconds, at which a command is assumed
// to be reading a large collection.
const slowReadUsec = 100

// isLargeRead reports whether the named command, given its execution time, reads a
// large collection.
func isLargeRead(name string, usec float64) bool {
	return evidence.ReadsCollection(name) && usec >= slowReadUsec
}

// add adds calls, multiplied by factor, to w. It removes commands whose rate drops
// to zero or below.
func (w *Workload) add(calls map[string]float64, factor float64) {
	for name, rate := range calls {
		w.Calls[name] += factor * rate
		if w.Calls[name] < 1e-9 {
			delete(w.Calls, name)
		}
	}
}

// Slot returns the slot that holds all of w's keys, or -1 if they may be in several.
func (w *Workload) Slot() int {
	slot := slots.Of(w.Keys[0])
	if tag, tagged := slots.Tag(w.Keys[0]); !w.hasLiteralKeys() && (!tagged || strings.Contains(tag, "%")) ||
		slices.ContainsFunc(w.Keys, func(key string) bool { return slots.Of(key) != slot }) {

		return -1
	}
	return int(slot)
}

// estimateWorkloads estimates the offered load from the recordings, and the calls that they
// lack from the command counters and hot-key reports. It always returns at
// least one workload, which is a guess if no source shows any commands.
func (d *Draft) estimateWorkloads() (all []Workload) {
	rest := d.catchAllWorkload()
	all = append(d.recordedWorkloads(), d.inferWorkloads(&rest)...)
	scale := 1.0
	if d.extrapolatesReplicas() {
		scale = d.extrapolation(true)
	}
	for _, n := range d.Nodes {
		if n.Replica {
			w := d.unrecordedCalls(n)
			all = append(all, d.extractSlowCommands(n, &w)...)
			rest.add(w.Calls, scale)
		}
	}
	all = mergeSlowCommands(all)
	d.markFullReads(all)
	all = keepLargest(all, &rest)
	if rest.Rate() > 0 {
		all = append(all, rest)
	}
	if len(all) == 0 {
		rest.Calls = d.commandMix(evidence.PlaceholderRate)
		all = append(all, rest)
	}
	d.estimateElements(all)
	d.estimateValueSizes(all)
	for i := range all {
		all[i].replaceBinaryKey()
	}
	nameWorkloads(all)
	return all
}

// recordedWorkloads returns the workloads found in the recordings.
func (d *Draft) recordedWorkloads() (all []Workload) {
	var families []*keyFamily
	covered := d.Coverage()
	total := 0.0
	for _, recorded := range d.Families() {
		f := &keyFamily{KeyFamily: recorded, coverage: 1}
		families = append(families, f)
		if covered < 0.999 && f.spansManySlots() {
			f.coverage = covered
		}
		for _, name := range slices.Sorted(maps.Keys(f.Uses)) {
			u := f.Uses[name]
			u.Rate /= f.coverage
			f.Uses[name] = u
			f.rate += u.Rate
		}
		total += f.rate
	}
	slices.SortStableFunc(families, func(a, b *keyFamily) int { return cmp.Compare(b.rate, a.rate) })
	for _, f := range families {
		all = append(all, f.workloads(total, len(d.Primaries()))...)
	}
	return all
}

// keepLargest returns the significant workloads, and adds the calls of the others to
// rest. This keeps the scenario short.
func keepLargest(all []Workload, rest *Workload) []Workload {
	const maxWorkloads = 24 // leaves room below the limit of 32 workloads per scenario
	total, weights := rest.Rate(), make([]float64, len(all))
	for _, w := range all {
		total += w.Rate()
	}
	weight := func(w Workload) float64 {
		if len(w.FullReads) > 0 || w.Periodic || w.Source == sourceExcess && w.Calls[evidence.UnknownWork] > 0 {
			return total + w.Rate()
		}
		// 10 KB costs about as much as one command
		commands := w.Rate() * float64(w.Size) * max(1, float64(w.ValueSize)/10_000)
		if evidence.StandIn.MatchString(w.realKey()) {
			return commands / 20 // unless it is hot, such a key is likely to be a stray member of a pattern
		}
		return commands
	}
	for i, w := range all {
		weights[i] = weight(w)
	}
	minWeight := total / 1000
	slices.Sort(weights)
	if len(all) > maxWorkloads {
		minWeight = max(minWeight, weights[len(all)-maxWorkloads-1])
	}
	return slices.DeleteFunc(all, func(w Workload) bool {
		if weight(w) > minWeight {
			return false
		}
		rest.add(w.Calls, 1)
		return true
	})
}

// replaceBinaryKey replaces a key that is empty or not valid UTF-8, since a scenario
// cannot hold it.
func (w *Workload) replaceBinaryKey() {
	key, slot := w.Keys[0], w.Slot()
	switch {
	case key != "" && utf8.ValidString(key):
	case w.hasLiteralKeys():
		w.Keys = []string{findKey("binary-key", func(s int) bool { return s == slot })}
		w.wasBinary = true
	default:
		w.Keys = []string{strings.ToValidUTF8(key, "?")}
	}
}

// unrecordedCalls returns the calls in n's INFO counters that no recording accounts
// for. For a primary without counters, it returns the writes that a replica received.
func (d *Draft) unrecordedCalls(n *evidence.Node) Workload {
	w := Workload{Calls: map[string]float64{}, Count: 1, Size: 1}
	if n.Load == nil {
		i := slices.IndexFunc(d.Nodes, func(r *evidence.Node) bool {
			return r.Replica && r.PrimaryID == n.ID && r.Load != nil
		})
		if i < 0 {
			return w
		}
		for _, entry := range d.Nodes[i].Load.Others {
			if entry.Treatment == evidence.Replication && evidence.IsApplicationCommand(entry.Name) {
				w.Calls[entry.Name] = entry.Calls.Calls
			}
		}
		return w
	}
	own := n.Replica || slices.ContainsFunc(d.Recordings, func(t *evidence.Recording) bool { return t.Node == n })
	for name, c := range n.Load.Calls {
		recorded := func(t *evidence.Recording) bool {
			return t.Calls[name] > 0 && (t.Node == n || t.Node == nil || !own)
		}
		if !slices.ContainsFunc(d.Recordings, recorded) {
			w.Calls[name] = c.Calls
		}
	}
	return w
}

// markFullReads finds the commands of each workload that read a large collection in
// full. Such a call blocks its node even if most calls of the same command are fast.
func (d *Draft) markFullReads(all []Workload) {
	for i := range all {
		w := &all[i]
		big := d.BigKeys[w.Keys[0]]
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			slow := w.hasLiteralKeys() && isLargeRead(name, d.meanUsec(name)) ||
				d.SlowKeys[w.Keys[0]] == name && d.outlierUsec(name, w.Calls[name]) > slowReadUsec
			if (slow || isLargeKey(big) && d.readsInFull(name, w.Calls[name])) && !slices.Contains(w.FullReads, name) {
				w.FullReads = append(w.FullReads, name)
			}
		}
		if len(w.FullReads) > 0 && isLargeKey(big) {
			w.Elements, w.Type = big.Size, big.Type
		}
	}
}

// estimateElements gives a size to large collections that no source has measured, and makes
// their reads periodic so that every run has the measured number.
func (d *Draft) estimateElements(all []Workload) {
	const elementUsec = 0.13 // HGETALL on Redis 7.0.15
	for i := range all {
		w := &all[i]
		w.Periodic = w.Periodic || len(w.FullReads) == len(w.Calls) && w.Burst == 0
		for _, name := range w.FullReads {
			if w.Elements == 0 {
				w.Elements = int(min(max(minElements, d.outlierUsec(name, fullReadRate(all, name))/elementUsec),
					maxElements))
				w.Type = "hash"
				if c, _ := wire.ParseCommand(name); c.ValueType() != "any" {
					w.Type = c.ValueType()
				}
			}
		}
	}
}

// isLargeKey reports whether k is a collection big enough to be slow to read.
func isLargeKey(k evidence.BigKey) bool { return k.Type != "string" && k.Size >= minElements }

// estimateValueSizes estimates the size of values that were read but never written
// in a recording. It attributes to them the output bytes that other replies do not
// explain. If large collections are read, those bytes go to their elements instead.
// If small collections are read, the bytes cannot be attributed, and the size stays
// unknown.
func (d *Draft) estimateValueSizes(all []Workload) {
	// bytes of RESP framing, of an assumed value, and of the reply to a write
	const header, assumedValue, writeReply = 7, 100, 5
	sent := d.bytesToClients()
	values := 0.0
	elements := 0.0
	small := false
	var unknown []*Workload
	for i := range all {
		w := &all[i]
		if big := d.BigKeys[w.Keys[0]]; big.Type == "string" {
			w.ValueSize = big.Size
			w.sizeOrigin = sizeObserved
			w.sizeSource = "redis-cli --bigkeys"
		}
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			keys := w.Calls[name] * float64(w.Size)
			if isRange(name) {
				keys *= float64(max(1, w.Counts[name]))
			}
			switch {
			case slices.Contains(w.FullReads, name) && w.Elements > 0:
				elements += w.Calls[name] * float64(w.Elements)
			case evidence.Writes(name) ||
				evidence.IsBuiltIn(name) && !evidence.CommandIs(name, wire.Command.ReturnsValues):
				sent -= w.Calls[name] * writeReply
			case w.ValueSize == 0 && (name == "get" || name == "mget" || name == evidence.UnknownRead):
				values += keys
				unknown = append(unknown, w)
			default:
				small = small || evidence.ReadsCollection(name)
				sent -= keys * float64(cmp.Or(w.ValueSize, assumedValue)+header)
			}
		}
	}
	if elements > 0 {
		sent -= values * (assumedValue + header)
	}
	for i := range all {
		if w := &all[i]; w.Elements > 0 && w.ValueSize == 0 {
			w.setSizeFromOutput(sent/elements-header, math.MaxInt32/w.Elements)
		}
	}
	if elements == 0 && !small && sent > 0 {
		for _, w := range unknown {
			w.setSizeFromOutput(sent/values-header, evidence.MaxValueSize)
			d.checkSizeAgainstInput(w)
		}
	}
	for i := range all {
		all[i].limitValueSize(d.bytesPerCall())
	}
}

// keyComment says where the keys of w come from.
func (w *Workload) keyComment() string {
	if w.wasBinary {
		return w.Source + "; replaces a binary key in the same slot"
	}
	if slices.ContainsFunc(w.Keys, evidence.StandIn.MatchString) {
		return w.Source + "; an ID is masked, and the slot is unchanged"
	}
	return w.Source
}

// A sizeOrigin says how a value size was obtained.
type sizeOrigin int

const (
	sizeObserved   sizeOrigin = iota // in a recording or a key scan
	sizeFromOutput                   // from the mean reply size
	sizeGuessed
)

func (o sizeOrigin) basis() Basis {
	if o == sizeObserved {
		return Measured
	}
	return Estimated
}

// setSizeFromOutput sets the value size of w to bytes, clamped to the range [1, limit].
func (w *Workload) setSizeFromOutput(bytes float64, limit int) {
	w.ValueSize, w.sizeOrigin = int(min(max(1, bytes), float64(limit))), sizeFromOutput
	w.sizeSource = noteLimits("estimated from output bytes", bytes, 1, float64(limit))
}

// checkSizeAgainstInput lowers a value size that comes from output bytes if clients cannot have sent
// values that large. Reads and writes share one size, so it becomes the mean of the two.
func (d *Draft) checkSizeAgainstInput(w *Workload) {
	var received, calls, written float64
	for _, n := range d.MeasuredNodes() {
		if !n.Replica {
			received += float64(n.Load.BytesIn * d.extrapolation(false))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
		calls += w.Calls[name]
		if name == evidence.UnknownWrite || name == "set" || name == "setex" || name == "mset" {
			written += w.Calls[name]
		}
	}
	allWrites := written * float64(max(1, w.Size))
	reply := float64(w.ValueSize)
	if received == 0 || written == 0 || reply <= 2*received/allWrites {
		return
	}
	share := written / calls
	w.ValueSize = int(max(1, float64(reply*(1-share))+float64(share*received/allWrites)))
	w.sizeOrigin, w.sizeSource = sizeGuessed, "a guess: the mean of replies and writes, which differ in size"
	d.AddNote(
		"the value size is a guess. Output bytes suggest %s per read, but input bytes allow at most %s per write, "+
			"so the output may come from pub/sub, monitoring or large collections", text.Bytes.Short(math.Floor(reply)),
		text.Bytes.Short(math.Floor(received/allWrites)))
}

// bytesToClients returns the bytes per second that all nodes send to clients. Like the
// workloads' rates, it is extrapolated to the nodes without counters.
func (d *Draft) bytesToClients() (sent float64) {
	for _, n := range d.MeasuredNodes() {
		switch {
		case !n.Replica || d.extrapolatesReplicas():
			sent += float64(n.Load.BytesOut * d.extrapolation(n.Replica))
		case d.replicaReadShare() > minReplicaShare:
			sent += n.Load.BytesOut
		}
	}
	return sent
}

// bytesPerCall returns the mean size of a request and its reply, or 0 if it is unknown.
func (d *Draft) bytesPerCall() int {
	bytes, calls := 0.0, 0.0
	for _, n := range d.MeasuredNodes() {
		if l := n.Load; !n.Replica && l.BytesIn > 0 && l.Last.Has("total_net_output_bytes") {
			bytes, calls = bytes+l.BytesIn+l.BytesOut, calls+l.Rate()
		}
	}
	if calls == 0 {
		return 0
	}
	return int(min(bytes/calls, evidence.MaxValueSize))
}

// limitValueSize makes the values of w no larger than the memory that its keys take.
// If their size is unknown, it is also limited to bytesPerCall, unless that is 0.
func (w *Workload) limitValueSize(bytesPerCall int) {
	const (
		maxTransfer = 1024 // large keys are usually collections, of which a command transfers only a part
		minKnown    = 32   // the overhead of a key varies by more than this
	)
	switch {
	case w.StoredSize == 0 || w.ValueSize > 0 && w.ValueSize <= w.StoredSize:
	case w.ValueSize == 0 && bytesPerCall > 0 && bytesPerCall < min(w.StoredSize, maxTransfer):
		w.ValueSize = bytesPerCall
		w.sizeOrigin = sizeGuessed
		w.sizeSource = "an upper bound: the network traffic per command"
	case w.ValueSize == 0 && w.StoredSize > maxTransfer:
		w.ValueSize = maxTransfer
		w.sizeOrigin = sizeGuessed
		w.sizeSource = "a guess at how much of a key a command transfers"
	case w.StoredSize < minKnown:
		w.ValueSize = w.StoredSize
		w.sizeOrigin = sizeGuessed
		w.sizeSource = "a lower bound: overhead takes most of each key's memory, so values are under about 100 bytes"
	default:
		w.ValueSize = w.StoredSize
		w.sizeOrigin = sizeGuessed
		w.sizeSource = "estimated from the nodes' memory usage"
	}
}

// readsInFull reports whether the named command, called on a large collection at
// the given rate, reads the whole collection. For range commands this depends on
// the arguments, so it is inferred from the execution time.
func (d *Draft) readsInFull(name string, calls float64) bool {
	switch name {
	case "hgetall", "hkeys", "hvals", "smembers":
		return true
	case "lrange", "zrange", "zrevrange", "zrangebyscore", "zrevrangebyscore":
		return d.medianUsec(name) > 0 && d.outlierUsec(name, calls) > slowReadUsec
	}
	return false
}

// nameWorkloads gives each workload a unique name based on the words in its keys.
func nameWorkloads(all []Workload) {
	taken := map[string]bool{}
	for i := range all {
		w := &all[i]
		key := evidence.StandIn.ReplaceAllString(w.Keys[0], "")
		words := strings.FieldsFunc(strings.NewReplacer("%d", " ", "%t", " ", "%f", " ").Replace(key),
			func(r rune) bool {
				return !(r < 128 && evidence.IsAlphanumeric(byte(r)))
			})
		base := strings.Join(words[:min(3, len(words))], "-")
		if len(base) > 40 {
			base = base[:40]
		}
		base = cmp.Or(base, "keys")
		if w.Size > 1 || w.Burst > 0 {
			for command := range w.Calls {
				base += "-" + command
			}
		}
		w.Name = base
		for n := 2; taken[w.Name]; n++ {
			w.Name = fmt.Sprintf("%s-%d", base, n)
		}
		taken[w.Name] = true
	}
}

// hasLiteralKeys reports whether w.Keys holds literal keys rather than a pattern.
func (w *Workload) hasLiteralKeys() bool { return w.Count == 1 && w.Tags == 0 && w.Fields == 0 }

// isCounter reports whether a workload only increments one key.
func (w *Workload) isCounter() bool {
	return len(w.Calls) == 1 && w.Calls["incr"] > 0 && w.realKey() != "" && w.Size == 1 && w.Burst == 0
}

// realKey returns w's only key, or "" if w has several keys or a synthetic one.
func (w *Workload) realKey() string {
	if len(w.Keys) > 1 || !w.hasLiteralKeys() ||
		slices.Contains([]string{sourceSlotStats, sourceInfo, sourceExcess}, w.Source) {
		return ""
	}
	return w.Keys[0]
}

// MaxBatchSize is the largest batch or clump that a scenario allows.
const MaxBatchSize = 4096
