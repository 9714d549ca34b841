package collect

import "hotslot/sim/queue"

// usefulWork returns the useful work per second of the selected workload, or the sum over all
// workloads. See [workloads.Spec.WorkPerOp] for its unit.
func usefulWork(q *query) (work float64) {
	span := &q.cl.Span
	for i, w := range q.clients.workloads {
		if name := q.Selector["workload"]; name != "" && name != w.Spec.Name {
			continue
		}
		if consumers := q.run.queues.of(w.Spec.Name); len(consumers) > 0 {
			work += sum(consumers.each(func(b *queue.Backlog) float64 { return float64(b.Taken) }))
			continue
		}
		completed := float64(q.clients.groups[i].Completed)
		found, earlier := completed, float64(q.clients.groups[i].inFlight(span)[span.IntervalAt(span.From)])
		for _, load := range q.cl.Config.Workloads {
			if load.Name == w.Spec.Name {
				found -= float64(q.cl.Meter.MissesByWorkload[load.Number]) / w.Spec.KeysPerOp()
				if load.Lock != nil {
					work += load.Lock.Acquired
				}
			}
		}
		// An operation that was in flight at the start may have missed before the nodes began to count.
		if found < completed && found <= earlier {
			found = 0
		}
		work += float64(max(0, found) * w.Spec.WorkPerOp(q.run.keysPerPrimary()))
	}
	return work / MeasuredSeconds(q.cl)
}

// keysPerPrimary returns the mean number of keys on a primary at the end of the run.
func (r *Run) keysPerPrimary() float64 {
	return ratio(float64(r.keys.stored), float64(r.cl.Shape.Primaries))
}
