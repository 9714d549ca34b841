package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// minNotableJob is the duration in microseconds below which a burst is not worth timing.
const minNotableJob = 10_000

// jobsOf returns the workloads of s that ran a burst.
func jobsOf(s *result.Strategy) []result.Workload {
	return slices.DeleteFunc(slices.Clone(s.Workloads), func(w result.Workload) bool {
		return w.Job == nil || w.Job.Duration == 0
	})
}

func formatJobTime(j *result.Job) string { return text.About(j.IsProjected, formatLatency(j.Duration)) }

// jobTimes formats the durations of the jobs of s, or returns "" if no strategy of r has a notable one.
func jobTimes(r *result.Result, s *result.Strategy) string {
	jobs := slices.DeleteFunc(jobsOf(s), func(w result.Workload) bool {
		return !anyStrategy(r, func(other *result.Strategy) bool {
			same := other.Workload(w.Name)
			return same != nil && same.Job != nil && same.Job.Duration >= minNotableJob
		})
	})
	var all []string
	for _, w := range jobs {
		took := formatJobTime(w.Job)
		if w.Job.Unfinished > 0 {
			took = "unfinished"
		} else if w.Errors.MostlyFails() {
			took = "fails"
		}
		if len(jobs) > 1 {
			took = w.Name + " " + took
		}
		all = append(all, took)
	}
	return strings.Join(all, ", ")
}

// describeSlowerJobs returns a sentence, with a leading space, for each job that takes notably longer than in base.
func describeSlowerJobs(s, base *result.Strategy) (sentences string) {
	const factor = 1.2
	jobs := jobsOf(base)
	for _, old := range jobs {
		w, subject := s.Workload(old.Name), "The job"
		if w == nil || w.Job == nil || old.Job.Unfinished > 0 || old.Errors.MostlyFails() {
			continue
		}
		if len(jobs) > 1 {
			subject += " " + w.Name
		}
		switch {
		case w.Job.Unfinished > 0:
			sentences += " " + subject + " then does not finish within the run."
		case w.Job.Duration >= max(minNotableJob, factor*old.Job.Duration):
			sentences += fmt.Sprintf(" %s then takes %s instead of %s.",
				subject, formatJobTime(w.Job), formatJobTime(old.Job))
		}
	}
	return sentences
}
