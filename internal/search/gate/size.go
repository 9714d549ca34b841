package gate

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/result"
)

// A unit says how an accept line writes a quantity.
type unit struct {
	prefix  string             // precedes the number, as a currency does
	symbols []string           // those that are written, smallest first
	factors map[string]float64 // of every symbol that is read
	noun    string             // follows the symbol, in the plural, such as "keys per request"
}

// Units of values in seconds, microseconds, bytes, bytes per second, events per second, and fractions of 1.
var (
	seconds        = duration(1)
	microseconds   = duration(1e6)
	byteSize       = unit{symbols: []string{"B", "kB", "MB", "GB", "TB"}, factors: schema.SizeUnits}
	bytesPerSecond = unit{symbols: []string{"B/s", "kB/s", "MB/s", "GB/s"}, factors: schema.BandwidthUnits}
	perSecond      = unit{symbols: []string{"/s", "k/s", "M/s"},
		factors: map[string]float64{"/s": 1, "k/s": 1e3, "M/s": 1e6}}
	percent = unit{symbols: []string{"%"}, factors: map[string]float64{"%": 0.01}}
)

// duration returns the unit of a time in which one second has the given value.
func duration(second float64) unit {
	return unit{symbols: []string{"us", "ms", "s", "min", "h", "d"}, factors: map[string]float64{
		"us": second / 1e6, "µs": second / 1e6, "ms": second / 1e3, "s": second,
		"m": 60 * second, "min": 60 * second, "h": 3600 * second, "d": 24 * 3600 * second,
	}}
}

// count returns the unit of a number of things, such as "keys" or "commands per request".
func count(noun string) unit {
	return unit{symbols: []string{"", "k", "M"}, factors: map[string]float64{"": 1, "k": 1e3, "M": 1e6}, noun: noun}
}

// per returns u for each of something, as in "5kB per key".
func (u unit) per(noun string) unit { return u.followedBy("per " + noun) }

// followedBy returns u with words that say what it measures, as in "80% busy".
func (u unit) followedBy(words string) unit {
	u.noun = words
	return u
}

// unitOf returns the unit that package metric calls name. A plain number counts noun.
func unitOf(name, noun string) unit {
	switch metric.Unit(name) {
	case metric.Micros:
		return microseconds
	case metric.PerSecond:
		return perSecond
	case metric.Share:
		return percent
	case metric.Bytes:
		return byteSize
	case metric.BytesPerSecond:
		return bytesPerSecond
	}
	return count(noun)
}

// metricUnit returns the unit of a compared metric.
func metricUnit(m *result.MetricChange) unit {
	if m.Currency != "" {
		return unit{prefix: m.Currency, symbols: []string{"/month"}, factors: map[string]float64{"/month": 1}}
	}
	return unitOf(m.Unit, m.Metric.Info().Label)
}

// singular returns the noun of u for an amount of 1.
func (u unit) singular() string {
	if things, each, ok := strings.Cut(u.noun, " per "); ok {
		return strings.TrimSuffix(things, "s") + " per " + each
	}
	return strings.TrimSuffix(u.noun, "s")
}

// format writes v with at least three significant digits, which is within 0.5%.
func (u unit) format(v float64) string {
	symbol := u.symbols[0]
	for _, larger := range u.symbols {
		if text.Round(v/u.factors[larger], 3) >= 1 {
			symbol = larger
		}
	}
	number := v / u.factors[symbol]
	if number < 1000 {
		number = text.Round(number, 3)
	} else {
		number = math.Round(number)
	}
	amount, noun := strconv.FormatFloat(number, 'f', -1, 64)+symbol, u.noun
	if amount == "1" {
		noun = u.singular()
	}
	return strings.TrimSpace(u.prefix + amount + " " + noun)
}

// parse reads what format writes, with any symbol of u. It reports false if s is in another unit or has none.
func (u unit) parse(s string) (float64, bool) {
	s, hasPrefix := strings.CutPrefix(s, u.prefix)
	number, rest, isNumber := schema.SplitNumber(strings.TrimSpace(s))
	for _, noun := range []string{u.noun, u.singular()} {
		symbol, hasNoun := strings.CutSuffix(rest, noun)
		factor, isKnown := u.factors[strings.TrimSpace(symbol)]
		if hasPrefix && isNumber && hasNoun && isKnown {
			return number * factor, true
		}
	}
	return 0, false
}

// A size says how far a change goes. It is either a measured value or, if there is nothing to measure, a few words.
type size struct {
	words string // such as "removed"

	value float64
	unit  unit
	// slack is the share by which the value may go beyond the accepted one. If falls is set, that is below it.
	slack float64
	falls bool
}

func (s size) String() string {
	if s.words != "" {
		return s.words
	}
	return s.unit.format(s.value)
}

// remark separates the size in an accept line from text that is only for the reviewer.
const remark = "; "

// judge returns the state of an approval whose line has the given value.
func (s size) judge(written string) result.ApprovalState {
	if s.words != "" {
		if written == s.words || strings.HasPrefix(written, s.words+remark) {
			return result.ApprovalGiven
		}
		return result.ApprovalExceeded
	}
	written, _, _ = strings.Cut(written, remark)
	limit, ok := s.unit.parse(written)
	switch {
	case !ok:
		return result.ApprovalBadUnit
	case s.falls && s.value >= limit*(1-s.slack), !s.falls && s.value <= limit*(1+s.slack):
		return result.ApprovalGiven
	}
	return result.ApprovalExceeded
}

// covers reports whether the line that accepts s also accepts other.
func (s size) covers(other size) bool { return other.judge(s.String()) == result.ApprovalGiven }

// isBehind reports whether s goes less far than other.
func (s size) isBehind(other size) bool {
	return s.value != other.value && s.falls == (s.value > other.value)
}

// Shares by which a change may exceed its accepted size.
const (
	slack       = 0.1  // No two recordings are the same.
	metricSlack = 0.01 // The simulation is deterministic, but the line is rounded.
)

// A sizing says how the size of one kind of change follows from its values before and after.
type sizing struct {
	unit unit
	// twoWay is set if the value can also change for the worse by falling, as a TTL or a hit ratio can.
	twoWay bool
	// ifZero replaces the size if the later value is 0. It is all that a change without a unit needs.
	ifZero string
	// byCommand is set if each command on a pattern needs its own approval.
	byCommand bool
}

func (z sizing) of(before, after float64) size {
	if z.unit.symbols == nil || after == 0 && z.ifZero != "" {
		return size{words: cmp.Or(z.ifZero, "intended")}
	}
	return size{value: after, unit: z.unit, slack: slack, falls: z.twoWay && after < before}
}

var commandsPerRequest = count("commands per request")

// trafficSizes has a row for each kind of change in traffic that can fail or warn.
var trafficSizes = map[result.TrafficChangeKind]sizing{
	result.MoreKeyless:     {unit: commandsPerRequest},
	result.MoreUnsimulated: {unit: commandsPerRequest},
	result.NewCrossSlot:    {ifZero: "rejected", byCommand: true},
	result.HotKey:          {unit: commandsPerRequest, byCommand: true},
	result.HotTag:          {unit: commandsPerRequest, byCommand: true},
	result.WideTag:         {unit: count("keys")},
	result.KeysLeak:        {unit: count("keys per request")},
	result.ElementsLeak:    {unit: count("elements per request")},
	result.RoundTrips:      {unit: count("round trips per request")},
	result.LostPipeline:    {unit: count("round trips per request")},
	result.LargerValues:    {unit: byteSize.per("key")},
	result.MoreBytes:       {unit: byteSize.per("request")},
	result.AddedLoad:       {unit: commandsPerRequest, byCommand: true},
	result.LongerTrim:      {unit: count("elements"), ifZero: "no limit"},
	result.TTLChanged:      {unit: seconds, twoWay: true, ifZero: "no TTL"},
	result.NewFlush:        {unit: count("calls per second")},
	result.NewStartFlush:   {ifZero: "erases the data when a process starts"},
	result.NewFinalFlush:   {ifZero: "hides leaks"},
	result.NewRejection:    {ifZero: "rejected"},
	result.MoreConnections: {unit: count("connections per second")},
	result.MoreScans:       {unit: count("calls per second")},
	result.OutOfMemory:     {unit: byteSize},
	result.LostHits:        {unit: percent, twoWay: true},
	result.TestLength:      {unit: count("requests"), twoWay: true},
	result.Undeclared:      {unit: count("assumed keys")},
	result.PatternGone:     {ifZero: "no longer used"},
}

// warningSizes has a row for each kind of warning whose size [warningChanges] does not determine itself.
var warningSizes = map[result.ChangeWarningKind]sizing{
	result.ReplicasDropped:  {unit: count("replicas per primary"), twoWay: true},
	result.QuorumLost:       {ifZero: "too few primaries to fail over"},
	result.ZonesDropped:     {unit: count("zones"), twoWay: true},
	result.MachinesShared:   {unit: count("shared machines"), twoWay: true},
	result.FewerAcks:        {unit: count("replicas"), twoWay: true},
	result.GossipOff:        {ifZero: "failures are not tested"},
	result.FailoverOff:      {ifZero: "no automatic failover"},
	result.EventRemoved:     {ifZero: "removed"},
	result.LoadLowered:      {unit: percent, twoWay: true, ifZero: "removed"},
	result.HeadroomLost:     {unit: percent.followedBy("utilization")},
	result.CostUnknown:      {ifZero: "not comparable"},
	result.RecoveryUnknown:  {ifZero: "not comparable"},
	result.SettingIgnored:   {ifZero: "has no effect"},
	result.DoubtAdded:       {ifZero: "not settled"},
	result.StrategyRemoved:  {ifZero: "removed"},
	result.AllowedMissWorse: {ifZero: "missed by more"},
	result.FewerSeeds:       {unit: count("seeds"), twoWay: true},
	result.DurationChanged:  {unit: seconds, twoWay: true},
	result.WarmupChanged:    {unit: seconds, twoWay: true},
}

// findingSizes lists the [result.Diagnostic.Values] that can be the size of a finding. The first that it has counts, so
// those come first that describe the cause rather than its effect, and that vary least between seeds.
var findingSizes = []struct {
	value string
	unit  unit
}{
	{"duration", microseconds},
	{"keys", count("keys")},
	{"needed", percent.followedBy("of maxmemory")},
	{"buffers", percent.followedBy("of maxmemory")},
	{"growth", bytesPerSecond.followedBy("of growth")},
	{"baseline_load", percent.followedBy("of the baseline bandwidth")},
	{"connects", count("connections per second")},
	{result.Utilization, percent.followedBy("utilization")},
	{"busy", percent.followedBy("utilization")},
	{"call", microseconds.per("call")},
	{"evicted", count("evicted keys")},
	{"rejected", count("rejections")},
	{"bytes", byteSize},
	{"elements", count("elements")},
	{"commands", count("commands per operation")},
	{"round_trips", count("round trips")},
	{"command_share", percent.followedBy("of a node's commands")},
	{"slot_share", percent.followedBy("of the slots")},
	{"over_mean", percent.followedBy("of the mean load")},
	{"dropped", count("dropped entries")},
	{"closed", count("closed connections")},
	{"disconnects", count("disconnections")},
	{"jobs", count("waiting jobs")},
	{"writes", count("unsent writes")},
	{"operations", count("unanswered operations")},
	{"resyncs", count("full resyncs")},
	{"failover", microseconds.followedBy("until the failover")},
	{"pause", microseconds},
	{result.Share, percent},
	{result.Longest, microseconds.followedBy("at the longest")},
}

// findingSize returns the size of a finding. One without a measurement, such as a missing quorum, has none.
func findingSize(d *result.Diagnostic) size {
	for _, row := range findingSizes {
		isOtherKeys := d.Rule == rule.BigKey && row.value == "keys" // It also says how many others are as big.
		if v, ok := d.Values[row.value]; ok && text.Finite(v) && !isOtherKeys {
			return size{value: v, unit: row.unit, slack: slack}
		}
	}
	return size{words: "intended"}
}
