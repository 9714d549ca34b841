package recording

import (
	"math"
	"slices"
	"testing"
	"time"

	"hotslot/sim/wire"
)

// TTLs can be given in seconds or milliseconds, and can be relative or absolute.
func TestTTLs(t *testing.T) {
	r, err := Read(writeFile(t, `100.5 [0 c] "SET" "k" "v" "NX" "Ex" "10"
100.5 [0 c] "set" "ex" "px"
100.5 [0 c] "set" "k" "v" "PX" "10"
100.5 [0 c] "set" "k" "v" "PXAT" "101000"
100.5 [0 c] "SETEX" "k" "3" "v"
100.5 [0 c] "psetex" "k" "3" "v"
100.5 [0 c] "expire" "k" "4"
100.5 [0 c] "EXPIREAT" "k" "102"
100.5 [0 c] "expireat" "k" "99"
100.5 [0 c] "persist" "k"
100.5 [0 c] "hexpire" "k" "4" "FIELDS" "1" "f"
100.5 [0 c] "getex" "k" "PERSIST"
100.5 [0 c] "msetex" "1" "px" "5" "EX" "2"
`), "", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	const ms = time.Millisecond
	want := []time.Duration{10000 * ms, 0, 10 * ms, 500 * ms, 3000 * ms, 3 * ms, 4000 * ms, 1500 * ms, 1, math.MaxInt64,
		0, math.MaxInt64, 2000 * ms}
	var got []time.Duration
	for p := r.Play(Assumptions{}); p.Next(); {
		got = append(got, p.TTL)
	}
	if !slices.Equal(got, want) || !r.HasTTL {
		t.Errorf("got %v, want %v", got, want)
	}
	r, err = Read(writeFile(t, "time,command,key,ttl\n1,set,a,60\n1,set,a,0\n1,get,a,60\n1,expire,a,0.5\n"),
		"", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	p := r.Play(Assumptions{})
	for i, want := range []Command{{Command: wire.SETEX, TTL: time.Minute}, {Command: wire.SET}, {Command: wire.GET},
		{Command: wire.EXPIRE, TTL: 500 * ms}} {
		if p.Next(); p.Command.Command != want.Command || p.TTL != want.TTL {
			t.Errorf("command %d: got unexpected %v with TTL %v", i, p.Command.Command, p.TTL)
		}
	}
}
