package gossip

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
)

// Saves returns the number of times the node has written nodes.conf, including a pending save.
func (s *State) Saves() int {
	if s.todo&todoSave != 0 {
		return s.saves + 1
	}
	return s.saves
}

// diskState holds the saved values of the nodes.conf fields that can differ from the in-memory
// state. All other fields are saved in the cycle in which they change, so they need no copy.
type diskState struct {
	currentEpoch, lastVoteEpoch uint64
	pfail                       nodeset
	openSlots                   openSlots
}

// save writes nodes.conf (clusterSaveConfig).
func (s *State) save() {
	s.saves++
	s.disk.currentEpoch, s.disk.lastVoteEpoch = s.currentEpoch, s.lastVoteEpoch
	if len(s.pfail)+len(s.disk.pfail) > 0 {
		s.disk.pfail = append(s.disk.pfail[:0], s.pfail...)
	}
	s.disk.openSlots = s.openSlots.listed()
}

// Shutdown prepares for a clean exit of the process (clusterHandleServerShutdown).
func (s *State) Shutdown() {
	if s.env.SavesConfigOnShutdown {
		s.save()
	}
}

// Restart simulates a process restart from nodes.conf (clusterLoadConfig). It
// keeps the epochs, slots, open slots, known nodes and FAIL flags, and restores
// the PFAIL flags from the last save. Everything else is reset.
func (s *State) Restart(now sim.Time, out *Out) {
	s.enter(now, nil, out)
	s.currentEpoch, s.lastVoteEpoch = s.disk.currentEpoch, s.disk.lastVoteEpoch
	s.openSlots = append(s.openSlots[:0], s.disk.openSlots...)
	for _, node := range slices.Clone(s.roster) {
		s.currentEpoch = max(s.currentEpoch, s.peer[node].epoch)
		switch {
		case s.hasFlag(node, Handshake): // nodes in handshake are not saved
			s.dropLink(node)
			s.deleteNode(node)
		case node != s.self:
			s.reload(node)
		}
	}
	s.env.freePages = append(s.env.freePages, s.reports.pages...)
	s.reports = reports{}
	s.blacklist = s.blacklist[:0]
	s.unclaimed = Claim{}
	s.ok, s.size, s.firstCall, s.minorityAt = false, 1, never, longAgo
	s.manual, s.election, s.todo = noManual(), noElection(), 0
	s.iteration, s.pfailNodes, s.dueSoonUntil = 0, 0, longAgo
	s.needsConnect = !s.isPrimary(s.self) && s.peer[s.self].primary != slots.None
	s.chains, s.draws.hash = chains{}, s.draws.hash.Sub(0) // a new process has a new hash seed
	s.Sent, s.Received = [NumTypes]uint64{}, [NumTypes]uint64{}
	s.verifyKeys()
}

// reload resets the state of node to what would be loaded from nodes.conf.
func (s *State) reload(node slots.Owner) {
	s.dropLink(node)
	s.unset(node, hasReports|sendMeet)
	s.updateSlowPath(node)
	s.setInbound(node, false)
	s.pong[node], s.peer[node].dataReceived = s.nowMs, longAgo
	s.peer[node].offset = 0
	p := s.mutableTimes(node)
	p.addedAt, p.failAt, p.votedAt, p.orphanedAt = s.nowMs, s.nowMs, longAgo, never
	s.setFlag(node, PFAIL, s.disk.pfail.has(node) && !s.isFailed(node))
	s.setPing(node, never)
	if s.hasFlag(node, PFAIL|FAIL) {
		s.setPing(node, s.nowMs) // a ping was pending when the file was saved
	}
	if !s.isPrimary(node) {
		s.peer[node].epoch = 0
	}
	if s.peer[node].numReplicas == 0 && !(s.env.FirstSlotIsTarget && s.hasFlag(node, hasSlots) &&
		s.primariesHaveReplicas()) {
		s.unset(node, MigrateTo)
	}
}
