package workloads

import (
	"cmp"
	"errors"
	"fmt"

	"hotslot/sim"
	"hotslot/sim/queue"
	"hotslot/sim/wire"
)

// ConsumerProtocol returns the protocol of the workload's consumers, or nil if it has none.
// A queue workload has consumers, and so does a workload whose workers send a blocking
// command such as BRPOP.
func (s Spec) ConsumerProtocol() *queue.Protocol { return s.consumers().protocol }

// A consumerPool describes the clients of a workload that block until there is a job.
type consumerPool struct {
	protocol       *queue.Protocol // nil if the workload has no consumers
	size           int
	processingTime sim.Distribution
}

func (s *Spec) consumers() consumerPool { return s.Kind.Info().consumers(s) }

// blockingWorkers returns the workers as consumers if they send a blocking command.
func (s *Spec) blockingWorkers() consumerPool {
	if s.Workers == 0 {
		return consumerPool{}
	}
	for _, share := range s.shares() {
		if p := queue.ForCommand(share.Command); p != nil {
			return consumerPool{p, s.Workers, s.ThinkTime}
		}
	}
	return consumerPool{}
}

// checkConsumers validates the consumers, if the workload has any.
func (s Spec) checkConsumers() error {
	p := s.ConsumerProtocol()
	consumers := s.consumers().size
	switch {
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
	case s.Shards > 1 && s.BatchSize() > 1:
		return errors.New("a consumer cannot wait for several sharded queues: set size = 1")
	case s.BatchSize() > 1 && (!p.Command(queue.Wait).IsMultiKey() || p.Command(queue.Wait).Moves()):
		return fmt.Errorf("%s waits for only one key: set size = 1", p.Name)
	case product(max(1, consumers), s.BatchSize()) < s.StoredKeys() || consumers < 1:
		return fmt.Errorf("%d consumers cannot serve %d queues, because each consumer stays with its queue: "+
			"add consumers or lower count", consumers, s.StoredKeys())
	}
	return nil
}

// consumerLoad returns the load of the workload's consumers. producer is the number of the
// load that adds their jobs, or [queue.NoProducer].
func (w *Workload) consumerLoad(o sourceBase, producer int) Load {
	pool := w.spec.consumers()
	group := &queue.Group{
		Protocol:     pool.protocol,
		Consumers:    pool.size,
		BlockTimeout: w.spec.BlockTimeout,
		Name:         w.spec.ConsumerGroup,
		Keys:         wire.ConsecutiveKeys(o.firstKey, w.keys.Len()),
		Workload:     o.load,
		Producer:     producer,
	}
	source := &consumerSource{sourceBase: o, group: group, perConsumer: w.spec.BatchSize()}
	for step := range queue.Add {
		if group.Protocol.Has(step) {
			source.commands[step] = group.Protocol.Command(step)
		}
	}
	return Load{Name: w.spec.Name, Number: o.load, Source: source, ThinkTime: pool.processingTime, Queue: group}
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
	return int((int64(consumer)*int64(s.perConsumer) + int64(i)) % int64(s.keys.Len()))
}
