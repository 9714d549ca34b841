package experiment

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"hotslot/internal/run/collect"
	"hotslot/internal/run/compare"
	"hotslot/internal/run/diagnosis"
	"hotslot/result"
)

// average combines one strategy's runs into a single outcome. The "seeds" struct tags
// in package result say how each field is combined.
func average(mean compare.Estimator, samples []*sample) (s result.Strategy) {
	if len(samples) == 0 {
		return s
	}
	runs := make([]reflect.Value, len(samples))
	for i, one := range samples {
		runs[i] = reflect.ValueOf(one.Strategy)
	}
	s = combine(mean, runs, len(runs), "").Interface().(result.Strategy)
	s.Overloaded = s.OverloadedSeeds > 0
	var diagnostics [][]result.Diagnostic
	var culprits [][]result.Culprit
	s.Runs = nil
	for _, one := range samples {
		s.Runs = append(s.Runs, one.Runs...)
		diagnostics = append(diagnostics, one.Diagnostics)
		culprits = append(culprits, one.Culprits)
	}
	s.Diagnostics, s.Culprits = diagnosis.Merge(diagnostics), diagnosis.MergeCulprits(culprits)
	combineAccounting(mean, &s.Accounting, samples)
	if s.Control != nil {
		s.Control.Marks = combineMarks(samples, s.Control.Marks)
	}
	s.Fingerprint = combineFingerprints(samples)
	s.MisplacedKeys = slices.DeleteFunc(s.MisplacedKeys, func(k result.MisplacedKeys) bool { return k.Keys == 0 })
	for i := range s.Nodes {
		averageNode(&s.Nodes[i], i, samples)
	}
	s.Slots.Hottest = collect.Hottest(s.Slots.Hottest)
	return s
}

// combineAccounting replaces the parts of a that cannot be averaged over all runs. Only some
// runs may have a problem, and the evidence must come from those.
func combineAccounting(mean compare.Estimator, a *result.Accounting, samples []*sample) {
	worst := slices.MaxFunc(samples, func(x, y *sample) int {
		return cmp.Or(cmp.Compare(x.Errors.Rate, y.Errors.Rate), x.OverloadedSeeds-y.OverloadedSeeds)
	})
	a.Profile = worst.Accounting.Profile
	var faults []reflect.Value
	var outages []result.Outage
	for _, s := range samples {
		if f := s.Accounting.Fault; f != nil && f.Recovered == (a.Fault.UnrecoveredSeeds == 0) {
			faults = append(faults, reflect.ValueOf(*f))
			if len(f.Outages) > len(outages) {
				outages = f.Outages
			}
		}
	}
	if faults != nil {
		*a.Fault = combine(mean, faults, len(faults), "").Interface().(result.Fault)
		a.Fault.Outages = outages
	}
}

// combineMarks returns the first seed's marks, with Varies set on those that differ in
// another seed.
func combineMarks(samples []*sample, first []result.Mark) []result.Mark {
	marks := slices.Clone(first)
	for i := range marks {
		marks[i].Varies = slices.ContainsFunc(samples, func(s *sample) bool {
			return s.Control == nil || !slices.Contains(s.Control.Marks, first[i])
		})
	}
	return marks
}

// combine combines one field across seeds according to rule, its "seeds" tag. There may
// be fewer values than seeds, for example if a command was called in only some runs.
// Missing values count as 0.
func combine(mean compare.Estimator, values []reflect.Value, seeds int, rule string) reflect.Value {
	first := values[0]
	out := reflect.New(first.Type()).Elem()
	out.Set(first)
	rule, key, _ := strings.Cut(rule, " ")
	switch {
	case rule == "first":
	case rule == "by":
		out.Set(combineBy(mean, values, seeds, key))
	case rule == "some":
		for _, v := range values {
			if out.IsZero() {
				out.Set(v)
			}
		}
	case rule == "nonzero":
		nonzero := slices.DeleteFunc(slices.Clone(values), reflect.Value.IsZero)
		combineKind(mean, out, nonzero, max(1, len(nonzero)))
	case rule == "sum":
		sum := int64(0)
		for _, v := range values {
			sum += v.Int()
		}
		out.SetInt(sum)
	case rule == "max":
		for _, v := range values {
			out.SetFloat(max(out.Float(), v.Float()))
		}
	case first.Type() == reflect.TypeFor[result.Mean]():
		var known []float64
		for _, v := range values {
			if m := v.Interface().(result.Mean); m.N > 0 {
				known = append(known, m.Mean)
			}
		}
		out.Set(reflect.ValueOf(mean(known)))
	default:
		combineKind(mean, out, values, seeds)
	}
	return out
}

// combineKind is the default rule of combine. It averages floating-point numbers and
// recurses into composite values. For other kinds, out keeps the first seed's value.
func combineKind(mean compare.Estimator, out reflect.Value, values []reflect.Value, seeds int) {
	parts := func(of func(reflect.Value) reflect.Value) (all []reflect.Value) {
		for _, v := range values {
			if part := of(v); part.IsValid() {
				all = append(all, part)
			}
		}
		return all
	}
	switch out.Kind() {
	case reflect.Float64:
		sum := 0.0
		for _, v := range values {
			sum += v.Float()
		}
		out.SetFloat(sum / float64(seeds))
	case reflect.Struct:
		for i := range out.NumField() {
			fields := parts(func(v reflect.Value) reflect.Value { return v.Field(i) })
			out.Field(i).Set(combine(mean, fields, seeds, out.Type().Field(i).Tag.Get("seeds")))
		}
	case reflect.Pointer:
		if nonNil := parts(reflect.Value.Elem); len(nonNil) > 0 {
			out.Set(reflect.New(out.Type().Elem()))
			out.Elem().Set(combine(mean, nonNil, seeds, ""))
		}
	case reflect.Slice:
		length := 0
		for _, v := range values {
			length = max(length, v.Len())
		}
		out.Set(reflect.MakeSlice(out.Type(), length, length))
		for i := range length {
			out.Index(i).Set(combine(mean, parts(func(v reflect.Value) reflect.Value {
				if i >= v.Len() {
					return reflect.Value{}
				}
				return v.Index(i)
			}), seeds, ""))
		}
	case reflect.Map:
		out.Set(reflect.MakeMap(out.Type()))
		for _, v := range values {
			for _, key := range v.MapKeys() {
				of := parts(func(v reflect.Value) reflect.Value { return v.MapIndex(key) })
				out.SetMapIndex(key, combine(mean, of, seeds, ""))
			}
		}
	}
}

// combineBy merges lists, combining the entries that have the same value in the field
// named key.
func combineBy(mean compare.Estimator, values []reflect.Value, seeds int, key string) reflect.Value {
	var names []any
	entries := map[any][]reflect.Value{}
	for _, list := range values {
		for i := range list.Len() {
			name := list.Index(i).FieldByName(key).Interface()
			if entries[name] == nil {
				names = append(names, name)
			}
			entries[name] = append(entries[name], list.Index(i))
		}
	}
	out := reflect.MakeSlice(values[0].Type(), 0, len(names))
	for _, name := range names {
		out = reflect.Append(out, combine(mean, entries[name], seeds, ""))
	}
	return out
}

// averageNode recomputes the fields of node i that refer to a particular key, because
// that key may differ between seeds. It also sorts the node's calls.
func averageNode(n *result.Node, i int, samples []*sample) {
	shares, longest := make([]float64, len(samples)), map[string]float64{}
	for j, r := range samples {
		if r.Nodes[i].HottestKey == n.HottestKey {
			shares[j] = r.Nodes[i].KeyShare
		}
		for _, c := range r.Nodes[i].Calls {
			if c.Longest > longest[c.Command] {
				k := slices.IndexFunc(n.Calls, func(o result.Call) bool { return o.Command == c.Command })
				longest[c.Command], n.Calls[k].LongestKey = c.Longest, c.LongestKey
			}
		}
	}
	n.KeyShare = compare.StudentMean(shares).Mean
	slices.SortStableFunc(n.Calls, func(x, y result.Call) int {
		return cmp.Or(cmp.Compare(y.CPU, x.CPU), cmp.Compare(x.Command, y.Command))
	})
}

// combineFingerprints combines the runs' fingerprints in the manner of FNV-1a.
func combineFingerprints(samples []*sample) string {
	h := uint64(14695981039346656037)
	for _, s := range samples {
		h = (h ^ s.fingerprint) * 1099511628211
	}
	return fmt.Sprintf("%016x", h)
}
