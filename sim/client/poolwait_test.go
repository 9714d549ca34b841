package client

import (
	"testing"

	"hotslot/sim"
)

func TestHandoverLog(t *testing.T) {
	const api, job = 0, 1
	var log handoverLog
	for _, tt := range []struct {
		since, now sim.Time
		from       uint8
		want       poolWait
	}{
		{0, 100, job, poolWait{total: 100, behind: job}}, // It was first in the queue.
		{0, 200, job, poolWait{total: 200, queued: 100, behind: job}},
		{50, 201, api, poolWait{total: 151, queued: 101, behind: job}}, // The job took most of the time.
		{150, 210, api, poolWait{total: 60, queued: 10, behind: api}},
		{900, 950, job, poolWait{total: 50, behind: job}},
	} {
		if got := log.add(tt.since, tt.now, tt.from); got != tt.want {
			t.Errorf("wait from %d to %d: got %+v, want %+v", tt.since, tt.now, got, tt.want)
		}
	}
}
