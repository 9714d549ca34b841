package scenario

import (
	"fmt"
	"reflect"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
)

// randomDurations are distributions in settings that have one value for a whole run, such as timeouts. Settings have
// their means, for estimates and advice. A run reads the settings again, with the lengths that its seed draws.
type randomDurations struct {
	all  []randomDuration
	read func(picker) (Settings, Errors)
}

// A randomDuration is one of them.
type randomDuration struct {
	path string // the same in all strategies
	sim.Distribution
}

// A picker returns a value for the i-th random length.
type picker func(i int, l randomDuration) time.Duration

// quantiles is how many values a random length has. So it has a shortest and a longest one, which can be checked.
const quantiles = 1000

// quantile returns the n-th value. It is never 0, which turns many settings off.
func (l randomDuration) quantile(n int) time.Duration {
	return max(1, l.At(uint64(2*n+1)*((1<<63)/quantiles)))
}

// draw returns the value in the run of a seed.
func (l randomDuration) draw(seed uint64) time.Duration {
	return l.quantile(sim.Below(sim.NewStream(seed, "setting/"+originalPath(l.path)).At(0), quantiles))
}

// resolveDuration returns what the file has for a duration, or one value in place of a distribution.
func (b *binder) resolveDuration(v *value) any {
	text, _ := v.data.(string)
	if _, args, _ := schema.ParseCall(text); args == nil {
		return v.data
	}
	d, err := schema.ParseDistribution(text)
	b.failOnError(v, err)
	if drawn, is := b.drawn[v]; is {
		return drawn.String()
	}
	if err == nil && !d.IsZero() {
		b.random = append(b.random, v)
	}
	return d.Mean().String()
}

// randomDurations returns those that were read from a tree, and refuses any that can take a value that is not allowed.
func (b *binder) randomDurations(tree *value) *randomDurations {
	if len(b.random) == 0 || len(b.errs) > 0 {
		return nil
	}
	r, paths := new(randomDurations), map[*value]string{}
	tree.collectPaths("", paths)
	for _, v := range b.random {
		d, _ := schema.ParseDistribution(v.data.(string)) // as before
		r.all = append(r.all, randomDuration{paths[v], d})
	}
	r.read = func(pick picker) (Settings, Errors) {
		again := binder{recordings: b.recordings, drawn: map[*value]time.Duration{}}
		for i, v := range b.random {
			again.drawn[v] = pick(i, r.all[i])
		}
		s := again.settings(tree)
		for i := range again.errs {
			again.errs[i].Msg += `. A distribution can draw that: narrow it, for example with "uniform(from, to)"`
		}
		return s, again.errs
	}
	// Try opposite ends too: neighbors, such as the steps of a rate, must keep their order.
	for _, ends := range [][2]int{{0, 0}, {1, 1}, {0, 1}, {1, 0}} {
		_, b.errs = r.read(func(i int, l randomDuration) time.Duration { return l.quantile(ends[i%2] * (quantiles - 1)) })
		if len(b.errs) > 0 {
			return nil
		}
	}
	return r
}

// collectPaths notes where in a tree each value is, whichever patch has put it there.
func (v *value) collectPaths(path string, paths map[*value]string) {
	paths[v] = path
	for _, key := range v.table().keys {
		v.get(key).collectPaths(joinPath(path, key), paths)
	}
	list, _ := v.data.([]*value)
	for i, element := range list {
		element.collectPaths(elementPath(path, i), paths)
	}
}

// IsRandom reports whether the settings differ from seed to seed.
func (s *Settings) IsRandom() bool { return s.random != nil }

// Draw returns the settings of the run with a seed.
func (s Settings) Draw(seed uint64) (Settings, error) {
	return s.withDurations(func(_ int, l randomDuration) time.Duration { return l.draw(seed) })
}

// Longest returns the settings with the longest lengths that a seed can draw.
func (s Settings) Longest() Settings {
	s, _ = s.withDurations(func(_ int, l randomDuration) time.Duration { return l.quantile(quantiles - 1) }) // which were checked
	return s
}

// withDurations replaces the means of random lengths. It keeps what has changed since the file was read, such as the load.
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

// applyDiff makes the changes from one value to another in a third one. It copies lists first, since runs share them.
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

// notes say that a length does not vary within a run, and what a seed draws.
func (r *randomDurations) notes(seed uint64) (notes []string) {
	for i := 0; r != nil && i < len(r.all); i++ {
		notes = append(notes, fmt.Sprintf("%s: drawn once for each run, %v with seed %d. Only several seeds show how it varies",
			r.all[i].path, r.all[i].draw(seed), seed))
	}
	return notes
}
