//go:build unix

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"

	"hotslot/dev/internal/validation"
	"hotslot/sim/slots"
)

// lettuceClasses holds the compiled application and its libraries. The path is relative to the root of the repository.
const lettuceClasses = "dev/realbench/lettuce/target"

var lettuceDesign = validation.Design{Primaries: 3, Replicas: 1, Timeout: 5 * time.Second}

// lettuceSetups holds the command of each setup, and its properties under spring.data.redis.
var lettuceSetups = map[string]struct {
	command    string
	properties []string
}{
	"defaults": {"append", nil},
	"refresh":  {"append", []string{"lettuce.cluster.refresh.adaptive=true", "lettuce.cluster.refresh.period=30s"}},
	"timeout": {"append", []string{"lettuce.cluster.refresh.adaptive=true", "lettuce.cluster.refresh.period=15s",
		"timeout=2s"}},
	"replica": {"get", []string{"lettuce.read-from=replica-preferred"}},
}

// lettuceWarmup is the time from the start of the load until the measurement. The event follows within a second.
const lettuceWarmup = 10 * time.Second

// A lettuceEvent disrupts the first shard.
type lettuceEvent struct {
	victim int            // index of the server
	signal syscall.Signal // SIGKILL or SIGSTOP, or 0 to move the victim's keys to another primary
	length time.Duration  // until the victim returns; slot map requests and MOVED are counted for this long
	window time.Duration  // length of the measurement
}

var lettuceEvents = map[string]lettuceEvent{
	"killed":         {0, syscall.SIGKILL, 60 * time.Second, 72 * time.Second},
	"frozen":         {0, syscall.SIGSTOP, 40 * time.Second, 52 * time.Second},
	"replica-killed": {3, syscall.SIGKILL, 60 * time.Second, 72 * time.Second},
	"replica-frozen": {3, syscall.SIGSTOP, 40 * time.Second, 52 * time.Second},
	"resharded":      {0, 0, 33 * time.Second, 33 * time.Second},
}

// A lettuceCase names a release of Lettuce, an entry of lettuceSetups and one of lettuceEvents.
type lettuceCase struct{ release, setup, event string }

// matchLettuce returns the case that the -config flag selects, or nil.
func matchLettuce(config string) *lettuceCase {
	parts := strings.Split(config, "/")
	if len(parts) != 4 || parts[0] != "lettuce" {
		return nil
	}
	c := &lettuceCase{parts[1], parts[2], parts[3]}
	if lettuceSetups[c.setup].command == "" || lettuceEvents[c.event].window == 0 {
		return nil
	}
	return c
}

// measureLettuce appends a row for each trial to lettuce.csv.
func measureLettuce(ctx context.Context, o options) error {
	header := []string{"library", "setup", "event", "outage_s", "failed", "lost", "requests", "slowest_s", "moved"}
	for range o.trials {
		t := lettuceTrial{lettuceCase: *o.lettuce}
		if err := t.run(ctx, o); err != nil {
			return err
		}
		fmt.Fprintln(os.Stderr, strings.Join(t.row(), ", "))
		if err := appendRow(filepath.Join(o.out, "lettuce.csv"), header, t.row()); err != nil {
			return err
		}
	}
	return nil
}

// A lettuceTrial is one run of a case, on a new cluster.
type lettuceTrial struct {
	lettuceCase
	*cluster
	keys         []string            // ten on each primary, with the primaries in turn
	acknowledged map[string][]string // by key, the IDs of the operations that succeeded

	failed, slow          int // operations on the first shard
	lost, requests, moved int
	slowest               time.Duration
}

// row returns the results. The outage is the failed and slow operations, in seconds of the shard's traffic.
func (t *lettuceTrial) row() []string {
	const shardRate = 100.0 / 3
	return []string{"lettuce@" + t.release, t.setup, t.event, fmt.Sprintf("%.2f", float64(t.failed+t.slow)/shardRate),
		strconv.Itoa(t.failed), strconv.Itoa(t.lost), strconv.Itoa(t.requests),
		fmt.Sprintf("%.2f", t.slowest.Seconds()), strconv.Itoa(t.moved)}
}

func (t *lettuceTrial) run(ctx context.Context, o options) error {
	dir, err := os.MkdirTemp("", "measure")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	t.cluster, err = newCluster(ctx, o, slots.Even(o.design.Primaries), dir)
	defer t.stop()
	if err != nil {
		return err
	}
	if err := t.createKeys(ctx); err != nil {
		return err
	}
	java := exec.CommandContext(ctx, "java", t.javaArgs()...)
	java.Stderr = os.Stderr
	output, err := java.StdoutPipe()
	if err != nil {
		return err
	}
	if err := java.Start(); err != nil {
		return err
	}
	lines := bufio.NewScanner(output)
	if !lines.Scan() {
		return fmt.Errorf("the application in %s did not start: %w", lettuceClasses, java.Wait())
	}
	from := time.Now().Add(lettuceWarmup)
	disrupted := make(chan error)
	go func() {
		err := t.disrupt(ctx, lettuceEvents[t.event], from)
		disrupted <- errors.Join(err, java.Process.Kill())
	}()
	err = errors.Join(t.readOperations(lines, from), <-disrupted)
	_ = java.Wait() // returns an error because the process was killed
	if err != nil || lettuceSetups[t.setup].command == "get" {
		return err
	}
	return t.countLostWrites(ctx)
}

// createKeys chooses and writes the keys. Lettuce reads only from replicas that have received a write.
func (t *lettuceTrial) createKeys(ctx context.Context) error {
	for n := 1000; len(t.keys) < 10*t.Primaries; n++ {
		key, primary := fmt.Sprint("k", n), len(t.keys)%t.Primaries
		if int(t.owners[slots.Of(key)]) != primary {
			continue
		}
		t.keys = append(t.keys, key)
		if _, err := t.servers[primary].do("SET " + key + " IDs:"); err != nil {
			return err
		}
	}
	for _, s := range t.servers {
		if err := s.await(ctx, "INFO keyspace", "keys=10,"); err != nil {
			return err
		}
	}
	return nil
}

// javaArgs returns the arguments that start the application.
func (t *lettuceTrial) javaArgs() []string {
	var seeds []string
	for _, s := range t.servers {
		seeds = append(seeds, address(s.port))
	}
	args := []string{"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
		"-cp", lettuceClasses + ":" + filepath.Join(lettuceClasses, t.release, "*"),
		"-Dspring.data.redis.cluster.nodes=" + strings.Join(seeds, ",")}
	setup := lettuceSetups[t.setup]
	for _, property := range setup.properties {
		args = append(args, "-Dspring.data.redis."+property)
	}
	return slices.Concat(args, []string{"Load", setup.command}, t.keys)
}

// disrupt applies e and returns at the end of the measurement, which starts at from.
func (t *lettuceTrial) disrupt(ctx context.Context, e lettuceEvent, from time.Time) (err error) {
	waitUntil := func(d time.Duration) {
		select {
		case <-ctx.Done():
		case <-time.After(time.Until(from.Add(d))):
		}
	}
	waitUntil(0)
	for _, s := range t.servers {
		if _, err := s.do("CONFIG RESETSTAT"); err != nil {
			return err
		}
	}
	victim, start := t.servers[e.victim], rand.N(time.Second)
	waitUntil(start)
	if e.signal != 0 {
		err = victim.signal(e.signal)
	} else {
		for i := e.victim; i < len(t.keys) && err == nil; i += t.Primaries {
			err = t.migrateSlot(int(slots.Of(t.keys[i])), t.servers[2], 1300*time.Millisecond)
		}
	}
	waitUntil(e.length)
	for _, s := range t.servers {
		if s != victim || e.signal == 0 {
			err = errors.Join(err, t.addCounters(s))
		}
	}
	switch e.signal {
	case syscall.SIGKILL:
		victim.kill()
		waitUntil(start + e.length)
		err = errors.Join(err, victim.start())
	case syscall.SIGSTOP:
		waitUntil(start + e.length)
		err = errors.Join(err, victim.signal(syscall.SIGCONT))
	}
	waitUntil(e.window)
	return errors.Join(err, ctx.Err())
}

// addCounters adds the slot map requests that s has received, and the MOVED replies that it has sent.
func (t *lettuceTrial) addCounters(s *server) error {
	info, err := s.do("INFO commandstats errorstats")
	counter := func(prefix string) (n int) {
		if match := regexp.MustCompile(regexp.QuoteMeta(prefix) + `(\d+)`).FindStringSubmatch(info); match != nil {
			n, _ = strconv.Atoi(match[1])
		}
		return n
	}
	t.requests += counter("cmdstat_cluster|nodes:calls=")
	t.moved += counter("errorstat_MOVED:count=")
	return err
}

// readOperations records the operations that end after from, until the application exits.
func (t *lettuceTrial) readOperations(lines *bufio.Scanner, from time.Time) error {
	t.acknowledged = map[string][]string{}
	for lines.Scan() {
		var key, id string
		var latency time.Duration
		var ok bool
		if _, err := fmt.Sscan(lines.Text(), &key, &id, &latency, &ok); err != nil {
			return fmt.Errorf("unexpected output %q: %w", lines.Text(), err)
		}
		if time.Now().Before(from) {
			continue
		}
		t.slowest = max(t.slowest, latency)
		if ok {
			t.acknowledged[key] = append(t.acknowledged[key], id)
		}
		switch {
		case t.owners[slots.Of(key)] != 0:
		case !ok:
			t.failed++
		case latency > validation.SlowLatency:
			t.slow++
		}
	}
	return lines.Err()
}

// countLostWrites counts the acknowledged writes that are missing from the keys.
func (t *lettuceTrial) countLostWrites(ctx context.Context) error {
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{address(t.servers[1].port)}})
	defer client.Close()
	for key, ids := range t.acknowledged {
		value, err := client.Get(ctx, key).Result()
		if err != nil {
			return err
		}
		present := strings.Fields(value)
		for _, id := range ids {
			if !slices.Contains(present, id) {
				t.lost++
			}
		}
	}
	return nil
}
