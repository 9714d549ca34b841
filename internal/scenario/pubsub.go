package scenario

import (
	"slices"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// PublishCommands returns which of PUBLISH and SPUBLISH the workload sends.
func (w *Workload) PublishCommands() (commands []wire.Command) {
	for _, c := range w.Sent() {
		if c.Publishes() && !slices.Contains(commands, c) {
			commands = append(commands, c)
		}
	}
	return commands
}

// checkSubscribers reports subscriber settings that have no effect or are not simulated.
func (b *binder) checkSubscribers(t *value, w *Workload, s *Settings) {
	c, commands := &s.Cluster, w.PublishCommands()
	classic, subscribed := slices.Contains(commands, wire.PUBLISH), w.Subscribers > 0
	b.failIf(subscribed && len(commands) == 0, t.at("subscribers"),
		`the workload publishes nothing. Use the command "publish" or "spublish", as in mix = { spublish = 1 }`)
	b.failIf(subscribed && classic && c.HasSlots() && !c.Gossip, t.at("subscribers"), needsGossip)
	b.failIf(subscribed && s.Proxy.Pods > 0, t.at("subscribers"),
		"subscribers behind a proxy are not simulated. Remove subscribers or the proxy")
	b.failIf(subscribed && c.KeyDistribution().IsGrid(), t.at("subscribers"),
		"the topics of a data grid are not simulated. Remove it")
	b.failIf(w.Patterns > 0 && !classic, t.at("subscribed_patterns"),
		"only PUBLISH is tested against patterns. Set it to 0")
	b.failIf(w.SlowSubscribers > 0 && !subscribed, t.at("slow_subscribers"),
		"needs subscribers. Set subscribers = 10, for example")
	b.failIf(t.has("slow_subscriber_rate") && !t.has("slow_subscribers"), t.at("slow_subscriber_rate"),
		"needs slow_subscribers. Set slow_subscribers = 1, for example")
	for _, key := range []string{"resubscribe_delay", "subscriber_timeout"} {
		b.failIf(t.has(key) && !t.has("subscribers"), t.at(key), "needs subscribers. Set subscribers = 10, for example")
	}
	pool := w.Pool(s.Client.Processes)
	b.failIf(subscribed && w.SlowSubscribers > pool, t.at("slow_subscribers"),
		"only %d processes subscribe. Lower it, or raise client.processes", pool)
}

// subscriberBytes estimates the memory that the workload's subscribers take in a run.
func (w *Workload) subscriberBytes(s *Settings) float64 {
	if w.Subscribers == 0 {
		return 0
	}
	const perSlot, perConnection = 4, 800
	rows, nodes := 1, 1
	if !s.Cluster.HasSlots() || slices.Contains(w.PublishCommands(), wire.SPUBLISH) {
		rows = min(slots.Count, int(w.StoredKeys()))
		nodes = min(rows, s.Cluster.Primaries)
	}
	return float64(w.Pool(s.Client.Processes)) * float64(perSlot*rows+perConnection*nodes)
}
