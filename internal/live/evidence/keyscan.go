package evidence

import (
	"cmp"
	"math"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// A BigKey is a key that redis-cli --bigkeys, --memkeys or --keystats lists among the largest on a node.
// A size is 0 if no scan shows it.
type BigKey struct {
	Type     string  // as TYPE returns it
	Bytes    float64 // the length of a string or else its memory, or the memory of a collection
	Elements float64 // of a collection
}

// These patterns recognize the first and the further lines of a key scan.
const (
	scanStart = `^(# Scanning the entire keyspace|Sampled \d+ keys in|Keys sampled: \d|Biggest +[\w-]+ found |` +
		`hot key found |--- Top .* ---$)`
	scanLine = `^(#|-|\[\d|$|Sampled |Total |Biggest |hot key found|[\d.]+% |\d+ [\w-]+ with \d|` +
		// --keystats
		`Keys? (sampled|size|name)|Note: |Type +Total keys|(\d+ +[\d.]+[BKMGT] +)?[\w-]+ +".*"|\S+ +(\d+ +)?[\d.]+% )`
)

const scanSize = `(?P<size>\d{1,15}(?:\.\d+)?)(?P<unit>[BKMGT]| \w+)`

var (
	// scanSizes matches the lines that give the size of a key. All but the first are from --keystats.
	scanSizes = []*regexp.Regexp{
		regexp.MustCompile(`^Biggest +(?P<type>[\w-]{1,12}) found (?:so far )?['"]+(?P<key>.*?)['"]+ has ` + scanSize),
		regexp.MustCompile(`^\d+ +` + scanSize + ` +(?P<type>[\w-]{1,12}) +"(?P<key>.*)"$`),
		regexp.MustCompile(`^(?P<type>[\w-]{1,12}) +"(?P<key>.*)" (?:is|has) ` + scanSize + `$`),
	}
	scanTotal = regexp.MustCompile(`^(?:Sampled|Keys sampled:) (\d{1,12})\b`)
	scanHot   = regexp.MustCompile(`^hot key found with counter: (\d+)\s+keyname: "?(.*?)"?$`)
)

// parseScanLine parses a line of output from redis-cli --hotkeys, --bigkeys, --memkeys or --keystats.
func (r *reader) parseScanLine(line []byte) error {
	text := string(line)
	r.trackScan(text)
	if m := scanTotal.FindStringSubmatch(text); m != nil {
		r.evidence.scannedKeys[filepath.Dir(r.file)+" "+r.address] = parseCount(m[1]) // all scan the same keys
	}
	if m := scanHot.FindStringSubmatch(text); m != nil {
		r.evidence.addHotKey(HotKey{Name: unescape(m[2]), Counter: parseCount(m[1]), Tool: "redis-cli --hotkeys"})
	}
	for _, pattern := range scanSizes {
		if m := pattern.FindStringSubmatch(text); m != nil {
			field := func(name string) string { return m[pattern.SubexpIndex(name)] }
			r.evidence.addKeySize(unescape(field("key")), field("type"), parseCount(field("size")), field("unit"))
		}
	}
	return nil
}

// addKeySize records a size of a key. unit is a letter as in bytesToHuman, or a space and a word.
func (e *Evidence) addKeySize(key, keyType string, size float64, unit string) {
	k := e.BigKeys[key]
	k.Type = keyType
	power := strings.Index("BKMGT", strings.Replace(unit, " bytes", "B", 1))
	switch bytes := math.Round(math.Ldexp(size, 10*power)); {
	case power < 0:
		k.Elements = size
	case keyType == "string" && k.Bytes > 0: // The smaller figure is the length, and the larger the allocation.
		k.Bytes = min(k.Bytes, bytes)
	default:
		k.Bytes = bytes
	}
	e.BigKeys[key] = k
}

// unescape decodes a key that redis-cli printed with escape sequences.
func unescape(key string) string {
	text, _ := strconv.Unquote(`"` + key + `"`)
	return cmp.Or(text, key)
}
