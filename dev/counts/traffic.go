package main

import (
	"cmp"
	"crypto/sha1"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A traffic is what a case means for a real cluster.
type traffic struct {
	fill    [][]string        // commands that create the initial keys; the key is their first argument
	scripts map[string]string // by digest
	ops     []operation

	keys map[string]*key
	rng  *rand.Rand
}

// traffic returns the real commands of c. The simulator's generators supply the time, the command and the key names of
// each operation, and nothing else.
func (c *testCase) traffic() (*traffic, error) {
	t := &traffic{ops: c.recording, scripts: map[string]string{}, keys: map[string]*key{}, rng: newRand(c.name)}
	if c.recording != nil {
		return t, nil
	}
	s, err := c.load()
	if err != nil {
		return nil, err
	}
	type arrival struct {
		at       time.Duration
		workload *workload
		command  command
		keys     []*key
	}
	var arrivals []arrival
	sources := make([]*workloads.Workload, len(c.workloads))
	for i := range sources {
		spec := s.Strategies[0].Settings.Workloads[i].Spec
		if sources[i], err = workloads.Build(spec, primaries, workloads.NewCache()); err != nil {
			return nil, err
		}
	}
	// A key in several workloads starts as the one with the fewest keys describes it.
	byKeys := func(a, b *workloads.Workload) int { return a.Keys().Len() - b.Keys().Len() }
	for _, source := range slices.SortedStableFunc(slices.Values(sources), byKeys) {
		i, names := slices.Index(sources, source), source.Keys()
		for k := range names.Len() {
			t.create(c.workloads[i], names.Name(k))
		}
		load := source.Loads(s.Seed, i*workloads.MaxLoads, 0)[0]
		for n, at := uint64(0), load.Arrivals.Next(); at < sim.Time(c.duration); n, at = n+1, load.Arrivals.Next() {
			var op wire.Op
			load.Source.Op(n, &op)
			refs := []wire.KeyRef{{Key: op.Key}}
			if op.Keys > 1 {
				refs = load.Source.Keys(op, nil)
			}
			a := arrival{time.Duration(at), c.workloads[i], command(strings.ToLower(op.Command.String())), nil}
			for _, ref := range refs {
				a.keys = append(a.keys, t.keys[names.Name(int(ref.Key))])
			}
			arrivals = append(arrivals, a)
		}
	}
	slices.SortStableFunc(arrivals, func(a, b arrival) int { return cmp.Compare(a.at, b.at) })
	for _, a := range arrivals {
		t.add(a.at, a.workload, a.command, a.keys)
	}
	return t, nil
}

// create adds a key of w. It gets its initial value from the first workload that names it, and a TTL from any.
func (t *traffic) create(w *workload, name string) {
	k, isKnown := t.keys[name]
	if !isKnown {
		k = &key{name: name}
		t.keys[name] = k
	}
	if !isKnown && !w.startsEmpty {
		stored := shape{w.dataType, w.elements, cmp.Or(w.storedSize, w.valueSize)}
		t.fill = append(t.fill, k.fill(new(stored.data()), 50)...)
	}
	if w.ttl > 0 {
		t.fill = append(t.fill, t.args(w, "pexpire", k))
	}
}

// args returns command c of workload w for one key.
func (t *traffic) args(w *workload, c command, k *key) []string {
	args := call{
		command: c,
		data:    w.data(),
		count:   max(1, w.counts[c]),
		grows:   w.addsMembers(),
		ttl:     w.ttl,
	}.on(
		k,
		t.rng,
	)
	switch {
	case c == "xadd" && w.maxLength > 0:
		return slices.Insert(args, 2, "MAXLEN", strconv.Itoa(w.maxLength))
	case w.withScores && c.isIn(takesWithScores):
		return append(args, "WITHSCORES")
	}
	return args
}

// takesWithScores lists the commands that with_scores applies to.
const takesWithScores = "zrange zrangebyscore zrevrange zrevrangebyscore"

// add adds an operation of w.
func (t *traffic) add(at time.Duration, w *workload, c command, keys []*key) {
	send := func(commands ...[]string) {
		t.ops = append(t.ops, operation{at: at, commands: commands, key: keys[0].name})
	}
	inner := []command{c}
	if c.isIn("exec evalsha") {
		inner = w.commands
	}
	var calls [][]string
	for _, k := range keys {
		for _, c := range inner {
			calls = append(calls, t.args(w, c, k))
		}
	}
	switch {
	case c == "exec":
		send(transaction(calls...)...)
	case c == "evalsha":
		source, args := script(calls...)
		digest := fmt.Sprintf("%x", sha1.Sum([]byte(source)))
		t.scripts[digest] = source
		send(append([]string{"EVALSHA", digest}, args...))
	default:
		send(merge(calls))
	}
	if w.thenExpire {
		for _, k := range keys {
			send(t.args(w, "expire", k))
		}
	}
}

// merge joins calls of a command such as MGET or MSET into one.
func merge(calls [][]string) []string {
	args := []string{calls[0][0]}
	for _, c := range calls {
		args = append(args, c[1:]...)
	}
	return args
}

func transaction(calls ...[]string) [][]string {
	return slices.Concat([][]string{{"MULTI"}}, calls, [][]string{{"EXEC"}})
}

// script returns a script that makes the given calls and returns nothing, and its arguments from numkeys on.
func script(calls ...[]string) (source string, args []string) {
	var keys []string
	for _, c := range calls {
		if !slices.Contains(keys, c[1]) {
			keys = append(keys, c[1])
		}
		source += fmt.Sprintf("redis.call('%s',KEYS[%d]", c[0], 1+slices.Index(keys, c[1]))
		for _, arg := range c[2:] {
			args = append(args, arg)
			source += fmt.Sprintf(",ARGV[%d]", len(args))
		}
		source += ") "
	}
	return source, slices.Concat([]string{strconv.Itoa(len(keys))}, keys, args)
}
