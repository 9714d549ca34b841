//go:build unix

package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A workload turns the operations of a scenario's workload into real commands.
type workload struct {
	*workloads.Workload
	settings *scenario.Workload
	data     commandCase               // type, size and contents of each key
	words    map[wire.Command][]string // template of each command, in the syntax of commands.txt
}

// newWorkload prepares w for a cluster with the given number of primaries. It returns an error
// if w needs something that the load generator cannot send.
func newWorkload(w *scenario.Workload, primaries int, cache *workloads.Cache) (*workload, error) {
	built, err := workloads.Build(w.Spec, primaries, cache)
	if err != nil {
		return nil, err
	}
	supported := []workloads.Kind{workloads.KindCounter, workloads.KindKeys, workloads.KindBatch}
	if w.Workers > 0 || w.HasScript() || !slices.Contains(supported, w.Kind) {
		return nil,
			errors.New("only counter, keys and batch workloads with a rate and without scripts can run on real servers")
	}
	sent, valueBytes := w.Sent(), int(w.ValueSize)
	data := commandCase{valueType: "string", size: max(1, w.Elements)}
	if w.Elements > 0 { // The name of a field or member is part of the element's size.
		data.valueType = cmp.Or(w.Type, "hash")
		valueBytes -= len(data.member(0))
	}
	if w.Kind == workloads.KindCounter {
		sent, valueBytes = []wire.Command{wire.INCR, wire.GET, wire.MGET}, 1
	}
	data.value = strings.Repeat("0", max(1, valueBytes))
	words := map[wire.Command][]string{}
	for _, c := range sent {
		words[c] = templateOf(c)
		if words[c] == nil || isCursor(c.String()) != (w.PagesOf(c) > 1) {
			return nil, fmt.Errorf("the load generator cannot send %v as the scenario describes it", c)
		}
	}
	return &workload{Workload: built, settings: w, data: data, words: words}, nil
}

// templateOf returns the words of c for one key, or nil if they are not known.
func templateOf(c wire.Command) []string {
	for _, line := range templates() {
		if line[1] == c.String() && len(line) > 2 && (line[2] == "KEY" || line[2] == "COUNTER") &&
			!slices.Contains(line, "KEY2") {
			return line[1:]
		}
	}
	if c.HasKeys() && c.Syntax().Arguments == 0 && !c.SendsValues() {
		return []string{c.String(), "KEY"}
	}
	return nil
}

// commands splits operation n into one command per slot or, for single-key commands, one per key.
func (w *workload) commands(op *wire.Op, refs []wire.KeyRef, cost wire.Cost, n uint64) (cmds []command) {
	c := w.data
	c.words, c.count = w.words[op.Command], int(op.Command.Count(op.Count))
	bySlot := map[slots.Slot]int{}
	for _, ref := range refs {
		c.key = w.Keys().Name(int(ref.Key))
		args := c.command(int(n))
		if i, known := bySlot[ref.Slot]; known && op.Command.IsMultiKey() {
			cmds[i].args = append(cmds[i].args, args[1:]...)
			cmds[i].hold += cost.Key
			continue
		}
		bySlot[ref.Slot] = len(cmds)
		cmds = append(cmds, command{args: args, hold: cost.Base})
	}
	return cmds
}
