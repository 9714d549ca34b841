package reports

import (
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/reports/palette"
	"hotslot/result"
)

// Content is the data behind an HTML report: a result, and the sentences and
// tables that describe it. Package page embeds it as JSON, and the browser
// engine returns it after each run. The page's script is its only consumer, so
// the JSON encoding is not a stable format.
type Content struct {
	Result          *result.Result    `json:"result"`
	WhatIf          result.WhatIf     `json:"what_if"` // the request that what-if runs start from
	Title           string            `json:"title"`
	Provenance      string            `json:"provenance"`  // file name, seeds and duration
	SeriesNote      string            `json:"series_note"` // see [SeriesNote]
	Model           string            `json:"model"`       // server version, topology and cost profile
	Partial         string            `json:"partial"`     // warning shown if the run was interrupted
	Headline        string            `json:"headline"`
	Answer          string            `json:"answer"`     // continues Headline
	Load            string            `json:"load"`       // see [DescribeLoad]
	Mechanism       string            `json:"mechanism"`  // explanation of the baseline's bottleneck
	Opening         []doc.Line        `json:"opening"`    // shown below the headline
	Closing         []doc.Line        `json:"closing"`    // shown below the comparison
	Notes           []doc.Line        `json:"notes"`      // shown below Closing
	Lead            string            `json:"lead"`       // see [result.Result.Lead]
	Comparison      text.Table        `json:"comparison"` // one row per strategy
	Charts          []Comparison      `json:"charts"`     // see [Charted]
	P99             Comparison        `json:"p99"`        // see [P99]
	Failure         string            `json:"failure"`    // describes the assertions that did not pass
	Details         []doc.Block       `json:"details"`
	Strategies      []StrategyContent `json:"strategies"` // in the same order as Result.Strategies
	Recommendations []Recommendation  `json:"recommendations,omitempty"`
}

// StrategyContent is the part of a [Content] that describes one strategy.
type StrategyContent struct {
	Color      string     `json:"color"`              // the CSS color of its verdict
	CPU        string     `json:"cpu"`                // of the busiest node, as in the strategy table
	Changes    string     `json:"changes"`            // how the strategy differs from the baseline
	HasLatency bool       `json:"has_latency"`        // see [result.Strategy.HasLatency]
	P99Limit   float64    `json:"p99_limit,omitzero"` // the first stated limit on the overall P99, in microseconds
	Requests   []Story    `json:"requests"`
	Failover   Story      `json:"failover"`
	Goals      []doc.Line `json:"goals,omitempty"` // the name and value of each of the [Goals]
	Outcome    Outcome    `json:"outcome"`

	// the main picture; empty if the strategy has nothing to explain
	View      result.Area      `json:"view,omitempty"`
	Fault     string           `json:"fault,omitempty"` // what failed, and how the cluster recovered
	Thread    *ThreadBreakdown `json:"thread,omitempty"`
	Resources []ResourceChart  `json:"resources,omitempty"`
}

// An Outcome describes a run in sentences that do not name its strategy, which the user may have modified.
type Outcome struct {
	Verdict     string `json:"verdict"` // on the SLO
	Performance string `json:"performance"`
	Finding     string `json:"finding,omitempty"` // the leading one, if any
}

func outcomeOf(r *result.Result, s *result.Strategy) Outcome {
	o := Outcome{
		Verdict:     text.Clean("This run " + describeVerdict(&s.SLO) + "."),
		Performance: text.Clean(describePerformance("The cluster", s) + "."),
	}
	if s.Cause() != nil && !causeDependsOnGuess(&r.Scenario.Evidence, s) {
		o.Finding = text.Clean(describeCause(s))
	}
	return o
}

// p99Limit returns the first limit that the SLO of s states for the overall P99, or 0 if there is none.
func p99Limit(s *result.Strategy) float64 {
	for _, t := range s.SLO.Thresholds {
		if !t.IsDefault && t.Caps(metric.P99) && text.Finite(float64(t.Limit)) {
			return float64(t.Limit)
		}
	}
	return 0
}

// A Recommendation is a mitigation suggested by the advise command.
type Recommendation struct {
	Summary string     `json:"summary"`
	Code    []doc.Line `json:"code"` // to paste, each with a label that says where
}

// NewContent returns the content of the HTML report for r.
func NewContent(r *result.Result) *Content {
	r = result.Rounded(r)
	baseline := &r.Strategies[r.Baseline]
	c := &Content{
		Result:     chartData(r),
		WhatIf:     r.Scenario.WhatIf,
		Title:      text.Clean(title(r)),
		Provenance: provenance(r),
		SeriesNote: SeriesNote(r),
		Model:      model(r),
		Partial:    partialWarning(r),
		Mechanism:  explainMechanism(subjectOf(r)),
		Opening:    pageLines(openingLines(r)),
		Load:       text.Clean(DescribeLoad(r)),
		Notes:      pageLines(noteLines(r, r.Ordered())),
		Comparison: strategies(r, concluded(r)),
		P99:        Compare(r, P99(r)),
	}
	c.Closing = pageLines(append(c.setAnswer(r, answerLines(r)), closingLines(r)...))
	if lead := r.Lead(); lead != nil {
		c.Lead = lead.Name
	}
	goals := Goals(r)
	for _, g := range Charted(r) {
		c.Charts = append(c.Charts, Compare(r, g))
	}
	for i := range r.Strategies {
		s := &r.Strategies[i]
		var content StrategyContent
		content.Changes, _ = describeAction(s, baseline)
		content.Color, content.CPU = palette.Of(ShownVerdict(s)).CSS(), formatCPU(s)
		content.HasLatency = s.HasLatency()
		content.P99Limit = p99Limit(s)
		content.Outcome = outcomeOf(r, s)
		content.View, content.Thread = chooseView(s), threadBreakdown(s)
		if f := s.Accounting.Fault; f != nil {
			// Give a count, because the page already shows the error rate of the whole run.
			content.Fault = text.Clean(describeFault(s, f, text.Count.Number(math.Ceil(f.Failed))))
		}
		for _, g := range goals {
			content.Goals = append(content.Goals, line(text.Clean(g.Title()), g.Readings[s.Name].Text))
		}
		if s.Playback != nil {
			content.Resources = resourceCharts(s)
			for j := range s.Playback.Operations {
				content.Requests = append(content.Requests, OperationStory(&s.Playback.Operations[j]))
			}
			content.Failover = FailoverStory(s.Playback)
		}
		c.Strategies = append(c.Strategies, content)
	}
	failed := failedAssertions(r)
	if len(failed.Table.Rows) > 0 {
		failed.Name, c.Failure = "failed assertions", "Some assertions did not pass. See the details."
	}
	for _, s := range append([]doc.Block{failed}, details(r)...) {
		s.Table.DropEmpty()
		if len(s.Table.Rows) > 0 {
			c.Details = append(c.Details, doc.Block{Name: s.Name, Table: s.Table})
		}
	}
	return c
}

// NewAdviceContent returns the content of the HTML report for a.
func NewAdviceContent(a *result.Advice) *Content {
	a = result.Rounded(a)
	r := Shortlist(a)
	c := NewContent(r)
	c.Comparison = strategies(r, recommended(a, r))
	c.Opening = pageLines(adviceProblemLines(a, false))
	c.Closing = pageLines(append(c.setAnswer(r, recommendationLines(a)), adviceSLOLines(r)...))
	for _, m := range a.Mitigations {
		if r.Strategy(m.Name) == nil {
			continue
		}
		option := Recommendation{Summary: optionSummary(a, m)}
		for _, b := range codeBlocks(a.Provider, m) {
			if b.Code != "" {
				option.Code = append(option.Code, line(b.Paragraph.Text, b.Code))
			}
		}
		c.Recommendations = append(c.Recommendations, option)
	}
	if a.Partial {
		c.Partial = interruptedSearch
	}
	return c
}

// chartData returns a copy of r reduced to what the page's charts need.
func chartData(r *result.Result) *result.Result {
	reduced := *r
	reduced.Strategies = slices.Clone(r.Strategies)
	for i := range reduced.Strategies {
		s := &reduced.Strategies[i]
		s.Nodes = slices.Clone(s.Nodes)
		rec := s.Playback
		s.Playback, s.Series.Saturation, s.Series.NIC = nil, nil, nil
		if rec != nil && len(rec.CPU) == len(s.Nodes) {
			s.Playback = &result.Playback{
				P99: rec.P99, Queues: rec.Queues, Waits: rec.Waits, SlotCPU: rec.SlotCPU,
				HotSlots: rec.HotSlots, Owners: rec.Owners, Knobs: rec.Knobs,
			}
			if len(rec.States) == len(s.Nodes) && len(rec.Zones) == len(s.Nodes) {
				s.Playback.States, s.Playback.Zones = rec.States, rec.Zones
			}
		}
		for j := range s.Nodes {
			s.Nodes[j].CPU = roundToThousandths(s.Nodes[j].CPU)
		}
	}
	return &reduced
}

func roundToThousandths(values []float64) []float64 {
	rounded := make([]float64, len(values))
	for i, v := range values {
		rounded[i] = math.Round(v*1000) / 1000
	}
	return rounded
}

// pageLines cleans lines and drops the blank ones that separate groups in the text report. It also drops
// the story of a fault, because the page shows [StrategyContent.Fault] next to the picture.
func pageLines(lines []doc.Line) (kept []doc.Line) {
	for _, l := range lines {
		if l.Text != "" && l.Label != faultLabel {
			kept = append(kept, line(l.Label, text.Clean(l.Text)))
		}
	}
	return kept
}
