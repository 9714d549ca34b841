package evidence

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"
)

// A ServerSetting is a server configuration parameter that scenarios also have.
type ServerSetting struct {
	Name         string // as in redis.conf
	DefaultValue string // omitted from the scenario; "" means always write the setting
}

// ServerSettings lists the only parameters kept from CONFIG GET and redis.conf, which may
// also contain passwords.
var ServerSettings = []ServerSetting{
	{"cluster-node-timeout", ""}, {"cluster-require-full-coverage", ""},
	{"cluster-allow-reads-when-down", "no"},
	{"cluster-migration-barrier", "1"}, {"cluster-replica-validity-factor", "10"},
	{"cluster-replica-no-failover", "no"},
	{"io-threads", "1"}, {"maxclients", "10000"}, {"busy-reply-threshold", "5000"},
	{"maxmemory", "0"}, {"maxmemory-policy", "noeviction"}, {"maxmemory-samples", "5"},
	{"repl-backlog-size", ""}, {"repl-timeout", "60"}, {"min-replicas-to-write", "0"},
	{"appendonly", "no"}, {"appendfsync", "everysec"}, {"io-threads-do-reads", "no"}, {"save", ""},
	{"no-appendfsync-on-rewrite", "no"}, {"auto-aof-rewrite-percentage", "100"},
	{"auto-aof-rewrite-min-size", "67108864"},
	{"maxmemory-eviction-tenacity", "10"}, {"lazyfree-lazy-eviction", ""}, {"lazyfree-lazy-user-del", ""},
	{"lazyfree-lazy-user-flush", ""}, {"lazyfree-lazy-expire", ""},
	{"repl-diskless-sync", ""}, {"repl-diskless-sync-delay", "5"}, {"replica-lazy-flush", ""},
	{"replica-serve-stale-data", "yes"}, {"min-replicas-max-lag", "10"},
	{"cluster-allow-replica-migration", "yes"},
	{"tcp-backlog", "511"},
	{bufferLimit + "-normal", "0"}, {bufferLimit + "-normal-soft", "0"},
	{bufferLimit + "-normal-soft-time", "0"},
	{bufferLimit + "-replica", "268435456"}, {bufferLimit + "-replica-soft", "67108864"},
	{bufferLimit + "-replica-soft-time", "60"},
	{bufferLimit + "-pubsub", "33554432"}, {bufferLimit + "-pubsub-soft", "8388608"},
	{bufferLimit + "-pubsub-soft-time", "60"},
	{"cluster-enabled", ""}, // decides cluster.kind
}

// bufferLimit is a parameter that has three values for each class of clients. Scenarios have a
// setting for each value.
const bufferLimit = "client-output-buffer-limit"

var bufferLimitValues = regexp.MustCompile(`(normal|slave|replica|pubsub)\s+(\w+)\s+(\w+)\s+(\d+)`)

// oldNames replaces the names that settings had before Redis 5.0 and 7.0.
var oldNames = strings.NewReplacer("slave", "replica", "lua-time-limit", "busy-reply-threshold")

func isSetting(name string) bool {
	name = oldNames.Replace(name)
	return slices.ContainsFunc(ServerSettings, func(s ServerSetting) bool { return s.Name == name })
}

// isConfig reports whether w looks like a CONFIG GET reply.
func isConfig(w []string) bool {
	for i := 0; i < len(w); i += 2 {
		isProse := w[i] == "save" && (i+1 == len(w) || !saveRules.MatchString(w[i+1]))
		if isSetting(w[i]) && !isProse || w[i] == bufferLimit || w[i] == "requirepass" || w[i] == "masterauth" {
			return true
		}
	}
	return false
}

// settingValue matches every legal value of the kept settings. It prevents a
// password from being taken for a value when a file is damaged.
var settingValue = regexp.MustCompile(`^(\d{1,15}|yes|no|always|everysec|noeviction|(allkeys|volatile)-[a-z]+)$`)

// saveRules matches the value of the setting save: pairs of seconds and changes, or nothing.
var saveRules = regexp.MustCompile(`^(\d{1,9} \d{1,9}( \d{1,9} \d{1,9})*)?$`)

func isValidSetting(name, value string) bool {
	if name == "save" {
		return saveRules.MatchString(value)
	}
	return isSetting(name) && settingValue.MatchString(value)
}

// countSettings returns how many names of settings in words are followed by a valid value, and how many are not.
// The word "save" is too common to count without its value.
func countSettings(words []string) (valid, invalid int) {
	for i, name := range words {
		switch {
		case i+1 < len(words) && isValidSetting(name, words[i+1]):
			valid++
		case name != "save" && isSetting(name):
			invalid++
		}
	}
	return valid, invalid
}

// parseConfig parses a CONFIG GET reply.
func (r *reader) parseConfig(words []string) error {
	r.evidence.addConfigPairs(words)
	return nil
}

// addConfigPairs records each setting in words that is followed by its value. Pasting may drop empty values, so names
// are not assumed to be at even positions.
func (e *Evidence) addConfigPairs(words []string) {
	for i, value := range words[1:] {
		e.addConfig(words[i], value)
	}
}

var (
	configLine  = regexp.MustCompile(`^([a-z-]+)[ \t]+["']?([\w-]*(?:[ \t]+\d+(?i:[kmg]b?)?)*)["']?[ \t]*(?:#.*)?$`)
	portLine    = regexp.MustCompile(`^(port[ \t]+0|tls-port[ \t]+\d+)\b`)
	includeLine = regexp.MustCompile(`^include[ \t]+\S+\.conf["']?[ \t]*$`)
)

// splitConfigLine returns the name and value in a line of redis.conf, or empty strings.
func splitConfigLine(line []byte) (name, value string) {
	m := configLine.FindSubmatch(line)
	if m == nil {
		return "", ""
	}
	return string(m[1]), expandUnit(strings.Join(strings.Fields(string(m[2])), " "))
}

// isConfigLine reports whether line is a line of redis.conf that affects the scenario, or includes
// a file that may.
func isConfigLine(line []byte) bool {
	name, value := splitConfigLine(line)
	return isValidSetting(name, value) || name == bufferLimit || portLine.Match(line) ||
		includeLine.Match(line)
}

// parseConfigLine parses a line of redis.conf. As in loadServerConfigFromString, each save
// line adds to the rules, and an empty one clears them.
func (r *reader) parseConfigLine(line []byte) error {
	switch name, value := splitConfigLine(line); {
	case includeLine.Match(line):
		r.evidence.AddNote("%s includes another file, whose settings are missing unless you import it too", r.file)
	case name != "save":
		r.evidence.addConfig(name, value)
	case value == "":
		r.saveRules = []string{}
	case !slices.Contains(r.saveRules, value):
		r.saveRules = append(r.saveRules, value)
	}
	return nil
}

// expandUnit converts a size such as "2gb" to bytes, as memtoull does. It returns any
// other value in lowercase.
func expandUnit(value string) string {
	value = strings.ToLower(value)
	bytes, err := humanize.ParseBytes(strings.NewReplacer("kb", "kib", "mb", "mib", "gb", "gib").Replace(value))
	if err != nil {
		return value
	}
	return strconv.FormatUint(bytes, 10)
}

// addConfig records a value that some node has for a setting.
func (e *Evidence) addConfig(name, value string) {
	switch name {
	case "port":
		e.LacksPlainPort = e.LacksPlainPort || value == "0"
	case "tls-port":
		e.HasTLSPort = e.HasTLSPort || parseCount(value) > 0
	case bufferLimit:
		for _, m := range bufferLimitValues.FindAllStringSubmatch(value, -1) {
			for i, suffix := range []string{"", "-soft", "-soft-time"} {
				e.addConfig(name+"-"+m[1]+suffix, expandUnit(m[2+i]))
			}
		}
	}
	name = oldNames.Replace(name)
	if isValidSetting(name, value) && !slices.Contains(e.Config[name], value) {
		e.Config[name] = append(e.Config[name], value)
	}
}
