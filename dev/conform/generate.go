package main

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
)

// maxRandomNodes limits the size to which a random schedule grows a cluster.
const maxRandomNodes = 9

// randomSchedule returns a schedule of three to six empty steps, and the source from which [driver.choose] fills
// them in while it runs. Each version gets different schedules.
func randomSchedule(version string, seed uint64) (schedule, *rand.Rand) {
	rng := rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(version)))))
	layout := pick(rng, "1,1,1", "1,1,1", "2,1,1", "1,1,1,1", "2,2,2")
	steps := make([][]action, 3+rng.IntN(4))
	return schedule{name: fmt.Sprint("random-", seed), replicas: numbers(layout), steps: steps}, rng
}

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

func without(nodes []int, excluded ...int) []int {
	return slices.DeleteFunc(slices.Clone(nodes), func(n int) bool { return slices.Contains(excluded, n) })
}

// choose returns a random step that makes sense in the cluster's present state.
func (d *driver) choose(rng *rand.Rand) []action {
	var options []action
	offer := func(weight int, format string, args ...any) {
		for range weight {
			options = append(options, strings.Fields(fmt.Sprintf(format, args...)))
		}
	}
	up, primaries := d.nodes(running), d.primaries()
	replicas := without(up, primaries...)
	victim := pick(rng, slices.Concat(up, primaries)...)

	for _, n := range d.nodes(dead) {
		offer(6, "start %d", n)
	}
	for _, n := range d.nodes(stopped) {
		offer(6, "cont %d", n)
	}
	if len(up) > 3 {
		offer(6, "kill %d", victim)
		offer(4, "stop %d", victim)
		offer(2, "restart %d", victim)
	}
	if d.cutOff == nil {
		side := []int{victim, pick(rng, up...), pick(rng, up...)}[:1+rng.IntN(3)]
		slices.Sort(side)
		offer(6, "partition %s", commas(slices.Compact(side)))
	} else {
		offer(20, "heal")
	}
	if len(replicas) > 0 {
		offer(8, "failover %d %s", pick(rng, replicas...), pick(rng, "", "force", "takeover"))
	}
	if len(replicas) > 0 && len(primaries) > 0 {
		offer(2, "replicate %d %d", pick(rng, replicas...), pick(rng, primaries...))
	}
	if len(primaries) > 0 && len(d.status) < maxRandomNodes && d.cutOff == nil {
		offer(3, "add %d %s", len(d.status), pick(rng, "", fmt.Sprint(pick(rng, primaries...))))
	}
	slot := pick(rng, keySlots...)
	if source, targets := d.migrationEnds(slot, primaries); len(targets) > 0 {
		letters := pick(rng, "i", "m", "im", "ima", "ima", "imab", "imabt", "imabs", "imabts")
		offer(8, "half %d %d %d %s", slot, source, pick(rng, targets...), letters)
	}
	forgotten := rng.IntN(len(d.status))
	if killed := d.nodes(dead); len(killed) > 0 {
		forgotten = pick(rng, killed...)
	}
	offer(1, "forget %s %d", commas(without(up, forgotten)), forgotten)
	offer(1, "forget %d %d", pick(rng, without(up, forgotten)...), forgotten)

	step := []action{pick(rng, options...)}
	if verb := step[0].verb(); verb == "partition" || verb != "heal" && rng.IntN(3) == 0 {
		step = append(step, action{"insert"})
	}
	return step
}

// migrationEnds returns a primary that serves slot, and the other primaries on its side of any partition. MIGRATE
// ignores bind-source-addr, so its connections would cross the partition of a real cluster.
func (d *driver) migrationEnds(slot int, primaries []int) (source int, targets []int) {
	for _, source := range primaries {
		if reply := d.call(source, "GET %s", key(slot, "b")); !isError(reply) {
			return source, slices.DeleteFunc(without(primaries, source), func(n int) bool {
				return slices.Contains(d.cutOff, n) != slices.Contains(d.cutOff, source)
			})
		}
	}
	return 0, nil
}
