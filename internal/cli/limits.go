package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
)

// An overstepped limit ends a simulation as an interrupt does: what is finished is reported.
type overstepped struct {
	why    string
	status exit
}

// Error says which limit it was.
func (o overstepped) Error() string { return o.why }

// Is matches the end of a context, which the experiment takes it for.
func (o overstepped) Is(target error) bool { return target == context.Canceled }

// A budget is what a command may take; 0: there is no limit.
type budget struct {
	maxTime   time.Duration
	maxMemory int64 // bytes
}

// withBudget adds --max-time and --max-memory to cmd and enforces them.
func (m *Main) withBudget(cmd *cobra.Command) *cobra.Command {
	b, run := new(budget), cmd.RunE
	flagSet{cmd}.addBudget(b)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		ctx, stop := b.limited(cmd.Context())
		defer stop()
		cmd.SetContext(ctx)
		err := run(cmd, args)
		if errors.Is(err, exitInterrupted) {
			return m.stopped(ctx, cmd.Name())
		}
		return err
	}
	return cmd
}

// limited returns a context that ends when the command has run for too long, or takes too much memory.
func (f *budget) limited(ctx context.Context) (context.Context, context.CancelFunc) {
	stop := context.CancelFunc(func() {})
	if f.maxTime > 0 {
		ctx, stop = context.WithTimeoutCause(ctx, f.maxTime,
			overstepped{fmt.Sprintf("ended after %v (--max-time)", f.maxTime), exitInterrupted})
	}
	ctx, cancel := context.WithCancelCause(ctx)
	before := debug.SetMemoryLimit(-1)
	if f.maxMemory > 0 {
		debug.SetMemoryLimit(f.maxMemory - f.maxMemory/10) // near it, garbage is collected more often
		go func() {
			for tick := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-tick {
				if inUse() > f.maxMemory {
					cancel(overstepped{fmt.Sprintf("takes more than %s of memory (--max-memory). "+
						"Run less at a time or for a shorter duration, or raise the limit", gigabytes(f.maxMemory)), exitInternal})
				}
			}
		}()
	}
	return ctx, func() { cancel(nil); stop(); debug.SetMemoryLimit(before) }
}

// stopped tells which limit has ended the runs of a file, if any has, and returns the exit status for their early end.
func (m *Main) stopped(ctx context.Context, file string) exit {
	if limit := new(overstepped); errors.As(context.Cause(ctx), limit) {
		m.warn("%s: %s", file, limit.why)
		return limit.status
	}
	return exitInterrupted
}

// paceCollector sets how much garbage there may be: a twentieth of what is in use, since a large cluster takes
// gigabytes, but at least 64 MB, since each collection takes time. It runs again after each.
func paceCollector(*[16]byte) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	const least = 4 << 20 // the runtime applies the percentage to this much, however little is in use
	debug.SetGCPercent(int(max(5, 100*(64<<20)/max(least, live[0].Value.Uint64()))))
	runtime.SetFinalizer(new([16]byte), paceCollector)
}

// inUse returns the bytes that the process has from the system.
func inUse() int64 {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	return int64(samples[0].Value.Uint64() - samples[1].Value.Uint64())
}

// jobsFor returns how many runs of a scenario fit into memory at a time, and at most as many as were asked for. It is
// an error if not even one does.
func (f *runFlags) jobsFor(s *scenario.Scenario, cores int) (int, error) {
	jobs := f.jobs
	if jobs == 0 {
		jobs = cores
	}
	each := s.MemoryOfRun()
	if f.maxMemory == 0 || each == 0 {
		return jobs, nil
	}
	if each > f.maxMemory {
		return 0, fmt.Errorf("a run takes about %s of memory, and %s are allowed (--max-memory)", gigabytes(each),
			gigabytes(f.maxMemory))
	}
	return int(min(int64(jobs), f.maxMemory/each)), nil
}

func gigabytes(bytes int64) string {
	if bytes < 1e9 {
		return fmt.Sprintf("%.0f MB", float64(bytes)/1e6)
	}
	return fmt.Sprintf("%.1f GB", float64(bytes)/1e9)
}

// memoryOfMachine returns most of the memory that the machine, or the container, has; 0 if that is not known.
func memoryOfMachine() int64 {
	least := int64(0)
	note := func(bytes int64) {
		if bytes > 0 && (least == 0 || bytes < least) {
			least = bytes
		}
	}
	info, _ := os.ReadFile("/proc/meminfo") // there is none but on Linux
	if fields := strings.Fields(string(info)); len(fields) > 1 && fields[0] == "MemTotal:" {
		kilobytes, _ := strconv.ParseInt(fields[1], 10, 64)
		note(kilobytes << 10)
	}
	for _, file := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		limit, _ := os.ReadFile(file)
		bytes, _ := strconv.ParseInt(strings.TrimSpace(string(limit)), 10, 64) // "max" is none
		note(bytes)
	}
	note(memoryOfProcess())
	return least / 5 * 4
}

// memoryOfProcess returns how much memory the process may use under ulimit -v and -d; 0 if they set no limit. Beyond
// them Go ends with the exit status of bad usage.
func memoryOfProcess() int64 {
	limits, _ := os.ReadFile("/proc/self/limits")
	status, _ := os.ReadFile("/proc/self/status")
	return roomUnder(string(limits), string(status))
}

// roomUnder returns half of what is left under the limits of a process, since a list that grows is there twice.
func roomUnder(limits, status string) (least int64) {
	after := func(text, name string) (n int64) { // "unlimited" is 0
		_, rest, _ := strings.Cut(text, name)
		fmt.Sscan(rest, &n)
		return n
	}
	for _, names := range [][2]string{{"Max address space", "VmSize:"}, {"Max data size", "VmData:"}} {
		limit := after(limits, names[0])
		if room := max(1<<20, (limit-after(status, names[1])<<10)/2); limit > 0 && (least == 0 || room < least) {
			least = room
		}
	}
	return least
}

// addBudget defines the flags that limit time and memory.
func (f flagSet) addBudget(b *budget) {
	b.maxMemory = memoryOfMachine()
	f.add("max-time", "stop after this much wall-clock `TIME`, such as 10m", parseInto(&b.maxTime, schema.ParseDuration))
	f.add("max-memory", "stop if memory use exceeds `SIZE`, such as 4GB (default: 80% of available memory)",
		parseInto(&b.maxMemory, schema.ParseSize))
}
