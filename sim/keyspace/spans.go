package keyspace

import (
	"slices"

	"hotslot/sim/wire"
)

// A Span holds the counted keys of a slot in [First, End).
type Span struct{ First, End wire.Key }

// SpanOf returns the span that holds only key.
func SpanOf(key wire.Key) Span { return Span{key, key + 1} }

// Len returns the number of keys in s.
func (s Span) Len() int { return int(max(s.First, s.End) - s.First) }

func (s Span) intersect(other Span) Span {
	return Span{max(s.First, other.First), min(s.End, other.End)}
}

// spans is a set of counted keys. Its spans are in order, and neither empty nor adjacent. It is short, because keys
// migrate in order.
type spans []Span

// count returns the number of keys of s that are in the set.
func (all spans) count(s Span) (n int) {
	for _, own := range all {
		n += own.intersect(s).Len()
	}
	return n
}

func (all spans) has(key wire.Key) bool { return all.count(SpanOf(key)) > 0 }

// nth returns the key of s that has n smaller ones in the set. It requires that n < all.count(s).
func (all spans) nth(s Span, n int) wire.Key {
	for n >= all[0].intersect(s).Len() {
		n -= all[0].intersect(s).Len()
		all = all[1:]
	}
	return all[0].intersect(s).First + wire.Key(n)
}

// put adds or removes the keys of s, which must not be empty. Like append, it returns the updated set.
func (all spans) put(s Span, has bool) spans {
	from := 0
	for from < len(all) && all[from].End < s.First {
		from++
	}
	to, merged := from, s
	for ; to < len(all) && all[to].First <= s.End; to++ {
		merged = Span{min(merged.First, all[to].First), max(merged.End, all[to].End)}
	}
	if has {
		return slices.Replace(all, from, to, merged)
	}
	rest := []Span{{merged.First, s.First}, {s.End, merged.End}}
	return slices.Replace(all, from, to, slices.DeleteFunc(rest, func(s Span) bool { return s.Len() == 0 })...)
}
