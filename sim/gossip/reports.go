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
	pages  []*page  // oldest first
	page   uint32   // page number of pages[0]
	oldest uint32   // number of the oldest live batch
	next   uint32   // number of the next batch; numbering starts at pageSize
	last   []uint32 // number of each sender's most recent batch
	place  []uint16 // 1-based bit position of each reported node; 0 if it has no reports
	about  []reportedNode
}

// A reportBatch holds the failure reports that one sender made at one time, for a group of
// setSize nodes.
type word struct {
	at     millis
	before uint32 // number of the sender's previous batch; less than reports.oldest if none
	set    uint16 // group index: the batch covers bit positions from setSize*set
	told   [setSize / 32]uint32
}

// A reportedNode is a node together with the number of failure reports about it.
type reportedNode struct {
	node slots.Owner
	by   uint16
}

const (
	setSize  = 160 // makes a reportBatch exactly 32 bytes
	pageSize = 64
)

// A page is a block of batches. Once all its batches have expired, it returns to a free list
// shared by all nodes.
type page [pageSize]word

// batch returns the batch with the given number.
func (r *reports) word(number uint32) *word {
	return &r.pages[number/pageSize-r.page][number%pageSize]
}

// addReport adds or refreshes the failure report about node from the reporter by
// (clusterNodeAddFailureReport).
func (ns *nodes) addReport(node, by slots.Owner) {
	if ns.env.NoReportsAfterFAIL && ns.failed(node) {
		return
	}
	at := ns.t
	if ns.env.ReportsBySecond {
		at += 999 - at%1000
	}
	r := &ns.reports
	if r.last == nil {
		r.begin(ns.count())
	}
	if !ns.is(node, reported) {
		r.addReported(node)
		ns.set(node, reported)
		ns.updateOdd(node)
	}
	place := r.place[node] - 1
	set, i, bit := place/setSize, place%setSize/32, uint32(1)<<(place%32)
	now, known := (*word)(nil), false
	for n := r.last[by]; n >= r.oldest && !known; {
		w := r.word(n)
		if n = w.before; w.set != set {
			continue
		}
		if w.at == at {
			now = w
		}
		known = w.told[i]&bit != 0
		w.told[i] &^= bit
	}
	if now == nil {
		now = ns.newWord(by, set, at)
	}
	now.told[i] |= bit
	if !known {
		r.about[place].by++
	}
}

// init allocates the tables for the given number of nodes.
func (r *reports) begin(nodes int) {
	*r = reports{page: 1, oldest: pageSize, next: pageSize, last: make([]uint32, nodes), place: make([]uint16, nodes)}
}

// addReported assigns node a free bit position.
func (r *reports) addReported(node slots.Owner) {
	place := slices.IndexFunc(r.about, func(a reportedNode) bool { return a.by == 0 })
	if place < 0 {
		place = len(r.about)
		r.about = append(r.about, reportedNode{})
	}
	r.about[place].node, r.place[node] = node, uint16(place+1)
}

// removeReports removes all failure reports about node.
func (ns *nodes) removeReports(node slots.Owner) {
	for by := range slots.Owner(ns.count()) {
		ns.removeReport(node, by)
	}
}

// newBatch appends an empty batch for the reporter by.
func (ns *nodes) newWord(by slots.Owner, set uint16, at millis) *word {
	r := &ns.reports
	n := r.next
	if r.next++; n%pageSize == 0 {
		if len(ns.env.pages) == 0 {
			ns.env.pages = append(ns.env.pages, new(page))
		}
		last := len(ns.env.pages) - 1
		r.pages, ns.env.pages = append(r.pages, ns.env.pages[last]), ns.env.pages[:last]
	}
	w := r.word(n)
	*w = word{at: at, before: r.last[by], set: set}
	r.last[by] = n
	return w
}

// removeReport removes the failure report about node from the reporter by, if there is one
// (clusterNodeDelFailureReport).
func (ns *nodes) removeReport(node, by slots.Owner) {
	if !ns.is(node, reported) {
		return
	}
	r := &ns.reports
	place := r.place[node] - 1
	i, bit := place%setSize/32, uint32(1)<<(place%32)
	for n := r.last[by]; n >= r.oldest; {
		w := r.word(n)
		if w.set == place/setSize && w.told[i]&bit != 0 {
			w.told[i] &^= bit
			ns.decrementReports(place)
			return
		}
		n = w.before
	}
}

// decrementReports decrements the report count of the node at the given bit position, and
// frees the position when the count reaches zero.
func (ns *nodes) decrementReports(place uint16) {
	a := &ns.reports.about[place]
	if a.by--; a.by == 0 {
		ns.reports.place[a.node] = 0
		ns.unset(a.node, reported)
		ns.updateOdd(a.node)
	}
}

// countReports expires reports older than twice the node timeout and returns the number
// remaining about node (clusterNodeFailureReportsCount).
func (ns *nodes) countReports(node slots.Owner) int {
	if !ns.is(node, reported) {
		return 0
	}
	r := &ns.reports
	for since := ns.t - 2*ns.timeout(); r.oldest < r.next; r.oldest++ {
		w := r.word(r.oldest)
		if w.at >= since {
			break
		}
		ns.expireReports(w)
	}
	for ; r.page < r.oldest/pageSize; r.page++ {
		ns.env.pages = append(ns.env.pages, r.pages[0])
		r.pages = slices.Delete(r.pages, 0, 1)
	}
	if !ns.is(node, reported) {
		return 0
	}
	return int(r.about[r.place[node]-1].by)
}

// expireReports subtracts the reports in w from the per-node counts.
func (ns *nodes) expireReports(w *word) {
	for i, told := range w.told {
		for ; told != 0; told &= told - 1 {
			ns.decrementReports(w.set*setSize + uint16(32*i+bits.TrailingZeros32(told)))
		}
	}
}
