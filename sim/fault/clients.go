package fault

import "hotslot/sim/client"

// switchFeature enables or disables a client feature in all processes.
func (t target) switchFeature() {
	enabled := t.Do == DoEnable
	t.s.Client.LocalCache.SetEnabled(t.Feature, enabled)
	if t.s.Proxy != nil {
		t.s.Caller.LocalCache.SetEnabled(t.Feature, enabled)
	}
}

// crashClients crashes the selected client processes and proxy pods.
func (t target) crashClients() {
	for process, selected := range selectProcesses(t.Nodes, t.s.Client.Config()) {
		if selected {
			t.s.Client.Crash(t.now, process)
		}
	}
	for _, p := range t.Nodes {
		if p.Kind == AtProxy {
			t.s.Proxy.Crash(t.now, p.I)
		}
	}
}

// selectProcesses reports, for each client process, whether any of the selectors
// matches it.
func selectProcesses(selectors []Selector, c *client.Config) []bool {
	selected := make([]bool, c.Processes)
	for i := range selected {
		for _, p := range selectors {
			selected[i] = selected[i] || p.Kind == AtClient && p.J+p.I == i ||
				p.Kind == AtClients && (p.I < 0 || c.Zone(i) == p.I)
		}
	}
	return selected
}
