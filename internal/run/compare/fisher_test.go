package compare

import "testing"

// The values are those of Fisher's lady tasting tea, who gets 0 to 4 of her 4 cups right.
func TestFisherExact(t *testing.T) {
	for right, ways := range []float64{70, 69, 53, 17, 1} {
		if got := FisherExact(4-right, right, 4); got != ways/70 {
			t.Errorf("%d right: got %v, want %v/70", right, got, ways)
		}
	}
}
