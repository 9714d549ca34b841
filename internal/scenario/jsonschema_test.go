package scenario

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/BurntSushi/toml"
	"github.com/santhosh-tekuri/jsonschema/v6"
)

// schemaValidator returns a function that validates a TOML document against JSONSchema.
func schemaValidator(t *testing.T) func(document string) error {
	t.Helper()
	parsed, err := jsonschema.UnmarshalJSON(strings.NewReader(JSONSchema()))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource("scenario.json", parsed); err != nil {
		t.Fatal(err)
	}
	compiled, err := c.Compile("scenario.json")
	if err != nil {
		t.Fatal(err)
	}
	return func(document string) error {
		var tables map[string]any
		if _, err := toml.Decode(document, &tables); err != nil {
			return err
		}
		data, err := json.Marshal(tables)
		if err != nil {
			return err
		}
		instance, err := jsonschema.UnmarshalJSON(strings.NewReader(string(data)))
		if err != nil {
			return err
		}
		return compiled.Validate(instance)
	}
}

func TestJSONSchemaAcceptsShippedScenarios(t *testing.T) {
	validate := schemaValidator(t)
	for _, file := range shippedFiles(t, "*.toml", "*/*.toml") {
		if err := validate(file.text); err != nil {
			t.Errorf("%s: %v", file.name, err)
		}
	}
}

func TestJSONSchemaAcceptsResets(t *testing.T) {
	validate := schemaValidator(t)
	for _, group := range AllSettings() {
		for _, s := range group {
			if line := s.Path + ` = ""`; !strings.Contains(line, "*") && validate(line) != nil {
				t.Errorf("%s: %v", line, validate(line))
			}
		}
	}
}

func TestJSONSchemaRejectsMistakes(t *testing.T) {
	validate := schemaValidator(t)
	for _, line := range []string{`cluster.primarys = 3`, `cluster.primaries = "three"`, `cluster.primaries = 0`,
		`strategy.a.node.maxclients = "x"`, `workload.a.kind = "cookies"`} {
		if validate(line) == nil {
			t.Errorf("the schema accepts %s", line)
		}
	}
}
