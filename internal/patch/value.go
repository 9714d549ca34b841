package patch

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
)

// Bytes is a size as the value of a setting.
type Bytes int64

// String formats n exactly, in the largest unit that divides it.
func (n Bytes) String() string {
	for _, unit := range []struct {
		name string
		size Bytes
	}{{"GiB", 1 << 30}, {"GB", 1e9}, {"MiB", 1 << 20}, {"MB", 1e6}, {"KiB", 1 << 10}, {"KB", 1e3}} {
		if n > 0 && n%unit.size == 0 {
			return fmt.Sprint(int64(n/unit.size), unit.name)
		}
	}
	return fmt.Sprint(int64(n), "B")
}

// A Rate is a number of events per second as the value of a setting.
type Rate float64

// String formats r exactly.
func (r Rate) String() string { return strconv.FormatFloat(float64(r), 'f', -1, 64) + "/s" }

// Micros is a duration in microseconds as the value of a setting. Unlike a [time.Duration], it is written in ASCII.
type Micros float64

// String formats m exactly.
func (m Micros) String() string { return strconv.FormatFloat(float64(m), 'f', -1, 64) + "us" }

// A Raw is a value that is still in the TOML syntax in which a user wrote it. Only [Parse] makes one.
type Raw struct{ text string }

// Plain returns a [Change.Value] as a bool, an int64, a float64, a string, a [Raw], a [Patch] or a []any.
// The values in those last two are not converted. A map becomes a patch in the order of its keys.
func Plain(value any) any {
	switch v := value.(type) {
	case Patch, Raw:
		return v
	case fmt.Stringer:
		return v.String()
	case map[string]any:
		table := Patch{}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			table = append(table, Change{Path: Key(key), Value: v[key]})
		}
		return table
	}
	switch v := reflect.ValueOf(value); {
	case v.CanInt():
		return v.Int()
	case v.CanUint():
		return int64(v.Uint())
	case v.CanFloat():
		return v.Float()
	case v.Kind() == reflect.String:
		return v.String()
	case v.Kind() == reflect.Slice:
		list := make([]any, v.Len())
		for i := range list {
			list[i] = v.Index(i).Interface()
		}
		return list
	}
	return value
}
