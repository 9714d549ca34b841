package figuresim

import (
	"github.com/BurntSushi/toml"

	"hotslot/internal/teach/lessons/livecluster"
	"hotslot/reports/page/figure"
)

// clusterType is the type of the figure that package livecluster simulates.
const clusterType = "cluster"

// A clusterSpec is the TOML block of a cluster figure.
type clusterSpec struct {
	Variant
	livecluster.Spec
	Type    string
	Control []controlSpec
}

// isCluster reports whether a TOML block describes a cluster figure.
func isCluster(source string) bool {
	var block struct{ Type string }
	_, err := toml.Decode(source, &block)
	return err == nil && block.Type == clusterType
}

// loadCluster returns the cluster figure that spec describes, with the selected option of each control.
func (b *Builder) loadCluster(spec *clusterSpec, selection []int) (*livecluster.Figure, error) {
	selected, err := choose(optionSpec{Variant: spec.Variant}, spec.Control, selection)
	if err != nil {
		return nil, err
	}
	s, err := b.Load(selected.with(Variant{Set: livecluster.Settings().Strings()}))
	if err != nil {
		return nil, err
	}
	return livecluster.New(s, &spec.Spec)
}

// clusterFigure builds a cluster figure, with a view of its first moment.
func (b *Builder) clusterFigure(source string) (*figure.Figure, error) {
	spec, err := Decode[clusterSpec](source)
	if err != nil {
		return nil, err
	}
	controls, err := b.describeControls(spec.Control, spec.Variant)
	if err != nil {
		return nil, err
	}
	var initial []int
	for _, c := range controls {
		initial = append(initial, c.Default)
	}
	f, err := b.loadCluster(spec, initial)
	if err != nil {
		return nil, err
	}
	cluster, still, err := f.Record()
	if err != nil {
		return nil, err
	}
	return &figure.Figure{Type: clusterType, Controls: controls, Views: []*figure.View{{Clip: still}},
		HasTask: len(spec.Task) > 0, Cluster: cluster, Live: &figure.Live{Source: source}}, nil
}

func (b *Builder) clusterView(req *Request) (*figure.View, error) {
	spec, err := Decode[clusterSpec](req.Source)
	if err != nil {
		return nil, err
	}
	f, err := b.loadCluster(spec, req.Selection)
	if err != nil {
		return nil, err
	}
	clip, err := f.Play(&req.Cluster)
	if err != nil {
		return nil, err
	}
	return &figure.View{Clip: clip}, nil
}
