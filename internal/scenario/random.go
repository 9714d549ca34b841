package scenario

import (
	"fmt"
	"reflect"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/tomlindex"
	"hotslot/sim"
)

// randomDurations tracks the distributions given for settings that are fixed during a
// run, such as timeouts. Settings holds their means, which estimates and advice use.
// Each run decodes the settings again with durations drawn from its seed.
type randomDurations struct {
	all  []randomDuration
	read func(picker) (Settings, Errors)
}

// A randomDuration is a duration setting given as a distribution.
type randomDuration struct {
	path string // setting path without a strategy prefix, so all strategies draw the same value
	sim.Distribution
}

// A picker chooses a value for the i'th random duration.
type picker func(i int, l randomDuration) time.Duration

// quantiles is the number of values that a random duration can take. Discretizing
// gives it a minimum and a maximum that can be validated up front.
const quantiles = 1000

// quantile returns the n'th value. It never returns 0, which would disable many
// settings.
func (l randomDuration) quantile(n int) time.Duration {
	return max(1, l.At(uint64(2*n+1)*((1<<63)/quantiles)))
}

// draw returns the value for the given seed.
func (l randomDuration) draw(seed uint64) time.Duration {
	return l.quantile(sim.Below(sim.NewStream(seed, "setting/"+l.path).At(0), quantiles))
}

// resolveDuration returns v's data, replacing a distribution with the drawn duration
// or, if there is none, with its mean.
func (b *binder) resolveDuration(v *value, s *schema.Setting) any {
	text, _ := v.data.(string)
	if _, args, _ := schema.ParseCall(text); args == nil {
		return v.data
	}
	d, err := schema.ParseDistribution(text)
	b.failOnError(v, s.Explain(err))
	if drawn, ok := b.drawn[v]; ok {
		return drawn.String()
	}
	if err == nil && !d.IsZero() {
		b.random = append(b.random, v)
	}
	return d.Mean().String()
}

// randomDurations returns the random durations found while decoding tree, or nil if
// there are none or there are errors. It rejects any distribution whose minimum or
// maximum is invalid for its setting.
func (b *binder) randomDurations(tree *value) *randomDurations {
	if len(b.random) == 0 || len(b.errs) > 0 {
		return nil
	}
	r, paths := new(randomDurations), map[*value]string{}
	tree.collectPaths("", paths)
	for _, v := range b.random {
		d, _ := schema.ParseDistribution(v.data.(string)) // already validated by resolveDuration
		r.all = append(r.all, randomDuration{paths[v], d})
	}
	r.read = func(pick picker) (Settings, Errors) {
		again := binder{shared: b.shared, applications: b.applications, drawn: map[*value]time.Duration{}}
		for i, v := range b.random {
			again.drawn[v] = pick(i, r.all[i])
		}
		s := again.settings(tree)
		for i := range again.errs {
			again.errs[i].Msg += `. The distribution can produce this value, so narrow it, ` +
				`for example with "uniform(from, to)"`
		}
		return s, again.errs
	}
	// Also try alternating between minimum and maximum, because adjacent values such as the
	// times of rate steps must stay in order.
	for _, ends := range [][2]int{{0, 0}, {1, 1}, {0, 1}, {1, 0}} {
		_, b.errs = r.read(func(i int, l randomDuration) time.Duration {
			return l.quantile(ends[i%2] * (quantiles - 1))
		})
		if len(b.errs) > 0 {
			return nil
		}
	}
	return r
}

// collectPaths records the path of each value in the merged tree, regardless of which
// patch it came from.
func (v *value) collectPaths(path string, paths map[*value]string) {
	paths[v] = path
	for _, key := range v.table().keys {
		v.get(key).collectPaths(tomlindex.Join(path, key), paths)
	}
	list, _ := v.data.([]*value)
	for i, element := range list {
		element.collectPaths(tomlindex.Element(path, i), paths)
	}
}

// IsRandom reports whether the settings vary by seed.
func (s *Settings) IsRandom() bool { return s.random != nil }

// Draw returns the settings for the run with the given seed. It returns an error if
// the drawn durations contradict each other.
func (s Settings) Draw(seed uint64) (Settings, error) {
	return s.withDurations(func(_ int, l randomDuration) time.Duration { return l.draw(seed) })
}

// Longest returns the settings with every random duration at its maximum.
func (s Settings) Longest() Settings {
	// validated at load time
	s, _ = s.withDurations(func(_ int, l randomDuration) time.Duration { return l.quantile(quantiles - 1) })
	return s
}

// withDurations replaces the mean of each random duration with the value that pick
// chooses. It preserves changes made since the file was loaded, such as a scaled load.
func (s Settings) withDurations(pick picker) (Settings, error) {
	if s.random == nil {
		return s, nil
	}
	mean, _ := s.random.read(func(_ int, l randomDuration) time.Duration { return l.Mean() })
	picked, errs := s.random.read(pick)
	if len(errs) == 0 {
		applyDiff(reflect.ValueOf(&s).Elem(), reflect.ValueOf(mean), reflect.ValueOf(picked))
		s.random = nil
	}
	return s, errs.orNil()
}

// applyDiff finds the values that differ between from and to, and copies their new values
// into in. It copies slices and pointers before modifying them because runs share them.
func applyDiff(in, from, to reflect.Value) {
	switch {
	case !in.CanSet() || reflect.DeepEqual(from.Interface(), to.Interface()):
	case reflect.DeepEqual(in.Interface(), from.Interface()):
		in.Set(to)
	case in.Kind() == reflect.Struct:
		for i := range in.NumField() {
			applyDiff(in.Field(i), from.Field(i), to.Field(i))
		}
	case in.Kind() == reflect.Slice:
		in.Set(reflect.AppendSlice(reflect.Zero(in.Type()), in))
		for i := range min(in.Len(), from.Len()) {
			applyDiff(in.Index(i), from.Index(i), to.Index(i))
		}
	case in.Kind() == reflect.Pointer && !in.IsNil():
		own := reflect.New(in.Type().Elem())
		own.Elem().Set(in.Elem())
		applyDiff(own.Elem(), from.Elem(), to.Elem())
		in.Set(own)
	}
}

// notes returns a note for each random duration, saying that it is fixed within a run
// and giving its value for seed.
func (r *randomDurations) notes(seed uint64) (notes []string) {
	for i := 0; r != nil && i < len(r.all); i++ {
		notes = append(notes, fmt.Sprintf(
			"%s: drawn once per run (%v with seed %d). Run several seeds to see the effect of its variation",
			r.all[i].path, r.all[i].draw(seed), seed))
	}
	return notes
}
