// Package host models the CPU of the machines that nodes run on: their cores, and the CPU
// limit of each node's container.
//
// A [Machine] has cores and runs one or more processes. A [Process] has two kinds of
// threads. Foreground threads, which are the main thread and I/O threads that sleep
// when idle, run in short stretches. Each stretch takes a core and is never preempted.
// Background threads, which are fork children, the lazy-free thread and I/O threads that
// busy-wait, stay runnable for a long time. If they outnumber the idle cores, all running
// threads get an equal share.
//
// All threads of a process draw on one CFS quota. When it is used up, they all stop until
// the next period begins.
//
// The model leaves out the cost of context switches, simultaneous multithreading, CPU
// weights (Kubernetes requests), and the per-core slices in which Linux hands out a quota.
package host

import "time"

// MinQuota is the smallest CFS quota that Linux accepts.
const MinQuota = time.Millisecond

// A Limit is a CFS bandwidth limit on all threads and child processes of a node,
// which is how Kubernetes and Docker enforce CPU limits.
type Limit struct {
	CPULimit  float64       `toml:"cpu_limit" takes:"hardware" fixed:"by price" unit:"cores" range:"0 or 0.001 to 1024" also:"cpu_quota, limits" upstream:"resources.limits.cpu" about:"CPU limit of the node's container in cores, such as \"500m\" or 2, enforced as a CFS quota; 0 means no limit"`
	CPUPeriod time.Duration `toml:"cpu_period" default:"100ms" range:"1ms to 1s" bare:"us" upstream:"cpu.cfs_period_us" about:"how often the quota of cpu_limit is refilled"`
	CPUBurst  time.Duration `toml:"cpu_burst" bare:"us" upstream:"cpu.cfs_burst_us" about:"unused CPU time that may carry over to later periods, at most one period's quota"`
}

// Quota returns the CPU time that the node may use in each period, or 0 if there is
// no limit.
func (l *Limit) Quota() time.Duration {
	return time.Duration(float64(l.CPULimit*float64(l.CPUPeriod)) + 0.5)
}
