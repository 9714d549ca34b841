package workloads

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/sim/slots"
)

// Limits on the number of keys per workload and per operation, determined by the
// widths of wire.Key and wire.Op.Keys.
const (
	maxKeys      = math.MaxUint32
	maxKeysPerOp = math.MaxUint16
)

// Validate returns the errors in s that can be found without knowing the cluster, joined
// with [errors.Join]. It is cheap, because it builds no tables. The names of choices and the
// parameters of a [Popularity] are checked where they are parsed.
func (s Spec) Validate() error { return errors.Join(s.Kind.Info().validate(&s), s.checkLayout()) }

// A SettingError is an error from [Spec.Validate] that changing one setting would fix. The scenario
// loader reports the first one at that setting's line, even if the workload has other errors.
type SettingError struct {
	Setting string // key in the [workload.NAME] table
	Msg     string // what is wrong, and what to write instead
}

func (e *SettingError) Error() string { return e.Setting + ": " + e.Msg }

// checkKeys checks that the key pattern gives every key a unique name and that each of its
// verbs has values.
func (s Spec) checkKeys() error {
	switch {
	case s.Shards > 1 && s.Copies > 1:
		return errors.New("keys can have shards or copies, but not both")
	case s.ShardedKeys > 0 && s.Shards <= 1:
		return errors.New("sharded_keys needs more than one shard: set shards = 16, for example")
	case s.BatchesByTag() && s.Tags == Tags{} && !hasFixedTag(s.KeyPattern):
		return errors.New(`same_slot needs tags: set keys = "{queue-%t}:%d" and tags = 16, for example`)
	}
	if len(s.KeyList) > 0 {
		if len(s.Fields) > 0 {
			return errors.New("fields need a key pattern with %f, not a list of keys")
		}
		return checkAtMost("keys", s.StoredKeys(), maxKeys)
	}
	parts, err := parsePattern(s.KeyPattern)
	if err != nil {
		return err
	}
	errs := []error{checkAtMost("keys", s.StoredKeys(), maxKeys)}
	for _, v := range []struct {
		verb   byte
		needed bool
		why    string
	}{
		{'d', s.count() > 1, "count is above 1"},
		{'f', len(s.Fields) > 0, "there are fields"},
		{'t', s.Tags != Tags{}, "there are tags"},
	} {
		used := slices.ContainsFunc(parts, func(p part) bool { return p.verb == v.verb })
		switch {
		case v.needed && !used:
			errs = append(errs, fmt.Errorf("key pattern %q needs %%%c: %s", s.KeyPattern, v.verb, v.why))
		case used && !v.needed && v.verb != 'd':
			errs = append(errs, fmt.Errorf("key pattern %q uses %%%c, but no values are given for it",
				s.KeyPattern, v.verb))
		}
	}
	if s.Tags.Count > 0 && s.Tags.Template != "" {
		errs = append(errs, errors.New("tags can have a count or a template, but not both"))
	}
	return errors.Join(errs...)
}

// hasFixedTag reports whether all keys of a pattern have the same hash tag.
func hasFixedTag(pattern string) bool {
	tag, ok := slots.Tag(pattern)
	return ok && !strings.Contains(tag, "%")
}

func (s Spec) checkCommands() error {
	if len(s.shares()) == 0 {
		return errors.New("the mix has no commands")
	}
	errs := []error{s.checkScript()}
	for _, share := range s.shares() {
		command, ok := s.Lookup(share.Command)
		switch {
		case !ok:
			errs = append(errs, fmt.Errorf("unknown command %q", share.Command))
		case !command.RoutedBySlot():
			errs = append(errs, fmt.Errorf("%v takes no key", command))
		}
		if pages := s.PagesOf(command); ok && pages > 1 {
			errs = append(errs, checkAtMost("pages, counting every shard and copy", product(pages, s.layout().perKey),
				MaxCommandsPerOp))
		}
		errs = append(errs, checkRange("share of "+share.Command, share.Share, 0, 1))
	}
	return errors.Join(errs...)
}

// checkRates validates the settings of the arrival process.
func (s Spec) checkRates() error {
	errs := []error{checkRate("rate", s.Rate), checkRate("read_rate", s.ReadRate)}
	for _, step := range s.Steps {
		errs = append(errs, checkRate("step rate", step.Rate), checkMinDuration("step time", step.At, 0))
	}
	if r := s.Ramp; r != nil {
		errs = append(errs, checkRate("ramp target rate", r.To),
			checkMinDuration("ramp start", r.From, 0), checkMinDuration("ramp duration", r.Over.Mean(), 0))
	}
	if o := s.OnOff; o != nil {
		errs = append(errs, checkMinDuration("on", o.On.Mean(), 1), checkMinDuration("off", o.Off.Mean(), 0))
	}
	return errors.Join(errs...)
}

// maxRate is one operation per nanosecond, the resolution of simulated time.
const maxRate = 1e9

func checkRate(what string, perSecond float64) error { return checkRange(what, perSecond, 0, maxRate) }

func checkMinDuration(what string, d, minimum time.Duration) error {
	if d < minimum {
		return fmt.Errorf("%s is %v: must be at least %v", what, d, minimum)
	}
	return nil
}

func checkAtMost(what string, n, limit int) error {
	if n > limit {
		return fmt.Errorf("%d %s: must be at most %d", n, what, limit)
	}
	return nil
}

// product multiplies positive factors, saturating at math.MaxInt.
func product(factors ...int) int {
	p := 1
	for _, f := range factors {
		if p > math.MaxInt/max(1, f) {
			return math.MaxInt
		}
		p *= f
	}
	return p
}

// ValidateTags reports an error if SameSlot is set and, on a cluster with the given number of
// primaries, some tag has too few keys for a batch.
func (s Spec) ValidateTags(primaries int) error {
	tags := s.Tags.Count
	if s.Tags.Template != "" {
		tags = s.Tags.PerPrimary * primaries
	}
	if s.BatchesByTag() && tags > 0 && s.count()/tags*max(1, len(s.Fields)) < s.Size {
		return fmt.Errorf("with same_slot, each of the %d tags needs %d keys: raise count or use fewer tags",
			tags, s.Size)
	}
	return nil
}
