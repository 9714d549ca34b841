package playback

import (
	"math"
	"time"

	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/sim/host"
	"hotslot/sim/node"
)

// The directions of a network interface.
const (
	outbound = iota
	inbound
)

// A resourceSample holds one node's resource counters at one time.
type resourceSample struct {
	memory     float64    // bytes that count toward maxmemory; NaN if the node is down
	credit     float64    // bytes of burst credit
	saved      [2]float64 // seconds of NIC time that bursting has saved, outbound and inbound
	cpu        host.Usage
	machineCPU time.Duration
}

// A resourceSampler samples the resources that have a limit.
type resourceSampler struct {
	cl      *cluster.Cluster
	samples [][]resourceSample // by sample and node
}

// newResourceSampler returns a sampler that is attached to cl, or nil if no resource
// has a limit.
func newResourceSampler(cl *cluster.Cluster) *resourceSampler {
	if cl.Config.Node.Maxmemory == 0 && cl.Config.Network.NodeBandwidth == 0 && cl.Nodes[0].CPU() == nil {
		return nil
	}
	r := &resourceSampler{cl: cl}
	cl.OnSample = r.sample
	return r
}

func (r *resourceSampler) sample() {
	hosts, window := &r.cl.Net.Hosts, collect.MeasuredSeconds(r.cl)
	samples := make([]resourceSample, len(r.cl.Nodes))
	for i, n := range r.cl.Nodes {
		s := &samples[i]
		s.memory = r.cl.DataBytes(i) + float64(node.BufferBytes(n))
		s.cpu = collect.HostUsage(r.cl, i)
		if !n.Up() {
			s.memory = math.NaN()
		}
		if cpu := n.CPU(); cpu != nil {
			s.machineCPU = cpu.Machine().CPUTime(r.cl.Span.Window())
		}
		busyOut, busyIn := hosts.BusyTime(n.ID())
		loadOut, loadIn := hosts.BaselineLoad(r.cl.Span.Window(), n.ID())
		s.saved = [2]float64{float64(loadOut*window) - busyOut.Seconds(), float64(loadIn*window) - busyIn.Seconds()}
		s.credit = hosts.CreditLeft(n.ID(), r.cl.Sched.Now()) * float64(r.cl.Config.Network.NodeBurst.Credit)
	}
	r.samples = append(r.samples, samples)
}

// histories returns the history of each limited resource. r must have sampled the whole run, or be nil.
func (r *resourceSampler) histories() (all []result.Resource) {
	if r == nil || len(r.samples) == 0 {
		return nil
	}
	config := &r.cl.Config
	add := func(kind result.ResourceKind, limit float64, series func(node int) []float64) {
		resource := result.Resource{Kind: kind, Limit: limit, Values: make([][]result.Number, len(r.cl.Nodes))}
		for i := range resource.Values {
			for _, v := range series(i) {
				resource.Values[i] = append(resource.Values[i], result.Number(v))
			}
		}
		all = append(all, resource)
	}
	if limit := config.Node.Maxmemory; limit > 0 {
		add(result.ResourceMemory, float64(limit), r.gauge(func(s *resourceSample) float64 { return s.memory }))
	}
	if limit := config.Network.NodeBandwidth; limit > 0 {
		add(result.ResourceOutbound, float64(limit), func(i int) []float64 { return r.traffic(i, outbound) })
		add(result.ResourceInbound, float64(limit), func(i int) []float64 { return r.traffic(i, inbound) })
		if burst := config.Network.NodeBurst; burst.Bandwidth > limit && burst.Credit > 0 {
			add(result.ResourceCredit, 0, r.gauge(func(s *resourceSample) float64 { return s.credit }))
		}
	}
	if limit := config.Node.CPULimit; limit > 0 {
		// A window that cuts through a period can contain more than its share of the quota.
		most := limit + config.Node.CPUBurst.Seconds()/config.Node.CPUPeriod.Seconds()
		add(result.ResourceQuota, limit, r.rate(most, func(s *resourceSample) time.Duration { return s.cpu.CPU }))
		add(result.ResourceThrottled, 0, r.rate(1, func(s *resourceSample) time.Duration { return s.cpu.Throttled }))
	}
	if cpu := r.cl.Nodes[0].CPU(); cpu != nil && cpu.Machine().Cores() > 0 {
		cores := float64(cpu.Machine().Cores())
		add(result.ResourceCores, cores, r.rate(cores, func(s *resourceSample) time.Duration { return s.machineCPU }))
	}
	return all
}

// interval returns the time between samples.
func (r *resourceSampler) interval() time.Duration {
	return time.Duration(r.cl.Span.To) / time.Duration(len(r.samples))
}

// isMeasured reports whether the time after the given sample is past the warm-up, during which
// the counters stand still. The position may be fractional, and is -1 at the start of the run.
func (r *resourceSampler) isMeasured(position float64) bool {
	return (position+1)*float64(r.interval()) >= float64(r.cl.Span.From)
}

// gauge returns a function that lists one value from each of a node's samples.
func (r *resourceSampler) gauge(value func(*resourceSample) float64) func(int) []float64 {
	return func(node int) []float64 {
		series := make([]float64, len(r.samples))
		for k := range series {
			series[k] = value(&r.samples[k][node])
		}
		return series
	}
}

// rate returns a function that lists the growth of a node's counter per second, capped at most.
// Each value is a trailing mean over whole CFS periods, because a throttled node alternates
// between running and standing still within each period.
func (r *resourceSampler) rate(most float64, counter func(*resourceSample) time.Duration) func(int) []float64 {
	window := r.interval()
	if period := r.cl.Config.Node.CPUPeriod; r.cl.Config.Node.CPULimit > 0 {
		window = (8*window/period + 1) * period // several samples, to limit the error of interpolating
	}
	return func(node int) []float64 {
		totals := append([]float64{0},
			r.gauge(func(s *resourceSample) float64 { return counter(s).Seconds() })(node)...)
		series := make([]float64, len(r.samples))
		for k := range series {
			series[k] = math.NaN()
			if from := float64(k+1) - float64(window)/float64(r.interval()); r.isMeasured(from - 1) {
				i := int(from)
				before := totals[i] + float64((from-float64(i))*(totals[i+1]-totals[i]))
				series[k] = max(0, min(most, (totals[k+1]-before)/window.Seconds()))
			}
		}
		return series
	}
}

// traffic returns the bytes per second that node i sent or received between samples.
func (r *resourceSampler) traffic(i, direction int) []float64 {
	series, before := collect.NICSeries(r.cl, i, direction == outbound), 0.0
	for k, utilization := range series {
		saved := r.samples[k][i].saved[direction]
		series[k] = (utilization + max(0, saved-before)/r.interval().Seconds()) *
			float64(r.cl.Config.Network.NodeBandwidth)
		before = saved
		if !r.isMeasured(float64(k - 1)) {
			series[k] = math.NaN()
		}
	}
	return series
}
