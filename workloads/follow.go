package workloads

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/wire"
)

// ErrOtherLayout is the error of [Spec.Follow] for a workload that already stores keys in another way.
var ErrOtherLayout = errors.New("it stores them in another way. " +
	"Give both the same shards, sharded_keys, copies, copied_keys, spread and same_slot, or set these in only one")

// Follow makes s use the shards or copies that source states, for the keys that provably belong to both. It reports
// whether there are any. If s cannot use them, the error says why, with "it" for s.
//
// For example, if source splits the counter "likes:881", a reader of "likes:%d" then visits all shards of that key,
// and reads its other keys as before. Two different patterns are taken to name different keys.
func (s *Spec) Follow(source *Spec) (bool, error) {
	own, wanted := s.layout(), source.layout()
	if wanted.perKey == 1 {
		return false, nil
	}
	common, err := s.keysAmong(source, wanted.selection)
	if err != nil || common.isEmpty() {
		return err != nil, err
	}
	if s.contradicts(source) {
		return true, ErrOtherLayout
	}
	if own.perKey > 1 {
		common = selection{max(common.leading, own.leading), slices.Concat(common.others, own.others)}
	}
	s.followed = &layout{wanted.storage, common.normalized(product(s.fullCount(), max(1, len(s.Fields))))}
	s.Shards, s.Copies, s.Spread = source.Shards, source.Copies, source.Spread
	if own.perKey > 1 {
		return true, nil
	}
	return true, s.checkFollower()
}

// contradicts reports whether s stores the keys that it has in common with source in another way.
func (s *Spec) contradicts(source *Spec) bool {
	own, wanted := s.layout(), source.layout()
	if own.perKey == 1 {
		return s.statedTagUse() != keepTag && s.statedTagUse() != wanted.tag
	}
	hasSameNames := s.pattern() == source.pattern() && slices.Equal(s.KeyList, source.KeyList)
	isLimited := s.ShardedKeys+s.CopiedKeys > 0
	return own.storage != wanted.storage || hasSameNames && isLimited && own.leading < wanted.leading
}

// checkFollower reports why s, which was written for whole keys, cannot use its shards or copies.
func (s *Spec) checkFollower() error {
	if s.Recording != nil {
		return errors.New(`a recording is replayed as it is. Describe that traffic with kind = "keys" instead`)
	}
	needsWholeValue := s.Shards > 1 && !s.IndependentShards && s.ConsumerProtocol() == nil
	for _, c := range s.Sent() {
		if needsWholeValue && (c.IsCustom() || c.Complexity() == wire.Scripted) {
			return fmt.Errorf("its %v would see only one shard. If that will do, give it independent_shards = true", c)
		}
	}
	if s.KeysPerCommand > 1 {
		return errors.New("keys_per_command needs whole keys. Give it a pipeline instead")
	}
	if err, ok := errors.AsType[*SettingError](s.checkLayout()); ok {
		return errors.New(err.Msg)
	}
	return s.checkConsumers()
}

// normalized returns the one form of a selection among the given number of keys, so that equal layouts share a table.
func (s selection) normalized(keys int) selection {
	n := selection{leading: s.leading}
	for _, key := range slices.Compact(slices.Sorted(slices.Values(s.others))) {
		if key == n.leading {
			n.leading++
		} else if key > n.leading {
			n.others = append(n.others, key)
		}
	}
	if n.leading >= keys {
		n.leading = math.MaxInt
	}
	return n
}

// HasSameKeys reports whether s and other state their keys in the same way.
func (s *Spec) HasSameKeys(other *Spec) bool {
	hasSameNames := s.Recording == other.Recording && s.pattern() == other.pattern() &&
		slices.Equal(s.KeyList, other.KeyList) && slices.Equal(s.Fields, other.Fields)
	return hasSameNames && s.fullCount() == other.fullCount() &&
		s.Tags == other.Tags && slices.Equal(s.TagNames, other.TagNames)
}

// Overlaps reports whether s and other have the same pattern, or provably have a key name in common.
func (s *Spec) Overlaps(other *Spec) bool {
	common, err := s.keysAmong(other, selection{leading: math.MaxInt})
	return err != nil || !common.isEmpty()
}

// IsKeptApartFrom reports whether s and other have keys in common, which a run treats as different keys.
func (s *Spec) IsKeptApartFrom(other *Spec) bool {
	if s.HasSameKeys(other) {
		return false
	}
	return (s.Overlaps(other) || s.reachesInto(other) || other.reachesInto(s)) && !s.SharesKeys(other)
}

// reachesInto reports whether the pattern of other has one of a few names from the pattern of s: the first ten, and
// the first of each length. For example, "user:%d" and "user:%04d" have user:1000 in common.
func (s *Spec) reachesInto(other *Spec) bool {
	prefix, _, _ := strings.Cut(s.pattern(), "%")
	otherPrefix, _, _ := strings.Cut(other.pattern(), "%")
	startAlike := strings.HasPrefix(prefix, otherPrefix) || strings.HasPrefix(otherPrefix, prefix)
	if !startAlike || s.literalNames() != nil || other.literalNames() != nil {
		return false
	}
	for number := 0; number < s.fullCount(); number = max(number+1, product(number/10, 100)) {
		for _, name := range s.namesOf(number) {
			if _, ok := other.findInPattern(name); ok {
				return true
			}
		}
	}
	return false
}

// keysAmong returns the keys of s that are among the selected keys of source, in no particular order.
func (s *Spec) keysAmong(source *Spec, selected selection) (common selection, err error) {
	if names := s.literalNames(); names != nil {
		find := source.finder()
		for i, name := range names {
			if key, ok := find(name); ok && selected.has(key) {
				common.others = append(common.others, i)
			}
		}
		return common, nil
	}
	if names := source.literalNames(); names != nil {
		for i, name := range names {
			if key, ok := s.findInPattern(name); ok && selected.has(i) {
				common.others = append(common.others, key)
			}
		}
		return common, nil
	}
	own, others := s.fieldPatterns(), source.fieldPatterns()
	isShared := func(pattern string) bool { return slices.Contains(others, pattern) }
	switch {
	case !slices.ContainsFunc(own, isShared):
		return common, nil
	case s.Tags != source.Tags || !slices.Equal(s.TagNames, source.TagNames):
		return common, errors.New("it has other tags. Give both the same tags")
	case len(slices.DeleteFunc(slices.Clone(own), isShared)) > 0:
		return common, errors.New("it has other fields as well. Move those to a workload of their own")
	}
	numbers := min(source.fullCount(), selected.leading/len(others))
	return selection{leading: product(numbers, len(own))}, nil
}

// fieldPatterns returns the key pattern once for each field, with that field in place of %f.
func (s *Spec) fieldPatterns() (all []string) {
	if len(s.Fields) == 0 {
		return []string{s.pattern()}
	}
	for _, field := range s.Fields {
		all = append(all, strings.NewReplacer("%%", "%%", "%f", literalPattern(field)).Replace(s.pattern()))
	}
	return all
}

// literalNames returns the names of the keys of s, or nil if a pattern numbers them.
func (s *Spec) literalNames() (names []string) {
	switch {
	case s.Recording != nil:
		return s.Recording.Names()
	case len(s.KeyList) > 0:
		return s.KeyList
	case s.fullCount() > 1 || s.Tags.Template != "":
		return nil
	}
	return s.namesOf(0)
}

// namesOf returns the name of each field of a key number. It returns nil if they depend on the cluster.
func (s Spec) namesOf(number int) (names []string) {
	if s.Tags.Template != "" {
		return nil
	}
	// Only one tag is needed, and there may be millions.
	tag := number % max(1, s.Tags.Count)
	s.Tags.Count = 1
	if tag < len(s.TagNames) {
		s.TagNames = s.TagNames[tag:]
	} else {
		s.TagNames = []string{strconv.Itoa(tag)}
	}
	n, _ := s.names(1) // An invalid pattern has no fields, and Validate reports it.
	for field := range n.fields {
		names = append(names, string(n.appendKey(nil, number*len(n.fields)+field)))
	}
	return names
}

// finder returns a function that gives the index of a key of s, without copies, by its name.
func (s *Spec) finder() func(name string) (key int, ok bool) {
	names := s.literalNames()
	if names == nil {
		return s.findInPattern
	}
	indexes := make(map[string]int, len(names))
	for i, name := range slices.Backward(names) {
		indexes[name] = i
	}
	return func(name string) (int, bool) {
		key, ok := indexes[name]
		return key, ok
	}
}

// findInPattern is the result of [Spec.finder] if a pattern numbers the keys of s.
func (s *Spec) findInPattern(name string) (key int, ok bool) {
	const maxTries = 16 // bounds the work for a hostile name
	if prefix, _, _ := strings.Cut(s.pattern(), "%"); !strings.HasPrefix(name, prefix) {
		return 0, false
	}
	varying := name
	if parts, _ := parsePattern(s.pattern()); parts != nil { // Its own text may have digits next to the number.
		varying = strings.TrimSuffix(strings.TrimPrefix(name, parts[0].text), parts[len(parts)-1].text)
	}
	numbers := strings.FieldsFunc(varying, func(r rune) bool { return r < '0' || r > '9' })
	for _, digits := range numbers[:min(len(numbers), maxTries)] {
		number, err := strconv.Atoi(digits)
		if err != nil || number >= s.fullCount() {
			continue
		}
		names := s.namesOf(number)
		if field := slices.Index(names, name); field >= 0 {
			return number*len(names) + field, true
		}
	}
	return 0, false
}
