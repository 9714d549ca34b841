package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/tomlindex"
	"hotslot/sim/client"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/recording"
)

// declareHint says how to use a command that is not in the command table.
const declareHint = `Declare it with its time, in node.costs.custom_reads or custom_writes = { %q = "10us" }`

// checkCommand reports a command that is unknown, or for which fits returns false.
func (b *binder) checkCommand(v *value, name string, custom map[string]wire.Command, fits func(wire.Command) bool) {
	name = strings.ToLower(name)
	c, known := wire.ParseCommand(name)
	if _, declared := custom[name]; declared || known && fits(c) || b.hasTooManyErrors() {
		return
	}
	var fitting []string
	for c := range wire.NumCommands {
		if fits(c) && !c.IsCustom() && (!c.IsAdmin() || c.IsTopologyQuery()) {
			fitting = append(fitting, strings.ToLower(c.String()))
		}
	}
	switch {
	case strings.HasSuffix(name, "subscribe"):
		b.fail(v, "%s cannot be used here. Set subscribers = 10, for example, in the workload that publishes",
			strings.ToUpper(name))
	case name == "multi":
		b.fail(v, `MULTI cannot be used here. A whole transaction is one "exec", `+
			`with its commands in script = ["incr", "expire"]`)
	case known || slices.Contains(strings.Fields(wire.ServerCommands), name):
		b.fail(v, "%s cannot be used here. See all commands with: simulate list commands", strings.ToUpper(name))
	case slices.Contains(strings.Fields(wire.UnmodeledCommands), name):
		b.fail(v, "%s is not modeled. "+declareHint, strings.ToUpper(name), name)
	case schema.Nearest(name, fitting) == "" || strings.Contains(name, "."):
		b.fail(v, "unknown command %q. "+declareHint, name, name)
	default:
		b.failOnError(v, schema.CheckChoice("command", name, fitting))
	}
}

// A commandUse is a command that a workload needs.
type commandUse struct {
	command wire.Command
	setting string // path within the workload
	name    string // as written in that setting or in the recording; empty if the setting only implies the command
}

// commandUses returns the known commands that w sends, or that its scripts or consumers run.
func (w *Workload) commandUses() (uses []commandUse) {
	addNamed := func(setting, name string) {
		if c, known := w.Lookup(name); known {
			uses = append(uses, commandUse{c, setting, name})
		}
	}
	for _, share := range w.NamedCommands() {
		if w.Kind.Accepts("command") {
			addNamed("command", share.Command)
		} else {
			addNamed(tomlindex.Join("mix", share.Command), share.Command)
		}
	}
	for i, text := range w.Script {
		name, _, _ := strings.Cut(strings.TrimSpace(text), " ")
		addNamed(tomlindex.Element("script", i), name)
	}
	if p := w.ConsumerProtocol(); p != nil && w.Kind.Accepts("protocol") {
		for _, c := range p.Commands() {
			uses = append(uses, commandUse{command: c, setting: "protocol"})
		}
	}
	if w.Recording != nil {
		for _, replayed := range w.Recording.Replayed {
			uses = append(uses, commandUse{replayed.As, "file", replayed.Name})
		}
	}
	return uses
}

// runs reports whether w sends, replays or calls a command that satisfies f.
func (w *Workload) runs(f func(wire.Command) bool) bool {
	return slices.ContainsFunc(w.commandUses(), func(use commandUse) bool { return f(use.command) })
}

// HasUnknownEffects reports whether w has a write that [wire.Command.NeedsValues], and does not state the size that
// results. A script that w describes counts as the commands that it lists.
func (w *Workload) HasUnknownEffects() bool {
	isDescribed := w.HasScript() || w.Kind.Accepts("protocol")
	return w.Elements == 0 && w.StoredSize == 0 && w.runs(func(c wire.Command) bool {
		return c.NeedsValues() && c.Writes() && !(c.IsLua() && isDescribed)
	})
}

// GrowsStrings reports whether w has a mix or a script that appends to its strings.
func (w *Workload) GrowsStrings() bool {
	appends := slices.ContainsFunc(w.Sent(), wire.Command.Appends) ||
		slices.ContainsFunc(w.Described().Calls, func(c wire.Call) bool { return c.Command.Appends() && !c.OtherKey })
	return appends && w.collectionType() == "" && *cmp.Or(w.Grows, new(true))
}

// CanRunOn reports whether the named version has all the commands that the workloads need.
func (s *Settings) CanRunOn(version string) bool {
	isMissing := func(use commandUse) bool { return !use.command.Since().Includes(version) }
	return !slices.ContainsFunc(s.Workloads, func(w Workload) bool {
		return slices.ContainsFunc(w.commandUses(), isMissing)
	})
}

// checkServerHasCommands reports the commands of w that the servers of c do not have.
func (b *binder) checkServerHasCommands(t *value, w *Workload, c *Cluster) {
	release := cmp.Or(c.release, c.Version)
	for _, use := range w.commandUses() {
		if c.Has(use.command) {
			continue
		}
		substitute, hasSubstitute := use.command.Substitute()
		hasSubstitute = hasSubstitute && c.Has(substitute)
		other := strings.ToLower(substitute.String())
		alternative := "use another command"
		switch {
		case use.name == "":
			alternative = "choose another " + use.setting
		case use.setting == "file" && hasSubstitute:
			alternative = fmt.Sprintf("write commands = { %s = %q }", use.name, other)
		case use.setting == "file":
			alternative = fmt.Sprintf("write commands = { %s = %q }", use.name, recording.Skip)
		case hasSubstitute:
			alternative = "use " + other
		}
		since := use.command.Since()
		b.fail(t.at(use.setting), "%s has no %v, which is in %v. Set cluster.version = %q or later, or %s",
			release, use.command, since, since.First(release), alternative)
	}
}

// checkCustomCommands checks the commands that the table of node costs declares.
func (b *binder) checkCustomCommands(costs *value) {
	var seen []string
	for _, key := range []string{"custom_reads", "custom_writes"} {
		t := costs.find(key)
		for i, name := range t.table().keys {
			_, modeled := wire.ParseCommand(name)
			b.failIf(modeled, t.get(name), "%s is built in. Set its time in node.costs.commands", strings.ToUpper(name))
			b.failIf(slices.Contains(seen, strings.ToLower(name)), t.get(name),
				"it is declared twice. Remove one declaration")
			if i == wire.MaxCustom {
				b.fail(t.get(name), "more than %d commands are declared. Combine similar ones", wire.MaxCustom)
				break
			}
			seen = append(seen, strings.ToLower(name))
		}
	}
}

// checkCounts reports counts, pages and stream lengths that no command of the workload would use.
func (b *binder) checkCounts(t *value, w *Workload) {
	executed := w.Executed()
	for _, name := range t.find("counts").table().keys {
		v := t.find("counts").get(name)
		c, known := w.Lookup(name)
		b.failIf(!known || !slices.Contains(executed, c), v, "the workload does not run %s. Remove it",
			strings.ToUpper(name))
		b.failIf(!c.TakesCount(), v, "%s takes no count. See which commands do with: simulate list commands",
			strings.ToUpper(name))
		b.failIf(w.Counts[name] < 1 || w.Counts[name] > workloads.MaxCount, v,
			"%d is out of range (1 to %d)", w.Counts[name], workloads.MaxCount)
	}
	for _, name := range t.find("pages").table().keys {
		v := t.find("pages").get(name)
		c, known := w.Lookup(name)
		b.failIf(!known || !slices.Contains(w.Sent(), c), v, "the workload does not send %s. Remove it",
			strings.ToUpper(name))
		b.failIf(!c.TakesCount() && !isScripted(c) || c.Blocks(), v,
			"%s cannot be sent in pages. Use a script, or a command that takes a count, such as hscan",
			strings.ToUpper(name))
		b.failIf(w.Pages[name] < 1 || w.Pages[name] > workloads.MaxCommandsPerOp, v,
			"%d is out of range (1 to %d)", w.Pages[name], workloads.MaxCommandsPerOp)
	}
	capped := slices.ContainsFunc(executed, func(c wire.Command) bool {
		return c.Adds() && c.Complexity() == wire.Trimming
	})
	hint := fmt.Sprintf("For XTRIM or LTRIM, write counts = { ltrim = %d }", w.MaxLength)
	if w.Kind.Accepts("protocol") {
		hint = `Remove it, or set protocol = "stream"`
	}
	b.failIf(w.MaxLength > 0 && !capped, t.at("max_length"), "only XADD takes it. %s", hint)
}

// IsAtomic reports whether an operation of w uses several keys and would mean something
// else if it were split into several commands.
func (w *Workload) IsAtomic() bool {
	sends := func(f func(wire.Command) bool) bool { return slices.ContainsFunc(w.Sent(), f) }
	return w.BatchSize() > 1 && (sends(wire.Command.IsMultiKey) || sends(isScripted)) &&
		!sends(wire.Command.IsSplittable)
}

// checkScript checks the description of a workload's scripts or transactions.
func (b *binder) checkScript(t *value, w *Workload) {
	sent := w.Sent()
	if w.BatchSize() > 1 && slices.ContainsFunc(sent, isScripted) {
		// No client library splits a script, so client.split does not apply.
		w.Split = cmp.Or(w.Split, client.SplitNone)
	}
	if !w.HasScript() {
		b.failIf(slices.Contains(sent, wire.EXEC), t,
			`EXEC needs the commands of the transaction. Write script = ["incr", "expire"], for example`)
		b.failIf(w.ScriptAbsentKey, t.at("script_absent_key"),
			`the workload has no script. Write script = ["exists", "del"], for example`)
		return
	}
	at := cmp.Or(t.find("script"), t.at("script_time"))
	b.failIf(!slices.ContainsFunc(sent, isScripted), at,
		"no command runs it. Use evalsha, eval or fcall for a script, or exec for a transaction")
	readOnly := slices.IndexFunc(sent, func(c wire.Command) bool { return isScripted(c) && !c.Writes() })
	for i, text := range w.Script {
		v := t.at(tomlindex.Element("script", i))
		name, _, _ := strings.Cut(strings.TrimSpace(text), " ")
		b.checkCommand(v, name, w.Custom, wire.Command.RoutedBySlot)
		call, err := w.ParseCall(text)
		b.failOnError(v, err)
		if err == nil && readOnly >= 0 {
			b.failIf(call.Command.Writes(), v, "%v may not write. Use evalsha or fcall", sent[readOnly])
		}
	}
	b.failIf(w.ValueSizes != nil, at, "the values of a script have one size. Replace value_sizes with value_size")
}

func isScripted(c wire.Command) bool { return c.Complexity() == wire.Scripted }

// inferCollections fills in type and grows where the commands of the workloads imply them.
// A list or stream that starts empty needs the cluster bus, so without it no type is inferred.
func inferCollections(all []Workload, gossip bool) {
	for i := range all {
		w := &all[i]
		group := withSameKeys(all, w)
		var commands []wire.Command
		for _, o := range group {
			commands = append(commands, o.Executed()...)
		}
		plain := w.Type == "" && w.Elements == 0 && w.Prefill == nil && w.StoredSize == 0 && w.Grows == nil &&
			w.Kind.Accepts("mix")
		for _, kind := range []string{keyspace.List.String(), keyspace.Stream.String()} {
			if gossip && plain && slices.ContainsFunc(w.Executed(), ofType(kind, wire.Command.Adds)) &&
				!slices.ContainsFunc(commands,
					func(c wire.Command) bool { return !c.AppliesTo(kind) && !isScripted(c) }) &&
				!slices.ContainsFunc(group, func(o *Workload) bool { return o.Type != "" && o.Type != kind }) {

				for _, o := range group {
					o.Type = kind
				}
			}
		}
		kind := w.collectionType()
		if w.Grows != nil || kind == "" || w.Resizes() {
			continue
		}
		if j := slices.IndexFunc(group, func(o *Workload) bool { return o.Grows != nil }); j >= 0 {
			w.Grows = group[j].Grows
		} else if slices.ContainsFunc(commands, ofType(kind, wire.Command.Shrinks)) ||
			w.Elements == 0 && slices.ContainsFunc(commands, ofType(kind, wire.Command.Adds)) {

			w.Grows = new(true)
		}
	}
}

// withSameKeys returns w, which is an element of all, and the other workloads that have the same keys.
func withSameKeys(all []Workload, w *Workload) (group []*Workload) {
	for i := range all {
		if other := &all[i]; other == w || other.sameKeys(w) {
			group = append(group, other)
		}
	}
	return group
}

// ofType returns a predicate for the commands of one value type that have a property.
func ofType(valueType string, has func(wire.Command) bool) func(wire.Command) bool {
	return func(c wire.Command) bool { return c.ValueType() == valueType && has(c) }
}

// collectionType returns the type of the workload's values, or "" if they are strings.
func (w *Workload) collectionType() string {
	if w.Type == "" && w.Elements > 0 {
		return keyspace.Hash.String()
	}
	return w.Type
}

// isSequence reports whether the workload's values are lists or streams.
func (w *Workload) isSequence() bool {
	return w.Type == keyspace.List.String() || w.Type == keyspace.Stream.String()
}

// Resizes reports whether the workload's values are collections that grow and shrink.
func (w *Workload) Resizes() bool {
	if w.Grows == nil {
		return w.isSequence()
	}
	return *w.Grows && w.collectionType() != ""
}

// maxLCSBytes is the longest value for which the table of LCS fits in proto-max-bulk-len.
const maxLCSBytes = 11_585

// contentsOf returns the workload that decides what the keys in the largest range of w hold.
func contentsOf(w *Workload, ranges []KeyRange) *Workload {
	owner, most := w, 0
	for _, r := range ranges {
		if keys := r.group[0].usage.Keys; r.has(w) && keys > most {
			owner, most = r.Contents, keys
		}
	}
	return owner
}

// collectionNotes returns a note if the collections of w do not have the size that it states.
func (w *Workload) collectionNotes(ranges []KeyRange) []string {
	owner := contentsOf(w, ranges)
	if w.Elements == 0 || w.Elements == owner.Elements {
		return nil
	}
	return []string{fmt.Sprintf("workload.%s: its keys start with %d elements, not %d, because workload.%s has more. "+
		"Set the same elements in both", w.Name, owner.Elements, w.Elements, owner.Name)}
}

// UnsizedCommands returns the commands of w whose cost depends on the size of a collection that nothing states.
func (s *Settings) UnsizedCommands(w *Workload) []wire.Command {
	linear := slices.DeleteFunc(slices.Clone(w.Executed()), func(c wire.Command) bool {
		return c.Complexity() != wire.Linear || c.ValueType() == "any"
	})
	if len(linear) == 0 || w.ScriptTime != 0 || contentsOf(w, s.KeyRanges()).collectionType() != "" {
		return nil
	}
	return linear
}

// SplitsCollectionsWith reports whether w and other name some of the same collections, which a run keeps apart.
func (w *Workload) SplitsCollectionsWith(other *Workload) bool {
	return (other.collectionType() != "" || w.collectionType() != "") && other.IsKeptApartFrom(w)
}

// commandNotes returns notes on the assumptions that a workload's commands run under.
func (w *Workload) commandNotes() (notes []string) {
	note := func(format string, args ...any) {
		if text := "workload." + w.Name + ": " + fmt.Sprintf(format, args...); !slices.Contains(notes, text) {
			notes = append(notes, text)
		}
	}
	sent := w.Sent()
	for _, call := range w.Described().Calls {
		if call.Count == 0 && call.Command.Complexity() == wire.Ranged {
			sent = append(sent, call.Command)
		}
	}
	noted := map[string]bool{} // value types, which get one note each
	for _, c := range sent {
		name, kind := strings.ToLower(c.String()), c.ValueType()
		sequence := kind == keyspace.List.String() || kind == keyspace.Stream.String()
		switch {
		case (c.Shrinks() || c.Adds() && sequence) && kind != w.collectionType():
			if !noted[kind] {
				note("values keep their size, because %v works on a %s. Set type = %q to let them grow and shrink",
					c, kind, kind)
			}
			noted[kind] = true
		case w.Type != "" && c.HasKeys() && kind != "" && !c.AppliesTo(w.Type) && slices.Contains(w.Sent(), c):
			note("%v works on a %s, so a real server would not run it on a %s. It is simulated anyway, "+
				"and its cost may be wrong. Move it to a workload with its own keys", c, kind, w.Type)
		case c.Complexity() == wire.Quadratic && w.ValueSize > maxLCSBytes:
			note("a real server rejects %v on values above %d bytes. It is simulated as if it returned at once",
				c, maxLCSBytes)
		case w.CountOf(c) > 0 || !c.TakesCount():
		case c.Complexity() == wire.Ranged:
			note("%v reads %d elements by default. Set counts = { %s = %[2]d } to choose", c, c.Count(0), name)
		case c.Complexity() == wire.Trimming:
			note("%v keeps %d elements by default. Set counts = { %s = %[2]d } to choose", c, c.Count(0), name)
		}
	}
	return notes
}
