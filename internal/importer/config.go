package importer

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/quote"
)

// A setting is one of a server that a scenario has, too.
type setting struct {
	name  string
	usual string // its default, which a scenario leaves out; "": it is always written
	unit  string // of a time
}

// settings are all that is kept of CONFIG GET, which also tells passwords.
var settings = []setting{
	{"cluster-node-timeout", "", "ms"}, {"cluster-require-full-coverage", "", ""}, {"cluster-allow-reads-when-down", "no", ""},
	{"cluster-migration-barrier", "1", ""}, {"cluster-replica-validity-factor", "10", ""}, {"cluster-replica-no-failover", "no", ""},
	{"io-threads", "1", ""}, {"maxclients", "10000", ""}, {"busy-reply-threshold", "5000", "ms"},
	{"maxmemory", "0", ""}, {"maxmemory-policy", "noeviction", ""}, {"maxmemory-samples", "5", ""},
	{"repl-backlog-size", "", ""}, {"repl-timeout", "60", "s"}, {"min-replicas-to-write", "0", ""},
	{"appendonly", "no", ""}, {"appendfsync", "everysec", ""}, {"io-threads-do-reads", "no", ""},
}

func isSetting(name string) bool {
	return slices.ContainsFunc(settings, func(s setting) bool { return s.name == name })
}

// isConfig reports whether a reply consists of settings and their values.
func isConfig(w []string) bool {
	for i := 0; i < len(w); i += 2 {
		if isSetting(w[i]) || w[i] == "requirepass" || w[i] == "masterauth" {
			return true
		}
	}
	return false
}

// settingValue is what these settings may be. In a spoiled file, a password may stand behind one of them.
var settingValue = regexp.MustCompile(`^(\d{1,15}|yes|no|always|everysec|noeviction|(allkeys|volatile)-[a-z]+)$`)

// config reads CONFIG GET. Pasting may drop empty values, so a name may stand in any line.
func (r *reader) config(words []string) error {
	for i, value := range words[1:] {
		r.configure(words[i], value)
	}
	return nil
}

// configure notes the value that a node has for a setting.
func (e *Evidence) configure(name, value string) {
	if isSetting(name) && settingValue.MatchString(value) && !slices.Contains(e.Config[name], value) {
		e.Config[name] = append(e.Config[name], value)
	}
}

// chooseSettings takes those settings of the nodes that a scenario can have, and notes the others.
func (d *Draft) chooseSettings() {
	e := d.Evidence
	d.settings = map[string][]line{}
	for _, s := range settings {
		values := e.Config[s.name]
		if len(values) > 1 {
			e.note("%s is %s, by node. The scenario has the first for all", s.name, strings.Join(values, " or "))
		}
		if len(values) == 0 || values[0] == s.usual {
			continue
		}
		table, l := s.line(values[0])
		before, p := d.settings[table], new(page)
		d.settings[table] = append(before, l)
		p.table("workload.any")
		p.text("kind", "counter", "")
		p.text("key", "any", "")
		p.text("rate", "1/s", "")
		d.cluster(p)
		if p.table(""); !isValidScenario(p.String()) {
			d.settings[table] = before
			e.note("%s %s is not simulated. The scenario has the default", s.name, values[0])
		}
	}
}

// line returns a setting as a scenario has it.
func (s setting) line(value string) (table string, l line) {
	switch d, err := time.ParseDuration(value + s.unit); {
	case s.unit != "" && err == nil:
		value = quote.TOML(d.String())
	case (value == "yes" || value == "no") && s.name != "appendfsync":
		value = strconv.FormatBool(value == "yes")
	case !isNumber(value):
		value = quote.TOML(value)
	}
	name, ofCluster := strings.CutPrefix(strings.ReplaceAll(s.name, "-", "_"), "cluster_")
	if table = "node"; ofCluster {
		table = "cluster"
	}
	return table, line{name, value, "as the nodes are configured"}
}
