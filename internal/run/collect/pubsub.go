package collect

import (
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/sim/pubsub"
)

// pubsubStats returns the subscribers' statistics, which are zero if there are no subscribers.
func pubsubStats(cl *cluster.Cluster) *pubsub.Stats {
	if cl.PubSub == nil {
		return new(pubsub.Stats)
	}
	return &cl.PubSub.Stats
}

// deliveryLatency returns the metric for the p-quantile of the delivery latency.
func deliveryLatency(p float64) evaluation {
	return evaluation{
		denominator: func(q *query) float64 { return float64(pubsubStats(q.cl).Latency.Count()) },
		value:       func(q *query) float64 { return micros(pubsubStats(q.cl).Latency.Quantile(p)) }}
}

func lossRate(cl *cluster.Cluster) float64 {
	lost, _ := cl.Messages()
	return ratio(float64(lost), float64(pubsubStats(cl).Expected))
}

// subscribers returns the pub/sub part of the result, or nil if no channel has subscribers.
func (r *Run) subscribers() *result.PubSub {
	for _, topic := range r.cl.Config.Topics {
		if topic.Subscribers > 0 {
			return r.meter("").pubSub()
		}
	}
	return nil
}
