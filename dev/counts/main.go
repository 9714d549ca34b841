// Counts sends the same operations to real and simulated clusters, and compares what does not depend on timing:
// commands and errors per node, the bytes of requests, replies and replication, hits and misses, keys and memory.
//
//	make counts FLAGS='-random 100 -seed 5000 -list'               # record and compare random cases
//	make counts FLAGS='-sweep -match ^hget -list'                  # the same for each command alone
//	make counts FLAGS='-replay dev/counts/testdata/held-out.jsonl' # compare without real servers
//	make counts FLAGS='-replay out/counts.jsonl -match ^5007$ -dump out/5007'
//
// Recording uses the programs in $REDIS_SERVERS, or redis-server. The exit status is 1 if a count differs, and 2 after
// an error.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"hotslot/internal/testutil/realserver"
)

var (
	random     = flag.Int("random", 0, "`number` of random cases to record; the servers take turns")
	firstSeed  = flag.Int("seed", 0, "seed of the first random case")
	withSweep  = flag.Bool("sweep", false, "record each command alone, in both encodings and on each server")
	outFile    = flag.String("out", "out/counts.jsonl", "`file` for the new records")
	recordOnly = flag.Bool("record-only", false, "do not compare the new records")
	replay     = flag.String("replay", "", "compare the records in this `file` instead of recording new ones")
	only       = flag.String("version", "", "compare only the records of this `version`, such as redis-7.0")
	list       = flag.Bool("list", false, "print each difference")
	dumpDir    = flag.String("dump", "", "print all counts of the first case, and write its files to this `directory`")
	match      regexp.Regexp
)

func main() {
	flag.TextVar(&match, "match", regexp.MustCompile(""), "use only the cases whose seed or name matches this `regexp`")
	flag.Parse()
	differs, err := run()
	if err != nil {
		fmt.Fprintln(os.Stderr, "counts:", err)
		os.Exit(2)
	}
	if differs {
		os.Exit(1)
	}
}

func run() (differs bool, err error) {
	isRecording := *random > 0 || *withSweep
	if isRecording == (*replay != "") || flag.NArg() > 0 {
		return false, errors.New("give -random N or -sweep to record, or -replay FILE, and no arguments")
	}
	if isRecording {
		if err := recordAll(); err != nil || *recordOnly {
			return false, err
		}
	}
	records, err := readRecords(cmp.Or(*replay, *outFile))
	records = slices.DeleteFunc(records, func(r record) bool {
		return !match.MatchString(r.Case) || *only != "" && r.Version != *only
	})
	switch {
	case err != nil:
		return false, err
	case len(records) == 0:
		return false, errors.New("no record matches")
	case *dumpDir != "":
		return dump(records[0], *dumpDir)
	}
	return report(records)
}

// recordAll records the cases that the flags select.
func recordAll() (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := os.MkdirAll(filepath.Dir(*outFile), 0o755); err != nil {
		return err
	}
	out, err := os.Create(*outFile)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	servers := strings.Fields(cmp.Or(os.Getenv("REDIS_SERVERS"), "redis-server"))
	for i, server := range servers {
		p, err := realserver.Identify(server)
		if err != nil {
			return err
		}
		var names []string
		if *withSweep {
			names = sweep(p.Version)
		}
		for n := i; n < *random; n += len(servers) {
			names = append(names, strconv.Itoa(*firstSeed+n))
		}
		names = slices.DeleteFunc(names, func(name string) bool { return !match.MatchString(name) })
		fmt.Fprintf(os.Stderr, "Recording %d cases on %s to %s\n", len(names), p.Version, *outFile)
		if err := recordOn(ctx, p, names, out); err != nil {
			return err
		}
	}
	return nil
}

// recordOn runs the named cases on one cluster, and writes their records to out.
func recordOn(ctx context.Context, p realserver.Program, names []string, out io.Writer) error {
	cluster, err := startCluster(p)
	if err != nil {
		return err
	}
	defer cluster.stop()
	for _, name := range names {
		c, err := generate(name, p.Version)
		if err != nil {
			return err
		}
		r, err := cluster.record(c)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return fmt.Errorf("%s on %s: %w", name, p.Version, err)
		}
		if err := json.NewEncoder(out).Encode(r); err != nil {
			return err
		}
	}
	return nil
}

// report compares the records, and prints the rate of each kind. It goes on if a simulation fails.
func report(records []record) (differs bool, err error) {
	rates := tally{}
	for _, r := range records {
		c, compareErr := compare(r)
		if compareErr != nil {
			err = errors.Join(err, compareErr)
			continue
		}
		rates.add(c)
		for _, k := range c.differences() {
			differs = true
			if *list {
				fmt.Println(c.line(k))
			}
		}
	}
	for _, k := range kinds {
		fmt.Printf("%-12s %v\n", k.name, rates[k.name])
	}
	return differs, err
}

// dump writes the scenario of r and the commands that a real cluster gets to dir, and prints all counts.
func dump(r record, dir string) (differs bool, err error) {
	tc, err := r.testCase()
	if err != nil {
		return false, err
	}
	write := func(name string, data []byte) error { return os.WriteFile(filepath.Join(dir, name), data, 0o644) }
	if err := cmp.Or(os.MkdirAll(dir, 0o755), write(scenarioFile, tc.scenarioText())); err != nil {
		return false, err
	}
	t, err := tc.traffic()
	if err != nil {
		return false, err
	}
	fill := []operation{{commands: t.fill}}
	if err := cmp.Or(write(recordingFile, monitorText(t.ops)), write("fill.txt", monitorText(fill))); err != nil {
		return false, err
	}
	c, err := compare(r)
	if err != nil {
		return false, err
	}
	for _, k := range kinds {
		fmt.Println(c.line(k))
	}
	return len(c.differences()) > 0, nil
}
