package importer

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/live/evidence"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
)

// chooseSettings copies non-default server settings into the draft. It adds a note
// for each one that the simulator rejects.
func (d *Draft) chooseSettings() {
	d.settings = map[string][]entry{}
	for _, s := range evidence.ServerSettings {
		values := d.Config[s.Name]
		if s.Name == "cluster-enabled" || strings.HasPrefix(s.Name, "cluster-") && d.kind() != scenario.KindCluster {
			continue
		}
		if len(values) > 1 {
			d.AddNote("%s differs between nodes or sources (%s). The scenario uses the first value for all nodes",
				s.Name,
				strings.Trim(strings.ReplaceAll(fmt.Sprintf("%q", values), `" "`, `" or "`), "[]"))
		}
		if len(values) == 0 || values[0] == s.DefaultValue {
			continue
		}
		if !d.trySetting(settingEntry(s, values[0])) {
			d.AddNote("%s %s is not simulated. The scenario uses the default instead", s.Name, values[0])
		}
	}
	if d.guessesIOThreads() {
		d.trySetting("node", entry{"io_threads", strconv.Itoa(assumedIOThreads), "a guess; see [basis]"})
	}
	if _, usec := d.worstNode("latest_fork_usec"); usec >= longForkUsec {
		d.trySetting("node", entry{"fork_stall", quote.TOML(formatMicros(usec)), "INFO: latest_fork_usec"})
	}
	if d.HasTLSPort && d.LacksPlainPort {
		d.trySetting("node", entry{"tls", "true", "the server accepts only TLS connections"})
	} else if d.HasTLSPort {
		d.AddNote("the server accepts connections with and without TLS. Set node.tls if clients use it")
	}
	if c := &d.Cgroup; c.Limit() > 0 {
		cores := formatNumber(c.Limit(), 4)
		if !d.trySetting("node", entry{"cpu_limit", cores,
			"from the cgroup's CPU quota, with the default period if none is shown"}) {
			d.AddNote("a CPU limit of %.3g cores is not simulated", c.Limit())
		} else if c.PeriodUsec > 0 && c.PeriodUsec != evidence.DefaultPeriodUsec {
			d.trySetting("node", entry{"cpu_period", quote.TOML(formatMicros(c.PeriodUsec)), ""})
		}
	}
}

// trySetting adds a setting to the draft and returns true if the scenario loader
// accepts it.
func (d *Draft) trySetting(table string, l entry) bool {
	before, p := d.settings[table], new(tomlWriter)
	d.settings[table] = append(before, l)
	p.WriteString(`workload.any = { kind = "counter", key = "any", rate = "1/s" }`)
	d.writeCluster(p)
	p.startTable("")
	valid := isValidScenario(p.String())
	if !valid {
		d.settings[table] = before
	}
	return valid
}

// settingEntry returns the scenario table and entry for the given value of s.
func settingEntry(s evidence.ServerSetting, value string) (table string, l entry) {
	switch d, err := time.ParseDuration(value + s.Unit); {
	case s.Unit != "" && err == nil:
		value = quote.TOML(d.String())
	case (value == "yes" || value == "no") && s.Name != "appendfsync":
		value = strconv.FormatBool(value == "yes")
	case value == "" || strings.Trim(value, "0123456789") != "": // not a number
		value = quote.TOML(value)
	}
	name, isClusterSetting := strings.CutPrefix(strings.ReplaceAll(s.Name, "-", "_"), "cluster_")
	table = "node"
	if isClusterSetting {
		table = "cluster"
	}
	return table, entry{name, value, "from the server configuration"}
}
