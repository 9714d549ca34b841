package network

import (
	"sort"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// An Inbox is the plain requests that are on their way to a node or wait there, in the order in which they arrive. They
// lie in pages, so the queue of a saturated node grows without being copied.
type Inbox struct {
	Wanted bool // the node has served such requests lately; else they are sent as messages

	pages      sim.Ring[*page]
	head, tail uint64 // numbers of the oldest request, and of the next to come
	listed     int    // so many of the oldest are part of an event loop cycle that is not over
}

const pageSize = 128

type page [pageSize]wire.Plain

// pages are those of all inboxes.
type pages struct {
	free []*page
	left int // how many more may be made
}

// take returns a page that no inbox has. It panics as the scheduler does if too many requests are under way.
func (p *pages) take() *page {
	if last := len(p.free) - 1; last >= 0 {
		free := p.free[last]
		p.free = p.free[:last]
		return free
	}
	if p.left--; p.left < 0 {
		panic(sim.ErrTooManyMessages)
	}
	return new(page)
}

// overtakenMax is how many requests of an inbox one overtakes at most. One that is faster becomes a message.
const overtakenMax = 16

// Inbox returns the inbox of a node.
func (n *Network) Inbox(node sim.ActorID) *Inbox { return &n.inboxes[node] }

// Len returns how many requests there are, but for those that are listed.
func (b *Inbox) Len() int { return int(b.tail-b.head) - b.listed }

// Listed returns how many requests are listed. It is the place of the first that is not.
func (b *Inbox) Listed() int { return b.listed }

// At returns the request at a place, from 0 for the oldest to Listed+Len-1.
func (b *Inbox) At(i int) *wire.Plain {
	number := b.head + uint64(i)
	return &(*b.pages.At(number / pageSize))[number%pageSize]
}

// First returns the first request that is not listed. There must be one.
func (b *Inbox) First() *wire.Plain { return b.At(b.listed) }

// Span returns the requests from one place up to before another, as far as they lie in one page.
func (b *Inbox) Span(from, to int) []wire.Plain {
	number := b.head + uint64(from)
	rest := (*b.pages.At(number / pageSize))[number%pageSize:]
	return rest[:min(len(rest), to-from)]
}

// Until returns how many requests that are not listed arrive at or before an instant.
func (b *Inbox) Until(at sim.Time) int {
	return sort.Search(b.Len(), func(i int) bool { return b.At(b.listed+i).Due > at })
}

// List notes that a node has put more requests of its inbox into a cycle, Len at most.
func (n *Network) List(node sim.ActorID, requests int) {
	n.inboxes[node].listed += requests
	n.remind(node)
}

// Drop removes the oldest requests of a node's inbox: from Listed to Listed+Len of them.
func (n *Network) Drop(node sim.ActorID, requests int) {
	b := &n.inboxes[node]
	b.head, b.listed = b.head+uint64(requests), 0
	for ; b.pages.Head() < b.head/pageSize; b.pages.Drop() {
		n.pages.free = append(n.pages.free, *b.pages.First())
	}
	n.remind(node)
}

// Wants reports whether plain requests reach a node without a message.
func (n *Network) Wants(node sim.ActorID) bool { return n.inboxes[node].Wanted && n.carriesPlain() }

// carriesPlain reports whether nobody needs to see a message for each request.
func (n *Network) carriesPlain() bool {
	return n.Indifferent() && n.Answered != nil && n.sched.Trace == nil
}

// ToNodes does what ToNode does for plain requests, each of which goes to the node at its place in a second list.
func (n *Network) ToNodes(list []wire.Plain, nodes []sim.ActorID) {
	quick := n.carriesPlain()
	if quick {
		n.delayRequests(list)
	}
	for i := 0; i < len(list); i++ {
		if quick {
			if i += n.queueInPage(list[i:], nodes[i:]); i == len(list) || n.queue(&list[i], nodes[i]) {
				continue
			}
		}
		ref, m := n.Message(&list[i])
		n.ToNode(list[i].Start, nodes[i], ref, m)
	}
}

// delayRequests draws when requests arrive.
//
//go:noinline
func (n *Network) delayRequests(list []wire.Plain) {
	table, draws := n.latency, n.draws.latency
	latency, constant := table.Constant()
	for i := range list {
		p := &list[i]
		if !constant {
			latency = table.At(draws.At(p.Draw()))
		}
		p.Due = p.Start + sim.Time(latency)
	}
}

// queue adds a request to the inbox of a node, and reports whether that takes it.
func (n *Network) queue(p *wire.Plain, node sim.ActorID) bool {
	b := &n.inboxes[node]
	place := b.listed + b.Len()
	if !b.Wanted || b.Len() > overtakenMax && p.Due < b.At(place-overtakenMax-1).Due {
		return false
	}
	if b.tail/pageSize == b.pages.Tail() {
		b.pages.Push(n.pages.take())
	}
	for b.tail++; place > b.listed && p.Due < b.At(place-1).Due; place-- {
		*b.At(place) = *b.At(place - 1)
	}
	*b.At(place) = *p
	if b.At(place).Delivery = n.sched.Reserve(p.Due); place == b.listed {
		n.remind(node)
	}
	return true
}

// queueInPage queues the first requests of a list, as long as their places are behind another request in the last page
// of an inbox. It returns their number.
//
//go:noinline
func (n *Network) queueInPage(list []wire.Plain, nodes []sim.ActorID) int {
	nodes = nodes[:len(list)]
	for i := range list {
		p, b := &list[i], &n.inboxes[nodes[i]]
		place := uint(b.tail % pageSize)
		others := min(place, uint(b.Len()), overtakenMax+1)
		if others == 0 || !b.Wanted {
			return i
		}
		last := *b.pages.At(b.tail / pageSize)
		if p.Due < last[(place-others)%pageSize].Due {
			return i
		}
		for ; p.Due < last[(place-1)%pageSize].Due; place-- {
			last[place%pageSize] = last[(place-1)%pageSize]
		}
		b.tail++
		last[place%pageSize] = *p
		last[place%pageSize].Delivery = n.sched.Reserve(p.Due)
	}
	return len(list)
}

// Message returns a new message with a plain request.
func (n *Network) Message(p *wire.Plain) (sim.Ref, *wire.Message) {
	ref, m := n.sched.New()
	p.Unfold(n.client, ref, m)
	return ref, m
}

// Unfold makes messages of the plain requests and the quiet parts of the stream that reach a node until an instant. No
// request may be listed.
func (n *Network) Unfold(node sim.ActorID, until sim.Time) {
	n.unfoldStream(node, until)
	b, requests := &n.inboxes[node], 0
	for ; requests < b.Len() && b.At(requests).Due <= until; requests++ {
		ref, _ := n.Message(b.At(requests))
		n.sched.PostReserved(b.At(requests).Delivery, node, ref)
	}
	n.Drop(node, requests)
}

// remind tells the scheduler when a node has to wake for what has no message.
func (n *Network) remind(node sim.ActorID) {
	first, until := n.quiet[node].first()
	if b := &n.inboxes[node]; b.Len() > 0 {
		p := b.First()
		if until = min(until, p.Due); first == nil || p.Before(*first) {
			first = &p.Delivery
		}
	}
	n.sched.Defer(node, first, until)
}

// An Answered receiver records the answers to plain requests when they leave.
type Answered interface {
	EndAll(list []wire.Answer)
}

// ToClients does what ToClient does for answers, in a network that is Indifferent.
//
//go:noinline
func (n *Network) ToClients(list []wire.Answer) {
	table, draws := n.latency, n.draws.latency
	latency, constant := table.Constant()
	for i := range list {
		a := &list[i]
		if !constant {
			latency = table.At(draws.At(a.Draw() ^ 1))
		}
		a.Arrives = a.Left + sim.Time(latency)
	}
	n.Answered.EndAll(list)
}
