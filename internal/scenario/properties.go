package scenario

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/tomlindex"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
)

// Tag returns the named struct tag of the setting at path, such as "workload.cart.steps".
// A setting without the tag inherits it from the closest table around it. Tag returns "" if none
// has it. Package schema lists the tags.
func Tag(path patch.Path, tag string) (value string) {
	table, name := reflect.TypeFor[Settings](), ""
	for keys := path.Keys(); len(keys) > 0 && table.Kind() == reflect.Struct; keys = keys[1:] {
		key := keys[0]
		settings := schema.Settings(table, name)
		i := slices.IndexFunc(settings, func(s schema.Setting) bool { return s.Key == key })
		if i < 0 {
			break
		}
		value = cmp.Or(settings[i].Tag(tag), value)
		table, name = settings[i].Field.Type, key
		if table.Kind() == reflect.Slice && len(keys) > 1 {
			keys = keys[1:] // the name of a workload or an event
		}
		if table.Kind() == reflect.Slice || table.Kind() == reflect.Pointer {
			table = table.Elem()
		}
		if table == reflect.TypeFor[fault.Event]() {
			table = reflect.TypeFor[eventTable]()
		}
	}
	return value
}

// Takes returns what it takes to change the setting at path.
func Takes(path patch.Path) result.Means { return result.Means(Tag(path, "takes")) }

// RecordChanges stores a strategy's changes in its result, along with what each of them takes and
// the hardware that they lead to. The changes must already have been applied to s.
func (s *Settings) RecordChanges(in *result.Strategy, changes patch.Patch) {
	in.Changes, in.Takes = map[string]any{}, map[string]result.Means{}
	for _, c := range changes {
		in.Changes[string(c.Path)], in.Takes[string(c.Path)] = c.Value, Takes(c.Path)
	}
	in.Hardware = result.Hardware{}
	addHardware(in.Hardware, reflect.ValueOf(*s), "", "")
}

// Safeguards returns the value of [result.Strategy.Safeguards] for s.
func (s *Settings) Safeguards() map[string]result.Safeguard {
	all := map[string]result.Safeguard{}
	add := func(path patch.Path, kind result.ChangeWarningKind, level int) {
		if level > 0 {
			all[string(path)] = result.Safeguard{Kind: kind, Level: level}
		}
	}
	machines := s.Cluster.Machines
	if machines == 0 || s.Cluster.gridThreads > 0 { // Each member of a grid is a machine.
		machines = result.OwnMachines
	}
	add("cluster.machines", result.MachinesShared, machines)
	add("cluster.zones", result.ZonesDropped, max(1, s.Cluster.Zones))
	if s.Cluster.Gossip {
		add("cluster.gossip", result.GossipOff, 1)
	}
	if !s.Cluster.ReplicaNoFailover {
		add("cluster.replica_no_failover", result.FailoverOff, 1)
	}
	add("node.min_replicas_to_write", result.FewerAcks, s.Node.MinReplicasToWrite)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		path := patch.Workload(w.Name).Join("wait_replicas")
		add(path, result.FewerAcks, w.WaitReplicas)
		if w.PartOf != "" {
			all[string(path)] = result.Safeguard{Kind: result.FewerAcks, Level: w.WaitReplicas,
				Parent: string(patch.Workload(w.PartOf).Join("wait_replicas"))}
		}
	}
	return all
}

// addHardware adds the limited resources in the named table at path to h.
func addHardware(h result.Hardware, table reflect.Value, path, name string) {
	for _, s := range schema.Settings(table.Type(), name) {
		field := table.FieldByIndex(s.Field.Index)
		switch {
		case schema.IsTable(field.Type()):
			addHardware(h, field, tomlindex.Join(path, s.Key), s.Key)
		case result.Means(s.Tag("takes")) == result.TakesHardware && amountOf(field) > 0:
			h[tomlindex.Join(path, s.Key)] = amountOf(field)
		}
	}
}

// amountOf returns the size or speed that a hardware setting stands for, or 0 if there is no limit.
// It also returns 0 for a node type, which has already been applied to the other settings.
func amountOf(setting reflect.Value) float64 {
	switch v := setting.Interface().(type) {
	case int, int64:
		return float64(setting.Int())
	case float64:
		return v
	case *float64: // a factor
		return *cmp.Or(v, new(1.0))
	case sim.Distribution: // the time of one operation
		if v.Mean() > 0 {
			return float64(time.Second) / float64(v.Mean())
		}
	}
	return 0
}
