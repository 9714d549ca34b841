package main

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/slots"
)

// claims lists the phrases of the verdicts that contain a number, "all" or "no".
var claims = slices.Concat(effectClaims, threadClaims, resourceClaims, clientClaims, faultClaims, settingClaims)

var effectClaims = []claim{
	{`serves #`, func(f *facts) []bounds { return is(f.Throughput.Mean) }},
	{`of the # offered`, func(f *facts) []bounds { return is(f.Offered) }},
	{`P99 #`, func(f *facts) []bounds { return is(f.Latency.P99.Mean / 1e6) }},
	{`P90 of #`, func(f *facts) []bounds { return is(f.Latency.P90 / 1e6) }},
	{`(?:the SLO:|and) # of operations fail`, func(f *facts) []bounds { return is(f.Errors.Rate) }},
	{`# of operations still hang when the run ends`, func(f *facts) []bounds {
		return is(f.Errors.Rate * f.Errors.Kinds["UNANSWERED"] / f.Errors.Count())
	}},
	{`all operations fail`, func(f *facts) []bounds {
		return f.assert(f.Throughput.Mean == 0, "some operations succeed")
	}},
	// three digits,
	{`loses # acknowledged writes?`, func(f *facts) []bounds { return []bounds{about(f.Cost.LostWrites, 0.005)} }},
	{`(?:unavailable for|outage) (?:≥ )?#`, func(f *facts) []bounds { return is(f.Control.Longest.Mean / 1e6) }},
	{`subscribers miss # of the messages`, func(f *facts) []bounds { return is(f.PubSub.LossRate) }},
	{`misses the SLO on (?P<name>[^:]+): (?:over )?#`, (*facts).checkMiss},
	{`almost no headroom with today \([\w ]+ at #\)`, func(f *facts) []bounds {
		highest := max(f.Client.Utilization, f.Proxy.UtilizationMax)
		for _, n := range f.Nodes {
			highest = max(highest, slices.Max(n.CPU), n.Cores, n.Quota, n.NIC, n.BaselineLoad)
		}
		for _, w := range f.Workloads {
			if w.Queue != nil {
				highest = max(highest, w.Queue.Utilization)
			}
		}
		return []bounds{{0.9, highest}}
	}},
	{`growing backlog of #`, func(f *facts) []bounds { return []bounds{about(f.Client.Queued, 0.005)} }},
	{`try --duration \S+`, func(*facts) []bounds { return nil }}, // a suggestion
	{`the slowest 1% of the operations spend # of their time`, func(f *facts) []bounds {
		b := f.Breakdown.Slowest
		all := []float64{b.Client, b.Network, b.Queue, b.Execution, b.Redirect, b.Proxy}
		return []bounds{about(slices.Max(all)/sum(all), 0.05)}
	}},
}

var threadClaims = []claim{
	{`(?:key|tag) ~ \(slot #\)`, func(f *facts) []bounds { return is(float64(slots.Of(f.names[0]))) }},
	{`takes # of the busy time of @`, func(f *facts) []bounds { return []bounds{f.busyShare()} }},
	{`takes # of the CPU time of @, which is at its CPU limit`, func(f *facts) []bounds {
		f.assert(f.node.Quota > 0.9, "the node uses %.2f of its limit", f.node.Quota)
		return []bounds{about(f.node.KeyShare, 0.15)}
	}},
	{`(?:@,? (?:which is |is )?|and is )(?:at # CPU|# busy)(?: from # (?:to #|until the end))?`, (*facts).utilization},
	{`while the others average #`, func(f *facts) []bounds {
		others := 0.0
		for _, n := range f.Nodes {
			others += n.Utilization * truth(isPrimary(&n) && n.ID != f.node.ID)
		}
		return []bounds{about(others/(f.count(isPrimary)-1), 0.05)}
	}},
	{`saturated in # periods of up to #`, func(f *facts) []bounds {
		longest, cpu := 0.0, f.node.CPU // the longest stretch that is 90% busy on average
		for from := range cpu {
			for to := from + 1; to <= len(cpu); to++ {
				if n := float64(to - from); sum(cpu[from:to]) >= 0.9*n {
					longest = max(longest, n*f.Series.Bucket)
				}
			}
		}
		f.alike = func(n *result.Node) bool { return n.Utilization > f.Series.Bucket/f.end }
		return []bounds{{2, f.node.Commands * f.end}, {0, longest + 2*f.Series.Bucket}}
	}},
	{`limited by its I/O threads(?: from # (?:to #|until the end))?`, func(f *facts) []bounds {
		from, to := append(f.said, f.start)[0], f.end
		if len(f.said) == 2 {
			to = f.said[1]
		}
		busy := f.metric("io_threads.utilization from %s to %s", duration(from), duration(0.99*to))
		f.assert(busy > 0.85, "the I/O threads are %.2f busy", busy)
		f.alike = isPrimary
		return []bounds{{0, f.end}, {0, f.end}}
	}},
	{`blocks? @ for up to #(?: at #)?`, func(f *facts) []bounds {
		longest := f.node.LongestUs / 1e6
		f.alike = func(n *result.Node) bool { return n.LongestUs/1e6 > longest/4 }
		if len(f.said) == 2 {
			busy := f.mean(f.node.CPU, f.said[1], min(f.end, f.said[1]+f.said[0]))
			f.assert(!(busy < 0.95), "the node is only %.2f busy at that time", busy)
		}
		b := about(longest, 0.1)
		if f.node.CPU[len(f.node.CPU)-1] > 0.99 { // the block may outlast the run
			b.high = math.Inf(1)
		}
		return []bounds{b, {0, f.end}}
	}},
	{`the same goes for # other nodes?`, func(f *facts) []bounds { return []bounds{{1, f.count(f.alike) - 1}} }},
	{`keeps (?:all|# of the) # primaries at # CPU(?: or more)?(?: from # (?:to #|until the end))?`,
		func(f *facts) []bounds {
			said, primaries := f.said, f.count(isPrimary)
			if strings.Contains(f.phrase, "all") {
				said = slices.Insert(slices.Clone(said), 0, primaries)
			}
			busy := f.count(func(n *result.Node) bool {
				if len(said) > 3 {
					return isPrimary(n) && f.mean(n.CPU, said[3], append(said, f.end)[4]) > said[2]-0.02
				}
				return isPrimary(n) && n.Utilization > said[2]-0.01
			})
			f.assert(busy >= said[0], "only %v primaries are that busy", busy)
			return []bounds{
				{1, primaries},
				{primaries, primaries},
				{0.5, 1},
				{0, f.end},
				{0, f.end},
			}[len(said)-len(f.said):]
		}},
	{`ordinary traffic`, func(f *facts) []bounds {
		hot := f.count(func(n *result.Node) bool { return isSaturated(n) && n.KeyShare > 0.5 })
		return f.assert(hot == 0, "one key gets most of the commands of a saturated node")
	}},
	{`@ owns # of the slots instead of #`, func(f *facts) []bounds {
		return is(f.metric("node.slots{node: %s}", f.node.ID)/slots.Count, 1/f.count(isPrimary))
	}},
	{`# of the # primaries owns? no slots \(~ [^)]*\)`, func(f *facts) []bounds {
		for _, name := range nodeName.FindAllString(f.phrase, -1) {
			f.assert(nodeIn(f.Strategy, name).Commands == 0, "%s executes commands", name)
		}
		return is(float64(strings.Count(f.text, `"none"`)), f.count(isPrimary))
	}},
	{`executes # the mean number of commands`, func(f *facts) []bounds {
		return []bounds{about(f.metric("node.max_over_mean"), 0.05)}
	}},
	{`no key, slot or command stands out`, func(f *facts) []bounds {
		return f.assert(f.node.KeyShare < 0.33, "%s does", f.node.HottestKey)
	}},
	{`each call takes #`, func(f *facts) []bounds {
		c := f.call()
		return []bounds{{0.5 * c.CPU / c.Rate, 1.1 * max(c.CPU/c.Rate, c.Longest/1e6)}}
	}},
	{`(?:\bmoves|big value of|, at) #(?: per call)?`, func(f *facts) []bounds {
		return []bounds{f.callBytes(f.culprit())}
	}},
	{`on a collection of # elements`, func(f *facts) []bounds { return is(f.of(f.culprit(), "elements")) }},
	{`for a batch of # keys`, func(f *facts) []bounds { return is(f.of(f.culprit(), "size")) }},
	{`fans out to # commands`, func(f *facts) []bounds {
		return []bounds{about(workloadIn(f.Strategy, f.culprit()).CommandsPerRead, 0.02)}
	}},
	{`the polls find nothing`, func(f *facts) []bounds {
		w := workloadIn(f.Strategy, f.culprit())
		return f.assert(w.Work < w.Throughput/2, "the polls do %v of work per second", w.Work)
	}},
	{`copies every PUBLISH to every node`, func(f *facts) []bounds {
		return f.assert(strings.Contains(f.text, "{ publish"), "nothing is published")
	}},
}

// utilization checks a node's utilization over the whole run or a period.
func (f *facts) utilization() []bounds {
	during := func(n *result.Node) float64 { return n.Utilization }
	tolerance := 0.01
	switch {
	case len(f.said) > 1:
		from, to := f.said[1], append(f.said, f.end)[2]
		during, tolerance = func(n *result.Node) float64 { return f.mean(n.CPU, from, to) }, 0.05
	case strings.Contains(f.before, "fterward"): // once the backlog has drained
		during, tolerance = func(n *result.Node) float64 { return f.mean(n.CPU, (f.recovery()+f.end)/2, f.end) }, 0.05
	}
	u := during(f.node)
	if math.IsNaN(u) { // the period is shorter than a bucket
		u, tolerance = 1, 0.1
	}
	f.alike = func(n *result.Node) bool { return !(during(n) < 0.8*u) }
	return []bounds{{u - tolerance, u + tolerance}, {0, f.end}, {0, f.end}}
}

// busyShare bounds the share of the current node's busy time that goes to what the line has named.
// The raw metrics give each command's and slot's own time and number, but not its part of the event
// loop, so the share lies between its share of the time and its share of the commands. For a part of
// the run, those are only a lower bound.
func (f *facts) busyShare() bounds {
	const slack = 0.15 // the node's periodic work, and the error of sampling
	var total, byTime, byCount, commands float64
	for _, c := range f.node.Calls {
		total += c.CPU
	}
	for _, n := range f.Nodes {
		commands += n.Commands
	}
	requests := 1.0 // share of a busy node's time that is not other work, such as accepting connections
	for _, w := range f.Accounting.Profile.Work {
		requests -= w.Share * truth(w.Name != strings.ToUpper(w.Name) && w.Name != "socket I/O")
	}
	for _, name := range regexp.MustCompile(`\S*[a-z}]:[^ ,]+|\{\S+\}`).FindAllString(f.before, -1) {
		for _, s := range f.Slots.Hottest {
			if s.Slot == int(slots.Of(name)) {
				byTime, byCount = byTime+s.CPU/total, byCount+s.Share*commands/f.node.Commands
			}
		}
	}
	if f.Slotless && f.node.HottestKey != "" && key(f.node.HottestKey).isIn(f.before) {
		byTime, byCount = 1, f.node.KeyShare
	}
	if c := f.call(); c.Rate > 0 && !strings.Contains(f.before, "CLUSTER") {
		byTime, byCount = c.CPU/total, c.CPU/f.node.Utilization
	} else if w := workloadIn(f.Strategy, f.culprit()); byTime == 0 && w != nil {
		byTime, byCount = 1, w.Throughput*max(1, w.CommandsPerRead)/commands
	} else if p := f.Accounting.Profile; byTime == 0 { // other work is in the exact ledger
		byTime, byCount, requests = p.Work[0].Share, p.Work[0].Share+p.Sockets, 1
		if strings.Contains(f.before, "retry") {
			byTime, byCount = f.Client.Retries/(f.end-f.start)/f.node.Commands, 0
		}
	}
	b := bounds{requests*min(byTime, byCount) - slack, max(byTime, byCount) + slack/2}
	if regexp.MustCompile(`^[^.;]*( from | periods )`).MatchString(f.after) {
		b.high = 1
	}
	return b
}

// call returns the current node's calls of the command that the line has named, if any.
func (f *facts) call() result.Call {
	for _, c := range f.node.Calls {
		if !c.Internal && strings.Contains(f.before, " "+c.Command+" ") {
			return c
		}
	}
	return result.Call{}
}

// callBytes bounds the bytes that one call of workload w moves, from the scenario.
func (f *facts) callBytes(w string) bounds {
	const protocol = 40 // bytes per element, at most
	size, elements := f.of(w, "value_size"), max(1, f.of(w, "elements"))
	m := regexp.MustCompile(`\[workload\.` + w + `\]\n(?:.+\n)*?counts = \{ \w+ = (\d+)`).FindStringSubmatch(f.text)
	if m != nil {
		elements, _ = parseQuantity(m[1])
	}
	if strings.Contains(f.before, "KEYS") || strings.Contains(f.before, "SCAN") {
		return bounds{elements, f.of(w, "count") * protocol}
	}
	return bounds{0.95 * size * elements, (size + protocol) * (elements + 1)}
}

var resourceClaims = []claim{
	{`makes up # of the (?:reply|request) bytes`, func(f *facts) []bounds {
		var bytes float64
		for _, w := range f.Workloads {
			bytes += w.Offered * (f.of(w.Name, "value_size") + 40)
		}
		w := f.culprit()
		return []bounds{{workloadIn(f.Strategy, w).Offered*f.of(w, "value_size")/bytes - 0.1, 1}}
	}},
	{`is # of that node's traffic`, func(f *facts) []bounds {
		if strings.Contains(f.before, "the key "+f.node.HottestKey+" ") { // its values may be larger than the others
			return []bounds{{0.8 * f.node.KeyShare, 1}}
		}
		return []bounds{{0.15, 1}}
	}},
	{`interface of @, which is # utilized(?: from # (?:to #|until the end))?`, func(f *facts) []bounds {
		if len(f.said) == 1 {
			return []bounds{about(f.node.NIC, 0.07)}
		}
		return []bounds{{0.9, 1}, {0, f.end}, {0, f.end}}
	}},
	{`interface of (?:@|client \d+), which is saturated for up to #`, func(f *facts) []bounds {
		return []bounds{{0, f.end}}
	}},
	{`interface of client \d+, which is # utilized(?: from # (?:to #|until the end))?`, func(f *facts) []bounds {
		var out float64
		for _, n := range f.Nodes {
			out += n.BytesOut
		}
		return []bounds{
			{min(1, out/f.setting("client.processes")/f.setting("network.client_bandwidth")) - 0.1, 1},
			{0, f.end},
			{0, f.end},
		}
	}},
	{`goes for # other interfaces?`, func(f *facts) []bounds {
		if strings.Contains(f.before, "of client") {
			return []bounds{{1, f.setting("client.processes") - 1}}
		}
		full := func(n *result.Node) bool {
			return n.NIC > 0.8*f.node.NIC || n.CreditRunsOutS > 0 && n.CreditRunsOutS < f.end
		}
		return []bounds{{1, f.count(full) - 1}}
	}},
	{`# of the requests cross`, func(f *facts) []bounds {
		// The primaries are spread over the zones as evenly as their number allows.
		zones, primaries := f.setting("cluster.zones"), f.count(isPrimary)
		return []bounds{{0.95 - math.Ceil(primaries/zones)/primaries, 1.05 - math.Floor(primaries/zones)/primaries}}
	}},
	{`throttled in # of CFS periods`, func(f *facts) []bounds {
		f.alike = func(n *result.Node) bool { return n.ThrottledPeriods > 0 }
		return is(f.node.ThrottledPeriods)
	}},
	{`uses # of its CPU limit of #`, func(f *facts) []bounds {
		return is(min(1, f.node.Quota), f.setting("node.cpu_limit"))
	}},
	{`waits for a core for # of the time, on a machine whose cores are # utilized`, func(f *facts) []bounds {
		f.alike = func(n *result.Node) bool { return n.CoreWait > 0.1 }
		return is(f.node.CoreWait, f.node.Cores)
	}},
	{`rejects # writes? with OOM`, func(f *facts) []bounds { return f.shareOfFull(f.Errors.Kinds["OOM"]) }},
	{`evicts # keys?`, func(f *facts) []bounds { return f.shareOfFull(f.metric("evicted_keys")) }},
	{`evicted keys have no TTL or purpose`, func(f *facts) []bounds {
		hasSuchKeys := false
		for _, w := range f.settings.Workloads {
			hasSuchKeys = hasSuchKeys || w.Purpose == "" && w.TTL.IsZero()
		}
		return f.assert(hasSuchKeys && strings.HasPrefix(f.settings.Node.MaxmemoryPolicy, "allkeys"),
			"no such key can be evicted")
	}},
	{`workload ~ holds about # of the data, at # per key`, func(f *facts) []bounds {
		w, size := workloadIn(f.Strategy, f.names[0]), f.of(f.names[0], "value_size")
		written := w.Throughput * f.end * size
		return []bounds{{min(0.5, written/f.node.Memory/f.count(isPrimary)), 1}, {size, 1.25*size + 200}}
	}},
	{`# of reads are misses`, func(f *facts) []bounds { return []bounds{about(1-f.metric("hit_rate"), 0.05)} }},
	{`puts # keys on @, about # of its data`, func(f *facts) []bounds {
		w := f.culprit()
		share := f.said[0] * f.of(w, "value_size") / f.node.Memory // without the overhead of keys and nodes
		return []bounds{{2, f.metric("slot.keys.max")}, {0.95 * share, min(1, 1.5*share)}}
	}},
	{`no other primary holds more than #`, func(f *facts) []bounds {
		var all []float64
		for _, n := range f.Nodes {
			if isPrimary(&n) && n.ID != f.node.ID {
				all = append(all, n.Memory)
			}
		}
		return is(slices.Max(all))
	}},
	{`closes # connections?`, func(f *facts) []bounds {
		return []bounds{about(f.metric("output_buffers.disconnected"), 0.25)}
	}},
	{`subscribers fall behind`, func(f *facts) []bounds {
		return f.assert(strings.Contains(f.text, "slow_subscribers"), "no subscriber is slow")
	}},
	{`piles up on @ at #`, func(f *facts) []bounds {
		w := f.culpritIn(f.before + f.after) // at the end of the run, its rate may be above the mean
		return []bounds{
			{0.5 * f.metric("output_buffers.max") / f.end,
				1.5 * f.callBytes(w).high * workloadIn(f.Strategy, w).Offered},
		}
	}},
	{`rejects # connections?`, func(f *facts) []bounds {
		f.alike = isPrimary
		return []bounds{{f.Errors.Kinds["CONNECTION"] / f.count(isPrimary) / 2, 1.25 * f.Errors.Kinds["CONNECTION"]}}
	}},
	{`database, which is # utilized(?: from # (?:to #|until the end))?`, func(f *facts) []bounds {
		if len(f.said) == 1 {
			return []bounds{about(f.metric("origin.utilization"), 0.07)}
		}
		to := min(f.end, append(f.said, f.end)[2])
		return []bounds{
			about(f.metric("origin.utilization from %s to %s", duration(f.said[1]), duration(0.99*to)), 0.07),
			{0, f.end}, {0, f.end},
		}
	}},
	{`database, which is saturated for up to #`, func(f *facts) []bounds {
		return []bounds{{0, f.end * truth(f.Client.OriginPeak > 0.9)}}
	}},
	{`proxy worker is at # CPU`, func(f *facts) []bounds { return is(f.Proxy.UtilizationMax) }},
	{`while the average is #`, func(f *facts) []bounds { return is(f.Proxy.UtilizationMean) }},
}

// shareOfFull bounds one node's part of a total that is due to the nodes at maxmemory. The total
// leaves out the warm-up.
func (f *facts) shareOfFull(total float64) []bounds {
	f.alike = func(n *result.Node) bool { return isPrimary(n) && n.Memory > 0.9*f.setting("node.maxmemory") }
	f.assert(f.alike(f.node), "%s is not full", f.node.ID)
	return []bounds{{0.5 * total / f.count(f.alike), 1.25 * total}}
}

var clientClaims = []claim{
	{`client processes are at # CPU`, func(f *facts) []bounds { return is(f.Client.Utilization) }},
	{`workload ~, which uses # keys per operation`, func(f *facts) []bounds {
		i := slices.IndexFunc(f.settings.Workloads, func(w scenario.Workload) bool { return w.Name == f.names[0] })
		return is(float64(max(f.settings.Workloads[i].Size, f.settings.Workloads[i].KeysPerCommand)))
	}},
	{`clients are at only # CPU`, func(f *facts) []bounds { return is(f.Client.Utilization) }},
	{`# of the operations wait for a connection`, func(f *facts) []bounds {
		return []bounds{about(f.Client.PoolWaits, 0.05)}
	}},
	{`# of their commands are redirected`, func(f *facts) []bounds {
		return []bounds{
			about(f.Redirects.Moved/(f.Throughput.Mean*f.Cost.CommandsPerOp*(f.end-f.start)-f.Redirects.Moved), 0.1),
		}
	}},
	{`in ~ makes # round trips in sequence, and so takes #`, func(f *facts) []bounds {
		w := workloadIn(f.Strategy, f.names[0])
		return []bounds{about(w.CommandsPerRead, 0.05), {0.95 * w.Latency.P50 / 1e6, w.Latency.P99.Mean / 1e6}}
	}},
	{`# of reads in ~ return stale data, # old`, func(f *facts) []bounds {
		w := workloadIn(f.Strategy, f.names[0])
		return is(w.StaleRate, w.StaleAge/1e6)
	}},
	{`# of reads return stale data, # old`, func(f *facts) []bounds {
		return is(f.Cost.StaleRate, f.Cost.StaleAge/1e6)
	}},
	{`consumers of ~ take # of # jobs[^,]*, and are # busy`, func(f *facts) []bounds {
		q := workloadIn(f.Strategy, f.names[0]).Queue
		return is(q.Throughput, q.Offered, q.Utilization)
	}},
	{`consumers of ~ are # busy`, func(f *facts) []bounds {
		return is(workloadIn(f.Strategy, f.names[0]).Queue.Utilization)
	}},
	{`ends with # waiting jobs`, func(f *facts) []bounds {
		peak := workloadIn(f.Strategy, f.culprit()).Queue.DepthMax // A short queue also shrinks by chance.
		return []bounds{about(peak, max(0.1, 1/math.Sqrt(peak)))}
	}},
	{`removes # jobs that no consumer has read`, func(f *facts) []bounds {
		return []bounds{about(f.metric("queue.dropped"), 0.02)}
	}},
	{`# disconnections?`, func(f *facts) []bounds { return is(f.PubSub.Disconnected) }},
	{`limit at #, after # messages`, func(f *facts) []bounds {
		return []bounds{{0, f.end}, about(f.said[0]*workloadIn(f.Strategy, f.culprit()).Offered, 0.25)}
	}},
	{`use up their retries within #`, func(f *facts) []bounds {
		// An attempt takes at most a few round trips, including one for the slot map.
		attempt := 4*f.Latency.P99.Mean/1e6 + f.setting("client.retry_backoff") + f.setting("client.cpu_per_slot_map")
		return []bounds{
			{f.setting("client.retries") * f.setting("client.retry_backoff") / 2,
				(f.setting("client.retries") + 1) * attempt},
		}
	}},
}

var faultClaims = []claim{
	{`^(?:(?:FAULT|TRIGGER) .*?|PROBLEM \w+ \d+ (?:is killed|is lost|freezes)) at #`, func(f *facts) []bounds {
		f.faultTime = 0
		for _, m := range regexp.MustCompile(`\[event\.(\w+)\]\n(?:.+\n)*?at = "([\d.]+)(m?s)"`).
			FindAllStringSubmatch(f.text, -1) {
			at, _ := parseQuantity(m[2] + " " + m[3])
			isHarmless := slices.Contains(f.decoys, event(m[1])) && strings.HasPrefix(f.phrase, "TRIGGER")
			if !isHarmless && math.Abs(at-f.said[0]) < math.Abs(f.faultTime-f.said[0]) {
				f.faultTime = at
			}
		}
		return is(f.faultTime)
	}},
	{`restarts empty at #`, func(f *facts) []bounds { return []bounds{f.step("restart")} }},
	{`pauses its clients for # during a manual failover at #`, func(f *facts) []bounds {
		return []bounds{about(f.Latency.Max/1e6, 0.2), f.step("writes-paused")}
	}},
	{`crash in the middle of # operations?`, func(f *facts) []bounds {
		return []bounds{about(f.Errors.Kinds["CONNECTION"], 0.005)}
	}},
	{`\(WAIT\) that lag by #`, func(f *facts) []bounds { return is(f.settings.Node.ReplicationLag.Mean().Seconds()) }},
	{`min-replicas-to-write #, a primary accepts writes even if no`, func(f *facts) []bounds {
		return is(float64(f.settings.Node.MinReplicasToWrite))
	}},
	{`(?:cluster loses|run ends with) # (?:missing )?keys`, func(f *facts) []bounds {
		return []bounds{about(f.metric("keys.missing"), 0.1)}
	}},
	{`every client`, func(f *facts) []bounds {
		return f.assert(strings.Contains(f.text, `node = "clients"`), "some clients keep running")
	}},
	{`zone \d \(# nodes\)`, func(f *facts) []bounds {
		return is(f.count(func(n *result.Node) bool { return f.isDown(n.ID) }))
	}},
	{`@ (?:is|are) (?:down|frozen)`, func(f *facts) []bounds {
		return f.assert(f.isDown(f.node.ID), "%s keeps running", f.node.ID)
	}},
	{`recovers after #`, func(f *facts) []bounds {
		after := f.mean(f.Series.Errors, f.faultTime+f.said[0]+0.1, f.end)
		f.assert(!(after > 0.001*f.Offered), "%v operations per second fail after the recovery", after)
		return []bounds{{f.Control.Longest.Mean/1e6 - 0.1, f.end - f.faultTime}}
	}},
	{`not recovered when the run ends at #`, func(f *facts) []bounds {
		f.assert(f.Control.Uncovered > 0 || failsAtEnd(f.Strategy) || f.Errors.Kinds[result.Unanswered] > 0,
			"the service has recovered")
		return is(f.end)
	}},
	{`service is not interrupted`, func(f *facts) []bounds {
		return f.assert(!(orZero(f.Control).Longest.Mean > 0), "there is an outage")
	}},
	{`(?:with|after) # failovers?`, func(f *facts) []bounds { return is(f.Control.Promotions.Mean) }},
	{`(?:meanwhile|during the outages), # of operations fail`, func(f *facts) []bounds {
		// Operations that are never answered count when they start, and others when they end.
		window := min(f.end, f.recovery()) - f.faultTime
		if listed := regexp.MustCompile(`for (`+quantityPattern+`) `).
			FindAllStringSubmatch(f.before, -1); listed != nil {
			window = 0
			for _, m := range listed {
				length, _ := parseQuantity(m[1])
				window += length
			}
		}
		return []bounds{about(min(1, f.Errors.Rate*(f.end-f.start)/window), 0.2)}
	}},
	{`takes? over after (?:up to )?#`, func(f *facts) []bounds {
		stopped, promoted := f.step(
			"kill",
			"host-crash",
			"pause",
		), f.step(
			"election-won",
			"became-primary",
			"promoted-slave",
		)
		return []bounds{{promoted.low - stopped.high - 0.1, promoted.high - stopped.low + 0.1}}
	}},
	{`still # errors when the run ends at # \(over its last #\)`, func(f *facts) []bounds {
		from := (f.end - f.said[2] - f.Series.Bucket/2) / 1.005
		errors := f.mean(f.Series.Errors, from, 2*f.end)
		return []bounds{
			about(errors/(errors+f.mean(f.Series.Throughput, from, 2*f.end)), 0.1),
			{f.end, f.end},
			{0, f.end},
		}
	}},
	{`for # (?:from|after [^.]*? at) #`, func(f *facts) []bounds { // one of several outages
		end := f.said[1] + f.said[0]
		f.assert(!(f.mean(f.Series.Errors, end, end+1) > 0.001*f.Offered), "operations fail after the outage")
		return []bounds{{0, f.end - f.said[1]}, {f.faultTime, f.end}}
	}},
	{`recovers within # of the start`, func(f *facts) []bounds {
		f.assert(!failsAtEnd(f.Strategy), "operations fail at the end")
		return []bounds{{f.Control.Longest.Mean/1e6 - 0.1, f.end - f.faultTime}}
	}},
	{`followed by # more faults?`, func(f *facts) []bounds {
		return []bounds{{1, float64(len(f.settings.Events) - 1)}}
	}},
	{`# primar(?:y has|ies have) no replica`, func(f *facts) []bounds { return is(f.unprotected()) }},
	{`there is no running replica`, func(f *facts) []bounds {
		shard := strings.TrimPrefix(strings.ToLower(nodeName.FindString(f.before)), "primary ")
		running := f.count(func(n *result.Node) bool {
			return strings.HasPrefix(n.ID, "replica "+shard+".") && !f.isDown(n.ID)
		})
		return f.assert(running == 0, "a replica is running")
	}},
	{`@, which is no longer the primary`, func(f *facts) []bounds {
		return f.assert(f.Control.Promotions.Mean > 0, "no replica is promoted")
	}},
	{`zone ~ holds # of the # primaries`, func(f *facts) []bounds {
		zone, _ := parseQuantity(f.names[0])
		primaries := f.setting("cluster.primaries")
		return is(math.Ceil((primaries-zone)/f.setting("cluster.zones")), primaries) // they are placed in turn
	}},
	{`authorize a failover: only # of #`, func(f *facts) []bounds {
		return is(f.count(func(n *result.Node) bool { return isPrimary(n) && !f.isDown(n.ID) }), f.count(isPrimary))
	}},
	{`no replica has taken over`, func(f *facts) []bounds {
		return f.assert(f.Control.Promotions.Mean == 0, "a replica is promoted")
	}},
	{`some slots have no owner`, func(f *facts) []bounds {
		return f.assert(f.metric("slots.uncovered") > 0, "all slots are served")
	}},
	{`needs # full resyncs`, func(f *facts) []bounds { return is(f.Control.FullResyncs.Mean) }},
	{`replaces @ at #`, func(f *facts) []bounds {
		return []bounds{f.step("election-won", "became-primary", "promoted-slave")}
	}},
	{`it is blocked for #`, func(f *facts) []bounds { return []bounds{about(f.node.LongestUs/1e6, 0.01)} }},
	{`# of # slots? had moved`, func(f *facts) []bounds {
		return []bounds{is(f.Migrations[0].Slots.Mean)[0], {1, slots.Count}}
	}},
	{`(?:packet loss|a delay) of #`, func(f *facts) []bounds {
		m := regexp.MustCompile(`do = "degrade-link"(?s:.*?)\n(?:loss|latency) = "?([\d.]+)(m?s)?`).
			FindStringSubmatch(f.text)
		v, _ := parseQuantity(m[1] + " " + m[2])
		return is(v)
	}},
}

// recovery returns the time at which the line has said that the service recovers. It is the time of
// the fault if the service is not interrupted, and otherwise the end of the run.
func (f *facts) recovery() float64 {
	if m := regexp.MustCompile(`recovers after (` + quantityPattern + `)`).FindStringSubmatch(f.before); m != nil {
		after, _ := parseQuantity(m[1])
		return f.faultTime + after
	}
	if strings.Contains(f.before, "not interrupted") || strings.Contains(f.before, "too early to show") {
		return f.faultTime
	}
	return f.end
}

// unprotected returns the number of shards that had a replica and are left with one running node.
func (f *facts) unprotected() (n float64) {
	for i := range int(f.setting("cluster.primaries")) {
		inShard := func(n *result.Node) bool {
			return n.ID == primary(i) || strings.HasPrefix(n.ID, fmt.Sprintf("replica %d.", i))
		}
		n += truth(f.count(inShard) > 1 &&
			f.count(func(n *result.Node) bool { return inShard(n) && !f.endsDown(n.ID) }) == 1)
	}
	return n
}

// quotes returns a claim whose quantities are the values of the given settings.
func quotes(pattern string, paths ...string) claim {
	return claim{pattern, func(f *facts) (values []bounds) {
		for _, path := range paths {
			values = append(values, is(f.setting(path))...)
		}
		return values
	}}
}

var settingClaims = []claim{
	quotes(`\(cluster-node-timeout\) is #`, "cluster.node_timeout"),
	quotes(`\(down-after-milliseconds\) is #`, "cluster.down_after"),
	quotes(`pool of # connections?`, "client.connections"),
	quotes(`\(maxmemory\) is #`, "node.maxmemory"),
	quotes(`maxclients is #`, "node.maxclients"),
	quotes(`timeout of # (?:\(client.timeout|and)`, "client.timeout"),
	quotes(`timeout of # \(client.deadline`, "client.deadline"),
	quotes(`give up on a reply after # \(client.timeout`, "client.timeout"),
	quotes(`give up on a reply after # \(client.deadline`, "client.deadline"),
	quotes(`has waited # for a connection`, "client.pool.wait_timeout"),
	quotes(`has # process(?:es)? \(client.processes\), with # cores?`, "client.processes", "client.cores"),
	quotes(`the # processes can open # connections?`, "client.processes", "client.connections"),
	quotes(`the proxy has # pods?`, "proxy.pods"),
	quotes(`the slot map at most once every #`, "client.refresh_min_interval"),
	quotes(`the slot map every # \(client.refresh_interval\)\.`, "client.refresh_interval"),
	quotes(`ends only after #`, "cluster.manual_failover_timeout"),
	quotes(`a certificate of type ~ `),
	{`by the rule save "[\d ]+"`, func(f *facts) []bounds {
		return f.assert(
			strings.HasSuffix(f.phrase, `"`+f.settings.Node.Save+`"`),
			"the rule is %q",
			f.settings.Node.Save,
		)
	}},
	{`the primaries have no replicas`, func(f *facts) []bounds {
		return f.assert(f.count(isPrimary) == float64(len(f.Nodes)), "there are replicas")
	}},
	{`the connection pools have no limit`, func(f *facts) []bounds {
		return f.assert(f.setting("client.connections") == 0, "the pools have a limit")
	}},
	{`WAIT has no timeout`, func(f *facts) []bounds {
		return f.assert(f.setting("client.wait_timeout") == 0, "WAIT has a timeout")
	}},
	quotes(`retry (?:up to )?# times?`, "client.retries"),
	quotes(`backoff of #`, "client.retry_backoff"),
	quotes(`queries up to # nodes`, "client.refresh_sources"),
	quotes(`# processes reloads the slot map every #`, "client.processes", "client.refresh_interval"),
	quotes(`each node may use # cores?`, "node.cpu_limit"),
	quotes(`min-replicas-to-write # and min-replicas-max-lag #`, "node.min_replicas_to_write",
		"node.min_replicas_max_lag"),
	{`\(repl-backlog-size\) is #`, func(f *facts) []bounds {
		if size := f.setting("node.repl_backlog_size"); size > 0 {
			return is(size)
		}
		if v := f.settings.Cluster.Version; strings.HasPrefix(v, "valkey") && !strings.HasPrefix(v, "valkey-7") {
			return is(10 << 20)
		}
		return is(1 << 20)
	}},
	quotes(`for replicas is #(?: \(soft limit #)?`, "node.client_output_buffer_limit_replica",
		"node.client_output_buffer_limit_replica_soft"),
	quotes(`for subscribers is #(?: \(soft limit #)?`, "node.client_output_buffer_limit_pubsub",
		"node.client_output_buffer_limit_pubsub_soft"),
	quotes(`for normal clients is #`, "node.client_output_buffer_limit_normal"),
	{`# processes with # connections? each can open #`, func(f *facts) []bounds {
		processes, each := f.setting("client.processes"), f.setting("client.connections")
		return is(processes, each, processes*each)
	}},
	{`holds at least # of data`, func(f *facts) []bounds {
		return []bounds{{0, 1.01 * f.setting("cluster.extra_data") / max(1, f.setting("cluster.primaries"))}}
	}},
	{`takes # between zones and # within one`, func(f *facts) []bounds {
		m := regexp.MustCompile(`between = "([\d.]+)(\w+)", within = "([\d.]+)(\w+)"`).
			FindStringSubmatch(strings.ReplaceAll(f.text, `us"`, `ns"`))
		between, _ := parseQuantity(m[1] + " " + strings.Replace(m[2], "n", "µ", 1))
		within, _ := parseQuantity(m[3] + " " + strings.Replace(m[4], "n", "µ", 1))
		return is(between, within)
	}},
	{`# of the commands are reads, but the replicas serve none`, func(f *facts) []bounds {
		f.assert(!strings.Contains(f.text, "read_from"), "clients read from replicas")
		var reads, all float64
		for _, n := range f.Nodes {
			for _, c := range n.Calls {
				all += c.Rate * truth(isPrimary(&n))
				reads += c.Rate * truth(isPrimary(&n) && strings.HasSuffix(c.Command, "GET"))
			}
		}
		return []bounds{about(reads/all, 0.1)}
	}},
	{`# of the busy time goes to socket I/O`, func(f *facts) []bounds { return is(f.Accounting.Profile.Sockets) }},
	{`no failover starts before it has passed`, func(f *facts) []bounds {
		timeout, _ := f.settings.FailureTimeout()
		return f.assert(!(f.Control.Promoted.Mean/1e6 < timeout.Seconds()/2), "a replica is promoted sooner")
	}},
	follows(`there is no lock`, "lock_ttl", false), follows(`on a key all query`, "lock_ttl", false),
	follows(`replicas never take over`, "replica_no_failover = true", true),
	follows(`never update their slot map`, `on_moved = "ignore"`, true),
	follows(`before every operation`, "stateless = true", true),
	follows(`all clients ask the same node`, `refresh_from = "first"`, true),
}

// follows returns a claim that is true if the scenario file has, or does not have, the given text.
func follows(pattern, text string, has bool) claim {
	return claim{pattern, func(f *facts) []bounds {
		return f.assert(strings.Contains(f.text, text) == has, "%q contradicts the file", pattern)
	}}
}

func truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

func sum(values []float64) (total float64) {
	for _, v := range values {
		total += v
	}
	return total
}
