package collect

import (
	"regexp"
	"testing"
)

func TestLabelsAreWords(t *testing.T) {
	identifier := regexp.MustCompile(`[_{(]|[a-z]\.[a-z]`)
	metrics := map[string]string{} // by label
	for _, m := range Metrics() {
		label := Label(QuantityOf(m.Name))
		if label == "" || identifier.MatchString(label) {
			t.Errorf("%s has the label %q. Add one to otherLabels", m.Name, label)
		}
		if other, ok := metrics[label]; ok {
			t.Errorf("%s and %s share the label %q", m.Name, other, label)
		}
		metrics[label] = m.Name
	}
	q := QuantityOf("errors.rate")
	q.Selector = map[string]string{"workload": "carts", "kind": "TIMEOUT"}
	if got, want := Label(q), "error rate (TIMEOUT) of carts"; got != want {
		t.Errorf("got the label %q, want %q", got, want)
	}
}
