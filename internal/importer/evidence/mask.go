package evidence

import (
	"hash/crc32"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"hotslot/sim/slots"
)

// A masker replaces the IDs in names with stand-ins, because an ID such as a session
// token may be a secret. Parsers pass every name that an application chose through
// [masker.mask] before they store it, so that [Evidence] holds no IDs for later code to leak.
//
// A stand-in, such as "xxxxxxxxxxx0aQfb", consists of padding, a serial number that keeps
// different IDs apart, and four letters that give it the CRC16 of the ID. Since it also has
// the length of the ID, every key that contains it stays in its hash slot. Nothing else
// about the ID can be learned from it.
//
// The map holds checksums of the IDs seen so far, by CRC16. The index of a checksum is the
// serial number.
type masker map[uint16][]uint32

// minIDLength is the length of the shortest stand-in.
const minIDLength = 6

// StandIn matches the stand-ins that a masker writes.
var StandIn = regexp.MustCompile(`x+\d+[A-Za-z]{4}`)

// mask returns name with each ID replaced by its stand-in.
func (m masker) mask(name string) string { return replaceIDs(name, m.standInFor) }

// command returns the name of a command in lowercase. It masks a secret name, such as
// rename-command gives to CONFIG.
func (m masker) command(name string) string {
	name = strings.ToLower(name)
	if IsBuiltIn(name) {
		return name
	}
	return strings.ToLower(m.mask(name))
}

func (m masker) standInFor(id string) string {
	crc, checksum := slots.CRC16(id), crc32.ChecksumIEEE([]byte(id))
	serial := slices.Index(m[crc], checksum)
	if serial < 0 {
		serial, m[crc] = len(m[crc]), append(m[crc], checksum)
	}
	prefix := strings.Repeat("x", len(id)) + strconv.Itoa(serial)
	prefix = prefix[len(prefix)-len(id)+4:]
	// CRC16 is linear, so the letters need to supply only the difference.
	return prefix + string(lettersByCRC()[crc^slots.CRC16(prefix+"\x00\x00\x00\x00")][:])
}

// lettersByCRC returns a table of four letters for each CRC16.
var lettersByCRC = sync.OnceValue(func() *[1 << 16][4]byte {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	table := new([1 << 16][4]byte)
	for i, missing := 0, len(table); missing > 0; i++ {
		var word [4]byte
		for k, rest := 0, i; k < len(word); k, rest = k+1, rest/len(letters) {
			word[k] = letters[rest%len(letters)]
		}
		if entry := &table[slots.CRC16(string(word[:]))]; entry[0] == 0 {
			*entry = word
			missing--
		}
	}
	return table
})

// withoutIDs returns text from a source, such as a server's error reply, in a form that a
// message can quote.
func withoutIDs(text string) string {
	return replaceIDs(text, func(string) string { return "***" })
}

// Excerpt is like withoutIDs, but also shortens the text.
func Excerpt(text string) string {
	const maxRunes = 30
	text = withoutIDs(text)
	if runes := []rune(text); len(runes) > maxRunes {
		return string(runes[:maxRunes]) + "…"
	}
	return text
}
