package figuresim

import (
	"cmp"
	"errors"
	"fmt"
	"html"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"hotslot/internal/metric"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/slots"
)

// A Variant is one way to run a lesson's scenario. The zero value is the baseline.
type Variant struct {
	Strategy string
	Set      []string // as for the --set flag
}

// with returns v with the strategy and settings of other applied on top.
func (v Variant) with(other Variant) Variant {
	return Variant{cmp.Or(other.Strategy, v.Strategy), slices.Concat(v.Set, other.Set)}
}

// Load returns the lesson's scenario, reduced to one strategy, one seed and no thresholds.
func (b *Builder) Load(v Variant) (*scenario.Scenario, error) {
	opts := scenario.Options{Set: v.Set, Seeds: new(1), FS: b.dir}
	if v.Strategy != "" {
		opts.Strategies = []string{v.Strategy}
	}
	s, err := scenario.Parse(b.file, []byte(b.source), opts)
	if err != nil {
		// The loader attributes overrides to the --set flag, which a lesson's author did not use.
		problems, _ := errors.AsType[scenario.Errors](err)
		for i := range problems {
			if problems[i].File == "--set" {
				problems[i].File, problems[i].Line = "", 0
			}
		}
		return nil, err
	}
	return s.Apply(scenario.Variant{Base: s.Strategies[s.Baseline()].Name})
}

// A Run is a simulated variant.
type Run struct {
	*result.Result
	*result.Strategy
	settings *scenario.Settings
}

// Simulate runs a variant. The run's thresholds are the given metrics followed by the
// given conditions. The metrics are also saved for use in placeholders.
func (b *Builder) Simulate(v Variant, opts experiment.Options, metrics, conditions []string) (*Run, error) {
	s, err := b.Load(v)
	if err != nil {
		return nil, err
	}
	for i, expr := range slices.Concat(metrics, conditions) {
		parse := s.ParseMetric
		if i >= len(metrics) {
			parse = s.ParseThreshold
		}
		t, err := parse(expr)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", expr, err)
		}
		s.Assertions = append(s.Assertions, t)
	}
	own := b.options
	own.Options, own.Keys = opts, b.options.Keys
	r, err := lab.New(own).RunOne(b.ctx, lab.AsWritten(s))
	if err != nil {
		return nil, err
	}
	for i, expr := range metrics {
		t := &r.Assertions[i]
		if !t.Never && math.IsNaN(float64(t.Value)) {
			return nil, fmt.Errorf("%q: the run produced no data for this metric", expr)
		}
		b.values[valueKey(v, expr)] = formatMetric(t)
	}
	return &Run{r, &r.Strategies[0], &s.Strategies[0].Settings}, nil
}

func valueKey(v Variant, expr string) string { return fmt.Sprintf("%q %q %q", v.Strategy, v.Set, expr) }

func formatMetric(t *result.Threshold) string {
	switch {
	case t.Never:
		return "never"
	case t.Unit == string(metric.Share) && t.Value == 0:
		return "0%" // Tables show it as "0".
	case t.Unit == string(metric.Share):
		return text.Percent(float64(t.Value))
	}
	return text.MetricUnit(t.Quantity.Metric, t.Unit).Short(float64(t.Value))
}

// PlaceholderSyntax matches {{EXPR}} and {{STRATEGY: EXPR}}. EXPR may end in a brace.
var PlaceholderSyntax = regexp.MustCompile(`(?s)\{\{\s*(?:([\w-]+):\s)?(.+?\}*)\}\}`)

// A placeholder is a reference to a value in a lesson's text.
type placeholder struct {
	Variant Variant
	verb    string // "slot", "setting", or empty for a metric
	expr    string
}

func parsePlaceholder(source string, v Variant) placeholder {
	match := PlaceholderSyntax.FindStringSubmatch(html.UnescapeString(source))
	words := strings.Fields(match[2])
	p := placeholder{Variant: v.with(Variant{Strategy: match[1]})}
	if len(words) > 1 && (words[0] == "slot" || words[0] == "setting") {
		p.verb, words = words[0], words[1:]
	}
	p.expr = strings.Join(words, " ")
	return p
}

// metricsIn returns the metrics of variant v that the placeholders in s refer to, when s
// is filled in for the variant base.
func metricsIn(s string, base, v Variant) (metrics []string) {
	for _, source := range PlaceholderSyntax.FindAllString(s, -1) {
		if p := parsePlaceholder(source, base); p.verb == "" && p.Variant.Strategy == v.Strategy {
			metrics = append(metrics, p.expr)
		}
	}
	return metrics
}

// Fill replaces the placeholders in s with their values for variant v, passed through
// escape if that is not nil.
func (b *Builder) Fill(s string, v Variant, escape func(string) string) (string, error) {
	var firstErr error
	filled := PlaceholderSyntax.ReplaceAllStringFunc(s, func(source string) string {
		var value string
		var err error
		switch p := parsePlaceholder(source, v); p.verb {
		case "slot":
			value = fmt.Sprint(int(slots.Of(p.expr)))
		case "setting":
			value, err = b.setting(p.Variant, p.expr)
		default:
			key := valueKey(p.Variant, p.expr)
			if b.values[key] == "" && firstErr == nil { // One run measures all the metrics in s.
				_, err = b.Simulate(p.Variant, experiment.Options{}, metricsIn(s, v, p.Variant), nil)
			}
			value = b.values[key]
		}
		firstErr = cmp.Or(firstErr, err)
		value = strings.ReplaceAll(value, " ", "\u00a0")
		if escape != nil {
			return escape(value)
		}
		return value
	})
	return filled, firstErr
}

// setting returns the formatted value that a variant gives to the setting at path.
func (b *Builder) setting(v Variant, path string) (string, error) {
	for _, assignment := range slices.Backward(v.Set) {
		if value, ok := strings.CutPrefix(assignment, path+"="); ok {
			return formatSetting(value), nil
		}
	}
	s, err := b.Load(v)
	if err != nil {
		return "", err
	}
	var file any
	if _, err := toml.Decode(b.source, &file); err != nil {
		return "", err
	}
	for _, prefix := range []string{"strategy." + s.Strategies[0].Name + ".", ""} {
		value := file
		for key := range strings.SplitSeq(prefix+path, ".") {
			table, _ := value.(map[string]any)
			value = table[key]
		}
		if value != nil {
			return formatSetting(value), nil
		}
	}
	return "", fmt.Errorf("{{setting %s}}: %s does not contain this setting. Add it to the file", path, b.file)
}

var (
	durationSetting = regexp.MustCompile(`^([\d.]+)(ns|us|ms|s)$`)
	rateSetting     = regexp.MustCompile(`^([\d.]+[kM]?)/s$`)
)

// formatSetting formats a setting as reports do: "100us" becomes "100 µs".
func formatSetting(value any) string {
	if n, ok := value.(int64); ok {
		return text.Count.Short(float64(n))
	}
	s := fmt.Sprint(value)
	if match := durationSetting.FindStringSubmatch(s); match != nil {
		return match[1] + " " + strings.Replace(match[2], "u", "µ", 1)
	}
	return rateSetting.ReplaceAllString(s, "$1 ops/s")
}
