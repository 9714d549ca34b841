// Package quote makes untrusted text safe to embed in generated TOML
// files. Host names, keys and file names come from other people's
// dumps and scenarios, so every generator goes through this package.
package quote

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/BurntSushi/toml"
)

// TOML returns the TOML literal for v, which must be a string, bool, number or
// time, or a slice of those. Invalid UTF-8, which TOML cannot represent, is
// replaced with U+FFFD.
func TOML(v any) string {
	line, _ := toml.Marshal(map[string]any{"v": v}) // fails only for other types
	if len(line) == 0 {
		return "[]" // the encoder omits a nil slice
	}
	literal := strings.TrimSuffix(strings.TrimPrefix(string(line), "v = "), "\n")
	return strings.ToValidUTF8(literal, "\uFFFD")
}

// TOMLKey returns the dotted TOML key with the given parts, quoting each part
// that is not a valid bare key.
func TOMLKey(parts ...string) string {
	return strings.ToValidUTF8(toml.Key(parts).String(), "\uFFFD")
}

// Comment returns s with line breaks, other control characters and invalid
// UTF-8 replaced by "?", so that it cannot escape a TOML or shell comment.
func Comment(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == utf8.RuneError {
			return '?'
		}
		return r
	}, s)
}
