package reports

import (
	"hotslot/internal/text"
	"hotslot/result"
)

// ReviewPeriod returns a phrase for the time that a cost from [result.Review.InPeriod] covers, such as "for 12 months".
func ReviewPeriod(r *result.Review) string {
	switch {
	case r.StatesMonthlyCosts():
		return "per month"
	case r.Forecast.Months == 0:
		return "for the month of the sale"
	}
	return "for " + text.Plural(r.Phases[len(r.Phases)-1].Month, "month")
}

// PlanLabel returns the short name of the plan with index i in [result.Review.Plans]: "No change", "A", "B" and so on.
func PlanLabel(i int) string {
	const letters = 26
	switch {
	case i == 0:
		return "No change"
	case i > letters:
		return PlanLabel((i-1)/letters) + PlanLabel((i-1)%letters+1)
	}
	return string(rune('A' + i - 1))
}
