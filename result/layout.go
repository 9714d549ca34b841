package result

// A Layout says what has become of the keys that a workload splits or copies, by the example of the first one.
type Layout struct {
	Workloads  []string `json:"workloads"`            // those that use the key
	Key        string   `json:"key"`                  // its name as a whole
	Parts      int      `json:"parts"`                // number of its shards or copies; at least 2
	First      string   `json:"first"`                // name of the first part
	Last       string   `json:"last"`                 // name of the last part
	IsSpread   bool     `json:"is_spread,omitzero"`   // the suffixes are chosen, and not consecutive
	Slots      int      `json:"slots,omitzero"`       // hash slots that the parts are in; 0 without Redis Cluster
	Crowded    int      `json:"crowded,omitzero"`     // most parts that start on one primary, if over a fair share
	DroppedTag string   `json:"dropped_tag,omitzero"` // the hash tag of Key, if the parts do not have it
}
