package scenario

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
)

// maxProcesses is the largest number of client processes in a run.
const maxProcesses = 10_000

// numberProcesses gives numbers to the processes that workloads have to themselves. They follow the shared ones, in
// file order. The tenants of a workload, and the workloads of an application, run in the processes that they inherit.
func (b *binder) numberProcesses(all *value, s *Settings) {
	next := s.Client.Processes
	byPath := map[string]*Workload{} // the first workload to use each setting
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if w.Processes <= 0 {
			continue
		}
		v := all.at(w.Name).at("processes")
		if first := byPath[v.path]; first != nil {
			w.own = first.own
			b.failIf(!equalZones(w.Zone, first.Zone), all.at(w.Name).at("zone"),
				"%s runs in the same processes, but with another zone. Set processes here too", first.Name)
			continue
		}
		byPath[v.path] = w
		w.own = wire.ProcessRange{First: next, Count: w.Processes}
		next += w.Processes
		b.failIf(next > maxProcesses, v, "%d client processes in all exceed the limit of %d. Lower this or "+
			"client.processes", next, maxProcesses)
	}
}

// ownProcessesOf returns the processes that the named workload or application has to itself, or the zero range.
func (s *Settings) ownProcessesOf(name string) wire.ProcessRange {
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if a := s.ApplicationOf(w.Name); w.Name == name || a != nil && a.Name == name {
			return w.own
		}
	}
	return wire.ProcessRange{}
}

// LocatedEvents returns a copy of s.Events in which a selector such as "client 0 of job" has the number of that
// workload's first process. In s.Events, it stays the same whatever the number of other processes.
func (s *Settings) LocatedEvents() []fault.Event {
	locate := func(selectors []fault.Selector) []fault.Selector {
		selectors = slices.Clone(selectors)
		for i, p := range selectors {
			if p.Kind == fault.AtClient {
				selectors[i].J = s.ownProcessesOf(p.Key).First
			}
		}
		return selectors
	}
	events := slices.Clone(s.Events)
	for i, e := range events {
		events[i].Nodes, events[i].Others = locate(e.Nodes), locate(e.Others)
	}
	return events
}

// missingProcess implements [Settings.MissingTarget] for a client, if there may be several groups of processes.
func (s *Settings) missingProcess(p fault.Selector) string {
	switch own := s.ownProcessesOf(p.Key).Count; {
	case p.Key == "" && p.I >= s.Client.Processes:
		owner := slices.IndexFunc(s.Workloads, func(w Workload) bool { return w.own.Count > 0 })
		return fmt.Sprintf(`client %d does not exist: client.processes is %d, numbered from 0. `+
			`For a workload's own processes, write "client 0 of %s"`, p.I, s.Client.Processes, s.Workloads[owner].Name)
	case p.Key == "" || p.I < own:
		return ""
	case own == 0:
		return fmt.Sprintf(`no workload named %q has processes of its own. For a shared process, write "client %d"`,
			p.Key, p.I)
	default:
		return fmt.Sprintf("client %d of %s does not exist: that workload has %d, numbered from 0", p.I, p.Key, own)
	}
}

func equalZones(a, b *int) bool { return a == b || a != nil && b != nil && *a == *b }

// OwnProcesses returns the client processes that w has apart from the shared ones, or the zero range if it has none.
func (w *Workload) OwnProcesses() wire.ProcessRange { return w.own }

// ProcessesOf returns the number of client processes among which w is divided, unless its zone excludes some.
func (s *Settings) ProcessesOf(w *Workload) int { return cmp.Or(w.Processes, s.Client.Processes) }

// AllProcesses returns the number of client processes, including those that workloads have to themselves.
func (s *Settings) AllProcesses() int {
	n := s.Client.Processes
	for i := range s.Workloads {
		own := s.Workloads[i].own
		n = max(n, own.First+own.Count)
	}
	return n
}

// AllClients returns s.Client with the processes that workloads have to themselves. Those are in their workload's zone,
// or else spread over client.zones.
func (s *Settings) AllClients() client.Config {
	c := s.Client
	c.Processes = s.AllProcesses()
	c.Reserved = c.Processes - s.Client.Processes
	if c.Reserved == 0 {
		return c
	}
	c.Zones = make([]int, c.Processes)
	for process := range s.Client.Processes {
		c.Zones[process] = s.Client.Zone(process)
	}
	for i := range s.Workloads {
		w := &s.Workloads[i]
		for n := range w.own.Count {
			c.Zones[w.own.First+n] = *cmp.Or(w.Zone, new(s.Client.Zone(n)))
		}
	}
	return c
}

// checkZone checks that w has a process to run in.
func (b *binder) checkZone(v *value, w *Workload, s *Settings) {
	switch zones := max(1, s.Cluster.Zones); {
	case w.Zone == nil:
	case w.Processes > 0:
		b.failIf(*w.Zone < 0 || *w.Zone >= zones, v, "there is no zone %d. Use 0 to %d, or raise cluster.zones",
			*w.Zone, zones-1)
	default:
		b.failIf(!slices.Contains(processZones(&s.Client), *w.Zone), v,
			"no client process runs in this zone. Add the zone to client.zones")
	}
}

// processZones returns the zones that contain client processes.
func processZones(c *client.Config) (zones []int) {
	for process := range min(c.Processes, max(1, len(c.Zones))) {
		zones = append(zones, c.Zone(process))
	}
	return zones
}
