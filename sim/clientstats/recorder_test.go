package clientstats

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A one-second run has 100 buckets of 10 ms. A slightly longer run uses the next round
// width.
func TestNewSpan(t *testing.T) {
	for _, tt := range []struct{ run, width time.Duration }{
		{1, 1}, {100, 1}, {101, 2}, {200, 2}, {201, 5}, {500, 5}, {501, 10},
		{time.Millisecond, 10 * time.Microsecond}, {time.Second, 10 * time.Millisecond},
		{time.Second + 1, 20 * time.Millisecond}, {10 * time.Second, 100 * time.Millisecond},
		{time.Hour, 50 * time.Second},
	} {
		if got := NewSpan(0, sim.Time(tt.run)).Bucket; got != tt.width {
			t.Errorf("a run of %v has buckets of %v, want %v", tt.run, got, tt.width)
		}
	}
}

func TestNewSpanIsRound(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		run := rapid.Int64Range(int64(time.Millisecond), int64(10*24*time.Hour)).Draw(t, "run")
		s := NewSpan(sim.Time(run/3), sim.Time(run))
		digit := s.Bucket
		for digit%10 == 0 {
			digit /= 10
		}
		if digit != 1 && digit != 2 && digit != 5 {
			t.Errorf("bucket width %v is not round", s.Bucket)
		}
		n := s.Buckets()
		if n < maxBuckets*2/5 || n > maxBuckets || time.Duration(n)*s.Bucket < time.Duration(run) ||
			time.Duration(n-1)*s.Bucket >= time.Duration(run) {
			t.Errorf("%d buckets of %v for %v", n, s.Bucket, time.Duration(run))
		}
	})
}

// An operation is the input to a recorder. Its end may be sim.Never.
type operation struct {
	start, end sim.Time
	status     wire.Status
	kind       wire.OpKind
}

const runEnd = 1000

func operations(t *rapid.T) []operation {
	return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) operation {
		o := operation{start: sim.Time(rapid.IntRange(0, runEnd).Draw(t, "start"))}
		o.end = o.start + sim.Time(rapid.IntRange(0, runEnd).Draw(t, "latency"))
		if rapid.IntRange(0, 9).Draw(t, "one in ten never ends") == 0 {
			o.end = sim.Never
		}
		o.status = rapid.SampledFrom([]wire.Status{wire.OK, wire.OK, wire.Moved, wire.Timeout}).Draw(t, "status")
		o.kind = rapid.SampledFrom([]wire.OpKind{wire.ReadOp, wire.WriteOp}).Draw(t, "kind")
		return o
	}), 10, 50).Draw(t, "operations")
}

func record(span Span, all []operation) *Recorder {
	r := NewRecorder(span)
	for _, o := range all {
		r.Begin(o.start)
		if o.end != sim.Never {
			latency := o.end.Sub(o.start)
			r.End(&Outcome{Start: o.start, At: o.end, Breakdown: Breakdown{Network: latency}, Kind: o.kind,
				Commands: 3, RoundTrips: 2, Verdict: o.status})
		}
	}
	return r
}

// Latency and errors count by the start of an operation, even if it ends after the run, and throughput by its end.
func TestRecorderCounts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		from := sim.Time(rapid.IntRange(0, runEnd-1).Draw(t, "from"))
		all := operations(t)
		r := record(NewSpan(from, runEnd), all)
		want := NewRecorder(r.Span)
		inFlight := uint64(0)
		for _, o := range all {
			isMeasured := o.start >= from && o.start < runEnd
			want.Started++
			if o.start < runEnd {
				want.Starts[o.start/10]++
			}
			if isMeasured {
				want.Measured.Started++
			}
			latency := o.end.Sub(o.start)
			switch {
			case o.end == sim.Never:
				inFlight++
			case o.status != wire.OK:
				want.Failed[o.status]++
				if isMeasured {
					want.Measured.Failed[o.status]++
				}
				if o.end < runEnd {
					want.Ends[o.end/10].Failed++
				}
			default:
				want.Succeeded++
				if o.start < runEnd {
					want.Series[o.start/10].Record(latency)
				}
				if o.end < runEnd {
					ends := &want.Ends[o.end/10]
					ends.Succeeded++
					ends.Slowest, ends.Last = max(ends.Slowest, latency), max(ends.Last, o.end)
				}
				if o.end >= from && o.end < runEnd {
					want.Measured.Completed++
				}
				if isMeasured {
					want.Latency.Record(latency, &Breakdown{Network: latency})
					want.Measured.Ops[o.kind]++
					want.Measured.Commands[o.kind] += 3
					want.Measured.RoundTrips += 2
				}
			}
		}
		checkEqual(t, "begun", r.Started, want.Started)
		checkEqual(t, "done", r.Succeeded, want.Succeeded)
		checkEqual(t, "failed", r.Failed, want.Failed)
		checkEqual(t, "in flight", r.InFlight(), inFlight)
		checkEqual(t, "measured", r.Measured, want.Measured)
		checkEqual(t, "latencies", r.Latency.Sum(), want.Latency.Sum())
		checkEqual(t, "succeeded", r.Latency.Count(), want.Latency.Count())
		for i := range r.Starts {
			checkEqual(t, "due in a bucket", r.Starts[i], want.Starts[i])
			checkEqual(t, "ended in a bucket", r.Ends[i], want.Ends[i])
			if r.Series[i] != want.Series[i] {
				t.Errorf("the window starting at %d differs", i*10)
			}
		}
	})
}

// After a split, every operation is counted exactly once and on the correct side.
func TestCutAt(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		times := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) sim.Time {
			return sim.Time(rapid.IntRange(-5, runEnd+5).Draw(t, "time"))
		}), 2, 9).Draw(t, "times")
		all := operations(t)
		r := record(NewSpan(0, runEnd).SplitAt(times), all)
		from, to := times[0], times[1]
		between := func(at sim.Time) bool { return at >= from && at < min(to, runEnd) }
		var due, succeeded, failed [2]uint64 // got, want
		first, end := r.Between(from, to)
		for i := first; i < end; i++ {
			due[0] += r.Starts[i]
			succeeded[0] += r.Series[i].Count()
			for _, n := range r.Failures[i] {
				failed[0] += uint64(n)
			}
		}
		for _, o := range all {
			if between(o.start) {
				due[1]++
			}
			if hasOutcome := between(o.start) && o.end != sim.Never; hasOutcome && o.status == wire.OK {
				succeeded[1]++
			} else if hasOutcome {
				failed[1]++
			}
		}
		checkEqual(t, "begun", due[0], due[1])
		checkEqual(t, "succeeded", succeeded[0], succeeded[1])
		checkEqual(t, "failed", failed[0], failed[1])
		for _, at := range times {
			checkEqual(t, "resolved", r.IsBoundary(at), true)
		}
	})
}

func checkEqual[T comparable](t *rapid.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: %v, want %v", what, got, want)
	}
}

func TestMeasuredAdd(t *testing.T) {
	a := Measured{
		Failed: [wire.NumStatuses]uint64{wire.Timeout: 2}, Replies: [wire.NumStatuses]uint64{wire.Moved: 3},
		Ops: [wire.NumOpKinds]uint64{4, 5}, Commands: [wire.NumOpKinds]uint64{6, 7}, RoundTrips: 8,
		Counters: Counters{Started: 1, PoolWaits: 9},
	}
	b := Measured{
		Failed:     [wire.NumStatuses]uint64{wire.Timeout: 20},
		Replies:    [wire.NumStatuses]uint64{wire.Moved: 30},
		Ops:        [wire.NumOpKinds]uint64{40, 50},
		Commands:   [wire.NumOpKinds]uint64{60, 70},
		RoundTrips: 80,
		Counters:   Counters{Started: 10, PoolWaits: 90},
	}
	want := Measured{
		Failed:     [wire.NumStatuses]uint64{wire.Timeout: 22},
		Replies:    [wire.NumStatuses]uint64{wire.Moved: 33},
		Ops:        [wire.NumOpKinds]uint64{44, 55},
		Commands:   [wire.NumOpKinds]uint64{66, 77},
		RoundTrips: 88,
		Counters:   Counters{Started: 11, PoolWaits: 99},
	}
	if a.Add(&b); a != want {
		t.Errorf("sum = %+v, want %+v", a, want)
	}
}
