package review

import (
	"cmp"
	"math"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
)

// now is today's demand.
var now = result.Demand{Load: 1, Data: 1}

// newForecast returns the demand that the options and the scenario's prices describe.
func (r *reviewer) newForecast() result.Forecast {
	const year = 12
	asked := result.Demand{Load: cmp.Or(r.Load, 1), Data: cmp.Or(r.Data, 1)}
	f := result.Forecast{Start: asked, LoadGrowth: r.Growth, Months: cmp.Or(r.Months, year)}
	if canGrowData(r.scenario) {
		f.DataGrowth = *cmp.Or(r.DataGrowth, &r.Growth)
	}
	b := &r.settings.Billing
	if b.SurgeHours > 0 && (asked.Load > b.UsualLoad || asked.Data > 1) {
		f.Start, f.SaleHours = result.Demand{Load: b.UsualLoad, Data: 1}, b.SurgeHours
		f.Sale = result.Demand{Load: max(asked.Load, b.UsualLoad), Data: max(asked.Data, 1)}
		if !f.Grows() {
			f.Months = 0
		}
	}
	return f
}

// faster returns the rate of growth with which a review checks its dates, given the one of the forecast.
func faster(growth float64) float64 { return text.Round(growth*4/3, 2) }

// grown returns d after some months of the growth in f.
func grown(d result.Demand, f result.Forecast, months int) result.Demand {
	for range months {
		d.Load *= 1 + f.LoadGrowth
		d.Data *= 1 + f.DataGrowth
	}
	return result.Demand{Load: lab.RoundLoad(d.Load), Data: lab.RoundLoad(d.Data)}
}

// phasesOf returns a phase for each month of f. A sale takes the start of one more month.
func (r *reviewer) phasesOf(f result.Forecast) (all []result.Phase) {
	// A team adds the nodes of a sale some days ahead, and removes them once it is sure that the traffic is gone.
	const shortestDays, extraDays = 7, 3
	mean := r.meanLoad()
	usual := func(month, monthsGrown int, hours float64) result.Phase {
		return result.Phase{Demand: grown(f.Start, f, monthsGrown), Month: month, Hours: hours, BusyHours: mean * hours}
	}
	for month := 1; month <= f.Months; month++ {
		all = append(all, usual(month, month, scenario.HoursPerMonth))
	}
	if f.SaleHours == 0 {
		return all
	}
	hours := min(24*max(shortestDays, math.Ceil(f.SaleHours/24)+extraDays), scenario.HoursPerMonth)
	after := usual(f.Months+1, f.Months, scenario.HoursPerMonth-hours)
	sale := result.Phase{Demand: grown(f.Sale, f, f.Months), Month: after.Month, Hours: hours, IsSale: true}
	sale.BusyHours = f.SaleHours + (hours-f.SaleHours)*mean*after.Load/sale.Load
	return append(all, sale, after)
}

// meanLoad returns the mean load of an ordinary month as a share of its peak. The prices state it, or else the steps of
// the workloads show it.
func (r *reviewer) meanLoad() float64 {
	if _, isStated := r.scenario.Written("", "prices.peak_hours"); isStated {
		return r.settings.Billing.MeanLoad()
	}
	var mean, peak float64
	for i := range r.settings.Workloads {
		w := &r.settings.Workloads[i]
		mean += float64(r.settings.PeakRate(w) * r.settings.MeanShareOfPeak(w))
		peak += r.settings.PeakRate(w)
	}
	return cmp.Or(mean, 1) / cmp.Or(peak, 1)
}

// peakOf returns the highest demand of some phases.
func peakOf(phases []result.Phase) (peak result.Demand) {
	for _, p := range phases {
		peak = result.Demand{Load: max(peak.Load, p.Load), Data: max(peak.Data, p.Data)}
	}
	return peak
}

// covers reports whether demand a is at least b in both load and data.
func covers(a, b result.Demand) bool { return a.Load >= b.Load && a.Data >= b.Data }

// scaled returns the patch that gives a the data of d. Like the rest of the application, the consumers of a queue grow
// with the load, unless the strategy states them. The load itself is set by each run.
func (a *approach) scaled(d result.Demand) patch.Patch {
	set := growData(a.scenario, d.Data)
	for _, w := range a.settings.Workloads {
		more := patch.Set(patch.Workload(w.Name).Join("consumers"), whole(math.Ceil(float64(w.Consumers)*d.Load)))
		if d.Load > 1 && lab.ConsumerLoad(a.settings, &w) > 0 && !a.overrules(more) {
			set = set.Merge(more)
		}
	}
	return set
}

// canGrowData reports whether [growData] finds any data in s.
func canGrowData(s *scenario.Scenario) bool { return growData(s, 2) != nil }

// growData returns the patch that multiplies the data of s by factor. It leaves out small sets
// of keys, such as queues and counters, which hold little data but decide where the load goes.
func growData(s *scenario.Scenario, factor float64) (set patch.Patch) {
	const fewKeys, fewBytes = 1000, 10e6
	if factor == 1 {
		return nil
	}
	strategy := &s.Strategies[0]
	grow := func(path patch.Path, amount int64) { set = set.Set(path, whole(float64(amount)*factor)) }
	for _, w := range strategy.Settings.Workloads {
		path, count := patch.Workload(w.Name), strategy.Settings.CountWithTenants(&w)
		bytes := float64(w.Count*max(1, len(w.Fields))) * float64(w.StoredBytes())
		_, hasCount := s.Written(strategy.Name, path.Join("count"))
		isLarge := count > fewKeys || hasCount && count > 1 && bytes > fewBytes
		if w.ResultingSize > 0 {
			grow(path.Join("total_size"), w.ResultingSize)
		} else if isLarge && (hasCount || w.PartOf == "") {
			grow(path.Join("count"), int64(count))
		}
	}
	if extra := strategy.Settings.Cluster.ExtraData; extra > 0 {
		grow("cluster.extra_data", extra)
	}
	return set
}

// whole rounds x for a setting that takes an integer.
func whole(x float64) int64 { return int64(math.RoundToEven(x)) }
