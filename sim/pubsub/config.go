package pubsub

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Config holds the subscriber settings of a workload. The about tag of each field
// describes it.
type Config struct {
	Subscribers       int              `toml:"subscribers" range:"0 to 100000" about:"client processes that subscribe to each channel that the workload sends PUBLISH or SPUBLISH to"`
	Patterns          int              `toml:"subscribed_patterns" range:"0 to 1000000" about:"distinct PSUBSCRIBE patterns on each node; every PUBLISH is tested against all of them, and matches none"`
	SlowSubscribers   int              `toml:"slow_subscribers" range:"0 to 100000" about:"subscribing processes that read at only slow_subscriber_rate"`
	SlowRate          int64            `toml:"slow_subscriber_rate" unit:"bytes/s" about:"speed at which a slow subscriber reads each of its connections, such as \"1MB/s\"; 0: it never reads"`
	ResubscribeDelay  sim.Distribution `toml:"resubscribe_delay" default:"100ms" about:"time from losing a subscription to each attempt to subscribe again, or a distribution"`
	SubscriberTimeout time.Duration    `toml:"subscriber_timeout" default:"5s" about:"time after which a subscriber leaves a node that does not answer its pings; 0: it never pings"`
}

// Pool returns the number of distinct subscribers, given the number of client processes.
// Each process is one subscriber, unless a channel has more subscribers than that.
func (c *Config) Pool(processes int) int { return max(c.Subscribers, processes) }

// Limit is client-output-buffer-limit for the pubsub class. A subscriber is disconnected
// as soon as it reaches HardBytes, or once it has stayed above SoftBytes for longer than PubSubSoftTime.
type Limit struct {
	HardBytes      int64         `toml:"client_output_buffer_limit_pubsub" default:"32MiB" unit:"bytes" directive:"client-output-buffer-limit pubsub" about:"bytes of unsent messages at which a subscriber is disconnected; 0: no limit"`
	SoftBytes      int64         `toml:"client_output_buffer_limit_pubsub_soft" default:"8MiB" unit:"bytes" directive:"client-output-buffer-limit pubsub" about:"the same, if it lasts for the soft time; 0: no limit"`
	PubSubSoftTime time.Duration `toml:"client_output_buffer_limit_pubsub_soft_time" default:"60s" bare:"s" directive:"client-output-buffer-limit pubsub" about:"how long a subscriber may exceed the soft limit; the server counts whole seconds"`
}

// A Topic is a set of channels and the settings of their subscribers.
type Topic struct {
	Config
	Command  wire.Command // the command whose messages the subscribers receive: PUBLISH or SPUBLISH
	Channels wire.KeyMap
	Slots    []slots.Slot // the slot of each channel
}

// covers reports whether the topic's subscribers receive p.
func (t *Topic) covers(p *wire.Publication) bool {
	return p.Command == t.Command && t.Channels.Has(p.Channel)
}
