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
func (w *Workload) Rate() float64 { return sum(w.Calls) }

// rateOf returns the calls per second of the commands that have the given property.
func (w *Workload) rateOf(property func(wire.Command) bool) float64 {
	calls := maps.Clone(w.Calls)
	maps.DeleteFunc(calls, func(name string, _ float64) bool { return !is(name, property) })
	return sum(calls)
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
	return readsCollection(name) && usec >= slowReadUsec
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

// slot returns the slot that holds all of w's keys, or -1 if they may be in several.
func (w *Workload) slot() int {
	slot := slots.Of(w.Keys[0])
	if tag, tagged := slots.Tag(w.Keys[0]); !w.hasLiteralKeys() && (!tagged || strings.Contains(tag, "%")) ||
		slices.ContainsFunc(w.Keys, func(key string) bool { return slots.Of(key) != slot }) {

		return -1
	}
	return int(slot)
}

// Workloads estimates the offered load from the recordings, and the calls that they
// lack from the command counters and hot-key reports. It always returns at
// least one workload, which is a guess if no source shows any commands.
func (e *Evidence) Workloads() (all []Workload) {
	rest := e.catchAllWorkload()
	all = append(e.recordedWorkloads(), e.inferWorkloads(&rest)...)
	scale := 1.0
	if e.extrapolatesReplicas() {
		scale = e.extrapolation(true)
	}
	for _, n := range e.Nodes {
		if n.Replica {
			w := e.unrecordedCalls(n)
			all = append(all, e.extractSlowCommands(n, &w)...)
			rest.add(w.Calls, scale)
		}
	}
	all = mergeSlowCommands(all)
	e.markFullReads(all)
	all = keepLargest(all, &rest)
	if rest.Rate() > 0 {
		all = append(all, rest)
	}
	if len(all) == 0 {
		rest.Calls = e.commandMix(placeholderRate)
		all = append(all, rest)
	}
	e.estimateElements(all)
	e.estimateValueSizes(all)
	for i := range all {
		all[i].replaceBinaryKey()
	}
	nameWorkloads(all)
	return all
}

// recordedWorkloads returns the workloads found in the recordings.
func (e *Evidence) recordedWorkloads() (all []Workload) {
	families := e.families()
	covered := e.coverage()
	total := 0.0
	for _, f := range families {
		f.coverage = 1
		if covered < 0.999 && f.spansManySlots() {
			f.coverage = covered
		}
		for _, name := range slices.Sorted(maps.Keys(f.uses)) {
			u := f.uses[name]
			u.rate /= f.coverage
			f.uses[name] = u
			f.rate += u.rate
		}
		total += f.rate
	}
	slices.SortStableFunc(families, func(a, b *keyFamily) int { return cmp.Compare(b.rate, a.rate) })
	for _, f := range families {
		all = append(all, f.workloads(total, len(e.Primaries()))...)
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
		if len(w.FullReads) > 0 || w.Periodic || w.Source == sourceExcess && w.Calls[unknownWork] > 0 {
			return total + w.Rate()
		}
		// 10 KB costs about as much as one command
		commands := w.Rate() * float64(w.Size) * max(1, float64(w.ValueSize)/10_000)
		if standIn.MatchString(w.realKey()) {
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
	key, slot := w.Keys[0], w.slot()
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
func (e *Evidence) unrecordedCalls(n *Node) Workload {
	w := Workload{Calls: map[string]float64{}, Count: 1, Size: 1}
	if n.Load == nil {
		i := slices.IndexFunc(e.Nodes, func(r *Node) bool { return r.Replica && r.PrimaryID == n.ID && r.Load != nil })
		if i < 0 {
			return w
		}
		for _, entry := range e.Nodes[i].Load.others {
			if entry.treatment == replication && isApplicationCommand(entry.name) {
				w.Calls[entry.name] = entry.Calls.Calls
			}
		}
		return w
	}
	own := n.Replica || slices.ContainsFunc(e.Recordings, func(t *Recording) bool { return t.node == n })
	for name, c := range n.Load.Calls {
		recorded := func(t *Recording) bool { return t.calls[name] > 0 && (t.node == n || t.node == nil || !own) }
		if !slices.ContainsFunc(e.Recordings, recorded) {
			w.Calls[name] = c.Calls
		}
	}
	return w
}

// coverage returns the fraction of slots whose primary was recorded, is idle, or is
// unknown.
func (e *Evidence) coverage() float64 {
	owners, missing := e.Owners(), 0
	var seen [slots.Count + 1]int
	commands := 0
	for _, t := range e.Recordings {
		commands += t.commands
		for slot, n := range t.slots {
			seen[min(int(owners[slot]), slots.Count)] += int(n)
		}
	}
	for i, n := range e.Primaries() {
		idle := n.Load != nil && n.Load.Rate() < 1
		if seen[i]*1000 <= commands && !idle { // a few commands may have been misrouted to a recorded node
			missing += n.slotCount()
		}
	}
	return max(float64(slots.Count-missing), 1) / slots.Count
}

// markFullReads finds the commands of each workload that read a large collection in
// full. Such a call blocks its node even if most calls of the same command are fast.
func (e *Evidence) markFullReads(all []Workload) {
	for i := range all {
		w := &all[i]
		big := e.BigKeys[w.Keys[0]]
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			slow := w.hasLiteralKeys() && isLargeRead(name, e.meanUsec(name)) ||
				e.SlowKeys[w.Keys[0]] == name && e.outlierUsec(name, w.Calls[name]) > slowReadUsec
			if (slow || big.isLarge() && e.readsInFull(name, w.Calls[name])) && !slices.Contains(w.FullReads, name) {
				w.FullReads = append(w.FullReads, name)
			}
		}
		if len(w.FullReads) > 0 && big.isLarge() {
			w.Elements, w.Type = big.Size, big.Type
		}
	}
}

// estimateElements gives a size to large collections that no source has measured, and makes
// their reads periodic so that every run has the measured number.
func (e *Evidence) estimateElements(all []Workload) {
	const elementUsec = 0.13 // HGETALL on Redis 7.0.15
	for i := range all {
		w := &all[i]
		w.Periodic = w.Periodic || len(w.FullReads) == len(w.Calls) && w.Burst == 0
		for _, name := range w.FullReads {
			if w.Elements == 0 {
				w.Elements = int(min(max(minElements, e.outlierUsec(name, fullReadRate(all, name))/elementUsec),
					maxElements))
				w.Type = "hash"
				if c, _ := wire.ParseCommand(name); c.ValueType() != "any" {
					w.Type = c.ValueType()
				}
			}
		}
	}
}

// isLarge reports whether k is a collection big enough to be slow to read.
func (k BigKey) isLarge() bool { return k.Type != "string" && k.Size >= minElements }

// estimateValueSizes estimates the size of values that were read but never written
// in a recording. It attributes to them the output bytes that other replies do not
// explain. If large collections are read, those bytes go to their elements instead.
// If small collections are read, the bytes cannot be attributed, and the size stays
// unknown.
func (e *Evidence) estimateValueSizes(all []Workload) {
	// bytes of RESP framing, of an assumed value, and of the reply to a write
	const header, assumedValue, writeReply = 7, 100, 5
	sent := e.bytesToClients()
	values := 0.0
	elements := 0.0
	small := false
	var unknown []*Workload
	for i := range all {
		w := &all[i]
		if big := e.BigKeys[w.Keys[0]]; big.Type == "string" {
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
			case writes(name) || isBuiltIn(name) && !is(name, wire.Command.ReturnsValues):
				sent -= w.Calls[name] * writeReply
			case w.ValueSize == 0 && (name == "get" || name == "mget" || name == unknownRead):
				values += keys
				unknown = append(unknown, w)
			default:
				small = small || readsCollection(name)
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
			w.setSizeFromOutput(sent/values-header, maxValueSize)
			e.checkSizeAgainstInput(w)
		}
	}
	for i := range all {
		all[i].limitValueSize(e.bytesPerCall())
	}
}

// keyComment says where the keys of w come from.
func (w *Workload) keyComment() string {
	if w.wasBinary {
		return w.Source + "; replaces a binary key in the same slot"
	}
	if slices.ContainsFunc(w.Keys, standIn.MatchString) {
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

func (o sizeOrigin) basis() basis {
	if o == sizeObserved {
		return measured
	}
	return estimated
}

// setSizeFromOutput sets the value size of w to bytes, clamped to the range [1, limit].
func (w *Workload) setSizeFromOutput(bytes float64, limit int) {
	w.ValueSize, w.sizeOrigin = int(min(max(1, bytes), float64(limit))), sizeFromOutput
	w.sizeSource = noteLimits("estimated from output bytes", bytes, 1, float64(limit))
}

// checkSizeAgainstInput lowers a value size that comes from output bytes if clients cannot have sent
// values that large. Reads and writes share one size, so it becomes the mean of the two.
func (e *Evidence) checkSizeAgainstInput(w *Workload) {
	var received, calls, written float64
	for _, n := range e.measuredNodes() {
		if !n.Replica {
			received += float64(n.Load.bytesIn * e.extrapolation(false))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
		calls += w.Calls[name]
		if name == unknownWrite || name == "set" || name == "setex" || name == "mset" {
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
	e.note("the value size is a guess. Output bytes suggest %s per read, but input bytes allow at most %s per write, "+
		"so the output may come from pub/sub, monitoring or large collections", text.Bytes.Short(math.Floor(reply)),
		text.Bytes.Short(math.Floor(received/allWrites)))
}

// bytesToClients returns the bytes per second that all nodes send to clients. Like the
// workloads' rates, it is extrapolated to the nodes without counters.
func (e *Evidence) bytesToClients() (sent float64) {
	for _, n := range e.measuredNodes() {
		switch {
		case !n.Replica || e.extrapolatesReplicas():
			sent += float64(n.Load.BytesOut * e.extrapolation(n.Replica))
		case e.replicaReadShare() > minReplicaShare:
			sent += n.Load.BytesOut
		}
	}
	return sent
}

// bytesPerCall returns the mean size of a request and its reply, or 0 if it is unknown.
func (e *Evidence) bytesPerCall() int {
	bytes, calls := 0.0, 0.0
	for _, n := range e.measuredNodes() {
		if l := n.Load; !n.Replica && l.bytesIn > 0 && l.last.has("total_net_output_bytes") {
			bytes, calls = bytes+l.bytesIn+l.BytesOut, calls+l.Rate()
		}
	}
	if calls == 0 {
		return 0
	}
	return int(min(bytes/calls, maxValueSize))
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
func (e *Evidence) readsInFull(name string, calls float64) bool {
	switch name {
	case "hgetall", "hkeys", "hvals", "smembers":
		return true
	case "lrange", "zrange", "zrevrange", "zrangebyscore", "zrevrangebyscore":
		return e.medianUsec(name) > 0 && e.outlierUsec(name, calls) > slowReadUsec
	}
	return false
}

// sum adds up the rates in key order, so that the floating-point result is
// deterministic.
func sum(rates map[string]float64) (all float64) {
	for _, name := range slices.Sorted(maps.Keys(rates)) {
		all += rates[name]
	}
	return all
}

// nameWorkloads gives each workload a unique name based on the words in its keys.
func nameWorkloads(all []Workload) {
	taken := map[string]bool{}
	for i := range all {
		w := &all[i]
		key := standIn.ReplaceAllString(w.Keys[0], "")
		words := strings.FieldsFunc(strings.NewReplacer("%d", " ", "%t", " ", "%f", " ").Replace(key),
			func(r rune) bool {
				return !(r < 128 && isAlphanumeric(byte(r)))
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
