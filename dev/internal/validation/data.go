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

// Data is a directory of measurements. It holds one file per failover configuration, such
// as failover_3x1_2000.csv, and optionally files for the other experiments, such as
// partition_A.csv, replica_migration.csv and gossip_rate.csv.
type Data struct{ fs.FS }

// Shipped returns the measurements that are built into the program.
func Shipped() Data {
	dir, err := fs.Sub(shipped, "data")
	if err != nil {
		panic(err) // unreachable: the path is valid
	}
	return Data{dir}
}

// failoverPrefix is the prefix of the file names of failover measurements.
const failoverPrefix = "failover_"

// Designs returns the configurations that have failover measurements.
func (d Data) Designs() (all []Design) {
	files, err := fs.Glob(d, failoverPrefix+"*.csv")
	if err != nil {
		panic(err) // unreachable: the pattern is valid
	}
	for _, file := range files {
		if design, ok := ParseDesign(file[len(failoverPrefix) : len(file)-len(".csv")]); ok {
			all = append(all, design)
		}
	}
	return all
}

// hasExperiment reports whether d has a file for the named experiment.
func (d Data) hasExperiment(set string) bool {
	_, err := fs.Stat(d, set+".csv")
	return err == nil
}

// A table is a parsed CSV file of measurements.
type table struct {
	file    string
	columns map[string]int
	rows    [][]string
	err     error // first error from reading a cell
}

// table reads and parses the named file.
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
		return nil, fmt.Errorf("%s: no measurements; write a header line and one line per trial", file)
	}
	t := &table{file: file, columns: map[string]int{}, rows: rows[1:]}
	for i, name := range rows[0] {
		t.columns[name] = i
	}
	return t, nil
}

// fail records an error, unless there already is one.
func (t *table) fail(format string, args ...any) {
	if t.err == nil {
		t.err = fmt.Errorf(t.file+": "+format, args...)
	}
}

// text returns the contents of a cell.
func (t *table) text(row int, column string) string {
	i, ok := t.columns[column]
	if !ok {
		t.fail("no column %q", column)
		return ""
	}
	return t.rows[row][i]
}

// numbers returns the space-separated numbers in a cell.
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

// number returns the first number in a cell, or the constant none if the cell is empty.
func (t *table) number(row int, column string) float64 {
	if xs := t.numbers(row, column); len(xs) > 0 {
		return xs[0]
	}
	return none
}

// phaseColumns maps phases to their CSV columns.
var phaseColumns = map[Phase]string{
	FirstPFAIL: "t_first_pfail_ms", Failed: "t_fail_ms", Scheduled: "t_election_sched_ms",
	Started: "t_election_start_ms", Won: "t_won_ms", AllOK: "t_state_ok_last_ms",
	Delay: "election_delay_ms",
}

// delayedAck is the time in milliseconds by which TCP delayed the announcement of an
// election result on the measurement machine. The winner's PONG is a small segment sent
// while its vote request is still unacknowledged. Nagle's algorithm holds it until the
// ACK arrives, and the peer delays that ACK by 40 ms (TCP_DELACK_MIN).
//
// The delay is subtracted from the measured times at which the cluster state returns to ok.
// The other phases need no correction, because their messages do not follow unacknowledged
// data on the same connection.
const delayedAck = 40

// Measured returns the trials of design on real servers, grouped by session. A file without
// a session column is a single session.
func (d Data) Measured(design Design) (sessions [][]Trial, err error) {
	t, err := d.table(failoverPrefix + design.Name() + ".csv")
	if err != nil {
		return nil, err
	}
	_, hasSessions := t.columns["session"]
	last := ""
	for row := range t.rows {
		session := ""
		if hasSessions {
			session = t.text(row, "session")
		}
		if row == 0 || session != last {
			sessions = append(sessions, nil)
		}
		last = session
		current := &sessions[len(sessions)-1]
		*current = append(*current, t.trial(row, design.quorum()))
	}
	return sessions, t.err
}

// trial parses one row as a Trial.
func (t *table) trial(row, quorum int) (trial Trial) {
	for phase := range Phases {
		if column := phaseColumns[phase]; column != "" {
			trial[phase] = t.number(row, column)
		}
	}
	trial[QuorumPFAIL] = nth(t.numbers(row, "pfail_primaries_ms"), quorum)
	if trial[AllOK] >= 0 {
		trial[AllOK] = max(trial[Won], trial[AllOK]-delayedAck)
	}
	trial.fillIntervals()
	return trial
}

// nth returns the nth smallest value in xs, counting from 1, or the constant none if xs
// has fewer than n values.
func nth(xs []float64, n int) float64 {
	if len(xs) < n {
		return none
	}
	return slices.Sorted(slices.Values(xs))[n-1]
}
