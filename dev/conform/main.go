// Conform applies the same faults and operator commands to real and simulated clusters, and compares their final
// states: every node's view of roles, slots, failures and the order of epochs, its redirects, and the acknowledged
// writes that it still has. A real outcome must equal the simulated one for at least one seed.
//
//	make conform FLAGS='-random 100 -seed 5000'                    # record, compare and shrink
//	make conform FLAGS='-file dev/conform/testdata/upstream.txt'   # the same for written schedules
//	make conform FLAGS='-replay dev/conform/testdata/random.yaml'  # compare without real servers
//
// Recording uses the programs in $REDIS_SERVERS, or redis-server. It needs Linux with unshare, ip and nft, and takes
// about a minute for each schedule, most of it idle. The exit status is 1 if an outcome differs, and 2 after an error.
package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

var (
	random      = flag.Uint64("random", 0, "`number` of random schedules to record on each server")
	firstSeed   = flag.Uint64("seed", 1, "seed of the first random schedule")
	file        = flag.String("file", "", "record the schedules in this `file`")
	replay      = flag.String("replay", "", "compare the records in this `file` instead of recording new ones")
	outDir      = flag.String("out", "out/conform", "`directory` for records.yaml, which is appended to, and the logs")
	clusters    = flag.Int("clusters", 12, "`number` of real clusters to run at a time, from 1 to 254")
	recordOnly  = flag.Bool("record-only", false, "do not compare the new records")
	shrinkAfter = flag.Bool("shrink", true, "shorten each new schedule whose outcome differs")
)

func main() {
	flag.Parse()
	disagreements, err := run()
	if err != nil {
		fmt.Fprintln(os.Stderr, "conform:", err)
		os.Exit(2)
	}
	if len(disagreements) > 0 {
		os.Exit(1)
	}
}

func run() (disagreements []comparison, err error) {
	switch recording := *random > 0 || *file != ""; {
	case recording == (*replay != "") || flag.NArg() > 0:
		return nil, errors.New("give -random N or -file FILE to record, or -replay FILE, and no arguments")
	case *clusters < 1 || *clusters > 254:
		return nil, errors.New("-clusters must be from 1 to 254")
	case recording:
		return recordAndCompare()
	}
	records, err := readRecords(*replay)
	if err != nil {
		return nil, err
	}
	return report(records)
}

func recordAndCompare() (disagreements []comparison, err error) {
	if err := isolate(); err != nil {
		return nil, err
	}
	var schedules []schedule
	if *file != "" {
		if schedules, err = readSchedules(*file); err != nil {
			return nil, err
		}
	}
	servers := strings.Fields(cmp.Or(os.Getenv("REDIS_SERVERS"), "redis-server"))
	r, err := newRecorder(servers, *clusters, filepath.Join(*outDir, "logs"))
	if err != nil {
		return nil, err
	}
	out, err := os.OpenFile(filepath.Join(*outDir, "records.yaml"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	fmt.Println("Recording to", out.Name())
	records, recordErr := r.recordAll(schedules, *firstSeed, *random, out)
	recordErr = errors.Join(recordErr, out.Close())
	if *recordOnly {
		return nil, recordErr
	}
	disagreements, err = report(records)
	if *shrinkAfter && len(disagreements) > 0 {
		fmt.Println("\nShrinking the schedules that differ:")
		for _, c := range r.shrinkAll(disagreements) {
			fmt.Println(c)
		}
	}
	return disagreements, errors.Join(recordErr, err)
}

// report compares the records, and prints each result and the totals. It goes on if a simulation fails.
func report(records []record) (disagreements []comparison, err error) {
	tallies := map[string]tally{}
	for _, r := range records {
		c, compareErr := compare(r)
		if compareErr != nil {
			err = errors.Join(err, compareErr)
			continue
		}
		fmt.Println(c)
		tallies[r.Version] = tallies[r.Version].add(c)
		if c.differs() {
			disagreements = append(disagreements, c)
		}
	}
	for _, version := range slices.Sorted(maps.Keys(tallies)) {
		t := tallies[version]
		fmt.Printf("%s: %d same (%d only with random delays), %d different, %d unsettled\n",
			version, t.same, t.delayed, t.different, t.unsettled)
	}
	return disagreements, err
}
