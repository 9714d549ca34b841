package result

import "reflect"

// A Means says what it takes to change a setting in a real deployment.
type Means string

// Values of Means.
const (
	// TakesHardware is for the size and speed of a machine. More of either costs money.
	TakesHardware Means = "hardware"
	// TakesDeployment is for the number, layout and configuration of servers and proxies.
	TakesDeployment Means = "deployment"
	// TakesClient is for the choice and configuration of the client library.
	TakesClient Means = "client"
	// TakesApplication is for settings that take a change to the application's code.
	TakesApplication Means = "application"
	// TakesWorkers is for the number of closed-loop workers, which determines their load.
	TakesWorkers Means = "workers"
	// TakesEnvironment is for facts that an operator cannot choose, such as the network latency.
	TakesEnvironment Means = "environment"
	// TakesEvent is for the faults and operations that happen during a run.
	TakesEvent Means = "event"
	// TakesMeasurement is for the part of a run that is measured.
	TakesMeasurement Means = "measurement"
)

// DiffersFrom reports whether s and other disagree on a setting for which matches returns true.
func (s *Strategy) DiffersFrom(other *Strategy, matches func(path string, takes Means) bool) bool {
	for _, changed := range []*Strategy{s, other} {
		for path := range changed.Changes {
			if matches(path, changed.Takes[path]) && !reflect.DeepEqual(s.Changes[path], other.Changes[path]) {
				return true
			}
		}
	}
	return false
}

// Hardware holds the size or speed of each resource of the machines, by the path of its setting.
// More is always better. A resource without a limit has no entry.
type Hardware map[string]float64

// A Footprint holds what the price of a strategy depends on, apart from its caveats.
type Footprint struct {
	Machines      int      `json:"machines"`                 // including proxies
	SharingNodes  int      `json:"sharing_nodes,omitzero"`   // see [Cost.SharingNodes]
	PricePerMonth float64  `json:"price_per_month,omitzero"` // 0 if the scenario has no prices
	Hardware      Hardware `json:"hardware,omitempty"`
	IOThreads     int      `json:"io_threads,omitzero"`
	Processes     int      `json:"client_processes"`
	BuffersWrites bool     `json:"buffers_writes,omitzero"`
	Version       string   `json:"version,omitzero"` // of the servers, if the strategy chooses one
}

// Footprint returns the footprint of s, which must have been run.
func (s *Strategy) Footprint() Footprint {
	version, _ := s.Changes["cluster.version"].(string)
	return Footprint{Machines: s.Cost.Machines + s.Cost.Proxies, PricePerMonth: s.Cost.PricePerMonth,
		Hardware: s.Hardware, IOThreads: s.Cost.IOThreads, Processes: s.Client.Processes,
		SharingNodes: s.Cost.SharingNodes, BuffersWrites: s.Cost.Buffered > 0, Version: version}
}
