package text

import (
	"slices"
	"testing"
)

// A node name that does not fit is split at its no-break space, not inside that
// multibyte character.
func TestWrapKeepsCharacters(t *testing.T) {
	if got, want := Wrap("replica 100.1", 10), []string{"replica ", "100.1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
