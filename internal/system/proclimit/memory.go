package proclimit

import (
	"fmt"
	"math"
	"os"
	"runtime/metrics"
	"strings"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// DefaultMemory returns the default memory budget in bytes: 80% of the smallest
// of physical memory, the cgroup limit and the process's ulimits. It returns 0 if
// none of them is known.
func DefaultMemory() int64 {
	lowest := ulimitMemory()
	for _, provider := range []memlimit.Provider{memlimit.FromSystem, memlimit.FromCgroup} {
		if bytes, err := provider(); err == nil && bytes <= math.MaxInt64 {
			lowest = lowerLimit(lowest, int64(bytes))
		}
	}
	return lowest / 5 * 4
}

// lowerLimit returns the stricter of two limits, where 0 means no limit.
func lowerLimit(a, b int64) int64 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// memoryUse returns the bytes that the runtime currently holds from the operating system, and the part of them that
// the latest garbage collection has shown to be needed.
func memoryUse() (inUse, needed int64) {
	samples := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/gc/heap/live:bytes"},
	}
	metrics.Read(samples)
	read := func(i int) int64 { return int64(samples[i].Value.Uint64()) }
	total, released, free, objects, live := read(0), read(1), read(2), read(3), read(4)
	inUse = total - released
	return inUse, inUse - free - objects + live
}

// ulimitMemory returns the bytes that the process can safely use under ulimit -v
// and -d, or 0 if neither is set. Exceeding them would crash the Go runtime with
// exit status 2, which callers would mistake for a usage error.
func ulimitMemory() int64 {
	// These files exist only on Linux. Elsewhere no limit is found.
	limits, _ := os.ReadFile("/proc/self/limits")
	status, _ := os.ReadFile("/proc/self/status")
	return ulimitHeadroom(string(limits), string(status))
}

// ulimitHeadroom computes ulimitMemory from the contents of /proc/self/limits and
// /proc/self/status. It returns only half of the remaining space, because a
// growing slice briefly exists twice.
func ulimitHeadroom(limits, status string) (lowest int64) {
	numberAfter := func(text, label string) (n int64) {
		_, rest, _ := strings.Cut(text, label)
		fmt.Sscan(rest, &n) // "unlimited" leaves n at 0
		return n
	}
	for _, r := range []struct{ limit, usedKB string }{{"Max address space", "VmSize:"}, {"Max data size", "VmData:"}} {
		if limit := numberAfter(limits, r.limit); limit > 0 {
			lowest = lowerLimit(lowest, max(1<<20, (limit-numberAfter(status, r.usedKB)<<10)/2))
		}
	}
	return lowest
}
