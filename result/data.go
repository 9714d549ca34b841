package result

// Data describes the keys that a strategy's workloads keep in the long run. It follows from their rates, TTLs and
// sizes by arithmetic, because a run is too short to show it.
type Data struct {
	Limit     float64    `json:"limit_bytes,omitzero"` // maxmemory of all primaries; 0 if there is no limit
	Policy    string     `json:"policy,omitempty"`     // maxmemory-policy; empty if there is no limit
	Extra     float64    `json:"extra_bytes,omitzero"` // the cluster.extra_data setting
	Keyspaces []Keyspace `json:"keyspaces,omitempty"`

	// Scans holds the calls per second of KEYS and SCAN, apart from those in the recording of an application.
	Scans map[string]float64 `json:"scans,omitempty"`
}

// Needed returns the bytes of memory that the data takes after every cache that can be evicted has been.
func (d *Data) Needed() float64 {
	bytes := d.Extra
	for _, k := range d.Keyspaces {
		bytes += k.Needed()
	}
	return bytes
}

// A Keyspace describes the keys of a recorded pattern, or those that some workloads share.
type Keyspace struct {
	Pattern    string `json:"pattern"`           // a [KeyPattern.Name], or the keys or file setting
	Workload   string `json:"workload"`          // the application, or the first workload that uses the keys
	IsRecorded bool   `json:"recorded,omitzero"` // Workload is an application

	Keys    float64 `json:"keys"`
	Bytes   float64 `json:"bytes"`                   // memory of all keys, with the server's overhead
	Payload float64 `json:"payload_bytes,omitzero"`  // mean size of a recorded key's values, without overhead
	TTL     float64 `json:"ttl_s,omitzero"`          // mean; 0 if there is none
	NewKeys float64 `json:"new_keys_per_s,omitzero"` // set if this rate and the TTL determine Keys

	// TTLs holds the mean TTL in seconds, or 0, of each simulated workload that uses the keys, by its name.
	TTLs map[string]float64 `json:"ttls_s,omitempty"`

	// A one-off key serves a single request of a recorded test, and is then left to expire.
	OneOffShare float64 `json:"one_off_keys_per_request,omitzero"`
	OneOffRate  float64 `json:"one_off_keys_per_s,omitzero"` // if production created them as often as the test
	// CreationRate is the like rate of all keys that are left to expire, if the test creates them until its end.
	CreationRate float64 `json:"created_keys_per_s,omitzero"`

	IsCache     bool    `json:"cache,omitzero"`     // that is its declared purpose
	IsEvictable bool    `json:"evictable,omitzero"` // the policy can evict the keys
	IsFilled    bool    `json:"filled,omitzero"`    // a recorded test writes the keys whose values it has missed
	Reads       float64 `json:"reads_per_s,omitzero"`
	HitRatio    float64 `json:"hit_ratio,omitzero"`  // estimated share of the reads that find their key
	FillRatio   float64 `json:"fill_ratio,omitzero"` // that share if no key expired
	LostShare   float64 `json:"lost_share,omitzero"` // share of a test's reads that miss, but not just on first use
	Lifetime    float64 `json:"lifetime_s,omitzero"` // the TTL, or less if the names contain the time

	Writes     float64 `json:"writes_per_s,omitzero"` // that create a key if it is missing
	Persistent float64 `json:"persistent,omitzero"`   // share of the keys that are left without a TTL
	MaxLength  int     `json:"max_length,omitzero"`   // to which collections are trimmed; 0 if they are not
	Grows      bool    `json:"grows,omitzero"`        // elements are added, and none are removed
}

// Needed returns the bytes of memory that the keys must have, which is 0 for a cache that can be evicted.
func (k *Keyspace) Needed() float64 {
	if k.IsCache && k.IsEvictable {
		return 0
	}
	return k.Bytes
}

// AtRate returns k with the keys that accumulate within its TTL if newKeys are created per second, unless it has more.
func (k Keyspace) AtRate(newKeys float64) Keyspace {
	if keys := newKeys * k.TTL; keys >= k.Keys && k.Keys > 0 {
		k.Bytes *= keys / k.Keys
		k.Keys, k.NewKeys = keys, newKeys
	}
	return k
}
