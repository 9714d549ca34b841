package scenario

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/tomlindex"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/network"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/workloads"
)

// A binder decodes values into structs. It accumulates errors instead of stopping at
// the first one.
type binder struct {
	errs Errors
	*shared
	random []*value                 // distributions found in settings that take a single duration per run
	drawn  map[*value]time.Duration // durations to substitute for those distributions; if nil, means are used

	applications []*Application // see expandApplications
	deployment   string         // see profileDeployment
}

// shared holds what the binders of all strategies have in common.
type shared struct {
	recordings *recordings
	alignment  Alignment
	file       *value // the file as written
	root       *value // the file with the command-line overrides applied
	catalog    catalog.Catalog
	billing    Billing                     // from the [prices] table
	currency   string                      // of the scenario's own prices, or "" if it has none
	counts     map[*value]int              // key count for each top-level total_size
	ttls       map[string]sim.Distribution // of each top-level workload
	standIns   standInCache

	needsAllKeys bool // see [Abridgment.AllKeys]
}

// fail records an error at v. A table can have several errors, but any other value
// keeps only its first. Errors beyond [maxErrors] are dropped.
func (b *binder) fail(v *value, format string, args ...any) {
	if b.hasTooManyErrors() {
		return
	}
	e := Error{File: v.file, Line: v.line, Path: v.path, Msg: fmt.Sprintf(format, args...)}
	reported := func(other Error) bool { return other.Path == e.Path && other.Line == e.Line }
	if v.path == "" || isTable(v) || !slices.ContainsFunc(b.errs, reported) {
		b.errs = append(b.errs, e)
	}
}

// reject is like fail for a value that cannot be decoded. See [Errors.orNil].
func (b *binder) reject(v *value, format string, args ...any) {
	defer b.markMalformed(len(b.errs))
	b.fail(v, format, args...)
}

// markMalformed marks the errors from the given index on as those of values that cannot be decoded.
func (b *binder) markMalformed(from int) {
	for i := from; i < len(b.errs); i++ {
		b.errs[i].isMalformed = true
	}
}

// hasTooManyErrors reports whether there are more errors than will be shown.
func (b *binder) hasTooManyErrors() bool { return len(b.errs) > maxErrors }

// hasErrors reports whether there may be an error at or below t.
func (b *binder) hasErrors(t *value) bool {
	return b.hasTooManyErrors() || slices.ContainsFunc(b.errs, func(e Error) bool {
		within, ok := strings.CutPrefix(e.Path, t.path)
		return ok && (within == "" || within[0] == '.' || within[0] == '[')
	})
}

// failIf records an error at v if bad is true.
func (b *binder) failIf(bad bool, v *value, format string, args ...any) {
	if bad {
		b.fail(v, format, args...)
	}
}

// failOnError records err at v unless err is nil.
func (b *binder) failOnError(v *value, err error) {
	if err != nil {
		b.fail(v, "%v", err)
	}
}

// listChoices returns the names that "simulate list" prints for topic. They are the
// valid values of a setting with that list tag.
func listChoices(topic string) (names []string) {
	switch topic {
	case "clusters":
		return kindNames()
	case "versions":
		return versions.Names()
	case "profiles":
		return cost.Profiles()
	case "policies":
		return keyspace.Policies()
	case "libraries":
		return Libraries()
	case "errors":
		return client.RetryableErrorNames()
	case "planners":
		return migration.AlgorithmNames()
	case "loads":
		for _, q := range operator.LoadMetrics() {
			names = append(names, string(q))
		}
		return names
	case "workloads":
		return workloadKinds("kind")
	case "presets":
		for _, p := range workloads.Presets() {
			names = append(names, p.Name)
		}
		return names
	}
	panic("scenario: unknown list topic " + topic)
}

// bind decodes v into target, which must be a pointer.
func (b *binder) bind(v *value, target any) {
	b.set(v, reflect.ValueOf(target).Elem(), &schema.Setting{})
}

// table decodes the table v into the struct that target points to. The table's name
// selects table-specific tags such as default-proxy.
func (b *binder) table(v *value, target any, name string) {
	if !isTable(v) {
		b.reject(v, "%s is not a table", schema.Describe(v.data))
		return
	}
	fields := reflect.ValueOf(target).Elem()
	settings := schema.Settings(fields.Type(), name)
	for _, key := range v.table().keys {
		if b.hasTooManyErrors() {
			return
		}
		i := slices.IndexFunc(settings, func(s schema.Setting) bool { return s.Key == key })
		if i < 0 {
			b.reject(v.get(key), "unknown setting%s", nearestSetting(v.path, key, settings))
			continue
		}
		b.set(v.get(key), fields.FieldByIndex(settings[i].Field.Index), &settings[i])
	}
	for _, s := range settings {
		if example := s.Tag("required"); example != "" && (!v.has(s.Key) || v.get(s.Key).data == "") {
			b.fail(v, "%s is missing. For example: %[1]s = %q", s.Key, example)
		}
	}
}

// set decodes v into field. Workloads and events also check how their own settings fit together.
func (b *binder) set(v *value, field reflect.Value, s *schema.Setting) {
	switch p := field.Addr().Interface().(type) {
	case *[]Workload:
		b.workloads(v, p)
	case *[]fault.Event:
		b.events(v, p)
	default:
		defer b.markMalformed(len(b.errs))
		b.setByType(v, field, s)
	}
}

// setByType decodes the types that have their own syntax, and leaves the others to setByKind.
func (b *binder) setByType(v *value, field reflect.Value, s *schema.Setting) {
	switch p := field.Addr().Interface().(type) {
	case *time.Duration:
		if s.Key == "duration" || s.Key == "warmup" {
			// time series are averaged across seeds, so all runs must be equally long
			b.failOnError(v, s.Set(field, v.data))
		} else {
			b.failOnError(v, s.Set(field, b.resolveDuration(v, s)))
		}
	case *workloads.Popularity:
		parseText(b, v, p, parsePopularity)
	case *patch.Change:
		parseText(b, v, p, patch.Parse)
	case *fault.Selector:
		parseText(b, v, p, ParseSelector)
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
	case **cache.Config:
		*p = new(schema.Default[cache.Config]())
		b.table(v, *p, s.Key)
	case *Approvals:
		b.approvals(v, p)
	default:
		b.setByKind(v, field, s)
	}
}

// setByKind decodes v according to the field's reflect.Kind. A single value is
// accepted in place of a one-element list.
func (b *binder) setByKind(v *value, field reflect.Value, s *schema.Setting) {
	t := field.Type()
	switch {
	case t.Kind() == reflect.Pointer:
		field.Set(reflect.New(t.Elem()))
		b.set(v, field.Elem(), s)
	case schema.IsTable(t):
		b.table(v, field.Addr().Interface(), s.Key)
	case t.Kind() == reflect.Slice:
		list, ok := v.data.([]*value)
		if !ok {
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
			field.SetString(versions.Profile(field.String()))
		}
		if known := topic == "libraries" && libraryProfile(field.String()) != nil; err == nil && topic != "" && !known {
			err = schema.CheckChoice("value", field.String(), listChoices(topic))
		}
		b.failOnError(v, err)
	}
}

// parseText decodes the string v into target using parse.
func parseText[T any](b *binder, v *value, target *T, parse func(string) (T, error)) {
	text, ok := v.data.(string)
	if !ok {
		_, err := parse(fmt.Sprint(v.data))
		b.failIf(err != nil && schema.IsNumber(v.data), v, "%v", err) // the parser's error includes an example
		b.fail(v, "%s is not a quoted string", schema.Describe(v.data))
		return
	}
	parsed, err := parse(text)
	if err != nil {
		b.fail(v, "%v", err)
		return
	}
	*target = parsed
}

// nearestSetting returns a suggestion to append to the error about an unknown setting.
// It looks for a common wrong name, a synonym, the same name in another table, and finally
// a misspelled or incomplete name.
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
	if slices.Contains(found, key) && table != "" { // a top-level setting, written after a table header
		found = []string{"the top-level " + key + ", which must come before the first [table]"}
	}
	if table == "" {
		settings = append(settings, schema.Settings(reflect.TypeFor[Settings](), "")...)
	}
	for _, s := range settings {
		if own := (Setting{Path: s.Key, Synonyms: s.Words("also"), RealName: s.RealName()}); own.Matches(key) {
			found = []string{tomlindex.Join(table, s.Key)}
		}
		known = append(known, s.Key)
	}
	if near := cmp.Or(schema.Nearest(key, known), schema.Containing(key, known)); found == nil && near != "" {
		found = []string{tomlindex.Join(table, near)}
	}
	if found == nil {
		return ". Run 'simulate list settings --all' to see them all"
	}
	return ". Did you mean " + strings.Join(found, " or ") + "?"
}

// mix decodes a command mix, preserving file order.
func (b *binder) mix(v *value, mix *[]workloads.Share) {
	b.failIf(!isTable(v), v, "%s is not a table. For example: { get = 0.9, set = 0.1 }", schema.Describe(v.data))
	*mix = nil
	for _, command := range v.table().keys {
		share := workloads.Share{Command: command}
		b.bind(v.get(command), &share.Share)
		*mix = append(*mix, share)
	}
}

// checkNamedTables reports whether v consists of named subtables, such as
// [workload.NAME]. It records an error if a setting of T appears directly in v.
func checkNamedTables[T any](b *binder, v *value) bool {
	settings := schema.Settings(reflect.TypeFor[T](), "")
	bare := slices.ContainsFunc(settings, func(s schema.Setting) bool { return v.has(s.Key) && !isTable(v.get(s.Key)) })
	b.failIf(bare, v, "the table needs a name. Write [%s.NAME]", v.path)
	return !bare
}

// refreshShorthands maps each shorthand setting to the refresh_on entries it controls.
var refreshShorthands = map[string][]string{
	"refresh_on_error": {"CONNECTION", "TIMEOUT", "CLUSTERDOWN"}, "refresh_on_ask": {"ASK"}, "on_moved": {"MOVED"},
}

// client decodes client settings on top of the selected library's profile.
func (b *binder) client(v *value, c *client.Config) {
	profile := libraryProfile(v.table().text("library"))
	if profile != nil {
		b.table(profile, c, "client")
		c.SubscribeToSentinels = c.SubscribeToSentinels && b.deployment != managed
	}
	if changes := profileChanges(v.table().text("library"), b.deployment); changes != nil {
		b.table(changes, c, "client")
	}
	if profile != nil || v.has("refresh_on") { // RefreshOn will take precedence, so it must include the shorthands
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

// refreshTriggers decodes refresh_on, overriding the library's default triggers.
func (b *binder) refreshTriggers(v *value, triggers *client.RefreshTriggers) {
	b.failIf(!isTable(v), v, `%s is not a table. For example: { MOVED = "0s" }`, schema.Describe(v.data))
	*triggers = triggers.With("", client.RefreshTrigger{})
	for _, name := range v.table().keys {
		trigger := client.RefreshTrigger{}
		b.failOnError(v.get(name), schema.CheckChoice("error", name, client.TriggerNames()))
		parseText(b, v.get(name), &trigger, parseRefreshTrigger)
		*triggers = triggers.With(name, trigger)
	}
}

// retryDelays decodes the per-error retry delays, overriding the library's defaults.
func (b *binder) retryDelays(v *value, delays *client.RetryDelays) {
	b.failIf(!isTable(v), v, `%s is not a table. For example: { CLUSTERDOWN = "250ms" }`, schema.Describe(v.data))
	*delays = delays.With("", sim.Distribution{})
	for _, name := range v.table().keys {
		delay := sim.Distribution{}
		b.failOnError(v.get(name), schema.CheckChoice("error", name, client.TriggerNames()))
		parseText(b, v.get(name), &delay, schema.ParseDistribution)
		*delays = delays.With(name, delay)
	}
}

// parseRefreshTrigger parses the value of a refresh_on entry: a delay, "every Nth", or
// "never".
func parseRefreshTrigger(text string) (trigger client.RefreshTrigger, err error) {
	if text == "never" {
		return trigger, nil
	}
	trigger.Nth = 1
	if nth, counts := strings.CutPrefix(text, "every "); counts {
		nth, trigger.PerCommand = strings.CutSuffix(nth, " of a command")
		if trigger.Nth, err = strconv.Atoi(strings.TrimRight(nth, "stndrh")); err != nil || trigger.Nth < 1 {
			return trigger,
				fmt.Errorf(`%q is not a valid frequency. For example: "every 10th" or "every 2nd of a command"`, text)
		}
		return trigger, nil
	}
	trigger.Delay, err = schema.ParseDistribution(text)
	return trigger, err
}

// zoneLatencies is the table form of network.latency.
type zoneLatencies struct {
	Within  sim.Distribution `toml:"within" range:"0s to 1h" about:"one-way latency within an availability zone"`
	Between sim.Distribution `toml:"between" range:"0s to 1h" about:"one-way latency between availability zones"`
}

// network decodes the network settings. If latency is a table, its two values are
// stored in c.ZoneLatency until expandZoneLatencies builds the full matrix.
func (b *binder) network(v *value, c *network.Config) {
	latency := v.get("latency")
	if latency == nil || !isTable(latency) {
		b.table(v, c, "network")
		return
	}
	b.table(v.filter(func(key string) bool { return key != "latency" }), c, "network")
	b.failIf(v.has("zone_latency"), v.at("zone_latency"),
		"cross-zone latency is set in both latency and zone_latency. Remove one of them")
	across := zoneLatencies{Within: c.Latency}
	b.table(latency, &across, "latency")
	b.require(latency, "between", fmt.Sprintf(`"%dus"`, network.DefaultZoneLatency.Microseconds()))
	c.Latency = across.Within
	c.ZoneLatency = [][]sim.Distribution{{across.Within, across.Between}}
}

// expandZoneLatencies builds the zone-to-zone latency matrix, unless the scenario states it, once the number of zones
// is known. A single network.latency is that within a zone: it is all that one client can measure.
func (b *binder) expandZoneLatencies(tree *value, s *Settings) {
	within := s.Network.Latency
	var between sim.Distribution
	switch stated := s.Network.ZoneLatency; {
	case tree.has("network.zone_latency") || b.hasErrors(tree.at("cluster.zones")):
		return
	case len(stated) > 0:
		between = stated[0][1]
	case s.Cluster.Zones <= 1:
		return
	default:
		between, s.AssumesZoneLatency = network.AssumeBetweenZones(within), true
	}
	zones := max(1, s.Cluster.Zones)
	s.Network.ZoneLatency = make([][]sim.Distribution, zones)
	for i := range s.Network.ZoneLatency {
		s.Network.ZoneLatency[i] = slices.Repeat([]sim.Distribution{between}, zones)
		s.Network.ZoneLatency[i][i] = within
	}
}

// require records an error if the table t does not contain key.
func (b *binder) require(t *value, key, example string) {
	b.failIf(!t.has(key), t, "%s is missing. For example: %s = %s", key, key, example)
}
