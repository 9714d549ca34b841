package diff

import (
	"reflect"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/sim/fault"
)

// A Version is one strategy of a scenario file.
type Version struct {
	Scenario *scenario.Scenario
	Strategy *scenario.Strategy
}

// The settings that make up the question, by their table.
var (
	runKeys      = []patch.Path{"load", "hold_peak", "duration", "warmup"}
	scheduleKeys = []patch.Path{"rate", "read_rate", "steps", "ramp", "on_off", "speed"}
	occasionKeys = []patch.Path{"at", "when", "after", "of", "delay", "node", "nodes"} // of a planned event
)

// Ask returns the variant in which the system of before faces the question of after. Both must use the same names
// for their workloads and events. The variant changes nothing if they ask the same question.
//
// The popularity of keys stays with the system, because an application can make a key hot. So does what a recording
// shows per request.
func Ask(before, after Version) scenario.Variant {
	was, is := &before.Strategy.Settings, &after.Strategy.Settings
	c := copier{was: before.Scenario.Stated(before.Strategy.Name), is: after.Scenario.Stated(after.Strategy.Name)}
	c.Base = before.Strategy.Name
	if was.Load != is.Load || was.HoldPeak != is.HoldPeak || was.Duration != is.Duration || was.Warmup != is.Warmup {
		c.copy("", runKeys...)
	}
	c.copyWorkloads(sides{new(was.ScaleLoad(is.LoadFactor() / was.LoadFactor())), is})
	c.copyApplications(sides{was, is})
	c.copyEvents(sides{was, is})
	return c.Variant
}

// A copier builds a variant of one version from the settings that another states.
type copier struct {
	scenario.Variant
	was, is patch.Patch
}

// copy takes the given settings of a table from the later version, unless both state the same.
func (c *copier) copy(table patch.Path, keys ...patch.Path) {
	selected := func(all patch.Patch) patch.Patch {
		return slices.DeleteFunc(slices.Clone(all), func(change patch.Change) bool {
			holdsIt := func(key patch.Path) bool { return table.Join(key).Contains(change.Path) }
			return !slices.ContainsFunc(keys, holdsIt)
		})
	}
	was, is := selected(c.was), selected(c.is)
	if was.Equal(is) {
		return
	}
	for _, key := range keys {
		if path := table.Join(key); was.Touches(path) && !is.Touches(path) {
			c.Patch = c.Patch.Set(path, patch.Default)
		}
	}
	for _, change := range was {
		if is.Get(change.Path) == nil && !c.Patch.Touches(change.Path) {
			c.Patch = c.Patch.Set(change.Path, patch.Default)
		}
	}
	c.Patch = append(c.Patch, is...)
}

// copyWorkloads takes the rates of the declared workloads. Both sides of v must have the same load factor.
func (c *copier) copyWorkloads(v sides) {
	for i := range v.before.Workloads {
		was := &v.before.Workloads[i]
		is := workload(v.after, was.Name)
		switch factor := v.rateFactor(was, is); {
		case v.before.ApplicationOf(was.Name) != nil, factor < 1 && v.replacesLoad():
		case is == nil:
			c.WithoutWorkloads = append(c.WithoutWorkloads, was.Name)
		case factor != 1 && was.BatchSize() != is.BatchSize(): // The later rate is that of other batches.
			rate := was.Rate / v.before.LoadFactor() * factor
			c.Patch = c.Patch.Set(patch.Workload(was.Name).Join("rate"), patch.Rate(rate))
		case factor != 1 || !hasSameSchedule(was, is):
			c.copy(patch.Workload(was.Name), scheduleKeys...)
		}
	}
}

// copyApplications takes the request rates of the recorded applications.
func (c *copier) copyApplications(v sides) {
	for _, was := range v.before.Applications {
		for _, is := range v.after.Applications {
			if is.Name == was.Name && is.RequestRate != was.RequestRate {
				c.Patch = c.Patch.Set(patch.Workload(was.Name).Join("request_rate"), patch.Rate(is.RequestRate))
			}
		}
	}
}

// copyEvents takes the faults, and the time and place of planned operations. Whether the application sends a command
// is part of the system, and so is scaling out with the load.
func (c *copier) copyEvents(v sides) {
	isChosen := func(e *fault.Event) bool { return isCommand(e) || v.followsLoad(e) }
	for _, was := range v.before.Events {
		is := event(v.after, was.Name)
		if !was.When.Never() && !isChosen(&was) && (is == nil || isChosen(is)) {
			c.Patch = c.Patch.Set(patch.Event(was.Name).Join("at"), "never")
		}
	}
	for _, is := range v.after.Events {
		table := patch.Event(is.Name)
		switch was := event(v.before, is.Name); {
		case is.When.Never(), isChosen(&is) && (was == nil || !isChosen(was)):
		case was != nil && (v.followsLoad(was) || reflect.DeepEqual(*was, is)):
		case was != nil && isPlanned(was) && isPlanned(&is):
			c.copy(table, occasionKeys...)
		default:
			c.copy(table, c.keysOf(table)...)
		}
	}
}

// keysOf returns the keys that either version states in a table.
func (c *copier) keysOf(table patch.Path) (keys []patch.Path) {
	for _, change := range slices.Concat(c.was, c.is) {
		if table.Contains(change.Path) {
			keys = append(keys, patch.Key(change.Path.Keys()[len(table.Keys())]))
		}
	}
	return keys
}

// isCommand reports whether e is a command that an application sends.
func isCommand(e *fault.Event) bool { return e.Do == fault.DoSlowCommand || e.Do == fault.DoFlushAll }
