package metric

import (
	"encoding/json"
	"regexp"
	"slices"
	"testing"
)

func TestRowsAreComplete(t *testing.T) {
	identifier := regexp.MustCompile(`[_{(]|[a-z]\.[a-z]`)
	byLabel := map[string]ID{}
	for i, id := range all {
		m := id.Info()
		if slices.Index(all, id) < i {
			t.Errorf("%s has two rows", id)
		}
		if m.Topic == "" {
			t.Errorf("%s has no Topic", id)
		}
		if m.Label == "" || identifier.MatchString(m.Label) {
			t.Errorf("%s has the Label %q, want plain words", id, m.Label)
		}
		if other, ok := byLabel[m.Label]; ok {
			t.Errorf("%s and %s share the Label %q", id, other, m.Label)
		}
		byLabel[m.Label] = id
		if (m.Compare.InPoints || m.IsUtilization || m.MayExceedWhole) && m.Unit != Share {
			t.Errorf("%s has the Unit %q, but is treated as a share", id, m.Unit)
		}
	}
}

// A result from a later version keeps the metrics that this one does not know.
func TestIDIsEncodedAsName(t *testing.T) {
	const encoded = `["p99.9","not.yet"]`
	var ids []ID
	if err := json.Unmarshal([]byte(encoded), &ids); err != nil {
		t.Fatal(err)
	}
	if ids[0] != P999 || ids[1].Info().Label != "not.yet" {
		t.Errorf("decoded %v, with the label %q", ids, ids[1].Info().Label)
	}
	if got, err := json.Marshal(ids); err != nil || string(got) != encoded {
		t.Errorf("encoded as %s, %v; want %s", got, err, encoded)
	}
	if _, ok := Lookup("not.yet"); ok {
		t.Error("Lookup finds a metric that is not in the table")
	}
}

func TestUnlistedMetricsAreHidden(t *testing.T) {
	for _, id := range []ID{BusiestNode, LongestStall, LongestBusy} {
		if _, ok := Lookup(id.String()); ok || slices.Contains(All(), id) {
			t.Errorf("users can name %s", id)
		}
	}
}
