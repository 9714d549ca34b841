package workloads

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A SizeShare is one bucket of a value size distribution: a single size, or a range of
// equally likely sizes.
type SizeShare struct {
	Bytes    int64   `toml:"bytes" unit:"bytes" about:"value size, or the lower bound if bytes_max is set"`
	BytesMax int64   `toml:"bytes_max" unit:"bytes" about:"upper bound of a range of value sizes"`
	Weight   float64 `toml:"weight" about:"relative share of keys that have this size; 0 is treated as 1"`
}

func (s SizeShare) maxBytes() int64 { return max(s.Bytes, s.BytesMax) }

func (s SizeShare) weight() float64 {
	if s.Weight == 0 {
		return 1
	}
	return s.Weight
}

// SizeVariance returns the variance of the sizes of the values, relative to the square of their mean. It takes each
// range of sizes for its upper end.
func (s *Spec) SizeVariance() float64 {
	var weights, sum, squares float64
	for _, share := range s.ValueSizes {
		size := float64(share.maxBytes())
		weights += share.weight()
		sum += float64(share.weight() * size)
		squares += float64(share.weight() * size * size)
	}
	if sum == 0 {
		return 0
	}
	return squares*weights/(sum*sum) - 1
}

// LargestPayload returns the bytes that op carries if its key has the largest of [Spec.ValueSizes].
func (s *Spec) LargestPayload(op wire.Op) uint32 {
	var largest int64
	for _, share := range s.ValueSizes {
		largest = max(largest, share.maxBytes())
	}
	return s.payload(op.Command, op.Count, uint32(largest))
}

// TypicalSizes returns a representative sample of the sizes of the stored values, in bytes.
// Each is equally likely.
func (s Spec) TypicalSizes() []int64 {
	if len(s.ValueSizes) == 0 || s.Validate() != nil {
		return []int64{s.StoredBytes()}
	}
	all, distribution := make([]int64, 1<<10), newSizes(s).distribution
	for i := range all {
		all[i] = s.storedBytes(int64(distribution.number(uint64(2*i+1) << 53)))
	}
	return all
}

// sizes assigns a value size to each key. A key has the same size in every run.
type sizes struct {
	distribution *piecewise
}

// newSizes returns the value sizes of spec, or nil if it has no size distribution.
func newSizes(spec Spec) *sizes {
	if len(spec.ValueSizes) == 0 {
		return nil
	}
	shares := sortedSizes(spec.ValueSizes)
	sum, cumulative := 0.0, 0.0
	for _, share := range shares {
		sum += share.weight()
	}
	var points []point
	for _, share := range shares {
		points = append(points, point{int(share.Bytes), cumulative / sum})
		cumulative += share.weight()
		points = append(points, point{int(share.maxBytes()) + 1, cumulative / sum})
	}
	points[len(points)-1].share = 1
	return &sizes{distribution: newPiecewise(points...)}
}

func sortedSizes(all []SizeShare) []SizeShare {
	return slices.SortedFunc(slices.Values(all), func(a, b SizeShare) int { return cmp.Compare(a.Bytes, b.Bytes) })
}

// valueSize returns the value size in bytes for a key number.
func (s *sizes) valueSize(number int) uint32 {
	return uint32(s.distribution.number(sim.Mix(uint64(number))))
}

// maxSizeShares limits Spec.ValueSizes. Each entry takes two of the 256 points that
// newPiecewise allows.
const maxSizeShares = 100

// checkSizes checks that the size buckets are in range and do not overlap.
func (s Spec) checkSizes() error {
	if len(s.ValueSizes) > maxSizeShares {
		return fmt.Errorf("%d value sizes: must be at most %d", len(s.ValueSizes), maxSizeShares)
	}
	last := int64(-1)
	for _, share := range sortedSizes(s.ValueSizes) {
		switch {
		case share.Bytes < 0 || share.maxBytes() > 512<<20:
			return fmt.Errorf("value size of %d bytes: must be from 0 to 512 MiB", share.maxBytes())
		case share.BytesMax > 0 && share.BytesMax < share.Bytes:
			return fmt.Errorf("value sizes from %d to %d bytes: bytes_max must not be less than bytes", share.Bytes,
				share.BytesMax)
		case share.Bytes <= last:
			return fmt.Errorf("value size ranges overlap at %d bytes", share.Bytes)
		case !(share.Weight >= 0 && share.Weight <= 1e9):
			return errors.New("the weight of a value size must be from 0 to a billion")
		}
		last = share.maxBytes()
	}
	return nil
}
