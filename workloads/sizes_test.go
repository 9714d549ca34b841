package workloads

import (
	"math"
	"testing"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// buildWithSizes builds a GET/SET workload with the value sizes and copies from spec.
func buildWithSizes(t *testing.T, spec Spec) (*Workload, Source) {
	t.Helper()
	w := build(t, with(products, func(s *Spec) {
		s.Count, s.Popularity = 100_000, Popularity{}
		s.ValueSizes, s.Copies = spec.ValueSizes, spec.Copies
	}))
	return w, w.Loads(1, 0, 0)[0].Source
}

// Reads and writes of every copy of a key use the same value size, and sizes occur in
// proportion to their weights.
func TestSizes(t *testing.T) {
	sizes := []SizeShare{{Bytes: 1000, BytesMax: 1999, Weight: 1}, {Bytes: 32, Weight: 3}}
	w, source := buildWithSizes(t, Spec{ValueSizes: sizes, Copies: 2})
	small, sum := 0, 0
	for n := range uint64(50_000) {
		op := opAt(source, n)
		if stored := w.StoredBytes(int(op.Key)); stored != int64(op.ValueBytes) {
			t.Fatalf("%v uses %d bytes, but the key stores %d", op.Command, op.ValueBytes, stored)
		}
		switch {
		case op.ValueBytes == 32:
			small++
		case op.ValueBytes < 1000 || op.ValueBytes > 1999:
			t.Fatalf("value size %d is in neither bucket", op.ValueBytes)
		default:
			sum += int(op.ValueBytes)
		}
	}
	if share := float64(small) / 50_000; math.Abs(share-0.75) > 0.01 {
		t.Errorf("%.3f of the values are small, want 0.75", share)
	}
	if mean := float64(sum) / float64(50_000-small); math.Abs(mean-1499.5) > 10 {
		t.Errorf("mean size of large values = %.0f bytes, want 1500", mean)
	}
}

// The Gaussian sampler has the expected mean and standard deviation, and stays in range.
func TestGaussian(t *testing.T) {
	const count, draws = 1_000_000, 200_000
	for _, tt := range []struct{ median, deviation, mean, stddev float64 }{
		{0.5, 0.05, 0.5, 0.05},
		{0.2, 0.0001, 0.2, 0.0001},
		{0.5, 1.0 / 6, 0.5, 0.16443},   // truncated at 3σ: stddev is σ√(1 - 6φ(3)/(2Φ(3) - 1))
		{0, 0.1, 0.0797885, 0.0602810}, // half-normal: mean is σ√(2/π), stddev is σ√(1 - 2/π)
	} {
		p := newGaussian(tt.median, tt.deviation, count)
		sum, squares, stream := 0.0, 0.0, sim.NewStream(1, "test")
		for i := range uint64(draws) {
			n := p.number(stream.At(i))
			if n < 0 || n >= count {
				t.Fatalf("got number %d, want one in [0, %d)", n, count)
			}
			x := (float64(n) + 0.5) / count
			sum += x
			squares += x * x
		}
		mean := sum / draws
		stddev := math.Sqrt(squares/draws - mean*mean)
		if math.Abs(mean-tt.mean) > 0.01*tt.deviation || math.Abs(stddev-tt.stddev) > 0.01*tt.deviation {
			t.Errorf("gaussian(%v, %v) has mean %.6f and deviation %.6f, want %v and %v", tt.median, tt.deviation, mean,
				stddev, tt.mean, tt.stddev)
		}
	}
}

// Writes can have their own popularity, and sequential access can repeat each key.
func TestWritePopularity(t *testing.T) {
	source := build(t, with(products, func(s *Spec) {
		s.Popularity = Popularity{Kind: "sequential", Repeat: 4}
		s.WritePopularity = &Popularity{Kind: "hot-key", Share: 1}
	})).Loads(1, 0, 0)[0].Source
	for n := range uint64(10_000) {
		op := opAt(source, n)
		want := wire.Key(n / 4 % 1000)
		if op.Kind == wire.WriteOp {
			want = 0
		}
		if op.Key != want {
			t.Fatalf("operation %d: %v of key %d, want %d", n, op.Command, op.Key, want)
		}
	}
}
