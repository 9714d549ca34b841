package workloads

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"hotslot/sim"
	"hotslot/sim/queue"
	"hotslot/sim/wire"
)

// ConsumerProtocol returns the protocol of the workload's consumers, or nil if it has none.
// A queue workload has consumers, and so does a workload whose workers send a blocking
// command such as BRPOP.
func (s Spec) ConsumerProtocol() *queue.Protocol {
	if s.Kind == queueKind {
		return queue.LookupProtocol(s.Protocol)
	}
	if s.Workers == 0 || s.Kind == burstKind {
		return nil
	}
	for _, share := range s.shares() {
		if p := queue.ForCommand(share.Command); p != nil {
			return p
		}
	}
	return nil
}

// consumers returns the number of consumers and their processing time.
func (s Spec) consumers() (int, sim.Distribution) {
	if s.Kind == queueKind {
		return s.Consumers, s.ProcessingTime
	}
	return s.Workers, s.ThinkTime
}

// keysPerConsumer returns the number of queues that each consumer listens on.
func (s Spec) keysPerConsumer() int {
	if s.Kind == batchKind {
		return max(1, s.Size)
	}
	return 1
}

// checkConsumers validates the consumers, if the workload has any.
func (s Spec) checkConsumers() error {
	p := s.ConsumerProtocol()
	consumers, _ := s.consumers()
	switch {
	case p == nil && s.Kind == queueKind:
		return fmt.Errorf("unknown queue protocol %q", s.Protocol)
	case s.ConsumerGroup != "" && (p == nil || !p.UsesStream() || p.FansOut):
		return errors.New(`consumer_group needs workers that send XREADGROUP, or a queue with protocol = "stream"`)
	case p == nil && s.BlockTimeout > 0:
		return errors.New("block_timeout needs workers that send a blocking command, such as mix = { brpop = 1 }")
	case p == nil:
		return nil
	case len(s.shares()) > 1 && p.UsesStream() && !p.FansOut:
		return fmt.Errorf(`workers that block in %s cannot send other commands: for consumers that also send XACK, `+
			`use kind = "queue" with protocol = "stream", and move any other command to another workload`, p.Name)
	case len(s.shares()) > 1:
		return fmt.Errorf("workers that block in %s cannot send other commands: move those to another workload", p.Name)
	case s.Pipeline > 1:
		return fmt.Errorf("workers that block in %s cannot use a pipeline: remove it", p.Name)
	case s.Copies > 1:
		return errors.New("a queue cannot have copies: remove them")
	case s.Shards > 1 && s.keysPerConsumer() > 1:
		return errors.New("a consumer cannot wait for several sharded queues: set size = 1")
	case s.keysPerConsumer() > 1 && (!p.Command(queue.Wait).IsMultiKey() || p.Command(queue.Wait).Moves()):
		return fmt.Errorf("%s waits for only one key: set size = 1", p.Name)
	case product(max(1, consumers), s.keysPerConsumer()) < s.StoredKeys() || consumers < 1:
		return fmt.Errorf("%d consumers cannot serve %d queues, because each consumer stays with its queue: "+
			"add consumers or lower count", consumers, s.StoredKeys())
	}
	return nil
}

// consumerLoad returns the load of the workload's consumers. producer is the number of the
// load that adds their jobs, or [queue.NoProducer].
func (w *Workload) consumerLoad(o sourceBase, producer int) Load {
	consumers, processingTime := w.spec.consumers()
	group := &queue.Group{Protocol: w.spec.ConsumerProtocol(), Consumers: consumers, BlockTimeout: w.spec.BlockTimeout,
		Name: w.spec.ConsumerGroup, FirstKey: o.firstKey, Keys: w.keys.Len(), Workload: o.load, Producer: producer}
	source := &consumerSource{sourceBase: o, group: group, perConsumer: w.spec.keysPerConsumer()}
	for step := range queue.Add {
		if group.Protocol.Has(step) {
			source.commands[step] = group.Protocol.Command(step)
		}
	}
	return Load{Name: w.spec.Name, Number: o.load, Source: source, ThinkTime: processingTime, Queue: group}
}

// A consumerSource is the [Source] of a group of consumers. Queues are assigned to
// consumers in round-robin order, and the assignment never changes.
type consumerSource struct {
	sourceBase
	group       *queue.Group
	perConsumer int                     // number of queues that each consumer listens on
	commands    [queue.Add]wire.Command // by step
}

func (s *consumerSource) Op(n uint64, op *wire.Op) {
	consumer, step := s.group.Decode(wire.OpID(n))
	s.initOp(op, n, s.commands[step], s.perConsumer)
	s.setKey(op, s.queueOf(consumer, 0))
	if step == queue.Wait {
		op.TTL = cmp.Or(s.group.BlockTimeout, wire.NoTimeout)
	}
}

func (s *consumerSource) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	consumer, _ := s.group.Decode(op.ID)
	for i := range s.perConsumer {
		buf = append(buf, s.keyRef(s.queueOf(consumer, i)))
	}
	return buf
}

// queueOf returns the key index of a consumer's ith queue.
func (s *consumerSource) queueOf(consumer, i int) int {
	return int((int64(consumer)*int64(s.perConsumer) + int64(i)) % int64(s.group.Keys))
}

// queuePresets returns the job queues of popular libraries. Their block timeouts are the
// libraries' defaults.
func queuePresets() []Preset {
	return []Preset{
		{"bullmq", "BullMQ job queue: Lua scripts, and workers that block on a marker",
			Spec{Kind: queueKind, Protocol: "bullmq", KeyPattern: "bull:{jobs-%d}:wait", Count: 1, ValueSize: 300,
				Consumers: 10, BlockTimeout: 5 * time.Second}},
		{"sidekiq", "job queue in the style of Sidekiq: LPUSH, and workers that block in BRPOP",
			Spec{Kind: queueKind, Protocol: "list", KeyPattern: "queue:jobs-%d", Count: 1, ValueSize: 300,
				Consumers: 10, BlockTimeout: 2 * time.Second}},
	}
}
