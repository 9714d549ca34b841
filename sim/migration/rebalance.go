package migration

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"hotslot/sim/slots"
)

// RebalanceOptions holds the options for [Rebalance] and [Drain].
type RebalanceOptions struct {
	Algorithm Algorithm
	// Weights holds each node's weight, from 0 to [MaxDecimal], in the order of
	// Layout.Nodes. If nil, every node has weight [One].
	Weights []Decimal
	// Threshold is the percentage by which some node's share must differ from its current
	// slot count before anything moves (--cluster-threshold). A threshold of 0 disables
	// rebalancing in redis-cli, whereas the fair algorithm then corrects any imbalance.
	Threshold Decimal
	// UseEmpty includes primaries that own no slots (--cluster-use-empty-masters).
	UseEmpty bool
}

// A participant is a node included in a rebalance.
type participant struct {
	node    slots.Owner
	count   int // number of slots the node owns now
	weight  Decimal
	quota   int // number of slots the node should own
	balance int // slots to give away, or to receive if negative
}

// Rebalance plans the moves that redis-cli --cluster rebalance would make
// (clusterManagerCommandRebalance), or those of the variant selected by r.Algorithm. Nodes with
// equal imbalance keep their order in l.Nodes, because glibc's qsort is a stable merge
// sort.
//
// It returns an error if the layout is invalid, if the weights are out of range or do not
// match the nodes, or if all participating nodes have weight 0.
func Rebalance(l *Layout, r RebalanceOptions) (*Plan, error) {
	if err := l.check(); err != nil {
		return nil, err
	}
	participants, err := r.participants(l)
	if err != nil {
		return nil, err
	}
	if r.Algorithm.Fair {
		fairShares(participants)
	} else {
		r.Algorithm.setQuotas(participants)
	}
	if !slices.ContainsFunc(participants, r.exceedsThreshold) {
		return &Plan{Outcome: Balanced}, nil
	}
	if !r.Algorithm.distributeRemainder(participants) {
		return &Plan{Outcome: InfiniteLoop}, nil
	}
	slices.SortStableFunc(participants, func(a, b participant) int { return cmp.Compare(a.balance, b.balance) })
	p := new(Plan)
	p.addBalancingMoves(*l.Owners, participants)
	if len(p.Moves) == 0 {
		p.Outcome = Balanced
	}
	return p, nil
}

// participants returns the nodes included in the rebalance.
func (r *RebalanceOptions) participants(l *Layout) ([]participant, error) {
	if r.Weights != nil && len(r.Weights) != len(l.Nodes) {
		return nil, fmt.Errorf("got %d weights for %d nodes", len(r.Weights), len(l.Nodes))
	}
	var participants []participant
	total := Decimal(0)
	for i, count := range l.Counts() {
		weight := One
		if r.Weights != nil {
			weight = r.Weights[i]
		}
		if weight < 0 || weight > MaxDecimal {
			return nil, fmt.Errorf("the weight of node %d must be between 0 and %d", l.Nodes[i], MaxDecimal/One)
		}
		if count > 0 || r.UseEmpty {
			participants = append(participants, participant{node: l.Nodes[i], count: count, weight: weight})
			total += weight
		}
	}
	if total == 0 {
		return nil, fmt.Errorf("all participating nodes have weight 0, so no node can receive the slots")
	}
	return participants, nil
}

// setQuotas computes each participant's quota, rounded down, using the same floating-point
// arithmetic as the real tool.
func (r Algorithm) setQuotas(participants []participant) {
	single, double := float32(0), float64(0)
	for _, p := range participants {
		single += float32(p.weight.float())
		double += p.weight.float()
	}
	for i := range participants {
		p := &participants[i]
		if r.UseFloat64 {
			p.quota = int(slots.Count / double * p.weight.float())
		} else {
			p.quota = int(slots.Count / single * float32(p.weight.float()))
		}
		p.balance = p.count - p.quota
	}
}

// float converts d to the value that strtod would parse. Both operands are exact, so the
// result is rounded only once.
func (d Decimal) float() float64 { return float64(d) / float64(One) }

// exceedsThreshold reports whether p's slot count is far enough from its quota to trigger a
// rebalance.
func (r *RebalanceOptions) exceedsThreshold(p participant) bool {
	switch {
	case r.Threshold == 0:
		return r.Algorithm.Fair
	case p.count == 0:
		return p.quota > r.Algorithm.MaxEmptyQuota
	}
	off := math.Abs(100 - 100*float64(p.quota)/float64(p.count))
	if r.Algorithm.UseFloat64 {
		return off > r.Threshold.float()
	}
	return float32(off) > float32(r.Threshold.float())
}

// distributeRemainder hands out the slots left over by rounding down, one per eligible
// participant per pass. It returns false if the real tool would loop forever.
func (r Algorithm) distributeRemainder(participants []participant) bool {
	left := 0
	for _, p := range participants {
		left += p.balance
	}
	if r.Rounding == KeepRemainder {
		return true
	}
	for left > 0 {
		before := left
		for i := range participants {
			b := &participants[i].balance
			if left > 0 && (*b < 0 || *b == 0 && r.Rounding == ToNonDonors) {
				*b--
				left--
			}
		}
		if left == before {
			return false
		}
	}
	return true
}

// addBalancingMoves pairs donors at the end of the sorted participants with receivers at
// the start, and appends moves until the two ends meet. Donors give up their lowest slots
// first.
func (p *Plan) addBalancingMoves(owners slots.Table, participants []participant) {
	for target, source := 0, len(participants)-1; target < source; {
		t, s := &participants[target], &participants[source]
		n := min(abs(t.balance), abs(s.balance))
		if n > 0 {
			for _, slot := range slotsOf(&owners, s.node)[:n] {
				p.Move(slot, s.node, t.node)
				owners[slot] = t.node
			}
		}
		t.balance += n
		s.balance -= n
		if t.balance == 0 {
			target++
		}
		if s.balance == 0 {
			source--
		}
	}
}

func abs(n int) int { return max(n, -n) }
