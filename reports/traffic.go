package reports

import (
	"fmt"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// trafficNotes returns a function that describes the changes of one level in a strategy's recorded traffic. Changes
// to the names of patterns share a statement for each kind. The first failure comes with the simulated effect,
// unless a run does not show it.
func trafficNotes(level result.ChangeLevel) func(*result.StrategyChanges) []string {
	return func(s *result.StrategyChanges) (descriptions []string) {
		var undeclared, renamed, gone []string
		for _, c := range s.Traffic {
			switch pattern := text.Key(c.Pattern); {
			case c.Level != level:
			case c.Kind == result.Undeclared:
				undeclared = append(undeclared, pattern)
			case c.Kind == result.PatternRenamed:
				renamed = append(renamed, pattern+" is compared with the earlier "+text.Key(c.Subject))
			case c.Kind == result.PatternGone:
				gone = append(gone, pattern)
			case descriptions == nil && level == result.ChangeFails && c.IsSimulated() || c.Kind == result.AddedLoad:
				descriptions = append(descriptions, describeTraffic(c)+describeEffect(s))
			default:
				descriptions = append(descriptions, describeTraffic(c))
			}
		}
		if undeclared != nil {
			descriptions = append(descriptions, "no size is declared for "+firstAndCount(undeclared))
		}
		if gone != nil {
			descriptions = append(descriptions, "the test no longer uses "+firstAndCount(gone))
		}
		if renamed != nil {
			const maxListed = 3
			if others := len(renamed) - maxListed; others > 0 {
				renamed = append(renamed[:maxListed], "likewise for "+text.Plural(others, "more renamed pattern"))
			}
			descriptions = append(descriptions, text.List(renamed))
		}
		return descriptions
	}
}

// describeEffect returns a clause about the simulated share that rose most, or "" if none rose by a percentage point.
func describeEffect(s *result.StrategyChanges) (clause string) {
	most := 0.01
	for _, m := range s.Metrics {
		if rise := m.After.Mean - m.Before.Mean; m.IsResource && m.Verdict == result.IsWorse && rise > most {
			clause, most = "; simulated "+describeChange(&m), rise
		}
	}
	return clause
}

func describeTraffic(c result.TrafficChange) string {
	const day = 24 * 60 * 60
	pattern, command, tag := text.Key(c.Pattern), text.Key(c.Command), text.Key(c.Subject)
	number, bytes := text.Count.Short, text.Bytes.Short
	culprit := strings.TrimPrefix(command+" on "+pattern, " on ")
	if c.Replaces != "" {
		culprit += ", which replaced " + text.Key(c.Replaces) + ","
	}
	instead := func(format func(float64) string) string {
		if c.Before == 0 {
			return ""
		}
		return " instead of " + format(c.Before)
	}
	commands := number(c.After) + " commands per request" + instead(number)
	if number(c.After) == "1" {
		commands = "1 command per request" + instead(number)
	}
	trips := fmt.Sprintf("from %s to %s", number(c.Before), number(c.After))
	growth := fmt.Sprintf("%s per second in production, or %s per day", number(c.Rate), bytes(c.ByteRate*day))
	switch c.Kind {
	case result.MoreKeyless:
		return fmt.Sprintf("the application now sends %s (%s)", command, commands)
	case result.MoreUnsimulated:
		return fmt.Sprintf("the application now sends %s (%s), which is not simulated", command, commands)
	case result.NewCrossSlot:
		return "a cluster rejects the new cross-slot " + culprit
	case result.HotKey:
		return fmt.Sprintf("%s makes a hot key, with %s", culprit, commands)
	case result.HotTag:
		return fmt.Sprintf("%s makes the hash tag {%s} hot, with %s", culprit, tag, commands)
	case result.WideTag:
		return fmt.Sprintf("the hash tag {%s} puts %s in one slot, for %s", tag, text.Plural(c.After, "key"), culprit)
	case result.KeysLeak:
		return culprit + " leaves keys that never expire: up to " + growth
	case result.ElementsLeak:
		return culprit + " adds elements that nothing removes: " + growth +
			" if each takes " + bytes(c.ByteRate/c.Rate) + ", as in the test"
	case result.RoundTrips:
		if c.Command == "" {
			return "the round trips per request went " + trips
		}
		return culprit + " raises the round trips per request " + trips
	case result.LostPipeline:
		return culprit + " is no longer in a pipeline, which raises the round trips per request " + trips
	case result.LargerValues:
		return fmt.Sprintf("%s transfers %s per key%s", culprit, bytes(c.After), instead(bytes))
	case result.MoreBytes:
		return fmt.Sprintf("%s makes each request transfer %s%s", culprit, bytes(c.After), instead(bytes))
	case result.AddedLoad:
		if c.After < c.Before || number(c.After) == number(c.Before) {
			return culprit + " adds load, because each call handles more data"
		}
		return fmt.Sprintf("%s adds load, with %s", culprit, commands)
	case result.LongerTrim:
		if c.After == 0 {
			return fmt.Sprintf("%s is no longer trimmed to %s", pattern, text.Plural(c.Before, "element"))
		}
		return fmt.Sprintf("%s is now trimmed to %s%s", pattern, text.Plural(c.After, "element"), instead(number))
	case result.NewFlush, result.NewStartFlush, result.NewFinalFlush, result.NewRejection:
		return describeServerCommand(c, instead(number))
	case result.MoreConnections:
		return fmt.Sprintf("the application opens connections for single requests: %s per second in production%s",
			number(c.After), instead(number))
	case result.StartupIgnored, result.StartupLate, result.StartupApplied:
		return describeStartup(c, commands)
	case result.TestLength:
		return fmt.Sprintf("requests = %.0f looks out of date, judging by the frequent commands. The comparison "+
			"assumes requests = %.0f, which is wrong if the application changed instead", c.Before, c.After)
	}
	return describeData(c)
}

// describeServerCommand describes a flush or a rejected command, given a clause about its earlier frequency.
func describeServerCommand(c result.TrafficChange, instead string) string {
	command, server, number := text.Key(c.Command), text.Key(c.Subject), text.Count.Short
	switch c.Kind {
	case result.NewFlush:
		return fmt.Sprintf("the application now sends %s amid its traffic, which erases the data %s times per "+
			"second in production%s. If the test sends it, flush only before the traffic, or on a new connection that "+
			"replaces the old ones", command, number(c.After), instead)
	case result.NewStartFlush:
		return fmt.Sprintf("a new %s comes at the start of a process. That is harmless if the test sends it, but if "+
			"the application does, every restart erases the data in production", command)
	case result.NewFinalFlush:
		return fmt.Sprintf("the test now ends with %s, which hides leaks, because the keys that are left cannot be "+
			"measured. Flush at its start instead", command)
	case result.NewRejection:
		hint := ""
		if c.Command == "SELECT" {
			command += " of a database other than 0"
			hint = ". If only the test selects it, make it use database 0"
		}
		return fmt.Sprintf("the application sends %s, which production (%s) rejects%s", command, server, hint)
	}
	return ""
}

// describeStartup describes the effect of a startup entry, given the frequency of its commands in words.
func describeStartup(c result.TrafficChange, frequency string) string {
	entry := text.Key(c.Subject)
	switch {
	case c.After == 0:
		return "no recorded command matches the startup entry " + entry
	case c.Kind == result.StartupApplied:
		return fmt.Sprintf("the startup entry %s now keeps %s from being scaled to production",
			entry, text.Plural(c.After, "call"))
	case c.Kind == result.StartupLate:
		return entry + " is declared as startup, but comes amid the traffic, so it is scaled to production"
	}
	return fmt.Sprintf("%s is declared as startup, but recurs during the test (%s), so it is scaled to production",
		entry, frequency)
}

// describeData describes a change that follows from [result.Data].
func describeData(c result.TrafficChange) string {
	number := text.Count.Short
	switch c.Kind {
	case result.TTLChanged:
		return describeTTL(c)
	case result.OutOfMemory:
		return describeOutgrownMemory(c)
	case result.LostHits:
		return fmt.Sprintf("the hit ratio of the cache %s went from %.0f%% to %.0f%%, so %s reads per second miss in "+
			"production", text.Key(c.Pattern), 100*c.Before, 100*c.After, number(c.Rate))
	case result.MoreScans:
		return fmt.Sprintf("the rate of %s went from %s to %s per second", text.Key(c.Command), number(c.Before),
			number(c.After))
	}
	return ""
}

// describeTTL describes a TTL that has changed or is gone, and what that means for the number of keys.
func describeTTL(c result.TrafficChange) string {
	pattern, k := text.Key(c.Pattern), c.Keyspace
	if c.After == 0 {
		removed := fmt.Sprintf("the TTL of %s was removed, so its keys never expire", pattern)
		if k != nil && k.TTL > 0 {
			removed = fmt.Sprintf("writes to %s no longer set its TTL, so its keys never expire", pattern)
		}
		if c.Subject != "" {
			removed += ", and " + text.Key(c.Subject) + " can no longer evict them"
		}
		return removed
	}
	changed := fmt.Sprintf("the TTL of %s went from %s to %s", pattern, text.Span(c.Before), text.Span(c.After))
	switch {
	case c.Before == 0:
		return fmt.Sprintf("the keys of %s now expire after %s", pattern, text.Span(c.After))
	case c.After < c.Before:
		return changed + ", so its keys expire sooner"
	case c.Projected == 0:
		return changed + ", so it holds " + describeKeys(k)
	}
	changed += "; if its keys grow with the TTL, they take " + text.Bytes.Short(c.Projected)
	switch memory := "the " + text.Bytes.Short(c.Limit) + " of memory in the cluster"; {
	case c.Limit == 0 || k.Needed() == 0:
	case c.Needed[1] > c.Limit:
		changed += ", and the data outgrows " + memory
	default:
		changed += " of " + memory
	}
	return changed + ". If so, update count, which still gives " + describeKeys(k)
}

// describeKeys gives the size of k, and the arithmetic behind it.
func describeKeys(k *result.Keyspace) string {
	keys := text.Plural(k.Keys, "key")
	if k.NewKeys > 0 {
		keys = fmt.Sprintf("%s new keys per second × %s", text.Count.Short(k.NewKeys), text.Span(k.TTL))
	}
	return fmt.Sprintf("%s (%s × %s)", text.Bytes.Short(k.Bytes), keys, text.Bytes.Short(k.Bytes/max(1, k.Keys)))
}

// describeOutgrownMemory describes an [result.OutOfMemory] change, and says why eviction does not help.
func describeOutgrownMemory(c result.TrafficChange) string {
	k, bytes := c.Keyspace, text.Bytes.Short
	before, after := bytes(c.Needed[0]), bytes(c.Needed[1])
	verb := "outgrows"
	if c.Level == result.ChangeWarns {
		verb = "may outgrow"
	}
	s := fmt.Sprintf("the data %s the %s of memory in the cluster: it needs %s", verb, bytes(c.Limit), after)
	if before != after {
		s += " instead of " + before
	}
	s += fmt.Sprintf(", and %s takes %s", text.Key(c.Pattern), describeKeys(k))
	switch {
	case k.IsCache && !k.IsEvictable:
		s += ", which " + text.Key(c.Subject) + " does not evict"
	case !k.IsCache && k.IsEvictable:
		s += " and is not declared as a cache"
	}
	return s
}
