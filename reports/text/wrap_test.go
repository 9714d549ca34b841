package text

import (
	"slices"
	"testing"
)

// A node and its number are parted if they must be, but never within a character.
func TestWrapKeepsCharacters(t *testing.T) {
	if got, want := Wrap("replica 100.1", 10), []string{"replica ", "100.1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
