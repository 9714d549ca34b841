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
	Type string
}

// isCluster reports whether a TOML block describes a cluster figure.
func isCluster(source string) bool {
	var block struct{ Type string }
	_, err := toml.Decode(source, &block)
	return err == nil && block.Type == clusterType
}

func (b *Builder) loadCluster(source string) (*livecluster.Figure, error) {
	spec, err := Decode[clusterSpec](source)
	if err != nil {
		return nil, err
	}
	s, err := b.Load(spec.with(Variant{Set: livecluster.Settings().Strings()}))
	if err != nil {
		return nil, err
	}
	return livecluster.New(s, &spec.Spec)
}

// clusterFigure builds a cluster figure, with a view of its first moment.
func (b *Builder) clusterFigure(source string) (*figure.Figure, error) {
	f, err := b.loadCluster(source)
	if err != nil {
		return nil, err
	}
	cluster, still, err := f.Record()
	if err != nil {
		return nil, err
	}
	return &figure.Figure{Type: clusterType, Controls: []figure.Control{}, Views: []*figure.View{{Clip: still}},
		Cluster: cluster, Live: &figure.Live{Source: source, HasGoal: len(cluster.Tasks) > 0}}, nil
}

func (b *Builder) clusterView(req *Request) (*figure.View, error) {
	f, err := b.loadCluster(req.Source)
	if err != nil {
		return nil, err
	}
	clip, err := f.Play(&req.Cluster)
	if err != nil {
		return nil, err
	}
	return &figure.View{Clip: clip}, nil
}
