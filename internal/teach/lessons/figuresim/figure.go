package figuresim

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario/schema"
	"hotslot/reports/page/figure"
	"hotslot/result"
)

// maxViews limits the number of runs behind one figure.
const maxViews = 36

// maxKeys is the number of keys that the page can label in a hash figure.
const maxKeys = 8

type figureSpec struct {
	Variant
	liveSpec
	Type    string
	Caption string
	Stats   []string // each is "NAME: VALUE"
	Control []controlSpec
	Goal    []goalSpec

	Keys       []string      // hash
	Nodes      []string      // requests: the nodes to show; all by default
	Hide       []string      // requests: the parts of the picture to leave out
	From, For  time.Duration // requests: the period to animate
	PlayFor    time.Duration `toml:"play_for"` // requests: the time that the animation takes
	Series     []string      // timeline
	HideEvents bool          `toml:"hide_events"` // timeline: do not mark events, which would give away an exercise
	Metric     string        // curve: "NAME: METRIC"
}

// A goalSpec is one of the conditions of a figure's task.
type goalSpec struct {
	Until string // a threshold
	Hint  string // shown if this is the first condition that the run does not meet
}

// A controlSpec lists either the values of one setting, or options.
type controlSpec struct {
	Label   string
	Setting string
	Values  []any
	Option  []optionSpec
	Default int // position of the initial option, starting at 1
}

type optionSpec struct {
	Variant
	Label   string
	Caption string // appended to the figure's caption
	Works   bool   // the option is a right fix, or a part of one; this makes the lesson an exercise
}

// figureTypes maps each type of figure to the function that fills in a view from a run.
var figureTypes = map[string]func(*figureSpec, *Run, *figure.View) error{
	"hash":     hashView,
	"requests": requestsView,
	"load":     loadView,
	"curve":    curveView,
	"timeline": timelineView,
}

// check reports the keys that are missing or do not fit the type of the figure.
func (spec *figureSpec) check() error {
	types := append(slices.Sorted(maps.Keys(figureTypes)), clusterType)
	if err := schema.CheckChoice("figure type", spec.Type, types); err != nil {
		return err
	}
	switch {
	case spec.Type == "hash" && (len(spec.Keys) == 0 || len(spec.Keys) > maxKeys):
		return fmt.Errorf(`a hash figure needs 1 to %d keys, such as keys = ["cart:1"]`, maxKeys)
	case spec.Type == "requests" && (spec.For <= 0 || spec.From < 0 || spec.PlayFor < 0):
		return errors.New(`a requests figure needs the period to animate, such as from = "0s" and for = "1ms"`)
	case spec.Type == "curve" && (len(spec.Control) == 0 || !strings.Contains(spec.Metric, ": ")):
		return errors.New(`a curve needs a [[control]] for its x axis and a metric, ` +
			`such as metric = "P99 latency: p99"`)
	case spec.Type != "curve" && spec.Metric != "":
		return errors.New("only a curve has a metric. Use stats to show numbers in other figures")
	case spec.Type == "timeline" && len(spec.Series) == 0:
		return errors.New(`a timeline needs series, such as series = ["throughput", "p99"]`)
	}
	for _, part := range spec.Hide {
		if err := schema.CheckChoice("part to hide", part, []string{"cpu", "replies"}); err != nil {
			return err
		}
	}
	for _, goal := range spec.Goal {
		if goal.Hint == "" && !spec.hasFixes() {
			return fmt.Errorf("goal %q needs a hint that says why it is not met", goal.Until)
		}
	}
	return spec.checkLive()
}

// hasFixes reports whether the options are possible fixes in an exercise.
func (spec *figureSpec) hasFixes() bool {
	return slices.ContainsFunc(spec.Control, func(c controlSpec) bool {
		return slices.ContainsFunc(c.Option, func(o optionSpec) bool { return o.Works })
	})
}

// parseFigure decodes and checks the TOML block of a figure.
func parseFigure(source string) (*figureSpec, error) {
	spec, err := Decode[figureSpec](source)
	if err != nil {
		return nil, err
	}
	return spec, spec.check()
}

// Figure builds the figure that a TOML block describes, with a view for each combination
// of its options. The format is described in docs/guides/write-lessons.md.
func (b *Builder) Figure(source string) (*figure.Figure, error) {
	if isCluster(source) {
		return b.clusterFigure(source)
	}
	spec, err := parseFigure(source)
	if err != nil {
		return nil, err
	}
	f := &figure.Figure{Type: spec.Type, Keys: spec.Keys, Hide: spec.Hide, Live: spec.live(source),
		HasTask: len(spec.Goal) > 0 || len(spec.Keys) > 1, HasFixes: spec.hasFixes()}
	if f.Controls, err = b.describeControls(spec.Control, spec.Variant); err != nil {
		return nil, err
	}
	combinations, initial := []optionSpec{{Variant: spec.Variant, Caption: spec.Caption, Works: true}}, 0
	for i, c := range spec.Control {
		combinations = combine(combinations, c.options())
		initial = initial*len(f.Controls[i].Options) + f.Controls[i].Default
		if len(combinations) > maxViews {
			return nil, fmt.Errorf("the controls have more than %d combinations. Remove some of their options",
				maxViews)
		}
	}
	for _, o := range combinations {
		view, err := b.view(spec, o, &Changes{}, f)
		if err != nil {
			return nil, err
		}
		f.Views = append(f.Views, view)
	}
	isSolvable := spec.isLive() || slices.ContainsFunc(f.Views, func(v *figure.View) bool { return v.Works })
	if len(spec.Goal) > 0 && (f.Views[initial].Works || !isSolvable) {
		return nil, errors.New("the figure must miss its goals at first, and meet them with some other option. " +
			"Change the goals or the options")
	}
	return f, nil
}

// describeControls checks the controls of a figure that runs the variant v, and returns them for the page.
func (b *Builder) describeControls(specs []controlSpec, v Variant) ([]figure.Control, error) {
	controls := []figure.Control{}
	for _, c := range specs {
		if err := c.check(); err != nil {
			return nil, err
		}
		control := figure.Control{Label: c.Label, Default: max(0, c.Default-1)}
		for _, o := range c.options() {
			label, err := b.Fill(o.Label, v.with(o.Variant), nil)
			if err != nil {
				return nil, err
			}
			control.Options = append(control.Options, label)
		}
		controls = append(controls, control)
	}
	return controls, nil
}

// choose returns base combined with one option of each control. The selection holds their indexes.
func choose(base optionSpec, controls []controlSpec, selection []int) (optionSpec, error) {
	for i, c := range controls {
		options := c.options()
		if i >= len(selection) || selection[i] < 0 || selection[i] >= len(options) {
			return base, fmt.Errorf("control %q has no such option", c.Label)
		}
		base = base.and(options[selection[i]])
	}
	return base, nil
}

// options returns the options of c, converting a list of values if necessary.
func (c *controlSpec) options() []optionSpec {
	options := slices.Clone(c.Option)
	for _, value := range c.Values {
		set := []string{fmt.Sprintf("%s=%v", c.Setting, value)}
		options = append(options, optionSpec{Variant: Variant{Set: set}, Label: formatSetting(value)})
	}
	return options
}

func (c *controlSpec) check() error {
	switch options := c.options(); {
	case c.Label == "" || len(options) < 2 || (c.Setting == "") != (len(c.Values) == 0):
		return errors.New("a [[control]] needs a label, and either a setting with two or more values or two or " +
			"more [[control.option]] tables")
	case slices.ContainsFunc(options, func(o optionSpec) bool { return o.Label == "" }):
		return fmt.Errorf("control %q: each option needs a label", c.Label)
	case c.Default < 0 || c.Default > len(options):
		return fmt.Errorf("control %q: default must be between 1 and %d", c.Label, len(options))
	}
	return nil
}

// and returns the combination of two options of different controls.
func (o optionSpec) and(other optionSpec) optionSpec {
	return optionSpec{Variant: o.with(other.Variant), Label: strings.TrimSpace(o.Label + " " + other.Label),
		Caption: o.Caption + " " + other.Caption, Works: o.Works && other.Works}
}

// combine returns every combination of an option from first with one from second.
func combine(first, second []optionSpec) (all []optionSpec) {
	for _, a := range first {
		for _, b := range second {
			all = append(all, a.and(b))
		}
	}
	return all
}

// view simulates one combination of options, with the reader's changes applied on top.
func (b *Builder) view(spec *figureSpec, o optionSpec, changes *Changes, f *figure.Figure) (*figure.View, error) {
	view := new(figure.View)
	var err error
	if o.Variant, err = b.apply(spec, o.Variant, changes, view); err != nil {
		return nil, err
	}
	texts := append([]string{o.Caption}, spec.Stats...)
	var conditions []string
	for _, goal := range spec.Goal {
		texts, conditions = append(texts, goal.Hint), append(conditions, goal.Until)
	}
	metrics := metricsIn(strings.Join(texts, " "), o.Variant, o.Variant)
	title, plotted, isCurve := strings.Cut(spec.Metric, ": ")
	if isCurve {
		metrics = slices.Insert(metrics, 0, plotted)
	}
	opts := experiment.Options{Events: spec.Type == "requests"}
	if !slices.Contains([]string{"load", "curve", "timeline"}, spec.Type) {
		opts.Playback = &experiment.Focus{TraceFrom: cmp.Or(changes.From, spec.From), TraceFor: spec.For,
			TraceWorkload: readerWorkload}
	}
	r, err := b.Simulate(o.Variant, opts, metrics, conditions)
	if err != nil {
		return nil, err
	}
	if isCurve {
		f.Title, f.Unit = title, r.Assertions[0].Unit
	}

	if changes.Send != "" {
		view.Sent = describeSent(r, changes)
	}
	if view.Placement != nil {
		measureLoads(r, view.Placement)
	}
	unmet := slices.IndexFunc(r.Assertions[len(metrics):], func(t result.Threshold) bool {
		return t.Verdict != result.Pass
	})
	view.Works = len(conditions) > 0 && unmet < 0
	if f.HasFixes && view.Works != o.Works {
		return nil, fmt.Errorf("option %q has works = %t, but the simulation shows the opposite. "+
			"Change the option or the goal", o.Label, o.Works)
	}
	if unmet >= 0 {
		if view.Hint, err = b.Fill(spec.Goal[unmet].Hint, o.Variant, nil); err != nil {
			return nil, err
		}
	}
	if view.Caption, err = b.Fill(strings.TrimSpace(o.Caption), o.Variant, nil); err != nil {
		return nil, err
	}
	for _, stat := range spec.Stats {
		name, value, ok := strings.Cut(stat, ": ")
		if !ok {
			return nil, fmt.Errorf(`stats: %q must look like "P99 latency: {{p99}}"`, stat)
		}
		if value, err = b.Fill(value, o.Variant, nil); err != nil {
			return nil, err
		}
		view.Stats = append(view.Stats, [2]string{name, value})
	}
	return view, figureTypes[spec.Type](spec, r, view)
}

// round rounds x to three significant digits, to keep the page small.
func round(x float64) float64 {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'g', 3, 64), 64) // cannot fail
	return x
}

func hashView(_ *figureSpec, r *Run, view *figure.View) error {
	view.Owners = slices.DeleteFunc(r.Playback.Owners, func(o result.Ownership) bool { return o.Seconds > 0 })
	if len(view.Owners) == 0 {
		return errors.New("a hash figure needs a cluster that uses hash slots")
	}
	return nil
}

func loadView(_ *figureSpec, r *Run, view *figure.View) error {
	for _, n := range r.Nodes {
		if n.Role == "primary" {
			view.Nodes = append(view.Nodes, figure.NodeView{Name: n.ID, CPU: n.Utilization})
		}
	}
	return nil
}

func curveView(_ *figureSpec, r *Run, view *figure.View) error {
	view.Value = result.Number(round(float64(r.Assertions[0].Value)))
	return nil
}

// maxPoints limits the resolution of a timeline, so that noise does not hide the trend.
const maxPoints = 60

func timelineView(spec *figureSpec, r *Run, view *figure.View) error {
	all := map[string][]float64{"throughput": r.Series.Throughput, "errors": r.Series.Errors, "p99": r.Series.P99}
	merged := (len(r.Series.Throughput) + maxPoints - 1) / maxPoints
	view.Timeline = &figure.Timeline{Bucket: r.Series.Bucket * float64(merged)}
	if r.Control != nil && !spec.HideEvents {
		view.Timeline.Marks = r.Control.Marks
	}
	for _, name := range spec.Series {
		if err := schema.CheckChoice("series", name, slices.Sorted(maps.Keys(all))); err != nil {
			return err
		}
		series := figure.Series{Name: name}
		for values := range slices.Chunk(all[name], merged) {
			value := 0.0
			for _, v := range values {
				value += v / float64(len(values))
			}
			if name == "p99" { // Percentiles cannot be averaged, so show the worst.
				value = slices.Max(values)
			}
			series.Values = append(series.Values, round(value))
		}
		view.Timeline.Series = append(view.Timeline.Series, series)
	}
	return nil
}
