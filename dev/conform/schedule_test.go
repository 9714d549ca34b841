package main

import (
	"strings"
	"testing"
)

func TestBadSchedules(t *testing.T) {
	for line, want := range map[string]string{
		"kill 0":                      "is not a schedule",
		"x | 1,1,1 | kill 0;":         "a step is empty",
		"x | 1,1,1 | crash 0":         "the actions are",
		"x | 1,1,1 | failover 3 soft": "write failover N",
		"x | 1,1,1 | forget 0,6 1":    "the nodes are 0 to 5",
		"x | 1,1,1 | add 7":           "the next node is 6",
		"x | 1,1,1 | heal":            "must alternate",
	} {
		if _, err := parseSchedule(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error containing %q", line, err, want)
		}
	}
}
