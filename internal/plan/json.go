package plan

import (
	"encoding/json"
	"strings"

	"hotslot/result"
	"hotslot/sim/migration"
)

// Schema identifies the format of [Plan.JSON]. Fields may be added without changing it.
const Schema = "hotslot.plan/1"

type jsonPlan struct {
	Schema     string        `json:"schema"`
	Planner    string        `json:"planner"`
	Outcome    string        `json:"outcome"` // done, balanced, bottleneck or endless
	Bottleneck *int          `json:"bottleneck_slot,omitempty"`
	Slots      int           `json:"slots"`          // number of slots that move
	Load       string        `json:"load,omitempty"` // what the load fields count, such as "cpu"
	Steps      []jsonStep    `json:"steps"`
	Primaries  []jsonPrimary `json:"primaries"`

	Evidence result.Evidence `json:"evidence,omitzero"` // of the scenario that the load comes from
}

type jsonStep struct {
	From   string   `json:"from"`
	To     string   `json:"to"`
	FromID string   `json:"from_id,omitempty"`
	ToID   string   `json:"to_id,omitempty"`
	Slots  int      `json:"slots"`
	Load   *int64   `json:"load,omitempty"`
	Ranges [][2]int `json:"ranges"` // first and last slot of each range, in ascending order
}

type jsonPrimary struct {
	Name        string `json:"name"`
	ID          string `json:"id,omitempty"`
	SlotsBefore int    `json:"slots_before"`
	SlotsAfter  int    `json:"slots_after"`
	LoadBefore  *int64 `json:"load_before,omitempty"`
	LoadAfter   *int64 `json:"load_after,omitempty"`
}

// JSON returns the plan as an indented JSON object in the format named by [Schema].
func (p *Plan) JSON() string {
	primaries, hasLoad := p.topology.cluster.Primaries, p.topology.usage != nil
	out := jsonPlan{Schema: Schema, Planner: p.planner, Outcome: p.moves.Outcome.String(), Slots: p.moves.Len(),
		Steps: []jsonStep{}, Evidence: p.topology.evidence}
	if hasLoad {
		out.Load = string(p.topology.quantity)
	}
	if p.moves.Outcome == migration.Bottleneck {
		out.Bottleneck = new(int(p.moves.Slot))
	}
	for _, s := range p.steps {
		from, to := primaries[s.source], primaries[s.target]
		step := jsonStep{From: from.Name, To: to.Name, FromID: from.ID, ToID: to.ID, Slots: s.slots}
		if hasLoad {
			step.Load = &s.load
		}
		for _, r := range s.ranges {
			step.Ranges = append(step.Ranges, [2]int{int(r.First), int(r.Last)})
		}
		out.Steps = append(out.Steps, step)
	}
	for i, n := range primaries {
		primary := jsonPrimary{Name: n.Name, ID: n.ID, SlotsBefore: p.before.slots[i], SlotsAfter: p.after.slots[i]}
		if hasLoad {
			primary.LoadBefore, primary.LoadAfter = &p.before.load[i], &p.after.load[i]
		}
		out.Primaries = append(out.Primaries, primary)
	}
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	encoder.Encode(out) // cannot fail: the types are fixed and b accepts every write
	return b.String()
}
