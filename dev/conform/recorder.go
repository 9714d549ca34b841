package main

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"go.yaml.in/yaml/v3"

	"hotslot/internal/testutil/realserver"
)

// A recorder runs schedules on real clusters, several at a time.
type recorder struct {
	programs map[string]realserver.Program // by version
	subnets  chan int                      // those that no cluster is using
	logs     string                        // directory for the servers' files
	starts   <-chan time.Time              // spreads out the starts, which take most of the CPU time
}

// newRecorder returns a recorder for the given server programs, which runs up to clusters clusters at a time.
func newRecorder(servers []string, clusters int, logs string) (*recorder, error) {
	r := &recorder{programs: map[string]realserver.Program{}, subnets: make(chan int, clusters), logs: logs,
		starts: time.Tick(time.Second)}
	for i := range clusters {
		r.subnets <- i + 1
	}
	for _, server := range servers {
		program, err := realserver.Identify(server)
		if err != nil {
			return nil, err
		}
		r.programs[program.Version] = program
	}
	return r, os.MkdirAll(logs, 0o755)
}

// isolate restarts the program in its own network and PID namespaces, unless that has been done. There it can
// change the firewall without privileges or side effects, and no server outlives it.
func isolate() error {
	const marker = "HOTSLOT_ISOLATED"
	if os.Getenv(marker) != "" {
		return exec.Command("ip", "link", "set", "lo", "up").Run()
	}
	unshare, err := exec.LookPath("unshare")
	if err != nil {
		return fmt.Errorf("recording needs Linux with unshare, ip and nft: %w", err)
	}
	args := append([]string{unshare, "--map-root-user", "--net", "--pid", "--kill-child"}, os.Args...)
	return syscall.Exec(unshare, args, append(os.Environ(), marker+"=1"))
}

// readSchedules reads a file with one schedule on each line, and comments that start with "#".
func readSchedules(path string) (all []schedule, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	for i, line := range strings.Split(string(data), "\n") {
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		s, err := parseSchedule(line)
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, i+1, err)
		}
		all = append(all, s)
	}
	return all, nil
}

// record runs one schedule as soon as a subnet is free. See [realCluster.run] for rng.
func (r *recorder) record(version string, s schedule, rng *rand.Rand) (record, error) {
	subnet := <-r.subnets
	defer func() { r.subnets <- subnet }()
	<-r.starts
	dir, err := os.MkdirTemp(r.logs, s.name+"-"+version+"-")
	if err != nil {
		return record{}, err
	}
	c := &realCluster{program: r.programs[version], schedule: s, subnet: subnet, dir: dir}
	result, err := c.run(rng)
	if err != nil {
		return record{}, fmt.Errorf("%s on %s: %w; see %s", s, version, err, dir)
	}
	return result, nil
}

// recordAll runs the given schedules and count random ones on each version. It writes each record to out when it is
// complete, and goes on if a schedule fails.
func (r *recorder) recordAll(schedules []schedule, firstSeed, count uint64, out io.Writer) (all []record, err error) {
	var wg sync.WaitGroup
	var mu sync.Mutex
	run := func(version string, s schedule, rng *rand.Rand) {
		result, runErr := r.record(version, s, rng)
		mu.Lock()
		defer mu.Unlock()
		if runErr == nil {
			all = append(all, result)
			encoder := yaml.NewEncoder(out)
			runErr = errors.Join(encoder.Encode([]record{result}), encoder.Close())
		}
		err = errors.Join(err, runErr)
	}
	for version := range r.programs {
		for _, s := range schedules {
			if len(s.versions) == 0 || slices.Contains(s.versions, version) {
				wg.Go(func() { run(version, s, nil) })
			}
		}
		for i := range count {
			s, rng := randomSchedule(version, firstSeed+i)
			wg.Go(func() { run(version, s, rng) })
		}
	}
	wg.Wait()
	return all, err
}

// shrinkAll returns a shrunk version of each disagreement.
func (r *recorder) shrinkAll(disagreements []comparison) []comparison {
	shrunk := make([]comparison, len(disagreements))
	var wg sync.WaitGroup
	for i, c := range disagreements {
		wg.Go(func() {
			shrunk[i] = shrink(c, func(s schedule) (comparison, error) {
				result, err := r.record(c.Version, s, nil)
				if err != nil {
					return comparison{}, err
				}
				return compare(result)
			})
		})
	}
	wg.Wait()
	return shrunk
}
