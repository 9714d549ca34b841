// Package schema reads the rows of the schema of scenario files. A setting is a field of a struct, and the tags of the
// field are its row:
//
//	toml     name in the file; "-": the file has none
//	default  value if the file says nothing
//	unit     of a number: "bytes", "bytes/s", "/s" or "share"
//	bare     unit of a number without one in redis.conf, Redis's commands or client libraries, for errors
//	or       a word in place of a number; the number is 0 then
//	range    "1 to 10", "from 10ms", "above 0", "0 to below 1" or "0 or 1KiB to 1GiB"
//	choices  names, of which it is one
//	list     topic of "simulate list" that has the choices
//	only     kinds of workloads that have the setting
//	also     other words for it, which unknown names are compared with
//	about    meaning, in a line
//
// A tag such as default-proxy replaces default in the table proxy, and default-batch in a workload of kind batch.
package schema

import (
	"cmp"
	"fmt"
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

// A Setting is a row of the schema.
type Setting struct {
	Key   string // its name in its table
	Field reflect.StructField
	table string
	tags  map[string]string // the field's tags
}

// Tag returns a column of the row; "" if it is empty.
func (s *Setting) Tag(column string) string {
	if own, is := s.tags[column+"-"+s.table]; is {
		return own
	}
	return s.tags[column]
}

// Words returns the words of a column, such as those of choices.
func (s *Setting) Words(column string) []string {
	if text := s.Tag(column); text != "" {
		return strings.Split(text, ", ")
	}
	return nil
}

// settingsCache are the settings of each table that was asked for: a scenario asks for them in every strategy.
var settingsCache sync.Map

// Settings returns the settings that a struct has in the table of a name, in the order of its fields. Embedded structs count
// as their fields.
func Settings(table reflect.Type, name string) []Setting {
	type key struct {
		reflect.Type
		name string
	}
	if all, is := settingsCache.Load(key{table, name}); is {
		return all.([]Setting)
	}
	var all []Setting
	for _, field := range reflect.VisibleFields(table) {
		if field.Tag == "" {
			continue
		}
		s := Setting{Field: field, tags: parseTags(string(field.Tag)), table: name}
		if s.Key = s.Tag("toml"); s.Key != "" && s.Key != "-" {
			all = append(all, s)
		}
	}
	all = slices.Clip(all) // or callers that append would write into each other's
	settingsCache.Store(key{table, name}, all)
	return all
}

// parseTags returns the values of a field's tags by their keys.
func parseTags(tags string) map[string]string {
	columns := map[string]string{}
	for tags != "" {
		key, rest, _ := strings.Cut(tags, ":")
		quoted, err := strconv.QuotedPrefix(rest)
		if err != nil {
			panic(fmt.Sprintf("tag %s: %v", tags, err))
		}
		columns[key], _ = strconv.Unquote(quoted)
		tags = strings.TrimLeft(rest[len(quoted):], " ")
	}
	return columns
}

// IsTable reports whether a file has a table for a type.
func IsTable(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && t != reflect.TypeFor[sim.Distribution]() && len(Settings(t, "")) > 0
}

// Default returns a struct with the defaults of its settings.
func Default[T any]() T { return DefaultFor[T]("") }

// DefaultFor returns the defaults in the table of a name, or of a workload of a kind.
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

// literal returns what a file means by a text without quotes.
func literal(text string) any {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	if x, err := strconv.ParseFloat(text, 64); err == nil {
		return x
	}
	if is, err := strconv.ParseBool(text); err == nil && len(text) > 1 {
		return is
	}
	return text
}

// Set sets a field to a value of a file: a string, bool, int64 or float64. The error says what is wrong with it.
func (s *Setting) Set(field reflect.Value, data any) error {
	if word := s.Tag("or"); word != "" && data == word {
		field.SetZero()
		return nil
	}
	if err := s.read(field, data); err != nil {
		return err
	}
	for field.Kind() == reflect.Pointer {
		field = field.Elem()
	}
	if choices := s.Words("choices"); choices != nil {
		return CheckChoice("value", field.String(), choices)
	}
	if !s.inRange(field) {
		return fmt.Errorf("%v is out of range (%s)", data, s.Tag("range"))
	}
	return nil
}

// read sets a field, whatever its range.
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
		if whole && n >= 0 {
			field.SetInt(n)
			return nil
		}
		return readText(s, field.Addr().Interface().(*int64), data, ParseSize, "MB", "GB")
	case "bytes/s":
		return readText(s, field.Addr().Interface().(*int64), data, ParseBandwidth, "MB/s", "Mbit/s")
	case "/s":
		return readText(s, field.Addr().Interface().(*float64), data, ParseRate, "/s")
	case "share":
		if _, is := data.(string); is {
			return readText(s, field.Addr().Interface().(*float64), data, ParseShare, "%")
		}
	}
	if bare := s.Tag("bare"); bare != "" && IsNumber(data) { // in a text that may be more than a duration
		return missingUnit(data, bare)
	}
	return readScalar(field, data)
}

// readText sets what is written as text in a notation of its own. The units are those that a number without one may
// mean.
func readText[T any](s *Setting, target *T, data any, parse func(string) (T, error), units ...string) error {
	text, is := data.(string)
	if is {
		parsed, err := parse(text)
		if err == nil {
			*target = parsed
			return nil
		}
		if data = literal(text); data == text {
			return err
		}
	}
	switch {
	case data == int64(0):
		*target = *new(T)
		return nil
	case !IsNumber(data):
		return fmt.Errorf(`%s is not text. Write one such as "10%s"`, Describe(data), units[0])
	case strings.HasPrefix(fmt.Sprint(data), "-"):
		return fmt.Errorf("%v is out of range (%s)", data, cmp.Or(s.Tag("range"), "from 0"))
	}
	if bare := s.Tag("bare"); bare != "" {
		units = []string{bare}
	}
	return missingUnit(data, units...)
}

// IsNumber reports whether a value of a file is a number.
func IsNumber(data any) bool {
	v := reflect.ValueOf(data)
	return v.IsValid() && (v.CanInt() || v.CanFloat())
}

// missingUnit returns the error of a number that may have one of the units.
func missingUnit(data any, units ...string) error {
	var suggestions []string
	for _, unit := range units {
		suggestions = append(suggestions, fmt.Sprintf(`"%v%s"`, data, unit))
	}
	last := len(suggestions) - 1
	return fmt.Errorf("%v has no unit. Write %s", data,
		strings.TrimPrefix(strings.Join(suggestions[:last], ", ")+" or "+suggestions[last], " or "))
}

// readScalar sets a text, a truth or a number without a unit.
func readScalar(field reflect.Value, data any) error {
	given, want := reflect.ValueOf(data), ""
	switch field.Kind() {
	case reflect.String:
		want = "text in quotes"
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
		if data == "yes" || data == "no" { // as in redis.conf
			want += fmt.Sprintf(". Write %v", data == "yes")
		}
	case reflect.Float64:
		want = "a number"
		if x, ok := data.(float64); ok && x-x == 0 || given.IsValid() && given.Kind() == reflect.Int64 {
			field.Set(given.Convert(field.Type()))
			return nil
		}
	default:
		want = "a whole number"
		if n, ok := data.(int64); ok && (n >= 0 || field.CanInt()) {
			field.Set(given.Convert(field.Type()))
			return nil
		}
		if x, ok := data.(float64); ok && x == math.Trunc(x) && x >= 0 && x < 1<<53 { // such as 1e6
			field.Set(given.Convert(field.Type()))
			return nil
		}
	}
	return fmt.Errorf("%s is not %s", Describe(data), want)
}

// Describe names a value of a file for a message about it: "a list", or a value itself.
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

// inRange reports whether a number is in the range of the setting.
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

// bound returns the number that a bound of the range means.
func (s *Setting) bound(text string) float64 {
	if text == "0" {
		return 0
	}
	t := s.Field.Type
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	v := reflect.New(t).Elem()
	if err := s.read(v, literal(text)); err != nil {
		panic(fmt.Sprintf("range of %s: %v", s.Key, err))
	}
	return numericValue(v)
}

// numericValue returns what a range is about: of a distribution, its mean.
func numericValue(v reflect.Value) float64 {
	if d, is := v.Interface().(sim.Distribution); is {
		return float64(d.Mean())
	}
	if v.CanFloat() {
		return v.Float()
	}
	return float64(v.Int())
}
