package slots

import (
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

// TestTags reproduces a published example with 5 primaries and 4 tags each. The example's
// third and fourth ranges are one slot longer than redis-cli's, which does not affect the
// result.
func TestTags(t *testing.T) {
	table := Even(5)
	tags, err := Tags("routing:v1:%d", table, 5, 4)
	if err != nil {
		t.Fatal(err)
	}
	if len(tags) != 20 || tags[19].Tag != "routing:v1:27" {
		t.Errorf("got %v, want 20 of the first 28 tags", tags)
	}
	var perOwner [5]int
	for _, f := range tags {
		perOwner[f.Owner]++
		key := "{" + f.Tag + "}:7"
		if Of(key) != f.Slot || table[f.Slot] != f.Owner {
			t.Errorf("%s is in slot %d on primary %d, but Tags returned %+v", key, Of(key), table[Of(key)], f)
		}
	}
	if perOwner != [5]int{4, 4, 4, 4, 4} {
		t.Errorf("tags per primary = %v, want 4 each", perOwner)
	}
	if tags[0].Tag != "routing:v1:0" {
		t.Errorf("first tag = %q, want routing:v1:0", tags[0].Tag)
	}
}

// TestTagsTemplate checks that only %d is special in a template.
func TestTagsTemplate(t *testing.T) {
	tags, err := Tags("100%/{%d/x", Even(2), 2, 1)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range tags {
		if !strings.HasPrefix(f.Tag, "100%/{") || !strings.HasSuffix(f.Tag, "/x") {
			t.Errorf("tag %q does not match the template", f.Tag)
		}
		if got := Of("{" + f.Tag + "}"); got != f.Slot {
			t.Errorf("%+v: a key with this tag hashes to slot %d", f, got)
		}
	}
}

// TestTagsSkipsOtherPrimaries checks that no tags are returned for primaries beyond the
// requested number.
func TestTagsSkipsOtherPrimaries(t *testing.T) {
	tags, err := Tags("t%d", Even(10), 2, 3)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range tags {
		if f.Owner > 1 {
			t.Errorf("got %+v, want an owner of 0 or 1", f)
		}
	}
}

func TestTagsErrors(t *testing.T) {
	for _, tt := range []struct {
		name                  string
		template              string
		table                 *Table
		primaries, perPrimary int
		want                  string
	}{
		{"no %d", "routing", Even(3), 3, 1, "must occur once"},
		{"two %d", "%d:%d", Even(3), 3, 1, "must occur once"},
		{"braces", "{routing:%d}", Even(3), 3, 1, "must not contain '}'"},
		{"no primaries", "%d", Even(3), 0, 1, "must be positive"},
		{"no tags", "%d", Even(3), 3, -1, "must be positive"},
		{"over the search limit", "%d", Even(3), 3, maxTries, "more than"},
		{"no slots", "%d", Even(3), 4, 1, "primary 3: it owns no slot"},
		{"more primaries than slots", "%d", Even(70_000), 70_000, 1, "owns no slot"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tags, err := Tags(tt.template, tt.table, tt.primaries, tt.perPrimary)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %d tags, error %v; want an error containing %q", len(tags), err, tt.want)
			}
		})
	}
}

func TestTagsGivesUp(t *testing.T) {
	tier.Slow(t)
	tags, err := Tags("%d", &Table{7: 1}, 2, 1000) // A single slot gets about 256 tags.
	if err == nil || !strings.Contains(err.Error(), "tags found in") {
		t.Errorf("got %d tags, error %v; want too few tags to be found", len(tags), err)
	}
}

// TestTagsWithSingleSlot checks that maxTries is high enough for a primary that owns only one
// slot.
func TestTagsWithSingleSlot(t *testing.T) {
	tier.Slow(t)
	tags, err := Tags("routing:v1:%d", &Table{12182: 1}, 2, 100)
	if err != nil || len(tags) != 200 {
		t.Errorf("got %d tags, error %v; want 200 tags", len(tags), err)
	}
}
