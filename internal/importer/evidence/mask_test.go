package evidence

import (
	"testing"

	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
	"hotslot/sim/slots"
)

// Masking keeps a key's slot and length, and keeps different keys apart.
func TestMaskKeepsSlots(t *testing.T) {
	s, m, originals := dumps.NewSecrets(1), masker{}, map[string]string{}
	for range tier.Pick(5000, 200_000) {
		key := s.Key() + s.Pick("", ":7", ":"+s.Next())
		masked := m.mask(key)
		if slots.Of(masked) != slots.Of(key) || len(masked) != len(key) || m.mask(key) != masked {
			t.Fatalf("%q in slot %d became %q in slot %d", key, slots.Of(key), masked, slots.Of(masked))
		}
		if other, taken := originals[masked]; taken && other != key {
			t.Fatalf("both %q and %q became %q", key, other, masked)
		}
		originals[masked] = key
	}
}
