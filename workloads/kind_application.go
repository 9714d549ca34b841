package workloads

import (
	"errors"
	"strings"
)

// KindApplication scales the recording of an application's test to production. It generates no operations itself:
// the scenario loader replaces it with a workload of another kind for each key pattern.
const KindApplication Kind = "application"

// InheritedSettings lists the settings that an application passes on to its workloads.
const InheritedSettings = "purpose wait_replicas processes zone read_from cache " + splitSettings

var applicationInfo = KindInfo{
	Name:        KindApplication,
	Description: "the traffic of an application's test, scaled to production; see simulate record",
	Settings: strings.Fields(
		"kind value_size file format commands requests request_rate patterns startup " + InheritedSettings,
	),
	Required: map[string]string{"file": `"traffic.csv"`, "requests": "100", "request_rate": `"5k/s"`},
	behavior: applicationKind{},
}

// A Pattern declares what the keys of a recorded pattern are like in production.
type Pattern struct {
	Count      int        `toml:"count" range:"1 to 100000000000" about:"number of keys in production"`
	Popularity Popularity `toml:"popularity" about:"key popularity distribution; uniform by default"`
	Purpose    Purpose    `toml:"purpose" about:"what the keys are for; defaults to the workload's purpose"`
	Tags       int        `toml:"tag_count" range:"1 to 100000000000" about:"number of values of a variable hash tag; by default, as many keys share one as in the test"`
	Elements   int        `toml:"elements" range:"1 to 100000000" about:"number of elements in each collection; by default, as many as the test leaves"`
	ValueSize  int64      `toml:"value_size" unit:"bytes" range:"1 to 512MiB" about:"size of each value or element if the test writes none; defaults to the workload's value_size"`
}

type applicationKind struct{ defaults }

func (applicationKind) validate(*Spec) error {
	return errors.New("an application must be replaced with the workloads of its recording")
}
