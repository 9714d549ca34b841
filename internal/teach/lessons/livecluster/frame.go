package livecluster

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/reports/page/figure"
	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// usualSilence is longer than a healthy node takes to answer a ping. Timers are not shown before that.
const usualSilence = 50 * time.Millisecond

// addFrame records the state of the cluster.
func (r *run) addFrame() {
	f := figure.Frame{At: time.Duration(r.Sched.Now()), Requests: r.describeRequests()}
	observer := slices.Index(r.names, r.Observer)
	for node := range slots.Owner(len(r.names)) {
		if observer < 0 {
			f.Nodes = append(f.Nodes, r.describeNode(node, node))
		} else {
			f.Nodes = append(f.Nodes, r.describeNode(node, slots.Owner(observer)))
		}
	}
	if observer >= 0 {
		f.ClusterNodes = r.clusterNodes(observer)
	}
	for _, entry := range r.watched {
		owner := r.Client.OwnerOf(0, entry.First)
		f.SlotMap = append(f.SlotMap,
			figure.MapEntry{Slots: describeRange(entry), Owner: r.name(owner), Stale: owner != r.OwnerOf(entry.First)})
	}
	if r.move != nil {
		label, take := r.nextStep()
		f.Tool = &figure.Tool{Text: label, Ready: take != nil}
	}
	r.frames = append(r.frames, f)
}

// clusterNodes returns a node's reply to CLUSTER NODES, with names in place of IDs.
func (r *run) clusterNodes(node int) string {
	if !r.Nodes[node].Up() {
		return "Could not connect: Connection refused"
	}
	reply := r.Nodes[node].GossipState().ClusterNodes()
	for id, name := range r.Nodes[node].Shared().Gossip.Names {
		reply = strings.ReplaceAll(reply, hex.EncodeToString(name.ID[:]), r.names[id])
	}
	return strings.TrimSpace(reply)
}

// describeNode describes a node as the observer sees it. Whether it is down or isolated is always the truth.
func (r *run) describeNode(node, observer slots.Owner) figure.Node {
	n, view := r.Nodes[node], r.Nodes[observer].GossipState()
	d := figure.Node{Name: r.names[node], Down: !n.Up(), Isolated: r.isolated[node], Role: "replica"}
	if primary := view.PrimaryOf(node); primary == node {
		d.Role = "primary"
		if r.hasReplicas() { // Epochs are explained together with elections.
			d.Detail = fmt.Sprint("epoch ", view.ConfigEpochOf(node))
		}
		d.Rejects = observer == node && n.Up() && !view.OK() && r.hasClient()
	} else if primary != slots.None {
		d.Detail, d.Follows = "copies "+r.names[primary], r.names[primary]
		d.InSync = n.PrimaryOf() == primary && r.isInSync(node)
	}
	d.Keys = r.describeKeys(node)
	switch {
	case !r.Nodes[observer].Up():
	case observer == node:
		d.Badges = slices.Concat(r.electionBadges(node), r.slotBadges(node, view), r.suspicionBadges(node))
	default:
		d.Badges = r.slotBadges(node, view)
		if badge, ok := r.suspicion(view, node); ok {
			badge.Text += ", says " + r.names[observer]
			d.Badges = append(d.Badges, badge)
		}
	}
	return d
}

// suspicion returns what is wrong with a node in a view, and reports false if nothing is.
func (r *run) suspicion(view *gossip.State, node slots.Owner) (figure.Badge, bool) {
	switch since, isSilent := view.SilentSince(node); {
	case view.Flags(node)&gossip.FAIL != 0:
		return figure.Badge{Kind: "fail", Text: "FAIL"}, true
	case view.Flags(node)&gossip.PFAIL != 0:
		return figure.Badge{Kind: "pfail", Text: "PFAIL"}, true
	case isSilent && r.Sched.Now().Sub(since) > usualSilence:
		from := time.Duration(since)
		return figure.Badge{Kind: "silent", Text: "silent", From: from, Until: from + r.NodeTimeout}, true
	}
	return figure.Badge{}, false
}

// suspicionBadges returns a node's suspicions, with one badge for each kind. Of several timers, it shows the oldest.
func (r *run) suspicionBadges(node slots.Owner) (badges []figure.Badge) {
	for _, kind := range []string{"fail", "pfail", "silent"} {
		var names []string
		var oldest figure.Badge
		for other := range slots.Owner(len(r.names)) {
			badge, _ := r.suspicion(r.Nodes[node].GossipState(), other)
			if other == node || badge.Kind != kind {
				continue
			}
			if names == nil || badge.From < oldest.From {
				oldest = badge
			}
			names = append(names, r.names[other])
		}
		if r.hasReplicas() && len(names) == len(r.names)-1 {
			names = []string{"all"}
		}
		if names != nil {
			oldest.Text = strings.Join(names, ", ") + ": " + oldest.Text
			badges = append(badges, oldest)
		}
	}
	return badges
}

// electionBadges says how far a replica is with its election.
func (r *run) electionBadges(node slots.Owner) []figure.Badge {
	view := r.Nodes[node].GossipState()
	c, isCandidate := view.Candidacy()
	badge := figure.Badge{Kind: "election"}
	switch {
	case !isCandidate:
		return nil
	case c.Expired:
		badge.Text, badge.From, badge.Until = "waits to retry", time.Duration(c.At), time.Duration(c.RetryAt)
	case c.Asked:
		badge.Text = fmt.Sprintf("%d of %d votes", c.Votes, view.Quorum())
	default:
		badge.Text, badge.From, badge.Until = "election soon", time.Duration(r.scheduledAt[node]), time.Duration(c.At)
	}
	return []figure.Badge{badge}
}

// slotBadges describes a node's part in the migration, according to a view.
func (r *run) slotBadges(node slots.Owner, view *gossip.State) (badges []figure.Badge) {
	if r.move == nil {
		return nil
	}
	add := func(text string) { badges = append(badges, figure.Badge{Kind: "slot", Text: text}) }
	slot := r.movingSlot()
	if view.Table()[slot] == node {
		add(fmt.Sprint("owns ", slot))
	}
	if view != r.Nodes[node].GossipState() { // Nodes do not tell each other about open slots.
		return badges
	}
	if _, ok := view.MigratingTo(slot); ok {
		add("migrating")
	}
	if _, ok := view.ImportingFrom(slot); ok {
		add("importing")
	}
	switch isCopying := r.Nodes[r.source].IsExporting(); {
	case isCopying && node == r.source:
		add("sends a copy")
	case isCopying && node == r.target:
		add("gets a copy")
	}
	return badges
}

// describeKeys lists the keys that a node has, and those that it may get or has given away.
func (r *run) describeKeys(node slots.Owner) (keys []figure.Key) {
	shard := node % numShards
	for _, k := range r.keys {
		isMoving := r.move != nil && k.Slot == r.movingSlot()
		if shard != r.Shape.Table()[k.Slot] && (!isMoving || shard != r.target) {
			continue
		}
		key := figure.Key{Text: r.Keys.Name(k.Key), Present: r.Nodes[node].DB().Has(k.Slot, k.Key)}
		if key.Present && r.isCounter(k.Key) {
			key.Text += fmt.Sprint(" = ", r.History.WritesInCopy(sim.ActorID(node), k.Key))
		}
		keys = append(keys, key)
	}
	return keys
}

// isCounter reports whether the reader can increment a key.
func (r *run) isCounter(key wire.Key) bool {
	return slices.ContainsFunc(r.commands, func(c command) bool { return c.op.Command == wire.INCR && c.op.Key == key })
}
