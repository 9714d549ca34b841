package result

import (
	"fmt"
	"slices"
	"strings"
)

// gridTerms gives the words that data grids use for the parts of a cluster.
var gridTerms = map[string]string{"primary": "thread", "replica": "backup"}

// Term returns the simulated product's word for "primary" or "replica".
func (s *Strategy) Term(word string) string {
	if term, ok := gridTerms[word]; ok && s.Members > 0 {
		return term
	}
	return word
}

// Label returns the simulated product's name for the node with the given ID, such as "thread 1 of
// member 0" in a data grid. It returns id for any other product, or if there is no such node.
func (s *Strategy) Label(id string) string {
	if s.Members > 0 {
		if i := slices.IndexFunc(s.Nodes, func(n Node) bool { return n.ID == id && n.Label != "" }); i >= 0 {
			return s.Nodes[i].Label
		}
	}
	return id
}

// FinalLabel is like [Strategy.Label], but says so if the node has been promoted by the end of the run.
func (s *Strategy) FinalLabel(id string) string {
	isPromoted := func(n Node) bool { return n.ID == id && n.ReplicaOf != "" && n.Role == "primary" }
	if s.Members == 0 && slices.ContainsFunc(s.Nodes, isPromoted) {
		return "the new primary (formerly " + id + ")"
	}
	return s.Label(id)
}

// Describe lists the labels of some nodes, zones or other hosts, or counts them if there are many.
func (s *Strategy) Describe(hosts []Ref) string {
	const maxListed = 3
	var names []string
	for _, h := range hosts {
		names = append(names, s.Label(h.Name))
	}
	switch n := len(names); {
	case n > maxListed:
		return fmt.Sprintf("%d %ss", n, hosts[0].Kind)
	case n > 1:
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
	return strings.Join(names, "")
}
