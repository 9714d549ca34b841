package threshold

import "regexp"

// These patterns match a name, after the words that say what it names.
var (
	workloadName = regexp.MustCompile(`([{,]\s*workload\s*:\s*)([\w-]+)`)
	eventName    = regexp.MustCompile(`([{,]\s*event\s*:\s*|[\s}](?:after|before|during|from|to)\s+)([\w-]+)`)
)

// Rename returns the threshold expr with the names of its workloads and events replaced by those that the functions
// return. They must return any other word unchanged.
func Rename(expr string, workload, event func(name string) string) string {
	replace := func(expr string, pattern *regexp.Regexp, rename func(string) string) string {
		return pattern.ReplaceAllStringFunc(expr, func(match string) string {
			parts := pattern.FindStringSubmatch(match)
			return parts[1] + rename(parts[2])
		})
	}
	return replace(replace(expr, workloadName, workload), eventName, event)
}
