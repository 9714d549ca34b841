package schema

import "testing"

func TestDistance(t *testing.T) {
	for _, test := range []struct {
		a, b string
		want int
	}{
		{"rate", "rate", 0},
		{"rte", "rate", 1},
		{"raet", "rate", 1},
		{"rates", "rate", 1},
		{"", "ab", 2},
		{"sitting", "kitten", 3},
	} {
		if got := distance(test.a, test.b, 5); got != test.want {
			t.Errorf("%q to %q: got %d, want %d", test.a, test.b, got, test.want)
		}
	}
	if got := Nearest("colour", []string{"rate", "workers"}); got != "" {
		t.Errorf("got suggestion %q, want none", got)
	}
}
