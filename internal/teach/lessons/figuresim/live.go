package figuresim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/teach/lessons/livecluster"
	"hotslot/internal/text"
	"hotslot/reports/page/figure"
	"hotslot/result"
	"hotslot/sim/slots"
	"hotslot/workloads"
)

// maxSliderSteps limits the number of positions of a slider.
const maxSliderSteps = 100

// readerWorkload is the name of the workload that sends the reader's request. Workloads
// are numbered in alphabetical order, and a late name leaves the others' numbers as they were.
const readerWorkload = "your-request"

// A liveSpec holds the controls of a figure that are simulated in the browser.
type liveSpec struct {
	Slider       []sliderSpec
	AddPrimaries int      `toml:"add_primaries"` // number of primaries that the reader can add
	Move         []string // workloads whose slots the reader can move
	Send         []string // keys that the reader can request
}

// A sliderSpec gives a setting the values from Min to Max, each followed by Unit.
type sliderSpec struct {
	Label, Unit             string
	Setting                 patch.Path
	Min, Max, Step, Initial int

	// Steps, if set, is the setting that schedules changes to the rate in Setting. The slider then
	// changes the rate at the moment shown, so the reader sees what happens to an existing queue.
	Steps patch.Path
}

// value returns the value of the setting at a position of the slider, starting at 0.
func (s *sliderSpec) value(position int) any {
	n := s.Min + position*s.Step
	if s.Unit == "" {
		return n
	}
	return fmt.Sprint(n, s.Unit)
}

func (s *sliderSpec) initialPosition() int { return (s.Initial - s.Min) / s.Step }

func (spec *liveSpec) isLive() bool {
	return len(spec.Slider)+len(spec.Move)+len(spec.Send) > 0 || spec.AddPrimaries != 0
}

func (spec *figureSpec) checkLive() error {
	switch {
	case spec.isLive() && spec.Type != "requests" && spec.Type != "load":
		return errors.New("slider, add_primaries, move and send need a requests or load figure")
	case len(spec.Move) > maxTenants:
		return fmt.Errorf("move can name at most %d workloads", maxTenants)
	case len(spec.Send) > 0 && spec.Type != "requests":
		return errors.New("send needs a requests figure")
	case spec.AddPrimaries < 0:
		return errors.New("add_primaries must not be negative")
	}
	for _, s := range spec.Slider {
		switch {
		case s.Label == "" || s.Setting == "" || s.Step <= 0 || s.Min >= s.Max:
			return errors.New("a [[slider]] needs a label, a setting, a positive step, " +
				"and a min that is less than its max")
		case s.Steps != "" && (len(spec.Slider) > 1 || spec.Type != "requests"):
			return errors.New("steps needs a requests figure with one slider")
		case (s.Max-s.Min)/s.Step > maxSliderSteps:
			return fmt.Errorf("slider %q has more than %d steps. Use a larger step", s.Label, maxSliderSteps)
		case s.Initial < s.Min || s.Initial > s.Max || (s.Initial-s.Min)%s.Step != 0:
			return fmt.Errorf("slider %q: initial must be one of the steps from %d to %d", s.Label, s.Min, s.Max)
		}
	}
	return nil
}

// live describes the controls for the page. It returns nil if there are none.
func (spec *figureSpec) live(source string) *figure.Live {
	if !spec.isLive() {
		return nil
	}
	live := &figure.Live{
		Source:   source,
		Sliders:  []figure.Control{},
		MaxAdded: spec.AddPrimaries,
		Send:     append([]string{}, spec.Send...),
	}
	for _, s := range spec.Slider {
		control := figure.Control{Label: s.Label, Default: s.initialPosition()}
		for position := range 1 + (s.Max-s.Min)/s.Step {
			control.Options = append(control.Options, formatSetting(s.value(position)))
		}
		live.Sliders = append(live.Sliders, control)
		live.Stepped = s.Steps != ""
	}
	return live
}

// Changes are what a reader has done with the live controls of a figure. The zero value
// leaves the figure as it was recorded.
type Changes struct {
	Sliders map[int]int    `json:"sliders"` // position by index of the slider, both starting at 0
	Added   int            `json:"added"`   // number of primaries added
	Sharing int            `json:"sharing"` // number of primaries when the reader last rebalanced the slots
	Owners  map[string]int `json:"owners"`  // for each moved workload, the primary that owns its slot
	Steps   []Step         `json:"steps"`   // moves of a slider that has steps, in chronological order
	Send    string         `json:"send"`    // key of a GET request that the reader sends at From

	From time.Duration `json:"from_ns"` // if not 0, the time at which the animation begins
}

// A Step is a move of a slider during the run.
type Step struct {
	At       time.Duration `json:"at_ns"`
	Position int           `json:"position"`
}

// workload returns the patch that adds a workload for the reader's request.
func (c *Changes) workload() patch.Patch {
	once := patch.Set("kind", workloads.KindBurst).Set("size", 1).Set("from", c.From).Set("every", time.Hour)
	return patch.Set(patch.Workload(readerWorkload), once.Set("command", "get").Set("keys", c.Send).Set("count", 1))
}

// A Request asks for a view that was not recorded. The browser engine receives it as JSON.
type Request struct {
	Source    string `json:"source"`    // as in [figure.Live]
	Selection []int  `json:"selection"` // index of the selected option of each control
	Changes

	Cluster livecluster.Request `json:"cluster"` // a cluster figure uses this instead of Changes
}

// View simulates a figure as the reader has changed it.
func (b *Builder) View(req *Request) (*figure.View, error) {
	if isCluster(req.Source) {
		return b.clusterView(req)
	}
	spec, err := parseFigure(req.Source)
	if err != nil {
		return nil, err
	}
	selected, err := choose(optionSpec{Variant: spec.Variant, Caption: spec.Caption}, spec.Control, req.Selection)
	if err != nil {
		return nil, err
	}
	return b.view(spec, selected, &req.Changes, new(figure.Figure))
}

// apply returns v with the settings that express the changes, and
// records the resulting primaries, slots and actions in view.
func (b *Builder) apply(spec *figureSpec, v Variant, c *Changes, view *figure.View) (Variant, error) {
	if !spec.isLive() {
		return v, nil
	}
	s, err := b.Load(v)
	if err != nil {
		return v, err
	}
	settings := &s.Strategies[0].Settings
	var set patch.Patch
	if c.Send != "" {
		set = c.workload()
	}
	for i, slider := range spec.Slider {
		position, isMoved := c.Sliders[i]
		if !isMoved {
			position = slider.initialPosition()
		}
		set = set.Set(slider.Setting, slider.value(position))
		var steps []patch.Patch
		for _, step := range c.Steps {
			steps = append(steps, patch.Set("at", step.At).Set("rate", slider.value(step.Position)))
		}
		if steps != nil {
			set = set.Set(slider.Steps, steps)
		}
	}
	view.Primaries = settings.Cluster.Primaries + max(0, c.Added)
	if c.Added > 0 {
		set = set.Set("cluster.primaries", view.Primaries)
	}
	if len(spec.Move) > 0 {
		var owners *slots.Table
		if view.Placement, owners, err = place(settings, spec.Move, c, view.Primaries); err != nil {
			return v, err
		}
		set = set.Merge(scenario.SetSlots(owners, view.Primaries))
	}
	return v.with(Variant{Set: set.Strings()}), nil
}

// describeSent says what happened to the reader's request.
func describeSent(r *Run, c *Changes) string {
	const sent, arrived, started, received = 0, 1, 2, 5 // indexes in Times
	clicked := float64(c.From.Microseconds())
	requests := r.Playback.Trace.Requests
	i := slices.IndexFunc(requests, func(request result.TracedRequest) bool {
		return request.Workload == readerWorkload
	})
	if i < 0 {
		return "It is still waiting in the client when the run ends."
	}
	own := requests[i]
	if len(own.Times) <= received {
		return fmt.Sprintf("It goes to %s and gets no reply.", own.Node)
	}
	ahead, backlog := 0, 0
	for _, other := range requests {
		if other.Node != own.Node {
			continue
		}
		if other.Times[sent] <= clicked {
			backlog = other.Backlog
		}
		if len(other.Times) > started &&
			own.Times[arrived] < other.Times[started] && other.Times[started] < own.Times[started] {
			ahead++
		}
	}
	took := text.UnitOf("us").Short(own.Times[received] - clicked)
	switch {
	case backlog > 0:
		return fmt.Sprintf("It takes %s. It waits in the clients, with %s more for %s.",
			took, text.Integer(backlog), own.Node)
	case ahead > 0:
		return fmt.Sprintf("It takes %s. It waits at %s, behind %s.", took, own.Node, text.Plural(ahead, "request"))
	}
	return fmt.Sprintf("It takes %s. There is no queue at %s.", took, own.Node)
}
