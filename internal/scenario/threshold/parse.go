package threshold

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/quote"
	"hotslot/internal/scenario/schema"
	"hotslot/result"
)

// Self is how a threshold refers to its own strategy.
const Self = "self"

// A parser parses threshold expressions, which have this grammar:
//
//	threshold = quantity ( op value | "in" "[" number "," number "]"
//	                     | "within" percent "of" value ) [ seeds ] .
//	seeds     = "in" ( "every" "seed" | percent [ "to" percent ] "of" "seeds" ) .
//	quantity  = metric [ "{" key ":" text { "," key ":" text } "}" ] [ window ] .
//	window    = "from" edge "to" edge | ( "after" | "before" ) event "for" duration
//	          | "during" event .
//	edge      = duration | event .
//	op        = "<" | "<=" | ">" | ">=" | "==" | "!=" .
//	value     = number | { factor "*" } reference .
//	reference = ( strategy | "self" ) [ "." quantity ] .
//	number    = digits [ unit ] | "never" .
//	unit      = "ns" | "us" | "ms" | "s" | "%" | ( "k" | "M" ) [ "/s" ] | "/s"
//	          | ( "B" | "KB" | "kB" | "KiB" | "MB" | "MiB" | "GB" | "GiB" ) [ "/s" ] .
//
// A reference without a quantity uses the quantity on the left-hand side. A window is
// relative to the start of the run, a scenario event or a kind of timeline entry. A
// "during" window lasts until the event's effect ends.
type parser struct {
	words      []string
	strategies []string // valid strategy names
}

// ParseQuantity parses the left-hand side of a threshold, such as "p99{workload: carts} from 1s to 2s".
func ParseQuantity(expr string) (result.Quantity, error) {
	p := parser{words: splitWords(expr)}
	q, err := p.quantity(p.next())
	if rest := p.peek(); err == nil && rest != "" {
		err = fmt.Errorf("unexpected %q after the metric. Remove it", rest)
	}
	return q, err
}

// Parse parses expr as a threshold for the given strategy. It may refer to any of the
// named strategies. The error says what to write instead.
func Parse(expr, strategy string, strategies []string) (Threshold, error) {
	const maxBytes = 1000
	if len(expr) > maxBytes {
		return Threshold{}, fmt.Errorf("the threshold is longer than %d bytes. Split it into several", maxBytes)
	}
	p := parser{words: splitWords(expr), strategies: strategies}
	t := Threshold{Strategy: strategy, Condition: result.Condition{Expr: expr}}
	var err error
	if t.Quantity, err = p.quantity(p.next()); err != nil {
		return t, err
	}
	if err = p.comparison(&t); err != nil {
		return t, err
	}
	if err = p.seeds(&t); err != nil {
		return t, err
	}
	if rest := p.peek(); rest != "" {
		return t, fmt.Errorf("unexpected %q after the threshold. Remove it", rest)
	}
	return t, t.checkTrivial()
}

// These patterns let users paste numbers from reports, which have a space before the
// unit and commas as thousands separators.
var (
	spacedUnit = regexp.MustCompile(`(\d) ((?:[nuµm]?s|%|[kM]?/s|(?:[kKMG]i?)?B(?:/s)?)(?:[\s,\]]|$))`)
	thousands  = regexp.MustCompile(`,(\d{3})\b`)
)

// splitWords splits an expression into words, operators and {selectors}.
func splitWords(expr string) []string {
	var words []string
	expr = spacedUnit.ReplaceAllString(expr, "$1$2")
	if !strings.Contains(expr, "[") { // in an interval, the comma separates the bounds
		expr = thousands.ReplaceAllString(expr, "$1")
	}
	for expr = strings.TrimSpace(expr); expr != ""; expr = strings.TrimSpace(expr) {
		n := wordLength(expr)
		words = append(words, expr[:n])
		expr = expr[n:]
	}
	return words
}

func wordLength(expr string) int {
	switch first := expr[0]; {
	case first == '{':
		return bracedLength(expr)
	case strings.IndexByte("<>=!", first) >= 0:
		if len(expr) > 1 && expr[1] == '=' {
			return 2
		}
		return 1
	case strings.IndexByte("[],*", first) >= 0:
		return 1
	}
	if n := strings.IndexAny(expr, " \t\r\n{<>=![],*"); n > 0 {
		return n
	}
	return len(expr)
}

// bracedLength returns the length of the {selector} at the start of expr. The selector
// may contain nested braces, as in a hash tag.
func bracedLength(expr string) int {
	depth := 0
	for i := range len(expr) {
		switch expr[i] {
		case '{':
			depth++
		case '}':
			depth--
		}
		if depth == 0 {
			return i + 1
		}
	}
	return len(expr)
}

// peek returns the next word without consuming it, or "" at the end.
func (p *parser) peek() string {
	if len(p.words) == 0 {
		return ""
	}
	return p.words[0]
}

// next consumes and returns the next word.
func (p *parser) next() string {
	word := p.peek()
	if word != "" {
		p.words = p.words[1:]
	}
	return word
}

// expect consumes the next word and returns an error if it is not word.
func (p *parser) expect(word, example string) error {
	if got := p.next(); got != word {
		return fmt.Errorf("expected %q, as in %q", word, example)
	}
	return nil
}

// quantity parses the optional selector and window that follow the metric name.
func (p *parser) quantity(name string) (result.Quantity, error) {
	id, known := metric.Lookup(name)
	switch {
	case name == "":
		return result.Quantity{}, fmt.Errorf(`the threshold is empty. For example: "p99 < 10ms"`)
	case !known:
		hint := cmp.Or(metricHint(name), schema.Suggest(name, metric.Names(metric.All())),
			". Run 'simulate list metrics --all' to see them all")
		return result.Quantity{}, fmt.Errorf("unknown metric %q%s", name, hint)
	}
	q, info := result.QuantityOf(id), id.Info()
	if strings.HasPrefix(p.peek(), "{") {
		var err error
		if q.Selector, err = parseMetricSelector(p.next(), info); err != nil {
			return q, err
		}
	}
	if info.RequiredSelector != "" && q.Selector[info.RequiredSelector] == "" {
		example := map[string]string{"node": "primary 0", "kind": "pfail"}[info.RequiredSelector]
		return q, fmt.Errorf("%s requires a %s selector. For example: \"%s{%s:%s}\"",
			name, info.RequiredSelector, name, info.RequiredSelector, example)
	}
	return q, p.window(&q, info)
}

// parseMetricSelector parses "{key:text, key:text}".
func parseMetricSelector(text string, info *metric.Info) (map[string]string, error) {
	if len(info.Selectors) == 0 {
		return nil, fmt.Errorf("%s does not take selectors. Remove %s", info.Name, text)
	}
	inside, closed := strings.CutSuffix(text[1:], "}")
	if !closed {
		return nil, fmt.Errorf(`%q is missing its closing "}"`, text)
	}
	selector := map[string]string{}
	for pair := range strings.SplitSeq(inside, ",") {
		key, value, ok := strings.Cut(pair, ":")
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		switch {
		case !ok || value == "":
			return nil, fmt.Errorf(`%q is not a selector. For example: "{%s:NAME}"`, text, info.Selectors[0])
		case !slices.Contains(info.Selectors, key):
			return nil, fmt.Errorf("%s has no selector %q%s", info.Name, key, schema.Suggest(key, info.Selectors))
		case selector[key] != "":
			return nil, fmt.Errorf("%q appears twice in %q. Remove one", key, text)
		}
		selector[key] = value
	}
	return selector, nil
}

// comparison parses the operator and the right-hand side.
func (p *parser) comparison(t *Threshold) (err error) {
	in := valueUnit(t.Quantity.Metric.Info().Unit)
	switch t.Op = result.Op(p.next()); t.Op {
	case result.Less, result.AtMost, result.Greater, result.AtLeast, result.Equal, result.NotEqual:
		if more := p.peek(); more != "" && strings.IndexByte("<>=!", more[0]) >= 0 {
			t.Op += result.Op(more)
			break
		}
		return p.value(t, in)
	case result.In:
		return p.interval(t, in)
	case result.Within:
		percent := p.next()
		share, unit, ok := schema.SplitNumber(percent)
		if !ok || unit != "%" || share < 0 || share > 100 {
			return fmt.Errorf(`%q is not a tolerance. For example: "within 5%% of"`, percent)
		}
		t.Tolerance = share / 100
		if err := p.expect("of", "within 5% of"); err != nil {
			return err
		}
		return p.value(t, in)
	}
	return fmt.Errorf(`%q is not a comparison operator. Available: "<", "<=", ">", ">=", "==", "!=", `+
		`"in [low, high]" or "within 5%% of"`, t.Op)
}

// interval parses "[low, high]".
func (p *parser) interval(t *Threshold, in valueUnit) (err error) {
	const example = "in [1ms, 2ms]"
	if err = p.expect("[", example); err != nil {
		return err
	}
	if t.Low, err = in.parse(p.next()); err != nil {
		return err
	}
	if err = p.expect(",", example); err != nil {
		return err
	}
	if t.High, err = in.parse(p.next()); err != nil {
		return err
	}
	if t.High < t.Low {
		return fmt.Errorf("the upper bound is less than the lower bound. Swap them")
	}
	return p.expect("]", example)
}

// value parses a number, or a reference with its factor.
func (p *parser) value(t *Threshold, in valueUnit) (err error) {
	word := p.next()
	t.Factor = 1
	factors := p.peek() == "*"
	for p.peek() == "*" {
		p.next()
		factor, err := strconv.ParseFloat(word, 64)
		t.Factor *= factor
		if err != nil || !(factor > 0 && t.Factor > 0 && t.Factor < 1e12) {
			return fmt.Errorf(`%q is not a factor. For example: "1.2 * baseline"`, word)
		}
		word = p.next()
	}
	if !factors && !p.isReference(word) {
		if word == "never" && t.Quantity.HasWindow() {
			t.Low = result.Number(math.Inf(1)) // an event that never occurs counts as infinitely late
			return nil
		}
		t.Low, err = in.parse(word)
		return err
	}
	return p.reference(t, word, in)
}

// isReference reports whether word refers to a strategy. A word that starts with a
// digit is a number unless a strategy has that name.
func (p *parser) isReference(word string) bool {
	name, _, _ := strings.Cut(word, ".")
	if word == "never" && !slices.Contains(p.strategies, word) {
		return false
	}
	return slices.Contains(p.strategies, name) || word != "" && strings.IndexByte("+-.0123456789", word[0]) < 0
}

// reference parses a reference to a quantity of a strategy.
func (p *parser) reference(t *Threshold, word string, in valueUnit) (err error) {
	name, metricName, named := strings.Cut(word, ".")
	ref := result.Reference{Strategy: name, Quantity: t.Quantity}
	if name == Self {
		ref.Strategy = t.Strategy
	}
	if !slices.Contains(p.strategies, ref.Strategy) {
		if _, ok := metric.Lookup(word); ok {
			return fmt.Errorf("%s needs a strategy prefix. Write \"self.%s\" to refer to the same strategy", word, word)
		}
		return fmt.Errorf("unknown strategy %q%s", name, schema.Suggest(name, append([]string{Self},
			p.strategies...)))
	}
	if named {
		if ref.Quantity, err = p.quantity(metricName); err != nil {
			return err
		}
	}
	if valueUnit(ref.Quantity.Metric.Info().Unit) != in {
		return fmt.Errorf("%s and %s have different units. Compare metrics of the same unit", t.Quantity.Metric,
			ref.Quantity.Metric)
	}
	t.Reference = &ref
	return nil
}

// seeds parses the optional "in every seed" or "in N% of seeds" clause.
func (p *parser) seeds(t *Threshold) error {
	const example = `"in every seed" or "in 95% of seeds"`
	if p.peek() != "in" {
		return nil
	}
	p.next()
	t.EachSeed, t.SeedsLow, t.SeedsHigh = true, 1, 1
	word := p.next()
	if word == "every" {
		return p.expect("seed", "in every seed")
	}
	var err error
	if t.SeedsLow, err = parsePercent(word, example); err != nil {
		return err
	}
	if p.peek() == "to" {
		p.next()
		if t.SeedsHigh, err = parsePercent(p.next(), example); err != nil {
			return err
		}
	}
	if err := p.expect("of", "in 95% of seeds"); err != nil {
		return err
	}
	return p.expect("seeds", "in 95% of seeds")
}

// parsePercent parses a percentage and returns it as a fraction.
func parsePercent(word, example string) (float64, error) {
	share, unit, ok := schema.SplitNumber(word)
	if !ok || unit != "%" || share < 0 || share > 100 {
		return 0, fmt.Errorf("%q is not a percentage. For example: %s", word, example)
	}
	return share / 100, nil
}

// window parses the optional time window of a quantity, and then an optional "outside outages".
func (p *parser) window(q *result.Quantity, info *metric.Info) error {
	if err := p.period(q, info); err != nil || p.peek() != "outside" {
		return err
	}
	if !info.AcceptsGaps() {
		return fmt.Errorf(`%s cannot leave out outages. Use a window such as "from 30s to 60s"`, info.Name)
	}
	p.next()
	q.OutsideOutages = true
	return p.expect("outages", "outside outages")
}

// period parses the times, the event or the job of a window, if there are any.
func (p *parser) period(q *result.Quantity, info *metric.Info) (err error) {
	word := p.peek()
	if word == "when" {
		if !info.AcceptsGaps() && !info.IsDiluted {
			return fmt.Errorf(`%s cannot be limited to the rounds of a job. Use a window such as "from 30s to 31s"`,
				info.Name)
		}
		p.next()
		q.Window.Job = p.next()
		return p.expect("starts", "when import starts")
	}
	if word != "after" && word != "before" && word != "from" && word != "during" {
		return nil
	}
	if !info.AcceptsWindow() {
		return fmt.Errorf("%s describes an event or the whole run and does not take a time window. Remove the window",
			info.Name)
	}
	p.next()
	w := &q.Window
	if word == "during" {
		w.FromEvent = p.next()
		w.ToEvent, w.ToEnd = w.FromEvent, true
		return nil
	}
	if word != "from" {
		w.FromEvent = p.next()
		w.ToEvent = w.FromEvent
		if err = p.expect("for", word+" kill-a for 5s"); err != nil {
			return err
		}
		length, err := schema.ParseDuration(p.next())
		if err == nil && length == 0 {
			return fmt.Errorf("the window is empty. For example: %q", word+" "+w.FromEvent+" for 5s")
		}
		w.To = length
		if word == "before" {
			w.From, w.To = -length, 0
		}
		return err
	}
	const example = "from 5s to 10s"
	if w.FromEvent, w.From, err = parseEdge(p.next()); err != nil {
		return err
	}
	if err = p.expect("to", example); err != nil {
		return err
	}
	if w.ToEvent, w.To, err = parseEdge(p.next()); err != nil {
		return err
	}
	if w.FromEvent == "" && w.ToEvent == "" && w.To <= w.From {
		return fmt.Errorf("the window must end after it starts. For example: %q", example)
	}
	return nil
}

// parseEdge parses one end of a window: a duration or an event.
func parseEdge(word string) (event string, d time.Duration, err error) {
	if word != "" && strings.IndexByte("+-.0123456789", word[0]) < 0 {
		return word, 0, nil
	}
	d, err = schema.ParseDuration(word)
	return "", d, err
}

// A valueUnit parses numbers in a metric's unit.
type valueUnit metric.Unit

// units returns the accepted suffixes and their conversion factors to the metric's
// unit.
func (u valueUnit) units() map[string]float64 {
	switch metric.Unit(u) {
	case metric.Micros:
		return map[string]float64{"ns": 1e-3, "us": 1, "µs": 1, "μs": 1, "ms": 1e3, "s": 1e6, "m": 60e6, "h": 3600e6}
	case metric.PerSecond:
		return map[string]float64{"": 1, "/s": 1, "k": 1e3, "k/s": 1e3, "M": 1e6, "M/s": 1e6}
	case metric.Share:
		return map[string]float64{"%": 0.01}
	case metric.Bytes:
		return withEmptySuffix(schema.SizeUnits)
	case metric.BytesPerSecond:
		return withEmptySuffix(schema.BandwidthUnits)
	}
	return map[string]float64{"": 1, "k": 1e3, "M": 1e6}
}

// withEmptySuffix returns a copy of units that also accepts a bare number.
func withEmptySuffix(units map[string]float64) map[string]float64 {
	units = maps.Clone(units)
	units[""] = 1
	return units
}

// parse parses a number with its suffix.
func (u valueUnit) parse(text string) (result.Number, error) {
	number, unit, ok := schema.SplitNumber(text)
	factor, known := u.units()[unit]
	switch {
	case text == "never" && u == valueUnit(metric.Micros):
		return result.Number(math.Inf(1)), nil
	case text == "":
		return 0, fmt.Errorf("a value is missing. For example: %q", u.example(10))
	case ok && number == 0 && unit == "":
		return 0, nil
	case ok && unit == "" && u == valueUnit(metric.Share):
		return 0, fmt.Errorf("%s has no unit. Write %s", text, suggestPercent(number))
	case ok && unit == "" && !known:
		return 0, fmt.Errorf("%s has no unit. Write %q", text, u.example(number))
	case !ok || !known:
		return 0, fmt.Errorf("%q is not a valid value for this metric. For example: %q", text, u.example(10))
	}
	return result.Number(number * factor), nil
}

// suggestPercent suggests how to write a bare number as a percentage. A number up to 1
// is ambiguous: 0.2 could mean 0.2% or 20%.
func suggestPercent(number float64) string {
	if number > 1 {
		return quote.TOML(valueUnit(metric.Share).example(number))
	}
	return fmt.Sprintf("%q or %q", valueUnit(metric.Share).example(number),
		valueUnit(metric.Share).example(math.Round(number*1e8)/1e6))
}

// example formats a number in this unit.
func (u valueUnit) example(number float64) string {
	digits := strconv.FormatFloat(number, 'g', -1, 64)
	switch metric.Unit(u) {
	case metric.Micros:
		return digits + "ms"
	case metric.PerSecond:
		return digits + "k/s"
	case metric.Bytes:
		return digits + "KiB"
	case metric.BytesPerSecond:
		return digits + "MB/s"
	}
	return digits + string(u)
}
