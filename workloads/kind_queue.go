package workloads

import (
	"errors"
	"fmt"
	"time"

	"hotslot/sim/queue"
)

// KindQueue adds jobs at [Spec.Rate], and has [Spec.Consumers] take them with the commands of [Spec.Protocol].
const KindQueue Kind = "queue"

var queueInfo = KindInfo{
	Name:        KindQueue,
	Description: "producers that add jobs, and consumers that block until there is one",
	Settings: settings(patternSettings, rateSettings, blockingSettings, tenantSettings,
		"protocol consumers processing_time max_length popularity sharded_keys"),
	Required:     map[string]string{"rate": `"1k/s"`},
	HasConsumers: true,
	behavior:     queueKind{},
}

type queueKind struct{ defaults }

func (queueKind) validate(s *Spec) error {
	if s.ConsumerProtocol() == nil {
		return fmt.Errorf("unknown queue protocol %q", s.Protocol)
	}
	return errors.Join(s.checkKeys(), s.checkRates(), s.checkConsumers())
}

func (queueKind) shares(s *Spec) []Share {
	if p := s.ConsumerProtocol(); p != nil {
		return []Share{{p.Requests[queue.Add].Command, 1}}
	}
	return nil
}

func (queueKind) consumers(s *Spec) consumerPool {
	return consumerPool{queue.LookupProtocol(s.Protocol), s.Consumers, s.ProcessingTime}
}

func (queueKind) loads(w *Workload, o sourceBase) []Load {
	producers := w.newLoad(o, newKeyspace(o, w))
	o.load++
	consumers := w.consumerLoad(o, producers.Number)
	busy := float64(w.spec.InitialRate() * w.spec.ProcessingTime.Mean().Seconds()) // by Little's law
	consumers.BusyShare = busy / float64(w.spec.Consumers)
	return []Load{producers, consumers}
}

// queuePresets returns the job queues of popular libraries. Their block timeouts are the
// libraries' defaults.
func queuePresets() []Preset {
	return []Preset{
		{"bullmq", "BullMQ job queue: Lua scripts, and workers that block on a marker",
			Spec{Kind: KindQueue, Protocol: "bullmq", KeyPattern: "bull:{jobs-%d}:wait", Count: 1, ValueSize: 300,
				Consumers: 10, BlockTimeout: 5 * time.Second}},
		{"sidekiq", "job queue in the style of Sidekiq: LPUSH, and workers that block in BRPOP",
			Spec{Kind: KindQueue, Protocol: "list", KeyPattern: "queue:jobs-%d", Count: 1, ValueSize: 300,
				Consumers: 10, BlockTimeout: 2 * time.Second}},
	}
}
