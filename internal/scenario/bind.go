package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/network"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/workloads"
)

// A binder fills structs from values and collects all mistakes on the way.
type binder struct {
	errs       Errors
	recordings *recordings
	random     []*value                 // distributions in settings that have one value for a whole run
	drawn      map[*value]time.Duration // in place of those; nil: their means
}

// fail notes a mistake at a value. Only tables can have several: of any other value the first one counts.
func (b *binder) fail(v *value, format string, args ...any) {
	e := Error{File: v.file, Line: v.line, Path: v.path, Msg: fmt.Sprintf(format, args...)}
	reported := func(other Error) bool { return other.Path == e.Path && other.Line == e.Line }
	if v.path == "" || isTable(v) || !slices.ContainsFunc(b.errs, reported) {
		b.errs = append(b.errs, e)
	}
}

// hasErrors reports whether a mistake in a table or list has been noted.
func (b *binder) hasErrors(t *value) bool {
	return slices.ContainsFunc(b.errs, func(e Error) bool {
		within, is := strings.CutPrefix(e.Path, t.path)
		return is && (within == "" || within[0] == '.' || within[0] == '[')
	})
}

// failIf notes a mistake at a value if a condition is true.
func (b *binder) failIf(bad bool, v *value, format string, args ...any) {
	if bad {
		b.fail(v, format, args...)
	}
}

// failOnError notes an error at a value, if there is one.
func (b *binder) failOnError(v *value, err error) {
	if err != nil {
		b.fail(v, "%v", err)
	}
}

// listChoices returns the names that a topic of "simulate list" has, for settings with that list.
func listChoices(topic string) (names []string) {
	switch topic {
	case "clusters":
		return kindNames()
	case "versions":
		return gossip.Versions()
	case "profiles":
		return cost.Profiles()
	case "policies":
		return keyspace.Policies()
	case "libraries":
		return Libraries()
	case "errors":
		return client.RetryableErrorNames()
	case "planners":
		return migration.RulesNames()
	case "loads":
		for _, q := range operator.LoadMetrics() {
			names = append(names, string(q))
		}
		return names
	case "presets":
		for _, p := range workloads.Presets() {
			names = append(names, p.Name)
		}
		return names
	}
	panic("no list " + topic)
}

// bind fills what target points to.
func (b *binder) bind(v *value, target any) {
	b.set(v, reflect.ValueOf(target).Elem(), &schema.Setting{})
}

// table fills the fields of a struct that a table has keys for. Its name says which tags of the fields hold.
func (b *binder) table(v *value, target any, name string) {
	if !isTable(v) {
		b.fail(v, "%s is not a table", schema.Describe(v.data))
		return
	}
	fields := reflect.ValueOf(target).Elem()
	settings := schema.Settings(fields.Type(), name)
	for _, key := range v.table().keys {
		i := slices.IndexFunc(settings, func(s schema.Setting) bool { return s.Key == key })
		if i < 0 {
			b.fail(v.get(key), "unknown setting%s", nearestSetting(v.path, key, settings))
			continue
		}
		b.set(v.get(key), fields.FieldByIndex(settings[i].Field.Index), &settings[i])
	}
}

// set fills a field: first by the types that have a notation of their own, then by the kind of the type.
func (b *binder) set(v *value, field reflect.Value, s *schema.Setting) {
	switch p := field.Addr().Interface().(type) {
	case *time.Duration:
		if s.Key == "duration" || s.Key == "warmup" { // runs are averaged instant by instant
			b.failOnError(v, s.Set(field, v.data))
		} else {
			b.failOnError(v, s.Set(field, b.resolveDuration(v)))
		}
	case *workloads.Popularity:
		parseText(b, v, p, parsePopularity)
	case *fault.Selector:
		parseText(b, v, p, ParseSelector)
	case *operator.Interval:
		parseText(b, v, p, parseInterval)
	case *[]slots.Range:
		parseText(b, v, p, parseRanges)
	case *[]workloads.Share:
		b.mix(v, p)
	case *[]fault.PlacementOverride:
		b.placement(v, p)
	case *network.Config:
		b.network(v, p)
	case *client.Config:
		b.client(v, p)
	case *client.RefreshTriggers:
		b.refreshTriggers(v, p)
	case *client.RetryDelays:
		b.retryDelays(v, p)
	case *[]Workload:
		b.workloads(v, p)
	case *[]fault.Event:
		b.events(v, p)
	default:
		b.setByKind(v, field, s)
	}
}

// setByKind fills a field by the kind of its type. A list may have one element without brackets.
func (b *binder) setByKind(v *value, field reflect.Value, s *schema.Setting) {
	t := field.Type()
	switch {
	case t.Kind() == reflect.Pointer:
		field.Set(reflect.New(t.Elem()))
		b.set(v, field.Elem(), s)
	case schema.IsTable(t):
		b.table(v, field.Addr().Interface(), s.Key)
	case t.Kind() == reflect.Slice:
		list, is := v.data.([]*value)
		if !is {
			list = []*value{v}
		}
		field.Set(reflect.MakeSlice(t, len(list), len(list)))
		for i, element := range list {
			b.set(element, field.Index(i), s)
		}
	case t.Kind() == reflect.Map:
		b.failIf(!isTable(v), v, "%s is not a table", schema.Describe(v.data))
		field.Set(reflect.MakeMap(t))
		for _, key := range v.table().keys {
			element := reflect.New(t.Elem()).Elem()
			b.set(v.get(key), element, s)
			field.SetMapIndex(reflect.ValueOf(key), element)
		}
	default:
		err := s.Set(field, v.data)
		topic := s.Tag("list")
		if err == nil && topic == "versions" {
			field.SetString(gossip.Profile(field.String()))
		}
		if known := topic == "libraries" && libraryProfile(field.String()) != nil; err == nil && topic != "" && !known {
			err = schema.CheckChoice("value", field.String(), listChoices(topic))
		}
		b.failOnError(v, err)
	}
}

// parseText fills what is written as text in a notation of its own.
func parseText[T any](b *binder, v *value, target *T, parse func(string) (T, error)) {
	text, is := v.data.(string)
	if !is {
		_, err := parse(fmt.Sprint(v.data))
		b.failIf(err != nil && schema.IsNumber(v.data), v, "%v", err) // which says what to write instead
		b.fail(v, "%s is not text in quotes", schema.Describe(v.data))
		return
	}
	parsed, err := parse(text)
	if err != nil {
		b.fail(v, "%v", err)
		return
	}
	*target = parsed
}

// nearestSetting returns a sentence to append to a message about an unknown setting: the same name in another table, a
// synonym, or the nearest name of the table.
func nearestSetting(table, key string, settings []schema.Setting) string {
	if path := settingHints[strings.ToLower(key)]; path != "" {
		return ". Did you mean " + path + "?"
	}
	var found, known []string
	if table == "" && settings != nil {
		known = append(known, nonSettingTables...)
	}
	for _, s := range slices.Concat(allSettings()...) {
		if !strings.Contains(s.Path, "NAME") && s.Matches(key) {
			found = append(found, s.Path)
		}
	}
	if table == "" {
		settings = append(settings, schema.Settings(reflect.TypeFor[Settings](), "")...)
	}
	for _, s := range settings {
		if own := (Setting{Path: s.Key, Synonyms: s.Words("also"), Description: s.Tag("about")}); own.Matches(key) {
			found = []string{joinPath(table, s.Key)}
		}
		known = append(known, s.Key)
	}
	if near := schema.Nearest(key, known); found == nil && near != "" {
		found = []string{joinPath(table, near)}
	}
	if found == nil {
		return ". See all with: simulate list settings"
	}
	return ". Did you mean " + strings.Join(found, " or ") + "?"
}

// mix reads the shares of commands, in the order of the file.
func (b *binder) mix(v *value, mix *[]workloads.Share) {
	b.failIf(!isTable(v), v, "%s is not a table. Write one such as { get = 0.9, set = 0.1 }", schema.Describe(v.data))
	*mix = nil
	for _, command := range v.table().keys {
		share := workloads.Share{Command: command}
		b.bind(v.get(command), &share.Share)
		*mix = append(*mix, share)
	}
}

// checkNamedTables reports whether a table has only tables with names, and not the settings of one, which T has.
func checkNamedTables[T any](b *binder, v *value) bool {
	settings := schema.Settings(reflect.TypeFor[T](), "")
	bare := slices.ContainsFunc(settings, func(s schema.Setting) bool { return v.has(s.Key) && !isTable(v.get(s.Key)) })
	b.failIf(bare, v, "it has no name. Write [%s.NAME]", v.path)
	return !bare
}

// refreshShorthands are settings that say in a word what refresh_on says of single errors.
var refreshShorthands = map[string][]string{
	"refresh_on_error": {"CONNECTION", "TIMEOUT", "CLUSTERDOWN"}, "refresh_on_ask": {"ASK"}, "on_moved": {"MOVED"},
}

// client reads the settings of a client upon those of its library.
func (b *binder) client(v *value, c *client.Config) {
	if profile := libraryProfile(v.table().text("library")); profile != nil {
		b.table(profile, c, "client")
		for key, errors := range refreshShorthands {
			trigger := client.RefreshTrigger{}
			if word := v.get(key); word == nil {
				continue
			} else if word.data == true || word.data == string(client.MovedRefresh) {
				trigger.Nth = 1
			}
			for _, name := range errors {
				c.RefreshOn = c.RefreshOn.With(name, trigger)
			}
		}
	}
	b.table(v, c, "client")
}

// refreshTriggers reads what makes a process load the slot map, upon what a library has set.
func (b *binder) refreshTriggers(v *value, triggers *client.RefreshTriggers) {
	b.failIf(!isTable(v), v, `%s is not a table. Write one such as { MOVED = "0s" }`, schema.Describe(v.data))
	*triggers = triggers.With("", client.RefreshTrigger{})
	for _, name := range v.table().keys {
		trigger := client.RefreshTrigger{}
		b.failOnError(v.get(name), schema.CheckChoice("error", name, client.TriggerNames()))
		parseText(b, v.get(name), &trigger, parseRefreshTrigger)
		*triggers = triggers.With(name, trigger)
	}
}

// retryDelays reads how long a client waits before it retries after single errors, upon what a library has set.
func (b *binder) retryDelays(v *value, delays *client.RetryDelays) {
	b.failIf(!isTable(v), v, `%s is not a table. Write one such as { CLUSTERDOWN = "250ms" }`, schema.Describe(v.data))
	*delays = delays.With("", sim.Distribution{})
	for _, name := range v.table().keys {
		delay := sim.Distribution{}
		b.failOnError(v.get(name), schema.CheckChoice("error", name, client.RetryableErrorNames()))
		parseText(b, v.get(name), &delay, schema.ParseDistribution)
		*delays = delays.With(name, delay)
	}
}

// parseRefreshTrigger reads when an error makes a process load the slot map: after a pause, every so many times, or never.
func parseRefreshTrigger(text string) (trigger client.RefreshTrigger, err error) {
	if text == "never" {
		return trigger, nil
	}
	trigger.Nth = 1
	if nth, counts := strings.CutPrefix(text, "every "); counts {
		nth, trigger.PerCommand = strings.CutSuffix(nth, " of a command")
		if trigger.Nth, err = strconv.Atoi(strings.TrimRight(nth, "stndrh")); err != nil || trigger.Nth < 1 {
			return trigger, fmt.Errorf(`%q is not a count. Write one such as "every 10th" or "every 2nd of a command"`, text)
		}
		return trigger, nil
	}
	trigger.Delay, err = schema.ParseDistribution(text)
	return trigger, err
}

// zoneLatencies is network.latency as a table: the latency within each zone, and that between any two of them.
type zoneLatencies struct {
	Within  sim.Distribution `toml:"within" about:"one-way latency within an availability zone"`
	Between sim.Distribution `toml:"between" about:"one-way latency between availability zones"`
}

// network reads a network, whose latency may be a table. Its two latencies are spread over all zones when it is known
// how many there are.
func (b *binder) network(v *value, c *network.Config) {
	latency := v.get("latency")
	if latency == nil || !isTable(latency) {
		b.table(v, c, "network")
		return
	}
	b.table(v.filter(func(key string) bool { return key != "latency" }), c, "network")
	b.failIf(v.has("zone_latency"), v.at("zone_latency"), "latencies between zones are given twice. Remove latency or zone_latency")
	var across zoneLatencies
	b.table(latency, &across, "latency")
	b.require(latency, "within", `"50us"`)
	b.require(latency, "between", `"500us"`)
	c.OneWay = across.Within
	c.Zones = [][]sim.Distribution{{across.Within, across.Between}}
}

// expandZoneLatencies makes the latencies by zone and zone of the two of latency.
func expandZoneLatencies(network *value, s *Settings) {
	if !network.has("latency") || !isTable(network.get("latency")) || network.has("zone_latency") ||
		len(s.Network.Zones) == 0 {
		return
	}
	within, between := s.Network.Zones[0][0], s.Network.Zones[0][1]
	zones := max(1, s.Cluster.Zones)
	s.Network.Zones = make([][]sim.Distribution, zones)
	for i := range s.Network.Zones {
		s.Network.Zones[i] = slices.Repeat([]sim.Distribution{between}, zones)
		s.Network.Zones[i][i] = within
	}
}

// require notes a setting that is missing in a table.
func (b *binder) require(t *value, key, example string) {
	b.failIf(!t.has(key), t, "%s is missing. Write one such as %s = %s", key, key, example)
}
