package evidence

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/text"
)

// The reader takes what it knows from any text and skips the rest. This file tells the user what was skipped,
// whether that is a whole file or a part of one, and what to do instead.

// A coverage counts the lines of one file that were read, and keeps the start of the others.
type coverage struct {
	read    int             // lines that a format took
	formats map[string]bool // names of the formats that were found
	spare   map[string]int  // lines that belong to one of the spareLines, by the name of its format
	unread  int             // all other lines, except blank ones and comments
	first   int             // number of the first of those
	text    []byte          // the start of all text that was not read, or was only searched for settings

	guess *unsupportedFormat // the format of that text unless a pattern matches it; nil if there is no sign of one
}

// spareLines matches the lines of a format that a scenario has no use for. They count as read if the file has
// other lines of that format.
var spareLines = map[string]*regexp.Regexp{
	"redis.conf":     regexp.MustCompile(`^[a-z][a-z\d_.-]*[ \t]+[^\s=:{]`),
	"redis_exporter": regexp.MustCompile(prometheusLine),
	"INFO":           regexp.MustCompile(`^[a-z][\w.-]*:\S`),
}

func newCoverage() *coverage { return &coverage{formats: map[string]bool{}, spare: map[string]int{}} }

// take records that the named format has read some lines.
func (c *coverage) take(format string, lines int) {
	c.formats[format] = true
	c.read += lines
}

// keep adds lines to c.text.
func (c *coverage) keep(lines []string) {
	const maxBytes = 16 << 10
	for _, line := range lines {
		line += "\n"
		c.text = append(c.text, line[:min(len(line), maxBytes-len(c.text))]...)
	}
}

// skip records that no format took the given lines, which start at the given line number.
func (c *coverage) skip(lines []string, number int) {
	c.keep(lines)
	for i, line := range lines {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		if c.unread == 0 {
			c.first = number + i
		}
		c.unread++
		for name, pattern := range spareLines {
			if pattern.MatchString(line) {
				c.spare[name]++
			}
		}
	}
}

// isPartial reports whether most of the file was not read.
func (c *coverage) isPartial() bool {
	const minLines = 5 // allows for a few words around a paste
	spare := 0
	for name := range c.formats {
		spare = max(spare, c.spare[name])
	}
	return c.unread-spare >= max(minLines, c.read+spare)
}

// An unsupportedFormat is input that people often have, but that the importer does not read.
type unsupportedFormat struct {
	name    string
	pattern *regexp.Regexp // matches in the start of the text that was not read
	instead string
	// isRedundant, unless it is nil, reports whether the sources already have the output that instead asks for.
	isRedundant func(*Evidence) bool
}

const (
	runClusterNodes = "Run redis-cli cluster nodes instead"
	runInfo         = "Run redis-cli info all instead, twice on each node, 30 seconds apart"
	runMemtier      = "Run memtier_benchmark --json-out-file=FILE instead"
	listFormats     = "simulate import --help lists the formats"
)

func hasNodes(e *Evidence) bool { return len(e.Nodes) > 0 }
func hasInfo(e *Evidence) bool  { return len(e.infos) > 0 }

// deploymentPattern matches the keys and keywords of Kubernetes manifests, Helm values, Compose files, Terraform,
// CloudFormation and the descriptions that cloud providers print.
var deploymentPattern = regexp.MustCompile(`(?m)^\s*(resource|module) +"[\w-]+"|` +
	`(^|[{,])[\s-]*"?(apiVersion|kind|image|services|resources|architecture|shards|replicas|replicaCount|` +
	`(common|extra)(Configuration|Flags|Config)|usePassword|node_type|sku_name|shard_?[cC]ount|` +
	`(Cache)?NodeType|ReplicationGroups?)"?\s*(:\s|:$|=|:["\d\[{])`)

// unsupportedFormats lists the formats in the order in which they are tried.
var unsupportedFormats = []unsupportedFormat{
	{
		"output from CLUSTER SHARDS", regexp.MustCompile(`(?s)\bslots\b.*\bnodes\b.*\breplication-offset\b`),
		runClusterNodes, hasNodes,
	},
	{
		"output from redis-cli --cluster check or info",
		regexp.MustCompile(`\d+ keys \| \d+ slots|Performing Cluster Check`), runClusterNodes, hasNodes,
	},
	{ // A port and a node ID, in raw, terminal or JSON form.
		"output from CLUSTER SLOTS", regexp.MustCompile(`\b\d{2,5}[,\s]+(3\) )?"?[0-9a-f]{40}\b`),
		runClusterNodes, hasNodes,
	},
	{
		"output from CloudWatch",
		regexp.MustCompile(`"MetricDataResults"|"Datapoints"|EngineCPUUtilization|[GS]etTypeCmds`),
		"Run simulate import rediss://HOST:PORT, or enter the numbers in the file from simulate init --from " +
			"capacity-review, as docs/guides/import.md describes", nil,
	},
	{
		"a dashboard's CSV export", regexp.MustCompile(`(?i)^(sep=.\s+)?"?time(stamp)?"?[,;].*\n"?\d{4}`),
		"Save the raw counters instead: curl -G http://PROMETHEUS/api/v1/query_range " +
			`--data-urlencode 'query={__name__=~"redis_.+"}' -d start=TIME -d end=TIME -d step=5m`, nil,
	},
	{
		"the text output of memtier_benchmark",
		regexp.MustCompile(`\[RUN #\d|Connections per thread|(?m:^\s*ALL STATS)|Ops/sec +Hits/sec`),
		`Run it with --json-out-file=FILE and import that file, or simulate its traffic with preset = "memtier" ` +
			"in a workload", nil,
	},
	{
		"output from redis-benchmark",
		regexp.MustCompile(`"test","rps"|requests per second|requests completed in|: rps=\d`), runMemtier, nil,
	},
	{
		"a deployment's manifest or template", deploymentPattern,
		"Write its values in the scenario: cluster.primaries, cluster.replicas (per primary), cluster.version, " +
			"node.maxmemory, and node.cpu_limit or node.type. To start a scenario, run simulate init --from " +
			"kubernetes, or --from capacity-review for a managed service", nil,
	},
	{
		"output from MEMORY STATS or DOCTOR", regexp.MustCompile(`peak\.allocated|(?m)^"?(Hi )?Sam, `),
		runInfo, hasInfo,
	},
	{
		"output from LATENCY", regexp.MustCompile(`histogram_usec|(?m)^"?Dave, |I'm sorry, Dave`),
		runInfo, hasInfo,
	},
	{"output from redis-cli --stat", regexp.MustCompile(`-+ data -+ -+ load -+`), runInfo, hasInfo},
	{
		"a server's log", regexp.MustCompile(`\b\d+:[MSCX] \d\d \w{3} (\d{4} )?\d\d:\d\d:\d\d`),
		runInfo, hasInfo,
	},
	{
		"sentinel.conf", regexp.MustCompile(`(?m)^\s*sentinel monitor `),
		"Run redis-cli info on a Sentinel instead", func(e *Evidence) bool { return e.Layout.Sentinels > 0 },
	},
}

// configInJSON is recognized by the names of settings, and so has no pattern.
var configInJSON = unsupportedFormat{
	name: "a parameter group or other configuration in JSON",
	instead: `Write its settings as lines of redis.conf, as in "maxmemory-policy volatile-lru", and import that file ` +
		"with the output of redis-cli info all",
}

// A skippedFile is a file that was not read, or only in part.
type skippedFile struct {
	path    string
	format  *unsupportedFormat // of the text that was not read; nil if it is unknown
	partial *coverage          // nil if nothing was read
}

// checkCoverage records the file if it has text of an unsupported format, or if most of it was not read.
func (r *reader) checkCoverage() {
	c, f := r.coverage, skippedFile{path: r.file, format: r.coverage.guess}
	matches := func(k unsupportedFormat) bool { return k.pattern.Match(c.text) }
	if i := slices.IndexFunc(unsupportedFormats, matches); i >= 0 {
		f.format = &unsupportedFormats[i]
	}
	switch {
	case r.recognized && (f.format != nil || c.isPartial()):
		f.partial = c
	case r.recognized, f.format == nil && (r.empty || r.hasMessage):
		return
	}
	r.evidence.skippedFiles = append(r.evidence.skippedFiles, f)
}

// reportSkippedFiles says what to do about each file that was not read in full. It returns the files in which
// nothing is known, for which only general advice is possible.
func (e *Evidence) reportSkippedFiles() (unrecognized []string) {
	for _, f := range e.skippedFiles {
		k, c := f.format, f.partial
		switch {
		case k != nil && k.isRedundant != nil && k.isRedundant(e):
		case c != nil:
			rest := fmt.Sprintf("Skipped %s from line %d on. If they matter, save them as the tool printed them; %s",
				text.Plural(c.unread, "line"), c.first, listFormats)
			if k != nil {
				rest = "The rest looks like " + k.name + ", which is not supported. " + k.instead
			}
			e.AddNote("%s: read only %s, as %s. %s", f.path, text.Plural(c.read, "line"),
				text.List(slices.Sorted(maps.Keys(c.formats))), rest)
		case k != nil:
			e.reject(position{file: f.path, line: 1}, k.name+" is not supported. "+k.instead)
		default:
			unrecognized = append(unrecognized, f.path)
		}
	}
	return unrecognized
}
