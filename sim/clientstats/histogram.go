// Package clientstats records what clients observe during a run: how many operations
// succeed or fail, how long they take, and where the time goes. Package serverstats is its
// server-side counterpart.
//
// A [Recorder] holds the results of one workload. It keeps no record of individual
// operations. Latencies are counted in cells of bounded relative width, as in
// HdrHistogram, so memory use does not grow with the length of a run.
package clientstats

import (
	"encoding/binary"
	"io"
	"math"
	"math/bits"
	"time"
)

// A Breakdown splits an operation's latency into components that add up to the total.
type Breakdown struct {
	Client     time.Duration // waiting in the client for a connection or for the CPU
	Network    time.Duration // in transit
	ServerWait time.Duration // at the server, waiting to execute and then for the reply to be written
	Execution  time.Duration // executing on the server's main thread
	Redirect   time.Duration // earlier attempts, such as those that were redirected
	Proxy      time.Duration // queueing and processing in a proxy
}

// Total returns the sum of the components.
func (b Breakdown) Total() time.Duration {
	return b.Client + b.Network + b.ServerWait + b.Execution + b.Redirect + b.Proxy
}

// Add adds the components of o to b.
func (b *Breakdown) Add(o *Breakdown) {
	b.Client += o.Client
	b.Network += o.Network
	b.ServerWait += o.ServerWait
	b.Execution += o.Execution
	b.Redirect += o.Redirect
	b.Proxy += o.Proxy
}

const (
	// subBits gives 128 cells per power of two, so the width of a cell is at most 1/128 of
	// its lower bound. Below 256 ns, each nanosecond has its own cell.
	subBits = 7
	// maxBits limits the range. Latencies of 2^44 ns (almost five hours) or more go in
	// the last cell.
	maxBits        = 44
	histogramCells = (maxBits - subBits + 1) << subBits
)

// cellOf returns the index of the cell that holds a latency.
func cellOf(latency time.Duration) int {
	v := uint64(latency) | 1<<subBits // Setting this bit makes shift 0 for small values.
	shift := bits.Len64(v) - subBits - 1
	return min(shift<<subBits+int(uint64(latency)>>shift), histogramCells-1)
}

// lowerBound returns the smallest latency in a cell, in nanoseconds.
func lowerBound(cell int) uint64 {
	shift := max(0, cell>>subBits-1)
	return uint64(cell-shift<<subBits) << shift
}

// A Histogram counts latencies with a relative error below 1%. Each cell also sums the
// latency breakdowns of its operations.
type Histogram struct {
	cells []cell
	count uint64
	max   time.Duration
}

// A cell is padded to the size of a cache line.
type cell struct {
	count uint64
	sum   Breakdown
	_     uint64
}

// NewHistogram returns an empty histogram.
func NewHistogram() *Histogram { return &Histogram{cells: make([]cell, histogramCells)} }

// usedCells returns the cells up to and including the last nonempty one.
func (h *Histogram) usedCells() []cell { return h.cells[:cellOf(h.max)+1] }

// Record adds an operation with the given latency and breakdown.
func (h *Histogram) Record(latency time.Duration, b *Breakdown) {
	c := &h.cells[cellOf(latency)]
	c.sum.Add(b)
	c.count++
	h.count++
	h.max = max(h.max, latency)
}

// Add merges o into h.
func (h *Histogram) Add(o *Histogram) {
	for i := range o.usedCells() {
		h.cells[i].count += o.cells[i].count
		h.cells[i].sum.Add(&o.cells[i].sum)
	}
	h.count += o.count
	h.max = max(h.max, o.max)
}

// Subset returns the operations of h that w has also counted. A Window has no breakdowns, so each operation gets
// the mean breakdown of those in h that have the same latency.
func (h *Histogram) Subset(w *Window) *Histogram {
	subset := NewHistogram()
	for i, n := range w.cells {
		first, left := i*cellsPerWindowCell, uint64(0)
		cells := h.cells[first : first+cellsPerWindowCell]
		for _, c := range cells {
			left += c.count
		}
		wanted := min(uint64(n), left)
		for j, c := range cells {
			if wanted == 0 {
				break
			}
			if taken := c.count * wanted / left; taken > 0 {
				subset.cells[first+j] = cell{count: taken, sum: c.sum.scale(taken, c.count)}
				subset.count += taken
				subset.max = min(h.max, time.Duration(lowerBound(first+j+1)-1))
				wanted -= taken
			}
			left -= c.count
		}
	}
	return subset
}

// Hash writes the contents of h to w, which is normally a hash function.
func (h *Histogram) Hash(w io.Writer) {
	var line []byte
	for i := range h.usedCells() {
		if c := &h.cells[i]; c.count > 0 {
			line = binary.LittleEndian.AppendUint64(line[:0], uint64(i)<<40^c.count)
			for _, part := range [...]time.Duration{c.sum.Client, c.sum.Network, c.sum.ServerWait, c.sum.Execution,
				c.sum.Redirect, c.sum.Proxy} {

				line = binary.LittleEndian.AppendUint64(line, uint64(part))
			}
			w.Write(line)
		}
	}
}

// Count returns the number of operations recorded.
func (h *Histogram) Count() uint64 { return h.count }

// Max returns the highest latency.
func (h *Histogram) Max() time.Duration { return h.max }

// Quantile returns the p-quantile of the latencies, for p between 0 and 1. The result
// is the mean of the cell that contains the quantile, except that the highest latency
// is exact. It is 0 for an empty histogram.
func (h *Histogram) Quantile(p float64) time.Duration {
	if h.count == 0 {
		return 0
	}
	rank := Rank(p, h.count)
	if rank == h.count {
		return h.max
	}
	for i := range h.cells {
		c := &h.cells[i]
		if rank <= c.count {
			return c.sum.Total() / time.Duration(c.count)
		}
		rank -= c.count
	}
	return h.max
}

// CountAbove returns the number of latencies above limit, excluding those in the same cell
// as limit.
func (h *Histogram) CountAbove(limit time.Duration) (n uint64) {
	for i := cellOf(limit) + 1; i < len(h.cells); i++ {
		n += h.cells[i].count
	}
	return n
}

// MinComponent returns the smallest sum of any latency component in any cell. A negative result
// indicates a bug in the simulator.
func (h *Histogram) MinComponent() time.Duration {
	least := time.Duration(math.MaxInt64)
	for i := range h.cells {
		b := &h.cells[i].sum
		least = min(least, b.Client, b.Network, b.ServerWait, b.Execution, b.Redirect, b.Proxy)
	}
	return least
}

// Rank returns the 1-based index of the p-quantile among n sorted values, using the
// nearest-rank method.
func Rank(p float64, n uint64) uint64 {
	return min(n, max(1, uint64(math.Ceil(float64(p*float64(n))-1e-9))))
}

// Sum returns the total latency breakdown of all operations.
func (h *Histogram) Sum() Breakdown {
	var sum Breakdown
	for i := range h.cells {
		sum.Add(&h.cells[i].sum)
	}
	return sum
}

// Slowest returns the total latency breakdown of the operations above the p-quantile,
// and their number. Unless h is empty, that number is at least 1. The cell that
// contains the quantile contributes proportionally.
func (h *Histogram) Slowest(p float64) (Breakdown, uint64) {
	var sum Breakdown
	if h.count == 0 {
		return sum, 0
	}
	wanted := max(1, h.count-Rank(p, h.count))
	left := wanted
	for i := len(h.usedCells()) - 1; i >= 0 && left > 0; i-- {
		c := &h.cells[i]
		if c.count <= left {
			sum.Add(&c.sum)
			left -= c.count
			continue
		}
		part := c.sum.scale(left, c.count)
		sum.Add(&part)
		left = 0
	}
	return sum, wanted
}

// scale returns b multiplied by n/d.
func (b *Breakdown) scale(n, d uint64) Breakdown {
	part := func(t time.Duration) time.Duration {
		hi, lo := bits.Mul64(uint64(t), n)
		q, _ := bits.Div64(hi, lo, d)
		return time.Duration(q)
	}
	return Breakdown{part(b.Client), part(b.Network), part(b.ServerWait), part(b.Execution), part(b.Redirect),
		part(b.Proxy)}
}
