package reports

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"hotslot/result"
)

func between(t *testing.T, text, from, to string) string {
	t.Helper()
	_, rest, found := strings.Cut(text, from)
	inner, _, ends := strings.Cut(rest, to)
	if !found || !ends {
		t.Fatalf("nothing between %s and %s", from, to)
	}
	return inner
}

// The page carries the result as it is, and whatever it is called.
func TestHTMLHasTheResult(t *testing.T) {
	const hostile = "</script></noscript><img src=x onerror=alert(1)>"
	r := read(t, "testdata/flash-sale.json")
	r.Scenario.Title, r.Strategies[0].Name, r.Scenario.About = hostile, hostile, hostile
	var page strings.Builder
	if err := HTML(&page, r, nil); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(page.String(), "<img") {
		t.Error("a name became markup")
	}
	packed := strings.NewReader(between(t, page.String(), `id="content">`, "</script>"))
	zip, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, packed))
	if err != nil {
		t.Fatal(err)
	}
	var content struct{ Result result.Result }
	if err := json.NewDecoder(zip).Decode(&content); err != nil {
		t.Fatal(err)
	}
	got, want := content.Result.Strategies, result.Rounded(r).Strategies
	if got[0].Name != hostile || !reflect.DeepEqual(got[1].Series.P99, want[1].Series.P99) {
		t.Error("the page has another result")
	}
}

// Browsers run and apply only what the page's policy has the hash of.
func TestHTMLPolicy(t *testing.T) {
	var page strings.Builder
	if err := HTML(&page, read(t, "testdata/idle.json"), nil); err != nil {
		t.Fatal(err)
	}
	policy := between(t, page.String(), `Content-Security-Policy" content="`, `">`)
	for _, element := range []string{"script", "style"} {
		sum := sha256.Sum256([]byte(between(t, page.String(), "<"+element+">", "</"+element+">")))
		if hash := base64.StdEncoding.EncodeToString(sum[:]); !strings.Contains(policy, element+"-src 'sha256-"+hash+"'") {
			t.Errorf("the policy %q lacks the %s", policy, element)
		}
	}
	markup := regexp.MustCompile(`innerHTML|outerHTML|insertAdjacentHTML|document\.write|\beval\(|new Function`)
	for _, name := range append(answerScripts, pageScripts...) {
		if found := markup.FindString(pageFile(name)); found != "" {
			t.Errorf("%s uses %s, by which a name could become markup", name, found)
		}
	}
}

// A page without scripts has names as texts, too, and a bar for each strategy.
func TestCapacityHTML(t *testing.T) {
	c := &result.Capacity{Scenario: result.Scenario{Title: "<b>"}, Keep: []string{"p99 < 5ms"}, Strategies: []result.Carried{
		{Name: "<i>", Factor: [2]result.Number{0.5, 0.6}, Rate: [2]result.Number{50, 60}}, {Name: "two", Factor: [2]result.Number{2, 2.1}}}}
	var page strings.Builder
	if err := CapacityHTML(&page, c); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"<h1>&lt;b&gt;</h1>", "<text x=\"0\" y=\"43\">&lt;i&gt;</text><rect class=\"hot\"", "two</text><rect class=\"worked\"",
		"<dd>p99 &lt; 5ms</dd>", "<td>0.50x</td>"} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %s:\n%s", want, between(t, page.String(), "<body>", "</body>"))
		}
	}
}

// The first line of a page says what to do, in words that need no knowledge of the settings.
func TestHeadline(t *testing.T) {
	lever := result.Lever{Path: "workload.views.shards", Do: "split views over %s keys", Value: 16}
	ref := result.Strategy{Name: "now", Diagnosis: result.Diagnosis{Reference: "now", Outcome: result.HasProblem}}
	cure := result.Strategy{Name: "cure", Changes: map[string]any{"client.retries": 3.0, "workload.views.shards": 16.0},
		Recording: &result.Recording{Levers: []result.Lever{lever}}, Diagnosis: result.Diagnosis{Reference: "now", Outcome: result.Works, Rank: 1}}
	vain := result.Strategy{Name: "vain", Diagnosis: result.Diagnosis{Reference: "now", Outcome: result.NoHelp}}
	for _, test := range []struct {
		strategies []result.Strategy
		want       string
	}{
		{[]result.Strategy{ref, vain, cure}, "Split views over 16 keys, as in cure."},
		{[]result.Strategy{ref, vain}, "Nothing that was tried solves this."},
		{[]result.Strategy{ref}, ""},
		{[]result.Strategy{{Diagnosis: result.Diagnosis{Outcome: result.NoProblem}}, vain}, "No problem at this load."},
	} {
		if got := headline(&result.Result{Strategies: test.strategies}); got != test.want {
			t.Errorf("headline %q, want %q", got, test.want)
		}
	}
}
