package scenario

import (
	"cmp"
	_ "embed"
	"fmt"
	"math/bits"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/wire"
)

//go:embed options.txt
var optionsText string

// libraryOptions returns the options of the client libraries, with one table per release.
// The header of the file describes its syntax.
var libraryOptions = parseOnce("options.txt", optionsText)

// outsideTheLibrary lists the client settings that describe how the application uses its library.
var outsideTheLibrary = []patch.Path{
	"client.library", "client.processes", "client.stateless", "client.split", "client.chunk_size", "client.chunk_first",
}

// LibraryName returns the client library of s without its release, or "" if s names none.
func (s *Settings) LibraryName() string {
	name, _, _ := strings.Cut(s.Client.Library, "@")
	return name
}

// LibraryOptions returns the lines of code with which the client library makes the changes that led to s, and the
// client settings for which it has no option. A change that only returns to one of the defaults needs none.
// If s has an outage, a comment says so when an option has not been tried in a real one.
func (s *Settings) LibraryOptions(changes, defaults patch.Patch) (lines, lacking []string) {
	if s.Client.Library == "" {
		return nil, nil
	}
	var shared, own, owners []string // The options for some workloads come last, after their names.
	isUntried := false
	for _, c := range changes {
		if option, ok := s.LibraryOption(c.Path); ok {
			if keys := c.Path.Keys(); keys[0] == "workload" {
				own, owners = append(own, option), appendNew(owners, keys[1])
			} else {
				shared = append(shared, option)
				isUntried = isUntried || !s.wasTried(c.Path)
			}
			continue
		}
		isDefault := c.Value == patch.Default || slices.Contains(defaults.Strings(), c.String())
		if Takes(c.Path) == result.TakesClient && !slices.Contains(outsideTheLibrary, c.Path) && !isDefault {
			lacking = appendNew(lacking, string(c.Path))
		}
	}
	if shared == nil && own == nil {
		return nil, lacking
	}
	heading := s.optionsHeading()
	if isUntried && s.hasOutage() {
		shared = append([]string{commentMarker(heading) + " not tried with " + s.LibraryName() + " in a real failover"},
			shared...)
	}
	if own != nil && len(owners) < len(s.Workloads) {
		shared = append(shared, commentMarker(heading)+" only for "+text.List(owners)+
			"; use a separate client if the others would be affected")
	}
	for line := range strings.SplitSeq(strings.Join(slices.Concat([]string{heading}, shared, own), "\n"), "\n") {
		lines = appendNew(lines, line)
	}
	return lines, lacking
}

// ownCodeKey is the entry of options.txt that lists the entries of its table that are instructions, and not options.
const ownCodeKey = "own_code"

// NeedsOwnCode reports whether the client library of s has no option for the setting at path, but lets the application
// do the same. [Settings.LibraryOption] then returns a comment that says how.
func (s *Settings) NeedsOwnCode(path patch.Path) bool {
	_, needsOwnCode, ok := s.findOption(path)
	return ok && needsOwnCode
}

// commentMarker returns what begins a comment in the language of a library with the given heading, which may be empty.
func commentMarker(heading string) string {
	marker, _, _ := strings.Cut(heading, " ")
	return cmp.Or(marker, "//")
}

// headingKey is the entry of options.txt that says where the options of a library go.
const headingKey = "heading"

// triedKey is the entry of options.txt that lists the settings whose options have been tried in a real failover.
const triedKey = "tried"

// wasTried reports whether the option for a client setting has been tried with the release and the deployment of s.
func (s *Settings) wasTried(path patch.Path) bool {
	options := libraryOptions().get(libraryRelease(s.Client.Library)).get(s.clientDeployment())
	setting := strings.TrimPrefix(string(path), "client.")
	return s.optionApplies(options.table().text(triedKey), setting)
}

// clientDeployment returns the kind of deployment that the application's clients connect to.
func (s *Settings) clientDeployment() string {
	if s.Client.UsesEndpoint {
		return managed
	}
	if kind := s.Cluster.Kind; s.Proxy.Pods == 0 && (kind == KindCluster || kind == KindSentinel) {
		return string(kind)
	}
	return string(KindStandalone)
}

// optionsHeading returns the comment that comes before the options of the library of s, or "" if there is none.
func (s *Settings) optionsHeading() string {
	for _, entries := range s.optionTables() {
		if slices.Contains(entries.keys, headingKey) {
			return entries.text(headingKey)
		}
	}
	return ""
}

// appendNew appends s to all, unless it is empty or already there.
func appendNew(all []string, s string) []string {
	if s == "" || slices.Contains(all, s) {
		return all
	}
	return append(all, s)
}

// LibraryOption returns how to give the client setting at path the value that it has in s, in the library of s, as
// lines of code, such as "options.ReadTimeout = 500 * time.Millisecond" or "socket_timeout=0.5,".
// It reports false if s names no library, or the library has no such option or does not accept that value.
//
// The path is that of a single value, such as "client.pool.wait_timeout", "client.refresh_on.TIMEOUT" or
// "workload.cart.read_from". Settings that one option controls together give the same text if their values agree.
func (s *Settings) LibraryOption(path patch.Path) (option string, ok bool) {
	option, _, ok = s.findOption(path)
	return option, ok
}

// findOption returns the results of [Settings.LibraryOption] and [Settings.NeedsOwnCode].
func (s *Settings) findOption(path patch.Path) (option string, needsOwnCode, ok bool) {
	view, keys := *s, path.Keys()
	switch {
	case len(keys) > 1 && keys[0] == "client":
		keys = keys[1:]
	case len(keys) > 2 && keys[0] == "workload":
		w := s.Workload(keys[1])
		if w == nil {
			return "", false, false
		}
		c := &view.Client
		c.ReadFrom, c.Split, c.Cache = cmp.Or(w.ReadFrom, c.ReadFrom), cmp.Or(w.Split, c.Split), *s.CacheOf(w)
		keys = keys[2:]
	default:
		return "", false, false
	}
	setting := strings.Join(keys, ".")
	for _, entries := range s.optionTables() {
		for _, key := range entries.keys {
			if view.optionApplies(key, setting) {
				option, ok = view.expandOption(entries.text(key), setting)
				first, _, _ := strings.Cut(key, ", ")
				return option, lists(entries.text(ownCodeKey), first), ok
			}
		}
	}
	return "", false, false
}

// optionTables returns the tables of options.txt that apply to the library and the deployment of s,
// in order of precedence.
func (s *Settings) optionTables() (tables []*table) {
	deployment := s.clientDeployment()
	for _, release := range releasesFrom(s.Client.Library) {
		options := libraryOptions().get(release)
		for _, key := range options.table().keys {
			if lists(key, deployment) {
				tables = append(tables, options.get(key).table())
			}
		}
		tables = append(tables, options.table())
	}
	return tables
}

// optionApplies reports whether the entry of options.txt with the given key is about a client setting
// and the values in s.
func (s *Settings) optionApplies(key, setting string) bool {
	holds := func(term string) bool {
		name, want, hasValue := strings.Cut(term, "=")
		return !hasValue || fmt.Sprint(s.clientValue(name)) == want
	}
	terms, condition, _ := strings.Cut(key, " if ")
	return holds(condition) && slices.ContainsFunc(strings.Split(terms, ", "), func(term string) bool {
		return strings.HasPrefix(term+"=", setting+"=") && holds(term)
	})
}

// clientValue returns the value of a client setting. A list is sorted, and a constant distribution becomes a duration.
// A refresh trigger becomes "never", its delay, or the number of errors per refresh.
func (s *Settings) clientValue(setting string) any {
	value := s.Decoded("client." + setting)
	if list, ok := value.([]string); ok {
		return slices.Sorted(slices.Values(list))
	}
	for status := range wire.NumStatuses {
		if !strings.HasSuffix(setting, "."+wire.Status(status).String()) {
			continue
		}
		if delays, ok := value.(client.RetryDelays); ok && delays != nil {
			value = delays[status]
		} else if triggers, ok := value.(client.RefreshTriggers); ok && triggers != nil {
			switch t := triggers[status]; {
			case t.Nth == 0:
				return "never"
			case t.Nth == 1:
				value = t.Delay
			case !t.PerCommand:
				return t.Nth
			}
		}
	}
	if d, ok := value.(sim.Distribution); ok && (d.IsZero() || d == sim.Constant(d.Mean())) {
		return d.Mean()
	}
	return value
}

// expandOption fills in the placeholders of an option for a client setting.
// It reports false if the option is empty, or a value does not fit its placeholder.
func (s *Settings) expandOption(template, setting string) (option string, ok bool) {
	ok = template != ""
	option = os.Expand(template, func(placeholder string) string {
		name, format, isOther := strings.Cut(placeholder, ":")
		if !isOther {
			name, format = setting, placeholder
		}
		text, fits := s.formatArgument(name, format)
		ok = ok && fits
		return text
	})
	if !ok {
		return "", false
	}
	return option, true
}

// formatArgument returns the value of a client setting in one of the formats that options.txt lists.
func (s *Settings) formatArgument(setting, format string) (text string, fits bool) {
	c, value := &s.Client, s.clientValue(setting)
	n, isCount := value.(int)
	d, _ := value.(time.Duration)
	switch format {
	case "n":
		return strconv.Itoa(n), n > 0
	case "count":
		return strconv.Itoa(n), isCount
	case "n+1":
		return strconv.Itoa(n + 1), isCount
	case "rounds":
		return strconv.Itoa(n/5 + 1), isCount
	case "log2":
		return strconv.Itoa(bits.Len(uint(n)) - 1), bits.OnesCount(uint(n)) == 1 && n <= 256
	case "repeats", "attempts":
		if setting == "max_attempts" {
			n = max(c.Retries, c.MaxRedirects)
		}
		if c.MaxAttempts > 0 {
			n = min(n, c.MaxAttempts-1)
		}
		if format == "attempts" {
			return strconv.Itoa(n + 1), n > 0
		}
		return strconv.Itoa(n), n > 0
	case "ms":
		return strconv.FormatInt(d.Milliseconds(), 10), d > 0 && d%time.Millisecond == 0
	case "delay":
		text, fits = s.formatArgument("retry_backoff_max", "ms")
		return text, fits && c.RetryBackoff >= c.RetryBackoffMax
	case "s":
		return strconv.FormatFloat(float64(d)/1e9, 'f', -1, 64), d > 0
	case "s/2":
		return strconv.FormatFloat(float64(d)/2e9, 'f', -1, 64), d > 0
	case "seconds":
		return strconv.FormatInt(int64(d/time.Second), 10), d > 0 && d%time.Second == 0
	case "go":
		return goDuration(d), d > 0
	case "go/2":
		return goDuration(d / 2), d > 1
	}
	panic("options.txt: unknown format " + format)
}

// goDuration returns d as a Go expression, such as "500 * time.Millisecond".
func goDuration(d time.Duration) string {
	unit := "Nanosecond"
	for _, larger := range []string{"Microsecond", "Millisecond", "Second"} {
		if d%1000 != 0 {
			break
		}
		d, unit = d/1000, larger
	}
	return fmt.Sprintf("%d * time.%s", d, unit)
}
