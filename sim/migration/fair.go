package migration

import (
	"cmp"
	"slices"

	"hotslot/sim/slots"
)

// fairShares sets each participant's quota to its exact weighted share of the 16,384 slots,
// rounded up or down so that the quotas cover all slots. Equal weights get quotas that
// differ by at most one, and weight 0 gets no slots.
//
// The rounding minimizes the number of moves. Rounding up saves a move only for a node that
// owns more than its rounded-down share, so those nodes are rounded up first. Within each
// group the largest remainder wins, and ties keep the input order.
func fairShares(participants []participant) {
	total := Decimal(0)
	for _, p := range participants {
		total += p.weight
	}
	left := slots.Count
	order := make([]int, 0, len(participants))
	fraction := make([]Decimal, len(participants)) // remainder, in units of 1/total slot
	for i := range participants {
		p := &participants[i]
		p.quota, fraction[i] = int(slots.Count*p.weight/total), slots.Count*p.weight%total
		left -= p.quota
		if fraction[i] > 0 {
			order = append(order, i)
		}
	}
	saves := func(i int) int { return min(1, max(0, participants[i].count-participants[i].quota)) }
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(saves(b), saves(a)), cmp.Compare(fraction[b], fraction[a]))
	})
	for _, i := range order[:left] {
		participants[i].quota++
	}
	for i := range participants {
		participants[i].balance = participants[i].count - participants[i].quota
	}
}
