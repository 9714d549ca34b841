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
	runKeys      = scenario.RunKeys(scenario.ClassRate, scenario.ClassSchedule, scenario.ClassPeriod)
	scheduleKeys = scenario.WorkloadKeys(scenario.ClassRate, scenario.ClassSchedule)
	occasionKeys = scenario.EventKeys(scenario.ClassOccasion) // of a planned event
	timeKeys     = slices.DeleteFunc(slices.Clone(occasionKeys), func(key patch.Path) bool { return key == "node" })
)

// A Question is what one version needs in order to face the question of another.
type Question struct {
	Variant scenario.Variant
	// IsReshaped reports whether a schedule, the warm-up or the events that were already tested have changed. Unlike a
	// rate, a duration or a first event, these can ask more or less, and only a run shows which.
	IsReshaped bool

	paths     []patch.Path // the settings and tables that Variant replaces
	constants []patch.Path // those of paths that are replaced as constants of the model
}

// IsChanged reports whether the versions ask different questions.
func (q Question) IsChanged() bool { return q.paths != nil }

// Covers reports whether the setting at path belongs to a part of the question that has changed.
func (q Question) Covers(path patch.Path) bool {
	return slices.ContainsFunc(q.paths, func(p patch.Path) bool { return p.Contains(path) })
}

// CoversConstant reports whether the setting at path is replaced as a constant of the model.
func (q Question) CoversConstant(path patch.Path) bool {
	return Question{paths: q.constants}.Covers(path)
}

// Ask returns the question of after, with its constants of the model, for the system of before. Both must use the same
// names for their workloads and events.
//
// The popularity of keys stays with the system, because an application can make a key hot. So does what a recording
// shows per request.
func Ask(before, after Version) Question {
	was, is := &before.Strategy.Settings, &after.Strategy.Settings
	c := copier{was: before.Scenario.Stated(before.Strategy.Name), is: after.Scenario.Stated(after.Strategy.Name)}
	c.Variant.Base = before.Strategy.Name
	if !scenario.Agree(was, is, runKeys...) {
		c.copy("", runKeys...)
		c.IsReshaped = was.HoldPeak != is.HoldPeak || was.Warmup != is.Warmup
	}
	c.copyWorkloads(sides{new(was.ScaleLoad(is.LoadFactor() / was.LoadFactor())), is})
	c.copyApplications(sides{was, is})
	c.copyEvents(sides{was, is})
	c.copyAssumptions()
	return c.Question
}

// A copier builds a variant of one version from the settings that another states.
type copier struct {
	Question
	was, is patch.Patch
}

// set gives a setting a value that the later version need not state.
func (c *copier) set(path patch.Path, value any) {
	c.Variant.Patch = c.Variant.Patch.Set(path, value)
	c.paths = append(c.paths, path)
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
		path := table.Join(key)
		c.paths = append(c.paths, path)
		if was.Touches(path) && !is.Touches(path) {
			c.set(path, patch.Default)
		}
	}
	for _, change := range was {
		if is.Get(change.Path) == nil && !c.Variant.Patch.Touches(change.Path) {
			c.set(change.Path, patch.Default)
		}
	}
	c.Variant.Patch = append(c.Variant.Patch, is...)
}

// copyWorkloads takes the rates of the declared workloads. Both sides of v must have the same load factor.
func (c *copier) copyWorkloads(v sides) {
	for i := range v.before.Workloads {
		was := &v.before.Workloads[i]
		is := v.after.Workload(was.Name)
		switch factor := v.rateFactor(was, is); {
		case v.before.ApplicationOf(was.Name) != nil, factor < 1 && v.replacesLoad():
		case is == nil:
			c.Variant.WithoutWorkloads = append(c.Variant.WithoutWorkloads, was.Name)
			c.paths = append(c.paths, patch.Workload(was.Name))
		case factor != 1 && was.BatchSize() != is.BatchSize(): // The later rate is that of other batches.
			rate := was.Rate / v.before.LoadFactor() * factor
			c.set(patch.Workload(was.Name).Join("rate"), patch.Rate(rate))
		case factor != 1 || !hasSameSchedule(was, is):
			c.copy(patch.Workload(was.Name), scheduleKeys...)
			c.IsReshaped = c.IsReshaped || !hasSameSchedule(was, is)
		}
	}
}

// copyApplications takes the request rates of the recorded applications.
func (c *copier) copyApplications(v sides) {
	for _, was := range v.before.Applications {
		for _, is := range v.after.Applications {
			if is.Name == was.Name && is.RequestRate != was.RequestRate {
				c.set(patch.Workload(was.Name).Join("request_rate"), patch.Rate(is.RequestRate))
			}
		}
	}
}

// copyEvents takes the faults, and the time and place of planned operations. Whether the application sends a command,
// and to which node, is part of the system, and so is scaling out with the load.
func (c *copier) copyEvents(v sides) {
	isChosen := func(e *fault.Event) bool { return isCommand(e) || v.followsLoad(e) }
	earlierPaths := len(c.paths)
	for _, was := range v.before.Events {
		is := event(v.after, was.Name)
		if !was.When.Never() && !isChosen(&was) && (is == nil || isChosen(is)) {
			c.set(patch.Event(was.Name).Join("at"), "never")
			c.paths = append(c.paths, patch.Event(was.Name))
		}
	}
	for _, is := range v.after.Events {
		table := patch.Event(is.Name)
		switch was := event(v.before, is.Name); {
		case is.When.Never(), isChosen(&is) && (was == nil || !isChosen(was)):
		case was != nil && (v.followsLoad(was) || reflect.DeepEqual(*was, is)):
		case was != nil && isCommand(was) && isPlanned(&is):
			c.copy(table, timeKeys...)
		case was != nil && isPlanned(was) && isPlanned(&is):
			c.copy(table, occasionKeys...)
		default:
			c.copy(table, c.keysOf(table)...)
		}
	}
	hadEvents := slices.ContainsFunc(v.before.Events, happens)
	if len(c.paths) > earlierPaths && hadEvents { // Even a new event can end a fault sooner.
		c.IsReshaped = true
	}
}

// copyAssumptions takes the constants of the model.
func (c *copier) copyAssumptions() {
	var paths []patch.Path
	for _, change := range slices.Concat(c.was, c.is) {
		// A workload may have no counterpart, or that may lack the part that the constant describes.
		table := change.Path.Table()
		isShared := !patch.Path("workload").Contains(table) || c.was.Touches(table) && c.is.Touches(table)
		_, isEmptyTable := change.Value.(patch.Patch) // The other version may have settings of the system in it.
		if isShared && !isEmptyTable && scenario.ClassOf(change.Path) == scenario.ClassAssumption {
			paths = append(paths, change.Path)
		}
	}
	earlierPaths := len(c.paths)
	for _, path := range slices.Compact(slices.Sorted(slices.Values(paths))) {
		c.copy("", path)
	}
	c.constants = c.paths[earlierPaths:]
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
