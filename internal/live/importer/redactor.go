package importer

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads/keypattern"
)

// variable stands for private text in a pattern.
const variable = keypattern.Variable

const (
	minUses         = 20 // recorded uses of a word, or keys that share it, from which it may be constant
	maxAlternatives = 16 // a position with more rare words shows none of them
)

// vocabulary lists words that are common in keys and identify nobody, so they need no other evidence.
var vocabulary = strings.Fields(`
	account accounts address all api app article auth balance cache cart catalog category channel
	chat client comment comments company config count counter current customer daily data default details device doc
	email event events feed flag flags followers following friends global history home index info inventory invoice
	item items job jobs latest leaderboard likes limit list location lock log login message messages meta name
	notifications order orders org page payment permissions post posts preferences price product products
	profile queue rate ratelimit score search sess session sessions settings state stats status stock stream
	task tasks tenant timeline token total user users views`)

// ownerWords are usually followed by a name or a secret, even if a recording shows only one. So are their plurals.
var ownerWords = strings.Fields(`account apikey client companies company customer login name org organization
	profile secret team tenant token user username workspace`)

// wordPart matches a word in lowercase, camel case or uppercase. Few random IDs do.
const wordPart = `([A-Za-z][a-z]{0,15}([A-Z][a-z]{2,15}){0,3}|[A-Z]{1,12}|v\d{1,2})`

var (
	word        = regexp.MustCompile(`^` + wordPart + `([_-]` + wordPart + `){0,2}$|^(` + wordPart + `[._/-]){1,5}$`)
	identifier  = regexp.MustCompile(`^[A-Za-z][\w.-]{0,19}$`)
	camelHump   = regexp.MustCompile(`([a-z])([A-Z])`)
	variableRun = regexp.MustCompile(`\*([:./|_-]*\*)+`)
)

// A splitKey is a real key, divided into segments and separators.
type splitKey struct {
	name     string
	tokens   []string
	varies   []bool   // by token
	uses     int      // in recordings; other sources show too few keys to tell a word from a name
	commands []string // distinct
}

// A redactor decides which of the constant words in key patterns a scenario may show.
//
// A tenant's name looks like any other word. But tenants run the same code, so the name has alternatives
// that are used in the same way. A word is shown only if it has no such alternative in any key.
type redactor struct {
	Options
	patterns map[string]string // by real key
	kept     []string          // words that the patterns contain
	aliased  []string          // words that may be constants or names, and are written as k1, k2, and so on

	keysWith map[string]int  // number of keys that contain each word; has no other tokens
	private  map[string]bool // lowercase parts of the words that may be names
}

// newRedactor finds the public pattern of every key in all, given the result of [inferPatterns].
func newRedactor(all traffic, groups []keypattern.Group, opts Options) *redactor {
	r := &redactor{
		Options: opts, patterns: map[string]string{}, keysWith: map[string]int{}, private: map[string]bool{},
	}
	keys := splitKeys(all, groups)
	for _, k := range keys {
		for _, token := range k.tokens {
			if r.isWord(token) || word.MatchString(token) {
				r.keysWith[token]++
			}
		}
	}
	for known := -1; known < len(r.private); { // A name in one pattern is also hidden in all earlier ones.
		known = len(r.private)
		r.kept, r.aliased = nil, nil
		r.complete(keys, 0, "")
	}
	return r
}

// inferPatterns groups the keys of the calls and of their scripts.
func inferPatterns(all traffic) []keypattern.Group {
	var uses []keypattern.Use
	for _, c := range append(all.scripted(), all...) {
		for _, key := range c.Keys {
			use := keypattern.Use{Key: key, At: c.At}
			if c.Script == nil {
				use.Command = c.Name
			}
			uses = append(uses, use)
		}
	}
	slices.SortStableFunc(uses, func(a, b keypattern.Use) int { return cmp.Compare(a.At, b.At) })
	return keypattern.Infer(uses, nil)
}

// splitKeys returns the keys of groups, sorted by name.
func splitKeys(all traffic, groups []keypattern.Group) (keys []*splitKey) {
	recorded := map[string]int{}
	for _, c := range all.where(func(c *call) bool { return c.source == sourceMonitor }) {
		for _, key := range c.Keys {
			recorded[key]++
		}
	}
	for _, g := range groups {
		tokens := keypattern.Tokens(g.Pattern)
		varies := make([]bool, len(tokens))
		var variables []int
		for i, token := range tokens {
			if token == variable {
				varies[i] = true
				variables = append(variables, i)
			}
		}
		for _, k := range g.Keys {
			split := &splitKey{k.Name, slices.Clone(tokens), varies, recorded[k.Name], k.Commands}
			for i, value := range k.Values {
				split.tokens[variables[i]] = value
			}
			keys = append(keys, split)
		}
	}
	slices.SortFunc(keys, func(a, b *splitKey) int { return strings.Compare(a.name, b.name) })
	return keys
}

// complete finishes the patterns of keys whose first i tokens have the pattern prefix.
func (r *redactor) complete(keys []*splitKey, i int, prefix string) {
	var longer, varying []*splitKey
	pattern := sync.OnceValue(func() string { return variableRun.ReplaceAllString(prefix, variable) })
	for _, k := range keys {
		if len(k.tokens) == i {
			r.patterns[k.name] = pattern()
		} else {
			longer = append(longer, k)
		}
	}
	alternatives := groupBy(longer, func(k *splitKey) string { return k.tokens[i] })
	p := r.newPosition(alternatives, i, prefix)
	for _, sharing := range alternatives {
		if text := r.textFor(sharing, p); text == variable {
			varying = append(varying, sharing...)
		} else {
			r.complete(sharing, i+1, prefix+text)
		}
	}
	if varying != nil {
		r.complete(varying, i+1, prefix+variable)
	}
}

// A position summarizes the alternative tokens that follow one prefix.
type position struct {
	index        int
	isFixed      bool           // whether no variable precedes it
	isHashed     bool           // whether it is inside braces
	alternatives int            // number of tokens that may be names
	ids          map[int]int    // how many of those vary or are not words, by [position.group]
	rare         map[int]int    // how many of the others are seldom used
	idCommands   []string       // of the keys that end in such a token
	roles        map[string]int // number of keys that end here, by their commands
	usages       map[usage]int  // how many of those have each usage
}

// group returns the keys among which the token of k is compared with IDs. Keys that share no prefix are
// related only if they have the same length.
func (p *position) group(k *splitKey) int {
	if p.index == 0 {
		return len(k.tokens)
	}
	return 0
}

// A usage is a way in which the keys with some token are used.
type usage struct {
	command  string // "" stands for any
	rest     string // the shape of the later tokens or, for any command, one later word
	hasWords bool   // whether that shape has a word that many keys share
}

func (r *redactor) newPosition(alternatives [][]*splitKey, i int, prefix string) *position {
	p := &position{index: i, ids: map[int]int{}, rare: map[int]int{}, roles: map[string]int{}, usages: map[usage]int{}}
	p.isFixed = keypattern.IsConstant(prefix)
	p.isHashed = strings.LastIndex(prefix, "{") > strings.LastIndex(prefix, "}")
	for _, sharing := range alternatives {
		token := sharing[0].tokens[i]
		switch {
		case keypattern.IsSeparator(token) || r.isGeneric(token):
			continue
		case !r.isWord(token) || variesAt(sharing, i):
			p.ids[p.group(sharing[0])]++
			for _, command := range commandsEndingAt(sharing, i) {
				p.idCommands = appendNew(p.idCommands, command)
			}
		case isRare(sharing):
			p.rare[p.group(sharing[0])]++
			fallthrough
		default:
			p.roles[fmt.Sprint(commandsEndingAt(sharing, i))]++
		}
		p.alternatives++
		for u := range r.usages(sharing, i) {
			p.usages[u]++
		}
	}
	return p
}

// usages returns the ways in which keys that share token i are used.
func (r *redactor) usages(keys []*splitKey, i int) map[usage]bool {
	const maxTokens = 32
	all := map[usage]bool{}
	for _, k := range keys {
		var u usage
		for j, token := range k.tokens[i+1 : min(len(k.tokens), i+maxTokens)] {
			if r.isWord(token) {
				all[usage{rest: token}] = true
			}
			continuesName := j == 1 && r.continuesName(k, i+2, len(keys))
			switch {
			case r.keysWith[token] >= minUses && !continuesName:
				u.hasWords = true
			case i > 1 && !keypattern.IsSeparator(token): // Siblings are alike, whatever their IDs look like.
				token = variable
			default:
				token = shapeOf(token)
			}
			u.rest += token
		}
		for _, u.command = range k.commands {
			all[u] = true
		}
		if k.commands == nil { // A script only declared the key.
			all[u] = true
		}
	}
	return all
}

// shapeOf returns the kinds of characters in token, such as "-0a" for "SKU-17".
func shapeOf(token string) string {
	kinds := []rune(token)
	for i, r := range kinds {
		if unicode.IsLetter(r) {
			kinds[i] = 'a'
		} else if unicode.IsDigit(r) {
			kinds[i] = '0'
		}
	}
	slices.Sort(kinds)
	return string(slices.Compact(kinds))
}

// textFor returns what the pattern of keys has for the token that they share at p: the token, an alias or
// [variable].
func (r *redactor) textFor(keys []*splitKey, p *position) string {
	const maxIDs = 2 // A constant such as "oauth2" looks like an ID.
	token, group := keys[0].tokens[p.index], p.group(keys[0])
	isAmongIDs := p.ids[group] > maxIDs || p.rare[group] > maxAlternatives
	switch {
	case keypattern.IsSeparator(token):
		return token
	case slices.Contains(r.Keep, token) && !strings.ContainsAny(token, "%*"):
		r.kept = appendNew(r.kept, token)
		return token
	case r.isGeneric(token) && !(isAmongIDs && isRare(keys)):
		return r.constant(token)
	case isAmongIDs && r.isWord(token) && !isRare(keys) && p.hasOwnRole(keys) && !r.isPrivate(token) &&
		!r.followsName(keys, p.index):
		return r.constant(token)
	case isAmongIDs, variesAt(keys, p.index), p.isHashed && countTags(keys) <= maxAlternatives:
		r.markPrivate(token)
		return variable
	}
	hasLookalike, hasTwin := false, false
	for u := range r.usages(keys, p.index) {
		hasLookalike = hasLookalike || p.usages[u] > 1
		hasTwin = hasTwin || p.usages[u] > 1 && u.hasWords
	}
	if hasLookalike || mayHoldName(token, len(keys)) || r.followsName(keys, p.index) {
		r.markPrivate(token)
	}
	switch {
	case r.isWord(token) && !isRare(keys) && !r.isPrivate(token) && !r.mayBeID(keys, p):
		return r.constant(token)
	case hasTwin, len(keys) < minUses, p.alternatives > maxAlternatives, !identifier.MatchString(token):
		return variable
	case isStem(token) && p.index > 0 && strings.HasSuffix(keys[0].tokens[p.index-1], "{"):
		return variable // The hidden stem of a tag such as {clinic-5} is part of its ID.
	}
	return r.alias(token)
}

// variesAt reports whether token i is a variable in the patterns of all keys.
func variesAt(keys []*splitKey, i int) bool {
	return !slices.ContainsFunc(keys, func(k *splitKey) bool { return !k.varies[i] })
}

// commandsEndingAt returns the commands of the first key whose last token is i, or nil if there is none.
func commandsEndingAt(keys []*splitKey, i int) []string {
	if j := slices.IndexFunc(keys, func(k *splitKey) bool { return len(k.tokens) == i+1 }); j >= 0 {
		return keys[j].commands
	}
	return nil
}

// hasOwnRole reports whether the word that keys share at p ends a key that is used like no other there, as the list
// "job:waiting" is among the hashes "job:17". A name in place of an ID would have the type of the IDs.
func (p *position) hasOwnRole(keys []*splitKey) bool {
	commands := commandsEndingAt(keys, p.index)
	return commands != nil && p.idCommands != nil && p.roles[fmt.Sprint(commands)] == 1 &&
		!slices.ContainsFunc(commands, func(c string) bool {
			return slices.ContainsFunc(p.idCommands, func(other string) bool { return typeOf(c) == typeOf(other) })
		})
}

// typeOf returns the type of value that a command works on, or "" if it is unknown.
func typeOf(command string) string {
	if c, isKnown := wire.ParseCommand(command); isKnown {
		return c.ValueType()
	}
	return ""
}

// isStem reports whether token holds the words before an ID.
func isStem(token string) bool { return strings.TrimRight(token, "._/-") != token }

// mayHoldName reports whether the words before an ID, such as "tenant-acme-", are in too few keys to be known as
// constant, or continue after one of the [ownerWords].
func mayHoldName(token string, keys int) bool {
	if !isStem(token) {
		return false
	}
	parts := strings.FieldsFunc(strings.ToLower(token), func(r rune) bool { return !unicode.IsLetter(r) })
	owner := slices.IndexFunc(parts, func(part string) bool { return slices.Contains(ownerWords, part) })
	return keys < minUses || 0 <= owner && owner < len(parts)-1
}

func (r *redactor) isPrivate(token string) bool {
	return slices.ContainsFunc(partsOf(token), func(part string) bool { return r.private[part] })
}

// mayBeID reports whether the word that keys share at p ends a key that has no other ID, as in "presence:alice",
// and is in too few keys to be known as a constant.
func (r *redactor) mayBeID(keys []*splitKey, p *position) bool {
	endsHere := func(k *splitKey) bool { return len(k.tokens) == p.index+1 }
	return p.index > 0 && p.isFixed && r.keysWith[keys[0].tokens[p.index]] < minUses &&
		slices.ContainsFunc(keys, endsHere)
}

// followsName reports whether token i of keys follows one of the [ownerWords], or continues a word that
// has an alias.
func (r *redactor) followsName(keys []*splitKey, i int) bool {
	if i < 2 {
		return false
	}
	previous := keys[0].tokens[i-2]
	lower := strings.ToLower(previous)
	return slices.Contains(ownerWords, lower) || slices.Contains(ownerWords, strings.TrimSuffix(lower, "s")) ||
		slices.Contains(r.aliased, previous) && r.continuesName(keys[0], i, len(keys)) && !r.Anonymous
}

// continuesName reports whether token i of k may be the rest of a name, as in "ann_lee_7", given the number of
// keys that share the previous word.
func (r *redactor) continuesName(k *splitKey, i, sharing int) bool {
	return strings.ContainsAny(k.tokens[i-1], "._-") && r.keysWith[k.tokens[i]] <= sharing
}

// constant returns the text for a constant word.
func (r *redactor) constant(token string) string {
	if r.Anonymous {
		return r.alias(token)
	}
	r.kept = appendNew(r.kept, token)
	return token
}

func (r *redactor) alias(token string) string {
	r.aliased = appendNew(r.aliased, token)
	return fmt.Sprint("k", 1+slices.Index(r.aliased, token))
}

// markPrivate keeps token and its parts out of all patterns, if it is a word.
func (r *redactor) markPrivate(token string) {
	if !r.isWord(token) {
		return
	}
	for _, part := range partsOf(token) {
		if !slices.Contains(vocabulary, part) {
			r.private[part] = true
		}
	}
}

func (r *redactor) isWord(token string) bool { return r.keysWith[token] > 0 }

func (r *redactor) isGeneric(token string) bool {
	return r.isWord(token) && slices.Contains(vocabulary, strings.ToLower(token))
}

func isRare(keys []*splitKey) bool {
	return sumOf(keys, func(k *splitKey) float64 { return float64(k.uses) }) < minUses
}

// partsOf returns the parts of a compound word such as "acme-exports", in lowercase. A part in camel case is
// returned both whole and divided.
func partsOf(token string) []string {
	both := token + "-" + camelHump.ReplaceAllString(token, "$1-$2")
	return strings.FieldsFunc(strings.ToLower(both), func(r rune) bool { return strings.ContainsRune("._/-", r) })
}

// countTags returns the number of distinct hash tags in keys.
func countTags(keys []*splitKey) int {
	return len(groupBy(keys, func(k *splitKey) string { return tagOf(k.name) }))
}

// tagOf returns the hash tag of key, or "" if it has none.
func tagOf(key string) string {
	if tag, isTagged := slots.Tag(key); isTagged {
		return tag
	}
	return ""
}

// appendNew appends s to all, unless it is already there.
func appendNew(all []string, s string) []string {
	if slices.Contains(all, s) {
		return all
	}
	return append(all, s)
}
