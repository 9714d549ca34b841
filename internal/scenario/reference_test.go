package scenario

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/testutil/golden"
)

// Each row of the schema is complete: it has a meaning of one line, its range and its choices can be read, and its
// default is one of them.
func TestSchema(t *testing.T) {
	seen := map[string]bool{}
	for _, s := range slices.Concat(AllSettings()...) {
		if n := utf8.RuneCountInString(s.Description); n == 0 || n > 130 || seen[s.Path] {
			t.Errorf("%s has a meaning of %d letters, or two rows", s.Path, n)
		}
		seen[s.Path] = true
	}
	for _, kind := range append(workloadKinds(), "proxy", "client") {
		for _, table := range []reflect.Type{reflect.TypeFor[Settings](), reflect.TypeFor[Scenario](),
			reflect.TypeFor[workloadTable](), reflect.TypeFor[eventTable]()} {
			checkTags(t, table, kind)
		}
	}
}

func checkTags(t *testing.T, table reflect.Type, name string) {
	for _, s := range schema.Settings(table, name) {
		inner := s.Field.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		if schema.IsTable(inner) {
			checkTags(t, inner, s.Key)
			continue
		}
		if s.Tag("about") == "" && s.Key != "workload" && s.Key != "event" {
			t.Errorf("%s in %v has no meaning", s.Key, table)
		}
		for _, kind := range s.Words("only") {
			if !slices.Contains(workloadKinds(), kind) {
				t.Errorf("%s is only for %q, which is no kind", s.Key, kind)
			}
		}
		if text := s.Tag("default"); text != "" {
			root, err := parseValue("x", s.Key+" = "+formatDefault(&s, ""))
			if err != nil {
				t.Fatal(err)
			}
			var b binder
			b.set(root.get(s.Key), reflect.New(s.Field.Type).Elem(), &s)
			if len(b.errs) > 0 {
				t.Errorf("default of %s: %v", s.Key, b.errs)
			}
		}
	}
}

// Each action is explained, and its settings exist.
func TestActions(t *testing.T) {
	for _, a := range Actions() {
		if a.Description == "" || len(a.Keys) == 0 {
			t.Errorf("%q is not explained", a.Name)
		}
		for _, key := range a.Keys {
			known := func(s schema.Setting) bool { return s.Key == key }
			if !slices.ContainsFunc(schema.Settings(reflect.TypeFor[eventTable](), ""), known) {
				t.Errorf("%q has %s, which is no setting", a.Name, key)
			}
		}
	}
}

// The reference page shows the schema. After a change of it run:
//
//	go test ./scenarios -run Page -rewrite
func TestSettingsPage(t *testing.T) {
	var b strings.Builder
	b.WriteString(`# Settings

All settings of a scenario file, as ` + "`simulate list settings`" + ` prints them. Settings that redis.conf
has too have the same names there, with "-" for "_"; otherwise Redis's name follows in parentheses. NAME is a name that
you choose.

Each length of time may be a distribution: "uniform(from, to)", "exponential(mean)", "lognormal(median, p99)" or
"shifted(constant, mean)".

- What differs from one time to the next is drawn each time: latencies, stalls, commands, TTLs. The meaning of such a
  setting says "or a distribution", or shows one.
- Any other length, such as a timeout, an interval or a small CPU cost, is drawn once for each run. It is the same in
  all nodes, processes and strategies, so several seeds show how much a result depends on it. A note says so. Draws lie
  between the quantiles of 0.05% and 99.95%, which must both be allowed values. Estimates and advice use the mean.
- Runs are compared over the same time, so duration, warmup and the windows of thresholds cannot be drawn. Nor can the
  times within the texts of when and windows; delay moves an event at random.

Editors with a TOML language server complete and check settings by a JSON Schema. Write it with
` + "`simulate list schema > schema.json`, and put `#:schema ./schema.json`" + ` into the first line of a scenario.
`)
	for _, table := range AllSettings() {
		name, _, inner := strings.Cut(table[0].Path, ".")
		if !inner {
			name = "The top of a file"
		}
		fmt.Fprintf(&b, "\n## %s\n\n| setting | default | values | meaning |\n|---|---|---|---|\n", name)
		for _, s := range table {
			values := s.Range
			s.Range = "" // which Text adds
			fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", s.Path, s.Default, values,
				strings.ReplaceAll(s.Text(), "|", `\|`))
		}
	}
	golden.File(t, "../../docs/reference/settings.md", b.String())
}

// The JSON Schema has each setting.
func TestJSONSchema(t *testing.T) {
	var whole map[string]any
	if err := json.Unmarshal([]byte(JSONSchema()), &whole); err != nil {
		t.Fatal(err)
	}
	definitions, _ := whole["definitions"].(map[string]any) // of what strategies may change
	top, _ := whole["properties"].(map[string]any)
	definitions["capacity"], definitions["prices"] = top["capacity"], top["prices"]
	for _, s := range slices.Concat(AllSettings()[1:]...) {
		at := any(definitions)
		for i, key := range strings.Split(s.Path, ".") {
			table, _ := at.(map[string]any)
			if either, is := table["anyOf"].([]any); is { // a table, or what is short for it
				table, _ = either[len(either)-1].(map[string]any)
			}
			if inner, is := table["properties"].(map[string]any); is {
				table = inner
			}
			if at = table[key]; key == "NAME" {
				at = table["additionalProperties"]
			}
			if at == nil && key != "*" {
				t.Fatalf("%s is missing from part %d on", s.Path, i)
			}
		}
	}
}

// The page of actions has each row of their table.
func TestActionsPage(t *testing.T) {
	page := "# Actions\n\nWhat `do` of an event can be, as `simulate list actions` prints it. " +
		"The [settings](settings.md) of `event.NAME` say when.\n\n| action | meaning | settings |\n|---|---|---|\n"
	for _, a := range Actions() {
		page += fmt.Sprintf("| `%s` | %s | %s |\n", a.Name, a.Description, strings.Join(a.Keys, ", "))
	}
	golden.File(t, "../../docs/reference/actions.md", page)
}
