package gossip

import (
	"math/bits"
	"slices"

	"hotslot/sim/slots"
)

// reports stores the failure reports that this node has received (fail_reports in
// clusterNode).
//
// One packet typically reports many nodes, and in a large cluster any two nodes rarely
// exchange packets. Each report is therefore stored as one bit in a batch that represents its
// packet, which takes far less memory than a list per node. Batches are numbered consecutively
// and expire in order.
type reports struct {
	pages     []*page  // oldest first
	firstPage uint32   // page number of pages[0]
	oldest    uint32   // number of the oldest live batch
	next      uint32   // number of the next batch; numbering starts at pageSize
	lastBatch []uint32 // number of each sender's most recent batch
	bitPos    []uint16 // 1-based bit position of each reported node; 0 if it has no reports
	subjects  []reportedNode
}

// A reportBatch holds the failure reports that one sender made at one time, for a group of
// setSize nodes.
type reportBatch struct {
	at     millis
	prev   uint32 // number of the sender's previous batch; less than reports.oldest if there is none
	set    uint16 // group index: the batch covers bit positions from setSize*set
	bitmap [setSize / 32]uint32
}

// A reportedNode is a node together with the number of failure reports about it.
type reportedNode struct {
	node  slots.Owner
	count uint16
}

const (
	setSize  = 160 // makes a reportBatch exactly 32 bytes
	pageSize = 64
)

// A page is a block of batches. Once all its batches have expired, it returns to a free list
// shared by all nodes.
type page [pageSize]reportBatch

// batch returns the batch with the given number.
func (r *reports) batch(number uint32) *reportBatch {
	return &r.pages[number/pageSize-r.firstPage][number%pageSize]
}

// addReport adds or refreshes one reporter's failure report about node
// (clusterNodeAddFailureReport).
func (ns *nodes) addReport(node, reporter slots.Owner) {
	if ns.env.NoReportsAfterFAIL && ns.isFailed(node) {
		return
	}
	at := ns.nowMs
	if ns.env.ReportsBySecond {
		at += 999 - at%1000
	}
	r := &ns.reports
	if r.lastBatch == nil {
		r.init(ns.count())
	}
	if !ns.hasFlag(node, hasReports) {
		r.addReported(node)
		ns.set(node, hasReports)
		ns.updateSlowPath(node)
	}
	pos := r.bitPos[node] - 1
	set := pos / setSize
	i := pos % setSize / 32
	bit := uint32(1) << (pos % 32)
	current, known := (*reportBatch)(nil), false
	for n := r.lastBatch[reporter]; n >= r.oldest && !known; {
		w := r.batch(n)
		n = w.prev
		if w.set != set {
			continue
		}
		if w.at == at {
			current = w
		}
		known = w.bitmap[i]&bit != 0
		w.bitmap[i] &^= bit
	}
	if current == nil {
		current = ns.newBatch(reporter, set, at)
	}
	current.bitmap[i] |= bit
	if !known {
		r.subjects[pos].count++
	}
}

// init allocates the tables for the given number of nodes.
func (r *reports) init(nodes int) {
	*r = reports{firstPage: 1, oldest: pageSize, next: pageSize,
		lastBatch: make([]uint32, nodes), bitPos: make([]uint16, nodes)}
}

// addReported assigns node a free bit position.
func (r *reports) addReported(node slots.Owner) {
	pos := slices.IndexFunc(r.subjects, func(a reportedNode) bool { return a.count == 0 })
	if pos < 0 {
		pos = len(r.subjects)
		r.subjects = append(r.subjects, reportedNode{})
	}
	r.subjects[pos].node, r.bitPos[node] = node, uint16(pos+1)
}

// removeReports removes all failure reports about node.
func (ns *nodes) removeReports(node slots.Owner) {
	for by := range slots.Owner(ns.count()) {
		ns.removeReport(node, by)
	}
}

// newBatch appends an empty batch for the given reporter.
func (ns *nodes) newBatch(reporter slots.Owner, set uint16, at millis) *reportBatch {
	r := &ns.reports
	n := r.next
	r.next++
	if n%pageSize == 0 {
		if len(ns.env.freePages) == 0 {
			ns.env.freePages = append(ns.env.freePages, new(page))
		}
		last := len(ns.env.freePages) - 1
		r.pages, ns.env.freePages = append(r.pages, ns.env.freePages[last]), ns.env.freePages[:last]
	}
	w := r.batch(n)
	*w = reportBatch{at: at, prev: r.lastBatch[reporter], set: set}
	r.lastBatch[reporter] = n
	return w
}

// removeReport removes one reporter's failure report about node, if there is one
// (clusterNodeDelFailureReport).
func (ns *nodes) removeReport(node, reporter slots.Owner) {
	if !ns.hasFlag(node, hasReports) {
		return
	}
	r := &ns.reports
	pos := r.bitPos[node] - 1
	i, bit := pos%setSize/32, uint32(1)<<(pos%32)
	for n := r.lastBatch[reporter]; n >= r.oldest; {
		w := r.batch(n)
		if w.set == pos/setSize && w.bitmap[i]&bit != 0 {
			w.bitmap[i] &^= bit
			ns.decrementReports(pos)
			return
		}
		n = w.prev
	}
}

// decrementReports decrements the report count of the node at the given bit position, and
// frees the position when the count reaches zero.
func (ns *nodes) decrementReports(pos uint16) {
	a := &ns.reports.subjects[pos]
	a.count--
	if a.count == 0 {
		ns.reports.bitPos[a.node] = 0
		ns.unset(a.node, hasReports)
		ns.updateSlowPath(a.node)
	}
}

// countReports expires reports older than twice the node timeout and returns how
// many reports about node remain (clusterNodeFailureReportsCount).
func (ns *nodes) countReports(node slots.Owner) int {
	if !ns.hasFlag(node, hasReports) {
		return 0
	}
	r := &ns.reports
	for since := ns.nowMs - 2*ns.timeout(); r.oldest < r.next; r.oldest++ {
		w := r.batch(r.oldest)
		if w.at >= since {
			break
		}
		ns.expireReports(w)
	}
	for ; r.firstPage < r.oldest/pageSize; r.firstPage++ {
		ns.env.freePages = append(ns.env.freePages, r.pages[0])
		r.pages = slices.Delete(r.pages, 0, 1)
	}
	if !ns.hasFlag(node, hasReports) {
		return 0
	}
	return int(r.subjects[r.bitPos[node]-1].count)
}

// expireReports subtracts the reports in w from the per-node counts.
func (ns *nodes) expireReports(w *reportBatch) {
	for i, counts := range w.bitmap {
		for ; counts != 0; counts &= counts - 1 {
			ns.decrementReports(w.set*setSize + uint16(32*i+bits.TrailingZeros32(counts)))
		}
	}
}
