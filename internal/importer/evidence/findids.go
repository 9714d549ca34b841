package evidence

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// replaceIDs returns name with each ID replaced by the result of replace. An ID is a UUID, an
// e-mail address, or text that looks more like random characters than like words. It has at
// least minIDLength bytes and contains no colon or brace, so hash tags keep their bounds.
func replaceIDs(name string, replace func(id string) string) string {
	var b strings.Builder
	copied := 0
	for start := 0; start < len(name); {
		end := skip(name, start, func(c byte) bool { return c != ':' && c != '{' && c != '}' })
		from, to := firstID(name[start:end])
		if from == to {
			start = end + 1
			continue
		}
		b.WriteString(name[copied : start+from])
		b.WriteString(replace(name[start+from : start+to]))
		start += to
		copied = start
	}
	if copied == 0 {
		return name
	}
	return b.String() + name[copied:]
}

// structuredID matches UUIDs and e-mail addresses, whose parts may look like words or numbers.
var structuredID = regexp.MustCompile(
	`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|[\pL\pN_.%+'-]+(@|%40)([\pL\pN-]+\.)+\pL{2,}`)

// firstID returns the bounds of the first ID in text, which are equal if there is none.
func firstID(text string) (from, to int) {
	if len(text) < minIDLength {
		return 0, 0
	}
	if strings.ContainsAny(text, "@%") || strings.Count(text, "-") >= 4 { // the regular expression is slow
		if at := structuredID.FindStringIndex(text); at != nil {
			from, to = firstRandomText(text[:at[0]])
			if from < to {
				return from, to
			}
			return at[0], at[1]
		}
	}
	return firstRandomText(text)
}

// minRandomness is the score from which text counts as random. See [randomness].
const minRandomness = 12

// firstRandomText returns the bounds of the first stretch of text that is random, which are
// equal if there is none.
//
// Punctuation may separate words, or be part of an ID as in base64. The stretch is therefore
// the sequence of tokens with the highest total score: it extends over tokens that are too
// short to judge, and ends at a word unless more random text follows.
func firstRandomText(text string) (from, to int) {
	best, score, start := 0, 0, 0
	for i := 0; i < len(text); {
		end := skip(text, i, isWordByte)
		next := skip(text, end, func(c byte) bool { return !isWordByte(c) })
		score += randomness(text[i:end])
		if score < 0 {
			if to > 0 {
				break
			}
			score, start = 0, end+1 // a word keeps one separator
		} else if last := next - min(1, len(text)-next); score >= max(best, minRandomness) &&
			last-start >= minIDLength {
			best, from, to = score, start, last
		}
		i = next
	}
	return from, to
}

// skip returns the index of the first byte of text, from i on, that does not match.
func skip(text string, i int, matches func(byte) bool) int {
	for i < len(text) && matches(text[i]) {
		i++
	}
	return i
}

// isWordByte reports whether c is a letter, a digit or part of a non-ASCII character.
func isWordByte(c byte) bool { return IsAlphanumeric(c) || c >= utf8.RuneSelf }

// randomness scores a token of letters and digits. The score is roughly the number of bits by
// which random characters explain the token better than a name does. It is negative for a
// word, and 0 for a token that could be either.
func randomness(token string) int {
	const (
		certain      = 100
		maxDigits    = 9 // longer numbers may be phone numbers, card numbers or tokens
		minHexDigits = 8 // as in a short commit hash
	)
	name := token
	for name != "" && isDigit(name[len(name)-1]) {
		name = name[:len(name)-1]
	}
	lowercase := skip(token, 0, isLower) == len(token)
	switch {
	case !utf8.ValidString(token), len(strings.TrimLeft(token[len(name):], "0")) > maxDigits,
		name != "" && len(token) >= minHexDigits && skip(token, 0, isHexDigit) == len(token):
		return certain
	case name == "" || len(token) <= 2:
		return 0
	case lowercase && len(token) <= 4: // a word, or an abbreviation such as "cfg"
		return -1
	}
	score := pairScores(token[:min(len(token), len(name)+1)]) // the length of a trailing number says nothing
	if !lowercase && -2-len(name)/2 < score && score < 0 {    // parts of an ID often look slightly like words
		return 0
	}
	return score
}

// pairScores adds up the randomness of each pair of adjacent characters in token.
func pairScores(token string) (score int) {
	const longWord = 8 // each further letter makes a word less likely
	wordLength, mixedCase := 1, strings.ContainsFunc(token, unicode.IsLower)
	for i := 1; i < len(token); i++ {
		a, b := token[i-1], token[i]
		switch wordLength++; {
		case a >= utf8.RuneSelf || b >= utf8.RuneSelf:
			score--
		case isDigit(a) && isDigit(b):
			score++
		case isDigit(b):
			score += 2
		case isDigit(a):
			score, wordLength = score+5, 1
		case !isUpper(a) && isUpper(b): // a new word in camel case, which is suspect after a short one
			score, wordLength = score+max(2, 8-wordLength), 1
		default:
			score += int(letterPairBits[a|0x20-'a'][b|0x20-'a']-'0') - 4
			if mixedCase && isUpper(b) {
				score += 2
			}
			if wordLength > longWord {
				score++
			}
		}
	}
	return score
}

func isDigit(c byte) bool    { return '0' <= c && c <= '9' }
func isHexDigit(c byte) bool { return isDigit(c) || 'a' <= c|0x20 && c|0x20 <= 'f' }
func isLower(c byte) bool    { return 'a' <= c && c <= 'z' }
func isUpper(c byte) bool    { return 'A' <= c && c <= 'Z' }

// letterPairBits[a][b] is a digit that says how unusual it is for the letter b to follow the
// letter a: -log2(P(b|a)) - 1, limited to 9. Random letters would get about 4. The probabilities
// were counted in the identifiers and comments of the Go standard library.
var letterPairBits = [26]string{
	"84339649485242949232557758", // a
	"26671889359177379335278939", // b
	"29482972493378188462488969", // c
	"38730779179485369436468859", // d
	"37325457688442746223756479", // e
	"39652288199366269454387949", // f
	"39791743298453299335389966", // g
	"19961899299657279463499969", // h
	"45344449987331359432949695", // i
	"29991999699999269919299999", // j
	"39950959199593579825476969", // k
	"27741688297287269744468929", // l
	"14961999297547329845399889", // m
	"37332528385665378722557969", // n
	"65346559595331439233344799", // o
	"28761776497288239243487959", // p
	"99996999999699996996099999", // q
	"27541658296644369433456949", // r
	"49461683296566338731386949", // s
	"38561673199567359334496848", // t
	"44453559499331539222999799", // u
	"19780889299877489879879989", // v
	"27752762199593389237795799", // w
	"37262456299757717771799569", // x
	"66473977399332429312794997", // y
	"29950969399699399699699955", // z
}
