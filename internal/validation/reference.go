package validation

import (
	"embed"
	"encoding/csv"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
)

//go:embed data/*.csv
var shipped embed.FS

// Data is a folder of measurements: files such as failover_3x1_2000.csv, one for each configuration, and
// partition_A.csv, replica_migration.csv and gossip_rate.csv, if they are there.
type Data struct{ fs.FS }

// Shipped returns the measurements that belong to the project.
func Shipped() Data {
	folder, err := fs.Sub(shipped, "data")
	if err != nil {
		panic(err) // that is no path
	}
	return Data{folder}
}

// failovers is how the names of files with failovers begin.
const failovers = "failover_"

// Designs returns the configurations of which failovers were measured.
func (d Data) Designs() (all []Design) {
	files, err := fs.Glob(d, failovers+"*.csv")
	if err != nil {
		panic(err) // that is no pattern
	}
	for _, file := range files {
		if design, ok := ParseDesign(file[len(failovers) : len(file)-len(".csv")]); ok {
			all = append(all, design)
		}
	}
	return all
}

// has reports whether there is a file of a set.
func (d Data) has(set string) bool {
	_, err := fs.Stat(d, set+".csv")
	return err == nil
}

// A table is a file of measurements.
type table struct {
	file    string
	columns map[string]int
	rows    [][]string
	err     error // the first one of those that read values
}

// table returns a file of measurements.
func (d Data) table(file string) (*table, error) {
	f, err := d.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if len(rows) < 2 {
		return nil, fmt.Errorf("%s: nothing was measured. Write a line of names and a line for each trial", file)
	}
	t := &table{file: file, columns: map[string]int{}, rows: rows[1:]}
	for i, name := range rows[0] {
		t.columns[name] = i
	}
	return t, nil
}

// fail keeps the first error.
func (t *table) fail(format string, args ...any) {
	if t.err == nil {
		t.err = fmt.Errorf(t.file+": "+format, args...)
	}
}

// text returns the cell of a row and column.
func (t *table) text(row int, column string) string {
	i, ok := t.columns[column]
	if !ok {
		t.fail("no column %q", column)
		return ""
	}
	return t.rows[row][i]
}

// numbers returns the numbers in a cell.
func (t *table) numbers(row int, column string) (xs []float64) {
	for _, word := range strings.Fields(t.text(row, column)) {
		x, err := strconv.ParseFloat(word, 64)
		if err != nil {
			t.fail("row %d, %s: %w", row+1, column, err)
		}
		xs = append(xs, x)
	}
	return xs
}

// number returns the number in a cell; none if it is empty.
func (t *table) number(row int, column string) float64 {
	if xs := t.numbers(row, column); len(xs) > 0 {
		return xs[0]
	}
	return none
}

// columnOf says where a phase is written down.
var columnOf = map[Phase]string{
	FirstPFAIL: "t_first_pfail_ms", Failed: "t_fail_ms", Scheduled: "t_election_sched_ms",
	Started: "t_election_start_ms", Won: "t_won_ms", AllOK: "t_state_ok_last_ms",
	Delay: "election_delay_ms",
}

// delayedAck is what TCP adds to the news of an election on the machine of the measurements, and would not elsewhere:
// the winner's PONG is a small segment on a connection with one unacknowledged before it, the request for a vote.
// Nagle's algorithm holds it back until that is acknowledged, which the other kernel puts off for 40 ms
// (TCP_DELACK_MIN). It is taken off what was measured of AllOK, and of no other phase: nothing else is sent on a
// connection so soon after something that has no answer.
const delayedAck = 40

// Measured returns the trials of a design on real servers, by session. A file that has
// no column for the session is one.
func (d Data) Measured(design Design) (sessions [][]Trial, err error) {
	t, err := d.table(failovers + design.Name() + ".csv")
	if err != nil {
		return nil, err
	}
	_, many := t.columns["session"]
	last := ""
	for row := range t.rows {
		session := ""
		if many {
			session = t.text(row, "session")
		}
		if row == 0 || session != last {
			sessions = append(sessions, nil)
		}
		last = session
		now := &sessions[len(sessions)-1]
		*now = append(*now, t.trial(row, design.quorum()))
	}
	return sessions, t.err
}

// trial returns the trial of a row.
func (t *table) trial(row, quorum int) (trial Trial) {
	for phase := range Phases {
		if column := columnOf[phase]; column != "" {
			trial[phase] = t.number(row, column)
		}
	}
	trial[QuorumPFAIL] = nth(t.numbers(row, "pfail_primaries_ms"), quorum)
	if trial[AllOK] >= 0 {
		trial[AllOK] = max(trial[Won], trial[AllOK]-delayedAck)
	}
	trial.between()
	return trial
}

// nth returns the n-th smallest of some instants, counted from 1, or none.
func nth(xs []float64, n int) float64 {
	if len(xs) < n {
		return none
	}
	return slices.Sorted(slices.Values(xs))[n-1]
}
