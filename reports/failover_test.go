package reports

import (
	"slices"
	"testing"

	"hotslot/result"
)

// Two replicas have been promoted, and one of them fails. The report that completes the quorum is that of the
// other one, and not the later one of the former primary.
func TestFailoverStoryFollowsRoles(t *testing.T) {
	const failed, promoted, demoted, observer = "replica 0.0", "replica 1.0", "primary 1", "primary 2"
	report := func(from string, sent float64) result.Packet {
		return result.Packet{From: from, To: observer, Type: "PING", Subject: failed, Flag: "PFAIL",
			Sent: sent, Arrived: sent + 100}
	}
	story := FailoverStory(&result.Playback{
		Owners: []result.Ownership{
			{First: 0, Last: 5460, Node: "primary 0"},
			{First: 5461, Last: 10922, Node: demoted},
			{First: 10923, Last: 16383, Node: observer},
			{Seconds: 1, First: 0, Last: 5460, Node: failed},
			{Seconds: 2, First: 5461, Last: 10922, Node: promoted},
			{Seconds: 9, First: 5461, Last: 10922, Node: demoted}, // after the story
		},
		Events: []result.Event{
			{Micros: 3e6, Kind: "kill", Node: failed},
			{Micros: 5e6, Kind: "pfail", Node: promoted, Peer: failed},
			{Micros: 5.1e6, Kind: "pfail", Node: demoted, Peer: failed},
			{Micros: 5.5e6, Kind: "pfail", Node: observer, Peer: failed},
			{Micros: 5.5e6, Kind: "fail", Node: observer, Peer: failed},
		},
		Packets: []result.Packet{report(promoted, 5.2e6), report(demoted, 5.3e6)},
	})
	var senders []string
	for _, step := range story.Steps {
		for _, arrow := range step.Arrows {
			senders = append(senders, story.Actors[arrow.From])
		}
	}
	if want := []string{promoted}; !slices.Equal(senders, want) {
		t.Errorf("the story shows failure reports from %q, want %q", senders, want)
	}
}
