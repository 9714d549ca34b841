package experiment

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/workloads"
)

// maxKeysToCopy is the largest key count for which copying every key is worth offering.
const maxKeysToCopy = 100

// maxMainWorkloads is the number of workloads whose knobs are shown from the start.
const maxMainWorkloads = 3

// knobs returns the settings that the HTML report offers as sliders and switches. Those of the workloads
// with the most operations in the run come first.
func knobs(s *scenario.Settings, measured []result.Workload) (all []result.Knob) {
	load := map[string]float64{}
	for _, w := range measured {
		load[w.Name] = max(w.Offered, w.Throughput)
	}
	busiestFirst := func(a, b scenario.Workload) int { return cmp.Compare(load[b.Name], load[a.Name]) }
	for rank, w := range slices.SortedStableFunc(slices.Values(s.Workloads), busiestFirst) {
		for _, knob := range workloadKnobs(s, &w) {
			knob.Advanced = rank >= maxMainWorkloads
			all = append(all, knob)
		}
	}
	if c := &s.Cluster; c.HasSlots() {
		all = append(all, result.Knob{
			Path:        "cluster.primaries",
			Name:        "Primaries",
			Instruction: "use %s primaries",
			Singular:    "use one primary",
			Value:       float64(c.Primaries),
			Low:         1,
			High:        max(16, 2*float64(c.Primaries)),
		},
			result.Knob{
				Path:        "cluster.replicas",
				Name:        "Replicas per primary",
				Instruction: "give each primary %s replicas",
				Singular:    "give each primary a replica",
				Value:       float64(c.Replicas.Max()),
				High:        3,
			},
			result.Knob{Path: "cluster.node_timeout", Name: "Node timeout", Instruction: "set the node timeout to %s s",
				Value: c.NodeTimeout.Seconds(), Low: 1, High: 60, Unit: "s"})
	}
	spreadReads := "" // Reports quote the setting for any other policy.
	if s.Client.ReadFrom == client.FromAny {
		spreadReads = "read from primaries and replicas"
	}
	return append(all,
		toggle("client.retries", "Retry failed commands", "retry failed commands", s.Client.Retries > 0, "60", "0"),
		toggle("client.read_from", "Read from replicas", spreadReads, s.Client.ReadFrom != client.FromPrimary,
			"any", "primary"),
		toggle("client.cache", "Client-side cache (10,000 keys, 1 s TTL)", "add a client-side cache",
			s.Client.Cache.Entries > 0,
			`{entries = 10_000, ttl = "1s"}`, "{entries = 0}"))
}

// workloadKnobs returns the knobs for one workload of s.
func workloadKnobs(s *scenario.Settings, w *scenario.Workload) (all []result.Knob) {
	number := func(key patch.Path, name, do string, value, low, high float64) {
		all = append(all, result.Knob{
			Path:        patch.Workload(w.Name).Join(key),
			Name:        name,
			Instruction: do,
			Value:       value,
			Low:         low,
			High:        high,
		})
	}
	isShare := w.PartOf != "" || s.HasTenants(w.Name)
	independent := len(s.Workloads) > 1 && !isShare
	if w.Rate > 0 && w.Kind.Accepts("rate") && independent { // the report already has a slider for total traffic
		number("rate", "Rate of "+w.Name, "", w.Rate, w.Rate/10, 4*w.Rate)
		all[len(all)-1].Unit = "/s"
	}
	if w.Workers > 0 && independent {
		number("workers", "Workers in "+w.Name, "", float64(w.Workers), 1, 4*float64(w.Workers))
	}
	switch {
	case w.Follows != "": // The other workload has the knob for their keys.
	case w.Kind == workloads.KindCounter:
		number("shards", "Keys to split "+w.Key+" across", "split "+w.Key+" across %s keys",
			float64(w.Shards), 1, 64)
	case w.Kind.Accepts("size") && (w.Kind.Info().Batched || !isShare):
		number("size", "Batch size of "+w.Name, "request %s keys per batch in "+w.Name, float64(w.Size), 1,
			4*float64(w.Size))
	case w.Kind.Info().HasConsumers:
		number("consumers", "Consumers in "+w.Name, "run %s consumers in "+w.Name, float64(w.Consumers),
			float64(w.Count),
			4*float64(w.Consumers))
		if strings.Contains(w.KeyPattern, "%d") {
			number("count", "Queues in "+w.Name, "split "+w.Name+" across %s queues", float64(w.Count), 1,
				float64(max(w.Count, min(w.Consumers, 64))))
		}
	case w.Kind.Accepts("copies"):
		if (w.Count <= maxKeysToCopy || w.Copies > 1) && w.ConsumerProtocol() == nil {
			number("copies", "Copies of each key in "+w.Name, "keep %s copies of each key in "+w.Name,
				float64(w.Copies), 1, 16)
		}
	}
	return all
}

// toggle returns an on/off knob. The do argument describes the effect of
// turning it on.
func toggle(path patch.Path, name, do string, enabled bool, on, off string) result.Knob {
	l := result.Knob{Path: path, Name: name, Instruction: do, High: 1, On: on, Off: off}
	if enabled {
		l.Value = 1
	}
	return l
}
