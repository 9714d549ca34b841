package scenario

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/sim/queue"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// maxWorkloadsWithConsumers keeps the workload numbers of consumers below those that the
// simulator reserves for its own messages.
const maxWorkloadsWithConsumers = 30

// hasConsumers reports whether the workload has consumers that block on a queue.
func (w *Workload) hasConsumers() bool { return w.ConsumerProtocol() != nil }

// FansOut reports whether the workload's workers block in XREAD, so that each receives every entry.
func (w *Workload) FansOut() bool { return w.hasConsumers() && w.ConsumerProtocol().FansOut }

// mayAddJobs reports whether the workload can add elements to its keys. It is true if the
// commands are unknown.
func (w *Workload) mayAddJobs() bool {
	return w.Kind.Info().HasConsumers ||
		!w.hasConsumers() && (len(w.Executed()) == 0 || slices.ContainsFunc(w.Executed(), wire.Command.Writes))
}

// inDefaultGroup reports whether the workload reads a stream in a consumer group without a name.
func (w *Workload) inDefaultGroup() bool {
	return w.hasConsumers() && w.ConsumerProtocol().UsesStream() && !w.FansOut() && w.ConsumerGroup == ""
}

// hasConsumers reports whether any workload has consumers.
func (s *Settings) hasConsumers() bool {
	return slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.hasConsumers() })
}

// inferQueueTypes sets the type of the keys that consumers block on, in every workload that
// uses these keys and does not name a type.
func inferQueueTypes(all []Workload) {
	for i := range all {
		w := &all[i]
		for j := 0; w.hasConsumers() && j < len(all); j++ {
			if other := &all[j]; other.sameKeys(w) {
				other.Type = cmp.Or(other.Type, w.ConsumerProtocol().Type)
				if !other.isSequence() {
					other.Grows = cmp.Or(other.Grows, new(true))
				}
			}
		}
	}
}

// checkConsumers reports settings that do not work with blocked consumers.
func (b *binder) checkConsumers(t *value, w *Workload, s *Settings) {
	if !w.hasConsumers() {
		b.checkProducer(t, w, s)
		return
	}
	want := w.ConsumerProtocol().Type
	b.failIf(w.Type != want, t.at("type"), "these consumers need type = %q", want)
	b.failIf(w.Type == want && !w.Resizes(), t.at("grows"), "a queue always grows and shrinks. Remove it")
	b.failIf(!s.Cluster.Gossip, t, "blocked consumers need the nodes' timers. Set cluster.gossip = true")
	b.failIf(s.Proxy.Pods > 0, t,
		"blocking commands cannot pass through a proxy that shares connections. Set proxy.pods = 0")
	b.failIf(w.FansOut() && cmp.Or(w.ReadFrom, s.Client.ReadFrom).UsesReplicas(), t,
		`readers that block on a replica are not modeled. Set read_from = "primary", or send XREAD at a rate`)
	b.failIf(s.Origin.Enabled(), t,
		"with an origin database, every key is a cache entry and not a queue. Remove [origin]")
	b.failIf(len(s.Workloads) > maxWorkloadsWithConsumers, t,
		"a scenario with consumers can have at most %d workloads", maxWorkloadsWithConsumers)
	for _, key := range []string{
		"flush_interval", "queue_rate", "stored_size", "distinct_integers", "then_expire", "split",
		"chunk_size", "chunk_first", "order", "value_sizes", "write_popularity", "weights", "tag_weights",
	} {
		b.failIf(t.has(key), t.at(key), "has no effect on consumers. Remove it")
	}
	b.failIf(!w.Kind.Info().HasConsumers && t.has("popularity"), t.at("popularity"),
		"each consumer stays with its queue. Set popularity on the workload that adds the jobs")
}

// checkProducer reports a command that adds to a queue but works on another type of value.
func (b *binder) checkProducer(t *value, w *Workload, s *Settings) {
	i := slices.IndexFunc(s.Workloads, func(o Workload) bool { return o.hasConsumers() && o.sameKeys(w) })
	if i < 0 {
		return
	}
	want := s.Workloads[i].ConsumerProtocol().Type
	if j := slices.IndexFunc(w.Sent(), func(c wire.Command) bool { return c.Adds() && !c.AppliesTo(want) }); j >= 0 {
		b.fail(cmp.Or(t.find("mix"), t.at("command")),
			"%v would fail with WRONGTYPE, because the consumers of workload.%s "+
				"need a %s. Use a command that adds to a %[3]s", w.Sent()[j], s.Workloads[i].Name, want)
	}
}

// queueNotes returns notes about workloads that do not form the queue that they seem to.
func (s *Settings) queueNotes() (notes []string) {
	for i := range s.Workloads {
		w := &s.Workloads[i]
		blocks := slices.ContainsFunc(w.NamedCommands(), func(share workloads.Share) bool {
			return queue.ForCommand(share.Command) != nil
		})
		fed := blocks &&
			slices.ContainsFunc(s.Workloads, func(o Workload) bool { return o.mayAddJobs() && o.sharesKeys(w) })
		rival := slices.IndexFunc(s.Workloads[:i],
			func(o Workload) bool { return o.inDefaultGroup() && o.sharesKeys(w) })
		if rival >= 0 && w.inDefaultGroup() {
			notes = append(notes,
				fmt.Sprintf("workload.%s: these consumers are in the same group as those of workload.%s, and "+
					"compete for entries. Set consumer_group = %[1]q if both should receive every entry", w.Name,
					s.Workloads[rival].Name))
		}
		switch {
		case s.ApplicationOf(w.Name) != nil:
		case blocks && !w.hasConsumers():
			notes = append(notes, fmt.Sprintf("workload.%s: blocking commands wait only when workers send them. "+
				"At a fixed rate, they return at once", w.Name))
		case blocks && !fed && w.Elements == 0:
			notes = append(notes, fmt.Sprintf("workload.%s: no workload adds to its keys, "+
				"so these consumers never get a job", w.Name))
		}
	}
	return notes
}

// LacksQueueTag reports whether w is a queue whose scripts would use keys in different slots. A run does not
// show that, because one key stands for all keys of a queue.
func (s *Settings) LacksQueueTag(w *Workload) bool {
	p := w.ConsumerProtocol()
	return p != nil && p.UsesMarker() && s.lacksTag(w)
}
