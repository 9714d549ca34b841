package importer

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unicode"

	"hotslot/internal/live/evidence"
	"hotslot/internal/scenario/compiler"
	"hotslot/internal/text"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

const (
	defaultValueBytes = 100     // of a scenario
	bigValueBytes     = 100_000 // from which a string counts as big
	minElements       = 1000    // from which a collection counts as big
	slowReadUsec      = 100     // execution time from which a command is taken to read a big collection
)

// isBig reports whether a key scan or SLOWLOG shows that key is big.
func (d *Draft) isBig(key string) bool {
	k := d.BigKeys[key]
	return k.Bytes >= bigValueBytes || k.Elements >= minElements || d.SlowKeys[key] != ""
}

// isLargeRead reports whether the named command, given its execution time, reads a big collection.
func isLargeRead(name string, usec float64) bool {
	return evidence.ReadsCollection(name) && usec >= slowReadUsec
}

// elements returns the number of elements that c visits in each key. A whole collection counts as one.
func elements(c *call) float64 {
	return float64(compiler.ElementsOf(asRecorded(&c.Call), workloads.Pattern{}))
}

// valuesRead returns the number of values in the reply to c. A whole collection counts as one.
func valuesRead(c *call) float64 {
	switch {
	case wire.Is(c.Name, wire.Command.IsRanged),
		wire.Is(c.Name, wire.Command.ReturnsValues) && !isScript(c),
		!evidence.IsBuiltIn(c.Name) && !evidence.Writes(c.Name):
		return float64(max(1, len(c.Keys))) * elements(c)
	}
	return 0
}

// valuesWritten returns the number of values in the request c.
func valuesWritten(c *call) float64 {
	if wire.Is(c.Name, wire.Command.SendsValues) && !isScript(c) ||
		!evidence.IsBuiltIn(c.Name) && evidence.Writes(c.Name) {
		return float64(max(1, len(c.Keys))) * elements(c)
	}
	return 0
}

// applyKnownSizes gives each read the size that was written to its key, or else the median of the keys
// with its pattern, if they share a word. That says nothing about a read of many elements.
func (d *Draft) applyKnownSizes(all traffic) {
	for _, similar := range groupBy(all.where(hasKeys), byPattern) {
		usual := 0.0
		var sizes []float64
		for _, ofKey := range groupBy(similar.where(func(c *call) bool { return c.Bytes > 0 }), byKey) {
			sizes = append(sizes, ofKey.mean(bytesOf))
		}
		if sizes != nil {
			slices.Sort(sizes)
			// The mean would pass the size of one big key on to all the others.
			usual = sizes[(len(sizes)-1)/2]
		}
		for _, ofKey := range groupBy(similar, byKey) {
			size := ofKey.mean(bytesOf)
			if big := d.BigKeys[ofKey[0].Keys[0]]; big.Type == "string" {
				size = big.Bytes
			}
			for _, c := range ofKey {
				c.isBig = d.isBig(c.Keys[0]) || size >= max(bigValueBytes, 10*usual)
				isKnown := size > 0 || strings.ContainsFunc(c.pattern, unicode.IsLetter)
				if isKnown && c.Bytes == 0 && valuesRead(c) > 0 && !evidence.ReadsCollection(c.Name) {
					c.Bytes, c.inherited = cmp.Or(size, usual), size == 0
				}
				if c.Bytes > 0 {
					c.sizeBasis = Measured
				}
			}
		}
	}
}

// estimateSizes gives sizes to values from the bytes that each node transferred in one direction, apart
// from overhead bytes per command.
//
// Keys that are spread over all nodes get the smallest size that any node allows. The remaining bytes of
// a node go only to keys that stay on that node, or else remain unexplained.
// slotField is the field of CLUSTER SLOT-STATS that counts those bytes.
func (d *Draft) estimateSizes(
	all traffic, values func(*call) float64, overhead float64, slotField string, bytes func(*evidence.Load) float64,
) {
	nodes := slices.DeleteFunc(groupBy(all, byNode), func(t traffic) bool {
		n := t[0].node
		return n == nil || n.Load == nil || bytes(n.Load) == 0 || n.Load.Rate()*n.Load.Seconds < evidence.MinCalls
	})
	unexplained := func(t traffic) float64 {
		l := t[0].node.Load
		known := t.perSecond(func(c *call) float64 { return overhead + c.Bytes*values(c) })
		return bytes(l)*t.rate()/l.Rate() - known
	}
	isUnknown := func(c *call) bool { return c.Bytes == 0 && values(c) > 0 }
	isSpread := func(c *call) bool { return isUnknown(c) && c.placement == spread }
	grow := func(t traffic, size float64) {
		for _, c := range t {
			c.Bytes, c.sizeBasis = min(max(1, c.Bytes+size), maxValueBytes), Estimated
		}
	}
	smallest := math.Inf(1)
	for _, t := range nodes {
		if rate := t.where(isUnknown).perSecond(values); rate > t.rate()/100 && slices.ContainsFunc(t, isSpread) {
			smallest = min(smallest, unexplained(t)/rate)
			if len(nodes) == 1 && slices.ContainsFunc(t, func(c *call) bool { return c.isBig && isUnknown(c) }) {
				smallest = min(smallest, defaultValueBytes) // No other node shows the size without the big key.
			}
		}
	}
	for _, t := range nodes {
		if smallest < math.Inf(1) {
			grow(t.where(isSpread), smallest)
		}
		left, total := unexplained(t), bytes(t[0].node.Load)
		if left < evidence.MaterialShare*total || t.where(isScript).rate() > evidence.MaterialShare*t.rate() {
			continue // These bytes may be noise, or belong to the scripts.
		}
		staying := t.where(func(c *call) bool { return c.placement != spread && values(c) > 0 })
		takers := staying.where(isUnknown)
		if len(takers) == 0 && left > total/2 {
			takers = staying.where(func(c *call) bool { return c.inherited })
		}
		inSlots, size := groupBy(takers, (*call).Slot), left/takers.perSecond(values)
		slotBytes := func(ofSlot traffic) float64 { return d.slotStat(ofSlot[0].Slot(), slotField) }
		switch counted := sumOf(inSlots, slotBytes); {
		case counted > 0:
			for _, ofSlot := range inSlots {
				grow(ofSlot, left*slotBytes(ofSlot)/counted/ofSlot.perSecond(values))
			}
		case len(inSlots) > 1 && size > max(largeBytes, 2*t.mean(bytesOf)):
			// Dividing the bytes evenly would make big keys of all of them, although one may have all the bytes.
			d.addDifference("the scenario leaves out %s/s on %s, since no source shows which keys are big. "+
				"Add the output of redis-cli --bigkeys", text.Bytes.Short(left), d.Label(t[0].node))
		default:
			grow(takers, size)
		}
	}
}

// replyBytes returns the bytes per second in replies, or 0 if the output also went to subscribers or MONITOR.
func replyBytes(l *evidence.Load) float64 {
	if l.WasMonitored() || publishRate(l) > l.Rate()/100 {
		return 0
	}
	return l.BytesOut
}

// setSizes sets the sizes of w from the calls that it sends and those of their scripts, and whether they are so slow
// that they are periodic. Reads and writes share one value size, which is their mean.
func (d *Draft) setSizes(w *Workload, sent traffic) {
	const elementUsec, maxElements = 0.13, 10_000_000 // HGETALL on Redis 7.0.15
	bytes, values, measured := 0.0, 0.0, 0.0
	perElement := 0 // bytes of a reply that are not part of an element's size
	w.StoredSize, w.requested = 0, map[string]float64{}
	executed := append(sent.scripted(), sent...)
	for _, same := range groupBy(executed, byName) {
		name, usec := same[0].Name, same.mean(usecOf)
		w.requested[name] = same.where(func(c *call) bool { return c.Count > 0 && c.Count != wire.All }).mean(elements)
		command, _ := wire.ParseCommand(name)
		if d.isBig(w.realKey) && d.medianUsec(name) > 0 {
			usec = d.outlierUsec(name, same.rate())
		}
		isBig := isLargeRead(name, usec) || d.isBig(w.realKey) && command.ReadsAll()
		asksForFew := same[0].Count > 0 && same[0].Count < minElements
		switch {
		case same[0].placement == listed && isBig && !asksForFew:
			w.FullReads = append(w.FullReads, name)
			estimate := max(minElements, usec/elementUsec)
			w.Elements = int(min(cmp.Or(d.BigKeys[w.realKey].Elements, estimate), maxElements))
			w.Type = strings.Replace(command.ValueType(), "any", "hash", 1)
			w.Counts[name] = float64(w.Elements)
			perElement = command.ElementOverhead()
			fallthrough
		case command.ReadsAll():
			w.StoredSize = min(same.mean(bytesOf)*same.mean(valuesRead), maxValueBytes)
			continue
		}
		for _, c := range same {
			if n := c.Rate * max(elements(c), valuesRead(c)); c.Bytes > 0 {
				bytes += n * c.Bytes
				values += n
				if c.sizeBasis == Measured {
					measured += n
				}
			}
		}
	}
	// A key holds at least the elements that one command writes.
	written := executed.where(func(c *call) bool { return valuesWritten(c) > 0 && elements(c) > 1 })
	w.StoredSize = cmp.Or(w.StoredSize, min(written.mean(bytesOf)*written.mean(elements), maxValueBytes))
	w.ValueSize, w.sizeBasis = min(bytes/cmp.Or(values, 1), maxValueBytes), Estimated
	if w.Elements > 0 {
		w.ValueSize = max(1, w.StoredSize/float64(w.Elements)-float64(perElement))
	} else if measured > dominantShare*values {
		w.sizeBasis = Measured
	}
	w.IsPeriodic = sent.mean(usecOf) >= evidence.BlockingUsec || len(w.FullReads) == len(w.Calls)
}

// Typical bytes of a request and of a reply, apart from their values.
const requestOverhead, replyOverhead = 40, 7
