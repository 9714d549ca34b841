package scenario

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/internal/scenario/threshold"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// An Abridgment leaves part of a valid strategy out of its runs, in ways that a file cannot state. Readers therefore
// cannot repeat such a run, and it must not confirm a recommendation. The zero value leaves out nothing.
type Abridgment struct {
	// WithoutWorkloads holds the names of workloads to leave out, along with their keys. The others do not change.
	WithoutWorkloads []string
	// WithoutCommands holds, by workload, the commands to leave out of its script and its mix, unless none
	// would remain. The other commands keep their rates.
	WithoutCommands map[string][]wire.Command
	// WithoutClientLogic leaves out the caches, buffers, workers, paging and replica reads of the clients. They
	// then send every operation to a primary, once and on a fixed schedule.
	WithoutClientLogic bool
	// WithoutSLO leaves out the SLO, which may not be measurable without the rest.
	WithoutSLO bool
	// KeysAbove, if not 0, samples the keys of every workload that has more.
	KeysAbove int
	// AllKeys turns off sampling as far as the keys fit, and starts with the keys that would have expired. Real
	// servers are filled with them all.
	AllKeys bool
	// WithoutRare leaves out what is too rare for the duration: pauses, snapshots, bursts and commands.
	WithoutRare bool
	// HeldAt, if not nil, replaces the steps and ramps with the rates that they have at that time since the start.
	HeldAt *time.Duration
	// IsExcerpt means that the run is not meant to reach every step, event and job, and is judged without them.
	IsExcerpt bool
	// ScaleDown, if not 0, divides the load, the speed of the nodes, the client processes and the replication buffers.
	// See [Settings.CanScaleDown].
	ScaleDown float64
	// SlotLoads, if not nil, takes the place of the pilot run for cluster.balance = "load". See [Cluster.PlaceByLoad].
	SlotLoads []int64

	slowMotion, shorter float64 // see [Scenario.Preview]
}

// apply abridges s, whose load has been scaled.
func (a *Abridgment) apply(s *Settings) {
	s.Workloads = slices.DeleteFunc(
		s.Workloads,
		func(w Workload) bool { return slices.Contains(a.WithoutWorkloads, w.Name) },
	)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if a.HeldAt != nil {
			w.Rate, w.Steps, w.Ramp = w.rateAt(*a.HeldAt), nil, nil
		}
		w.leaveOutCommands(a.WithoutCommands[w.Name])
	}
	if a.WithoutClientLogic {
		s.leaveOutClientLogic()
	}
	if a.SlotLoads != nil {
		s.Cluster.PlaceByLoad(a.SlotLoads)
	}
	if a.KeysAbove > 0 {
		s.SampleAbove(a.KeysAbove)
	}
	if a.WithoutRare {
		s.Node.Costs.PauseRate, s.Node.Costs.SlowShare = new(0.0), new(0.0) // One pause could fill the run.
		s.Node.Save, s.Node.RewritePercentage = "", 0
		for i := range s.Workloads {
			s.Workloads[i].leaveOutRare(s.Duration)
		}
	}
	if n := cmp.Or(a.ScaleDown, a.slowMotion); n > 0 {
		*s = s.ScaleLoad(1 / n)
		s.Node.SlowDown(n)
		for i := range s.Workloads {
			if w := &s.Workloads[i]; w.IsThrottled() {
				w.RateLimit /= n
			}
		}
	}
	if n := a.ScaleDown; n > 0 {
		s.divideProcessesAndBuffers(n)
	}
	if n := a.shorter; n > 0 {
		s.Warmup = time.Duration(float64(s.Warmup) / n)
		s.Duration = time.Duration(math.Ceil(float64(s.Duration) / n))
	}
}

// IsExcerpt reports whether s has [Abridgment.IsExcerpt].
func (s *Scenario) IsExcerpt() bool { return s.input.variant.IsExcerpt }

func (w *Workload) leaveOutCommands(commands []wire.Command) {
	if commands == nil {
		return
	}
	var script []string
	for i, call := range w.Described().Calls {
		if !slices.Contains(commands, call.Command) {
			script = append(script, w.Script[i])
		}
	}
	if script != nil {
		w.Script = script
	}
	kept := slices.DeleteFunc(slices.Clone(w.Mix), func(share workloads.Share) bool {
		c, _ := w.Lookup(share.Command)
		return slices.Contains(commands, c)
	})
	total := 0.0
	for _, share := range kept {
		total += share.Share
	}
	if len(kept) == len(w.Mix) || total == 0 {
		return
	}
	for i := range kept {
		kept[i].Share /= total
	}
	w.Spec = w.Scale(total)
	w.Mix = kept
	if !slices.ContainsFunc(w.Sent(), func(c wire.Command) bool { return c.Complexity() == wire.Scripted }) {
		w.Script, w.ScriptTime = nil, 0
	}
}

func (s *Settings) leaveOutClientLogic() {
	const ratePerWorker = 100
	s.Client.Cache.Entries, s.Client.Cache.Coalesce = 0, cache.CoalesceOff
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if w.IsClosedLoop() {
			w.Rate = float64(ratePerWorker * w.Workers)
		}
		w.Workers, w.Pipeline, w.ThinkTime = 0, 0, sim.Distribution{}
		w.FlushInterval, w.FlushCount = 0, 0
		w.Cache = nil
		w.Pages = nil
		w.ReadFrom = client.FromPrimary
	}
}

// leaveOutRare removes the bursts and commands of w that are too rare for a run of length d. A single slow one
// could fill such a run, and make a good cluster look overloaded. The keys stay.
func (w *Workload) leaveOutRare(d time.Duration) {
	const calls, never = 20, 1e-6
	w.OnOff = nil
	if 2*w.Every.Mean() > d {
		w.From = new(2 * d)
	}
	if w.Rate == 0 {
		return
	}
	isRare := func(share float64) bool { return share*w.Rate*d.Seconds() < calls }
	mix, kept := slices.Clone(w.Mix), 1.0
	for i := range mix {
		if isRare(mix[i].Share) {
			kept -= mix[i].Share
			mix[i].Share = 0
		}
	}
	if isRare(kept) {
		w.Rate = never
		return
	}
	for i := range mix {
		mix[i].Share = min(1, mix[i].Share/kept) // Rounding can leave kept just below the only remaining share.
	}
	w.Mix = mix
	w.Rate *= kept
}

// Preview returns s with about 1/n of its operations and only the default thresholds, for a quick first answer in
// interactive use. Errors are those of [Scenario.Apply].
//
// If node CPU is the only resource that can saturate, Preview divides both the load and
// the CPU speed by n, and slower is n. Otherwise it shortens the run, and slower is 1.
func (s *Scenario) Preview(n float64) (preview *Scenario, slower float64, err error) {
	a := Abridgment{IsExcerpt: true, slowMotion: n}
	if slices.ContainsFunc(s.Strategies, func(s Strategy) bool { return !canRunInSlowMotion(&s.Settings) }) {
		a = Abridgment{IsExcerpt: true, shorter: n}
	}
	if preview, err = s.Apply(Variant{Abridgment: a}); err != nil {
		return nil, 0, err
	}
	preview.Assertions = nil
	preview.SLO = slices.DeleteFunc(preview.SLO, func(t threshold.Threshold) bool { return !t.IsDefault })
	return preview, max(1, a.slowMotion), nil
}

// CanScaleDown reports whether a run with [Abridgment.ScaleDown] has about the same utilization, outages and error
// rates as s. Its normal latency is higher by up to that factor.
func (s *Settings) CanScaleDown() bool { return canRunInSlowMotion(s) && s.CanScaleDownFailure() }

// CanScaleDownFailure is like [Settings.CanScaleDown] for a run that is judged only by its recovery from a failure, and
// so allows limits on the memory and the bandwidth of the nodes. Memory changes little in that time. The links keep
// their bandwidth and so are less busy, because slower ones would delay the votes of an election.
func (s *Settings) CanScaleDownFailure() bool {
	namesProcess := func(at fault.Selector) bool { return at.Kind == fault.AtClient }
	dependsOnScale := func(e fault.Event) bool { // A migration would take several times as long.
		return e.MovesSlots() || slices.ContainsFunc(slices.Concat(e.Nodes, e.Others), namesProcess)
	}
	return canSlowDownCommands(s) && !slices.ContainsFunc(s.Events, dependsOnScale)
}

// divideProcessesAndBuffers keeps the load of each client process, and the time that the replication buffers cover,
// when the load is divided by n.
func (s *Settings) divideProcessesAndBuffers(n float64) {
	if c := &s.Client; s.AllProcesses() == c.Processes { // Those of a workload are numbered after the shared ones.
		c.Processes = min(c.Processes, max(len(c.Zones), int(math.Ceil(float64(c.Processes)/n))))
	}
	node := &s.Node
	node.ReplBacklogSize = cmp.Or(node.ReplBacklogSize, s.Cluster.Behavior().Backlog)
	for _, bytes := range []*int64{&node.ReplBacklogSize, &node.ReplicaBufferHard, &node.ReplicaBufferSoft} {
		*bytes = int64(math.Ceil(float64(*bytes) / n))
	}
}

// canRunInSlowMotion reports whether fewer but slower commands give the same result. They do not if the memory or the
// bandwidth of the nodes matters, because those would fill more slowly.
func canRunInSlowMotion(s *Settings) bool {
	return !s.countsMemory() && s.Network.NodeBandwidth == 0 && canSlowDownCommands(s)
}

// canSlowDownCommands is like canRunInSlowMotion, but ignores the memory and the bandwidth of the nodes. Caches would
// fill more slowly, and slow commands would block for longer. A CPU limit would throttle more often, because the work
// in each period would vary more, and time slices would not slow down with the commands.
func canSlowDownCommands(s *Settings) bool {
	return s.Network.ClientBandwidth == 0 &&
		s.Node.CPULimit == 0 && (s.Cluster.Cores == 0 || s.Node.IOThreads == 1) &&
		s.Proxy.Pods == 0 && s.Origin.Concurrency == 0 && !s.CachesValues() &&
		s.Client.CPUPerCommand.Mean() == 0 &&
		!slices.ContainsFunc(s.Workloads, func(w Workload) bool {
			return w.Rate == 0 || w.Elements > 0 || w.FlushInterval > 0 || w.Size > 1 || w.ConsumerProtocol() != nil
		})
}
