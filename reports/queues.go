package reports

import (
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// queues shows the depth and the wait times of each strategy's job queues. It is empty
// unless a workload has consumers.
func queues(r *result.Result) doc.Block {
	s := newDetail("job queues", "JOB QUEUES", "WORKLOAD", "JOBS TAKEN", "DROPPED", "DEPTH", "MAX DEPTH",
		"WAIT P50", "WAIT P99",
		"CONSUMERS BUSY", "CONSUMER ERRORS")
	for _, st := range r.Ordered() {
		name := st.Name
		for _, w := range st.Workloads {
			if q := w.Queue; q != nil {
				p50, p99 := formatWait(q.WaitP50), formatWait(q.WaitP99)
				if q.Throughput == 0 && q.DepthMax == 0 { // There were no jobs.
					p50, p99 = "-", "-"
				}
				s.Table.Add(name, w.Name, text.Count.Number(q.Throughput)+"/s", text.Count.Number(q.Dropped),
					text.Count.Number(q.DepthMean), text.Count.Number(q.DepthMax), p50, p99,
					text.Percent(q.Utilization),
					text.Count.Number(q.Errors))
				name = ""
			}
		}
	}
	return s
}

// formatWait formats a wait time in microseconds. A job that finds a blocked consumer waits
// for almost no time, and sub-millisecond digits would only distract.
func formatWait(us float64) string {
	if us < 100 {
		return "<0.1 ms"
	}
	return text.Micros.Number(us)
}
