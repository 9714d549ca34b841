package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
)

// A record is the outcome of a case on a real cluster. A file has one on each line.
type record struct {
	Case    string    `json:"case"`
	Version string    `json:"version"`
	Hash    string    `json:"hash"`            // see [testCase.hash]
	Reads   []command `json:"reads,omitempty"` // commands that were sent to replicas
	outcome
}

func readRecords(path string) (records []record, err error) {
	data, err := os.ReadFile(path)
	for line := range bytes.Lines(data) {
		var r record
		if err := json.Unmarshal(line, &r); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, len(records)+1, err)
		}
		records = append(records, r)
	}
	return records, err
}

var errStale = errors.New("the case has changed since it was recorded. Record it again")

// testCase returns the case of r, or errStale.
func (r *record) testCase() (*testCase, error) {
	c, err := generate(r.Case, r.Version)
	if err == nil && c.hash() != r.Hash {
		return nil, fmt.Errorf("%s on %s: %w", r.Case, r.Version, errStale)
	}
	return c, err
}

// A comparison holds the real and the simulated outcome of a case.
type comparison struct {
	*testCase
	actual, simulated outcome
}

// compare simulates the case of r.
func compare(r record) (*comparison, error) {
	c, err := r.testCase()
	if err != nil {
		return nil, err
	}
	simulated, err := simulate(c, r.Reads)
	if err != nil {
		return nil, fmt.Errorf("%s on %s: %w", r.Case, r.Version, err)
	}
	return &comparison{c, r.outcome, simulated}, nil
}

// differences returns the kinds of count that do not agree.
func (c *comparison) differences() (all []kind) {
	for _, k := range kinds {
		if !k.agrees(&c.actual, &c.simulated) {
			all = append(all, k)
		}
	}
	return all
}

// line describes the counts of kind k, in columns that are separated by tabs.
func (c *comparison) line(k kind) string {
	summary := c.family + ": " + c.summary
	if c.readFrom == "replica" {
		summary += ", replica reads"
	}
	return strings.Join([]string{c.name, c.version, summary, k.name,
		"real " + k.format(&c.actual), "simulated " + k.format(&c.simulated)}, "\t")
}

// A rate counts the cases in which a kind of count occurs on either side, and those in which it agrees.
type rate struct{ agreed, cases int }

func (r rate) String() string {
	return fmt.Sprintf("%d%% (%d of %d)", 100*r.agreed/max(1, r.cases), r.agreed, r.cases)
}

// A tally holds the rate of each kind, by name.
type tally map[string]rate

func (t tally) add(c *comparison) {
	for _, k := range kinds {
		if !k.occursIn(&c.actual) && !k.occursIn(&c.simulated) {
			continue
		}
		r := t[k.name]
		r.cases++
		if k.agrees(&c.actual, &c.simulated) {
			r.agreed++
		}
		t[k.name] = r
	}
}
