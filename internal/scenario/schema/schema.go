// Package schema interprets the struct tags that define scenario settings, and parses
// values with units. Each setting is a struct field with these tags:
//
//	toml     TOML key, or "-" if the field cannot be set
//	default  value used when the setting is omitted
//	unit     unit of a number: "bytes", "bytes/s", "/s", "share" or "cores"
//	bare     unit to suggest for a bare number, as implied by Redis or the client library
//	or       keyword accepted in place of a number, and stored as 0
//	range    "1 to 10", "from 10ms", "above 0", "0 to below 1" or "0 or 1KiB to 1GiB"
//	choices  valid values
//	required example of a value, if the table must have one. It is meant for the tables in a list
//	list     "simulate list" topic that provides the valid values
//	also     synonyms, used to suggest the setting for an unknown name
//	common   "true" if most users need the setting, so that short lists include it
//	advanced "true" for a constant of the model, a quirk of a client library or a record that a command writes.
//	         It is listed apart, and the compatibility promise does not cover it
//	takes    what it takes to change the setting: a value of result.Means. A setting without
//	         this tag inherits it from its table, except that "hardware" must be its own. A
//	         hardware setting is a size, a speed or a latency, and 0 means no limit
//	class    whether the setting belongs to the question, the system or the assumptions of the model: a value of
//	         scenario.Class. It is inherited like takes
//	restart  "true" if a running server cannot change the setting
//	fixed    "by price" if the price of a node holds only for the given value
//	grid     "false" if advice for a data grid must not change the setting; inherited like takes
//	about    one-line description; short lists show only the part before the first ";"
//
// Two more tags name the setting's counterpart on a real system, which follows the description in parentheses:
//
//	directive  its line in redis.conf or sentinel.conf, up to the value. The unit of a duration is in bare.
//	           Settings with the same directive are its values, in field order
//	upstream   any other name, such as a flag of redis-cli
//
// A suffixed tag overrides the plain one in a specific context. For example,
// default-proxy applies in the proxy table, and default-batch in a workload of kind
// batch.
package schema

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"hotslot/internal/quote"
	"hotslot/sim"
)

// A Setting is a struct field that a scenario file can set.
type Setting struct {
	Key   string // TOML key within its table
	Field reflect.StructField
	tags  map[string]string // parsed struct tags, with the table's own variants in place of the general ones
}

// Tag returns the value of the named tag, preferring the table-specific variant. It
// returns "" if the tag is absent.
func (s *Setting) Tag(tag string) string { return s.tags[tag] }

// Words returns the comma-separated items of the named tag.
func (s *Setting) Words(tag string) []string {
	if text := s.Tag(tag); text != "" {
		return strings.Split(text, ", ")
	}
	return nil
}

// RealName returns the name of the setting on a real system, such as "cluster-node-timeout", or "" if it has none.
func (s *Setting) RealName() string {
	name, _, _ := strings.Cut(s.Tag("directive"), " mymaster") // the primary's name in sentinel.conf
	return cmp.Or(name, s.Tag("upstream"))
}

// Description returns the one-line description, followed by the real name in parentheses.
func (s *Setting) Description() string {
	if name := s.RealName(); name != "" {
		return s.Tag("about") + " (" + name + ")"
	}
	return s.Tag("about")
}

// settingsCache memoizes Settings, which is called repeatedly for every strategy.
var settingsCache sync.Map

// Settings returns the settings of a struct type in field order, including those of
// embedded structs. The name selects table-specific tags.
func Settings(table reflect.Type, name string) []Setting {
	type key struct {
		reflect.Type
		name string
	}
	if all, ok := settingsCache.Load(key{table, name}); ok {
		return all.([]Setting)
	}
	var all []Setting
	for _, field := range reflect.VisibleFields(table) {
		if field.Tag == "" {
			continue
		}
		s := Setting{Field: field, tags: parseTags(string(field.Tag), name)}
		s.Key = s.Tag("toml")
		if s.Key != "" && s.Key != "-" {
			all = append(all, s)
		}
	}
	all = slices.Clip(all) // callers may append to the cached slice
	settingsCache.Store(key{table, name}, all)
	return all
}

// parseTags parses a struct tag string into a map. A tag for the named table, such as default-proxy, replaces the
// general one.
func parseTags(tags, table string) map[string]string {
	parsed := map[string]string{}
	for tags != "" {
		key, rest, _ := strings.Cut(tags, ":")
		quoted, err := strconv.QuotedPrefix(rest)
		if err != nil {
			panic(fmt.Sprintf("tag %s: %v", tags, err))
		}
		parsed[key], _ = strconv.Unquote(quoted)
		tags = strings.TrimLeft(rest[len(quoted):], " ")
	}
	for key, own := range maps.Clone(parsed) {
		if general, ok := strings.CutSuffix(key, "-"+table); ok {
			parsed[general] = own
		}
	}
	return parsed
}

// IsTable reports whether t is written as a TOML table.
func IsTable(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && t != reflect.TypeFor[sim.Distribution]() && len(Settings(t, "")) > 0
}

// Default returns a T with every setting at its default.
func Default[T any]() T { return DefaultFor[T]("") }

// DefaultFor is like [Default] but uses the defaults for the named table or workload
// kind.
func DefaultFor[T any](name string) (table T) {
	setDefaults(reflect.ValueOf(&table).Elem(), name)
	return table
}

func setDefaults(table reflect.Value, name string) {
	for _, s := range Settings(table.Type(), name) {
		switch field := table.FieldByIndex(s.Field.Index); {
		case s.Tag("default") != "":
			if err := s.read(field, literal(s.Tag("default"))); err != nil {
				panic(fmt.Sprintf("default of %s: %v", s.Key, err))
			}
		case IsTable(s.Field.Type):
			setDefaults(field, s.Key)
		}
	}
}

// literal interprets unquoted text as an integer, float or boolean if possible, and
// otherwise as a string.
func literal(text string) any {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	if x, err := strconv.ParseFloat(text, 64); err == nil {
		return x
	}
	if b, err := strconv.ParseBool(text); err == nil && len(text) > 1 {
		return b
	}
	return text
}

// Set stores a TOML value (string, bool, int64 or float64) in field. It returns an
// error if the value has the wrong type or unit, is out of range, or is not a valid
// choice. A whole number that is out of range is stored as the nearest bound, so that later
// checks cannot trip over it.
func (s *Setting) Set(field reflect.Value, data any) error {
	if word := s.Tag("or"); word != "" && data == word {
		field.SetZero()
		return nil
	}
	if err := s.read(field, data); err != nil {
		return s.Explain(err)
	}
	for field.Kind() == reflect.Pointer {
		field = field.Elem()
	}
	if choices := s.Words("choices"); choices != nil {
		return CheckChoice("value", field.String(), choices)
	}
	if !s.inRange(field) {
		s.clamp(field)
		return s.outOfRange(fmt.Sprint(data))
	}
	return nil
}

// Explain returns the error of one of the Parse functions as an error about s. If the value is too large or too close
// to 0 for its type, and the range of s ends before that, the error quotes the range.
func (s *Setting) Explain(err error) error {
	e, ok := err.(*magnitudeError) //nolint:errorlint // An error that wraps one has been explained.
	if !ok || s.Tag("range") == "" {
		return err
	}
	low, _, hasHigh := strings.Cut(strings.TrimPrefix(s.Tag("range"), "0 or "), " to ")
	low = strings.TrimPrefix(strings.TrimPrefix(low, "from "), "above ")
	if e.isTooLarge && hasHigh || !e.isTooLarge && s.bound(low) > 0 {
		return s.outOfRange(e.value)
	}
	return err
}

// outOfRange returns the error for a value that is outside the range of s or, if s has none, negative.
func (s *Setting) outOfRange(value string) error {
	return fmt.Errorf("%s is out of range (%s)", value, cmp.Or(s.Tag("range"), "from 0"))
}

// read stores data in field without checking its range.
func (s *Setting) read(field reflect.Value, data any) error {
	if field.Kind() == reflect.Pointer {
		elem := reflect.New(field.Type().Elem())
		field.Set(elem)
		return s.read(elem.Elem(), data)
	}
	switch p := field.Addr().Interface().(type) {
	case *time.Duration:
		return readText(s, p, data, ParseDuration, "s", "ms", "us")
	case *sim.Distribution:
		return readText(s, p, data, ParseDistribution, "s", "ms", "us")
	}
	switch n, whole := data.(int64); s.Tag("unit") {
	case "bytes":
		if whole && n > maxBytes {
			return tooLarge(n, sizes.mostText)
		} else if whole && n >= 0 {
			field.SetInt(n)
			return nil
		}
		return readText(s, field.Addr().Interface().(*int64), data, ParseSize, "MB", "GB")
	case "bytes/s":
		return readText(s, field.Addr().Interface().(*int64), data, ParseBandwidth, "MB/s", "Mbit/s")
	case "/s":
		return readText(s, field.Addr().Interface().(*float64), data, ParseRate, "/s")
	case "cores":
		if text, ok := data.(string); ok {
			cores, err := ParseCores(text)
			field.SetFloat(cores)
			return err
		}
	case "share":
		if _, ok := data.(string); ok {
			return readText(s, field.Addr().Interface().(*float64), data, ParseShare, "%")
		}
	}
	if bare := s.Tag("bare"); bare != "" && IsNumber(data) {
		// a string setting that usually holds a duration, such as an event's "at"
		return missingUnit(data, func(text string) error { _, err := ParseDuration(text); return err }, bare)
	}
	return s.readScalar(field, data)
}

// readText parses a value that is written as a string with a unit. The units are
// suggested in the error if the value is a bare number other than 0.
func readText[T any](s *Setting, target *T, data any, parse func(string) (T, error), units ...string) error {
	text, ok := data.(string)
	if ok {
		parsed, err := parse(text)
		if err == nil {
			*target = parsed
			return nil
		}
		data = literal(text)
		if !IsNumber(data) {
			return err
		}
	}
	switch {
	case data == int64(0):
		*target = *new(T)
		return nil
	case !IsNumber(data):
		return fmt.Errorf(`%s is not a string. For example: "10%s"`, Describe(data), units[0])
	case strings.HasPrefix(fmt.Sprint(data), "-"):
		return s.outOfRange(fmt.Sprint(data))
	}
	if bare := s.Tag("bare"); bare != "" {
		units = []string{bare}
	}
	check := func(text string) error {
		parsed, err := parse(text)
		if err == nil && !s.inRange(reflect.ValueOf(parsed)) {
			return s.outOfRange(strconv.Quote(text))
		}
		return s.Explain(err)
	}
	return missingUnit(data, check, units...)
}

// IsNumber reports whether data is an integer or a float, other than NaN or an infinity.
func IsNumber(data any) bool {
	v := reflect.ValueOf(data)
	return v.IsValid() && (v.CanInt() || v.CanFloat() && !math.IsNaN(v.Float()) && !math.IsInf(v.Float(), 0))
}

// missingUnit returns an error that suggests adding one of the given units to a bare number. It suggests only
// values that pass check. If there is none, it returns the error of the last.
func missingUnit(data any, check func(text string) error, units ...string) error {
	number := fmt.Sprint(data)
	if x, isFloat := data.(float64); isFloat && x > minNumber && x < maxNumber {
		number = formatNumber(x)
	}
	var suggestions []string
	var err error
	for _, unit := range units {
		if err = check(number + unit); err == nil {
			suggestions = append(suggestions, strconv.Quote(number+unit))
		}
	}
	if suggestions == nil {
		return fmt.Errorf("%v has no unit, and %w", data, err)
	}
	last := len(suggestions) - 1
	return fmt.Errorf("%v has no unit. Write %s", data,
		strings.TrimPrefix(strings.Join(suggestions[:last], ", ")+" or "+suggestions[last], " or "))
}

// readScalar stores a string, boolean or unitless number in field.
func (s *Setting) readScalar(field reflect.Value, data any) error {
	given, want := reflect.ValueOf(data), ""
	switch field.Kind() {
	case reflect.String:
		want = "a quoted string"
		if text, is := data.(string); is {
			field.SetString(text)
			return nil
		}
	case reflect.Bool:
		want = "true or false"
		if is, ok := data.(bool); ok {
			field.SetBool(is)
			return nil
		}
		if data == "yes" || data == "no" { // redis.conf syntax
			want += fmt.Sprintf(". Write %v", data == "yes")
		}
	case reflect.Float64:
		want = "a number"
		if IsNumber(data) {
			field.Set(given.Convert(field.Type()))
			return s.checkMagnitude(field.Float())
		}
	default:
		want = "a whole number"
		n, isWhole := data.(int64)
		if x, ok := data.(float64); ok && IsNumber(x) && x == math.Trunc(x) { // such as 1e6
			if err := s.checkMagnitude(x); err != nil {
				return err
			}
			n, isWhole = int64(x), true
		}
		if isWhole && n < 0 && !field.CanInt() {
			return s.outOfRange(fmt.Sprint(data))
		} else if isWhole {
			field.Set(reflect.ValueOf(n).Convert(field.Type()))
			return nil
		}
	}
	return fmt.Errorf("%s is not %s", Describe(data), want)
}

// checkMagnitude returns an error if x is too far from 0, or too close to it, to compute with.
func (s *Setting) checkMagnitude(x float64) error {
	switch size := math.Abs(x); {
	case size == 0, size >= minNumber && size <= maxNumber:
		return nil
	case x < 0:
		return s.outOfRange(fmt.Sprint(x))
	case x > maxNumber:
		return tooLarge(x, fmt.Sprint(maxNumber))
	}
	return tooSmall(x, fmt.Sprint(minNumber))
}

// Describe formats a TOML value for an error message. Strings, numbers and booleans
// are printed as is, and other values as "a date", "a list" or "a table".
func Describe(data any) string {
	switch data := data.(type) {
	case string:
		return quote.TOML(data)
	case bool, int64, float64:
		return fmt.Sprint(data)
	case time.Time:
		return "a date"
	}
	if reflect.ValueOf(data).Kind() == reflect.Slice {
		return "a list"
	}
	return "a table"
}

// inRange reports whether field satisfies the setting's range tag.
func (s *Setting) inRange(field reflect.Value) bool {
	text, orZero := strings.CutPrefix(s.Tag("range"), "0 or ")
	if text == "" || orZero && field.IsZero() {
		return true
	}
	low, high, both := strings.Cut(strings.TrimPrefix(text, "from "), " to ")
	low, above := strings.CutPrefix(low, "above ")
	high, below := strings.CutPrefix(high, "below ")
	x, least := numericValue(field), s.bound(low)
	if x < least || above && x == least {
		return false
	}
	return !both || x < s.bound(high) || !below && x == s.bound(high)
}

// clamp moves a whole number into the setting's range, if that has two bounds.
func (s *Setting) clamp(field reflect.Value) {
	low, high, both := strings.Cut(strings.TrimPrefix(s.Tag("range"), "0 or "), " to ")
	if both && field.CanInt() {
		field.SetInt(min(max(field.Int(), int64(s.bound(low))), int64(s.bound(high))))
	}
}

// bound parses one bound of the range tag.
func (s *Setting) bound(text string) float64 {
	if text == "0" {
		return 0
	}
	t := s.Field.Type
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
		t = t.Elem()
	}
	v := reflect.New(t).Elem()
	if err := s.read(v, literal(text)); err != nil {
		panic(fmt.Sprintf("range of %s: %v", s.Key, err))
	}
	return numericValue(v)
}

// numericValue returns the number to check against a range. For a distribution, that
// is its mean.
func numericValue(v reflect.Value) float64 {
	if d, ok := v.Interface().(sim.Distribution); ok {
		return float64(d.Mean())
	}
	if v.CanFloat() {
		return v.Float()
	}
	return float64(v.Int())
}
