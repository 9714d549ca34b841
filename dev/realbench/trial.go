//go:build unix

package main

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"hotslot/dev/internal/validation"
	"hotslot/internal/system/outdir"
	"hotslot/sim/slots"
)

// measure runs the selected mitigation scenarios, or else one session of failover trials.
// Each trial is saved as soon as it ends, so an interrupted session keeps its completed
// trials.
func measure(ctx context.Context, o options) error {
	for _, name := range o.setups {
		if err := measureSetup(ctx, o, name); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	if len(o.setups) > 0 {
		return nil
	}
	path := filepath.Join(o.out, "failover_"+o.design.Name()+".csv")
	session, err := nextSession(path)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "measure")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	c, err := newCluster(ctx, o, slots.Even(o.design.Primaries), dir)
	defer c.stop()
	if err == nil {
		err = c.poll(ctx, nil, validation.SettleTime)
	}
	done := 0
	for ; done < o.trials && err == nil; done++ {
		var row []string
		if row, err = c.trial(ctx); err != nil {
			break
		}
		fmt.Fprintf(os.Stderr, "trial %d of %d: %s\n", done+1, o.trials, strings.Join(row, ", "))
		if err = appendRow(path, columns, append([]string{strconv.Itoa(session)}, row...)); err == nil {
			err = c.poll(ctx, nil, validation.MinPause+rand.N(validation.MaxPause-validation.MinPause))
		}
	}
	if ctx.Err() != nil {
		return fmt.Errorf("interrupted after %d trials", done)
	}
	return err
}

// columns is the header of a failover file: the session number, then the fields from trial.
var columns = []string{"session", "t_first_pfail_ms", "pfail_primaries_ms", "t_fail_ms", "t_election_sched_ms",
	"election_delay_ms", "t_election_start_ms", "t_won_ms", "t_state_ok_last_ms"}

// nextSession returns the number for a new session in the file at path.
func nextSession(path string) (int, error) {
	rows, err := readRows(path, columns)
	if err != nil {
		return 0, err
	}
	last, _ := strconv.Atoi(rows[len(rows)-1][0]) // 0 for the header
	return last + 1, nil
}

// readRows returns the rows of a measurement file, including the header. A missing
// file has only the header. A file with another header is an error, so that measure never
// modifies a file that it did not create.
func readRows(path string, header []string) ([][]string, error) {
	info, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return [][]string{header}, nil
	}
	var data []byte
	if err == nil && info.Mode().IsRegular() {
		data, err = os.ReadFile(path)
	}
	if err != nil {
		return nil, err
	}
	rows, err := csv.NewReader(bytes.NewReader(data)).ReadAll()
	if err != nil || len(rows) == 0 || !slices.Equal(rows[0], header) {
		return nil, fmt.Errorf("%s was not written by measure; choose another directory with -out", path)
	}
	return rows, nil
}

// appendRow appends a row to a measurement file, creating the file if necessary.
func appendRow(path string, header, row []string) error {
	rows, err := readRows(path, header)
	if err != nil {
		return err
	}
	var b bytes.Buffer
	if err := errors.Join(csv.NewWriter(&b).WriteAll(append(rows, row)),
		os.MkdirAll(filepath.Dir(path), 0o777)); err != nil {
		return err
	}
	return outdir.Replace(path, b.Bytes())
}

// trial kills or pauses a random primary, waits for the failover, and brings the primary
// back. It returns the phase times from the logs.
func (c *cluster) trial(ctx context.Context) ([]string, error) {
	primaries, err := c.primaries()
	if err != nil {
		return nil, err
	}
	for _, s := range c.servers {
		if _, err := s.readNewLog(); err != nil { // discard earlier log lines
			return nil, err
		}
	}
	victim := primaries[rand.N(len(primaries))]
	start := time.Now()
	if c.Pause {
		err = victim.signal(syscall.SIGSTOP)
	} else {
		victim.kill()
	}
	if err != nil {
		return nil, err
	}
	if err := c.poll(ctx, victim, c.Downtime()); err != nil {
		return nil, err
	}
	l := failoverLog{start: start, victim: victim.id}
	for _, s := range c.servers {
		text, err := s.readNewLog()
		if err != nil {
			return nil, err
		}
		if s != victim {
			l.parse(text, slices.Contains(primaries, s))
		}
	}
	if c.Pause {
		err = victim.signal(syscall.SIGCONT)
	} else {
		err = victim.start()
	}
	return l.row(), err
}
