package replication

import (
	"slices"
	"testing"

	"hotslot/sim/wire"
)

// addedKeys returns the keys that the stream adds up to the given offset.
func addedKeys(s *State, to uint64) (added []wire.Key) {
	for _, e := range s.Effects(to, nil) {
		added = append(added, e.Key)
	}
	return added
}

// A replica that resumes after a promotion gets the old primary's writes from before the
// promotion, but not those after it.
func TestEffectsAcrossPromotion(t *testing.T) {
	env := newEnv()
	old, promoted, late := New(env, 0, 0), New(env, 1, 0), New(env, 2, 0)
	promoted.Join(old)
	late.Join(old)
	write := func(s *State, key wire.Key) {
		s.Feed(10, 0)
		s.RecordEffect(Effect{Kind: KeyAdded, Key: key})
	}
	write(old, 1)
	write(old, 2)
	promoted.Offset = 20
	promoted.Promote(0)
	write(old, 3) // lost in the failover
	write(promoted, 4)
	late.history = promoted.history
	if got, want := addedKeys(late, 30), []wire.Key{1, 2, 4}; !slices.Equal(got, want) {
		t.Errorf("replica received keys %v, want %v", got, want)
	}
	if got, want := addedKeys(late, 10), []wire.Key{1}; !slices.Equal(got, want) {
		t.Errorf("first 10 bytes added keys %v, want %v", got, want)
	}
}

// Effects are discarded once all replicas have applied them and they have left the backlog.
func TestEffectsAreTrimmed(t *testing.T) {
	env := newEnv()
	env.ReplBacklogSize = 1000
	primary, replica := New(env, 0, 0), New(env, 1, 0)
	replica.Join(primary)
	for key := range wire.Key(100_000) {
		primary.Feed(10, 0)
		primary.RecordEffect(Effect{Kind: KeyAdded, Key: key})
		primary.Replicas[0].ackedOffset = primary.Offset - 20
	}
	if kept := cap(env.effects[primary.history.id].list); kept > 1000 {
		t.Errorf("log has capacity for %d effects, want at most 1000", kept)
	}
	replica.Offset = primary.Offset - 1000
	if got := addedKeys(replica, primary.Offset); len(got) != 100 || got[0] != 99_900 {
		t.Errorf("reconnecting replica received %d keys from the backlog, want 100", len(got))
	}
}
