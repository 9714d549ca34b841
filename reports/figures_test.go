package reports

import "testing"

func TestInsertFigures(t *testing.T) {
	figures := []Figure{{"p99 (1).png", "a](x) <b>\nwins"}}
	const image = "\n![a\\](x) &lt;b&gt; wins](p99%20%281%29.png)\n"
	for markdown, want := range map[string]string{
		"summary\n":                      "summary\n" + image,
		"summary\n\n<details></details>": "summary\n" + image + "\n<details></details>",
	} {
		if got := InsertFigures(markdown, figures); got != want {
			t.Errorf("InsertFigures(%q) = %q, want %q", markdown, got, want)
		}
	}
}
