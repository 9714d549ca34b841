package sim

import "math/bits"

// A Stream is a named sequence of random numbers, called draws. It has no mutable state:
// draw i depends only on the seed, the stream's name and i.
//
// Callers derive the index from what the draw is for. For example, the reply to operation
// 712 has the same latency in every run with the same seed, whatever else happens in the
// run. This technique, common random numbers, allows paired comparisons between
// strategies.
type Stream struct{ key uint64 }

// NewStream returns the stream with the given seed and name, such as "network/latency".
func NewStream(seed uint64, name string) Stream {
	h := uint64(14695981039346656037) // FNV-1a, 64 bits
	for i := range len(name) {
		h = (h ^ uint64(name[i])) * fnvPrime
	}
	return Stream{Mix(Mix(seed) ^ h)}
}

// Sub returns substream i of s, for example one for each client process. Substreams are
// independent of s and of each other.
func (s Stream) Sub(i int) Stream { return Stream{Mix(s.key + 1 + uint64(i))} }

// At returns draw i, which is uniform over all uint64 values. It is output i of a
// SplitMix64 generator, which can be computed without the earlier outputs.
func (s Stream) At(i uint64) uint64 { return finalize(s.key + (i+1)*gamma) }

// Below maps a draw to an integer in [0, n). A larger draw never gives a smaller result.
// Below panics if n is not positive.
func Below(draw uint64, n int) int {
	if n <= 0 {
		panic("sim: nothing to draw from")
	}
	hi, _ := bits.Mul64(draw, uint64(n))
	return int(hi)
}

// Mix is a one-to-one hash function: each bit of the result depends on every bit of z.
func Mix(z uint64) uint64 { return finalize(z + gamma) }

// gamma is the increment of SplitMix64 and finalize is its output function. See Steele,
// Lea and Flood, "Fast splittable pseudorandom number generators", OOPSLA 2014.
const gamma = 0x9e3779b97f4a7c15

func finalize(z uint64) uint64 {
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}
