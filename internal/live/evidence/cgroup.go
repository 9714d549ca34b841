package evidence

import (
	"cmp"
	"regexp"
	"strings"
)

// A Cgroup holds the CPU limit of the nodes' containers and how often it was hit.
type Cgroup struct {
	QuotaUsec  float64              // 0 if unknown, -1 if there is no limit
	PeriodUsec float64              // 0 if unknown
	Stats      map[string][]CPUStat // samples of cpu.stat, by file and prompt
}

// A CPUStat holds the counters of a cpu.stat file, by their names in cgroup v2.
type CPUStat map[string]float64

// DefaultPeriodUsec is the period of a CPU limit, in microseconds, unless a container sets another.
const DefaultPeriodUsec = 100_000

// Limit returns the CPU limit in cores, or 0 if there is none or it is unknown.
func (c *Cgroup) Limit() float64 {
	return max(0, c.QuotaUsec) / cmp.Or(c.PeriodUsec, DefaultPeriodUsec)
}

// Throttling returns the fraction of periods in which the most throttled container
// hit its limit, and the mean pause in microseconds. It uses the difference between
// two samples of a container if it can, and otherwise the totals since startup.
func (c *Cgroup) Throttling() (share, pauseUsec float64) {
	for _, samples := range c.Stats {
		first, last := samples[0], samples[len(samples)-1]
		if first["nr_periods"] >= last["nr_periods"] || first["nr_throttled"] > last["nr_throttled"] {
			first = nil
		}
		change := func(name string) float64 { return max(0, last[name]-first[name]) }
		s := min(1, change("nr_throttled")/max(1, change("nr_periods")))
		pause := change("throttled_usec") / max(1, change("nr_throttled"))
		if s > share || s == share && pause > pauseUsec {
			share, pauseUsec = s, pause
		}
	}
	return share, pauseUsec
}

var (
	cpuStatField = regexp.MustCompile(`\b(nr_periods|nr_throttled|throttled_time|throttled_usec):? +(\d+)\b`)
	limitFile    = regexp.MustCompile(`cpu\.(max|cfs_quota_us|cfs_period_us)(?:$|[^.\w]|\.txt)`)
	limitValue   = regexp.MustCompile(`(?:^|(?:cpu\.max|_us)(?::| =|) *)(-1|max|\d{4,9})(?: (\d{4,7}))?$`)
	cpuMaxLine   = regexp.MustCompile(`^(max|\d{4,9}) 100000$`)
)

// parseCPUStatLine parses a line of cpu.stat from cgroup v1 or v2.
func (r *reader) parseCPUStatLine(line []byte) error {
	c, source := &r.evidence.Cgroup, r.file+" "+r.address
	for _, m := range cpuStatField.FindAllStringSubmatch(string(line), -1) {
		name, value := m[1], parseCount(m[2])
		if name == "throttled_time" { // cgroup v1 counts nanoseconds
			name, value = "throttled_usec", value/1000
		}
		if name == "nr_periods" || len(c.Stats[source]) == 0 {
			c.Stats[source] = append(c.Stats[source], CPUStat{})
		}
		c.Stats[source][len(c.Stats[source])-1][name] = value
	}
	return nil
}

// parseCPULimit reports whether line is the content of cpu.max, cpu.cfs_quota_us or
// cpu.cfs_period_us, and records it if so. These files hold only numbers, so they are
// recognized by their names in a preceding command or in the input's file name.
func (r *reader) parseCPULimit(line string) bool {
	if strings.Contains(line, "cpu.") {
		r.expectLimitFiles(line)
	}
	if len(r.limitFiles) == 0 && cpuMaxLine.MatchString(line) {
		r.limitFiles = []string{"max"}
	}
	if len(r.limitFiles) == 0 {
		return false
	}
	m := limitValue.FindStringSubmatch(line)
	if m == nil {
		return false
	}
	c := &r.evidence.Cgroup
	if r.limitFiles[0] == "cfs_period_us" {
		c.PeriodUsec = parseCount(m[1])
	} else {
		c.QuotaUsec, c.PeriodUsec = cmp.Or(parseCount(m[1]), -1), cmp.Or(parseCount(m[2]), c.PeriodUsec)
	}
	r.limitFiles = r.limitFiles[1:]
	return true
}

// expectLimitFiles records which CPU limit files text names, in order.
func (r *reader) expectLimitFiles(text string) {
	r.limitFiles = nil
	for _, m := range limitFile.FindAllStringSubmatch(text, -1) {
		r.limitFiles = append(r.limitFiles, m[1])
	}
}
