package compare

import "math/big"

// FisherExact returns the one-sided p-value of Fisher's exact test for something that happens in the given numbers of
// seeds before and after a change, out of equally many each. A low value says that it has become more frequent.
// The arithmetic is exact, so the result is the same on every machine.
func FisherExact(before, after, seeds int) float64 {
	choose := func(n, k int) *big.Int { return new(big.Int).Binomial(int64(n), int64(k)) }
	total, ways := before+after, new(big.Int)
	for k := after; k <= min(total, seeds); k++ {
		ways.Add(ways, new(big.Int).Mul(choose(seeds, k), choose(seeds, total-k)))
	}
	p, _ := new(big.Rat).SetFrac(ways, choose(2*seeds, total)).Float64()
	return p
}
