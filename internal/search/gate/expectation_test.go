package gate

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"hotslot/internal/text"
	"hotslot/result"
)

// An expectation reports whether a comparison with one strategy has the right outcome.
type expectation func(*result.Changes) bool

type effect = result.TrafficChange

// unchanged expects a comparison to pass without a warning, and without an accepted change.
func unchanged(c *result.Changes) bool {
	return c.Status() == result.StatusPassed && len(c.Approvals) == 0
}

// shows expects a change that matches want and meets all conditions.
func shows(want effect, conditions ...func(effect) bool) expectation {
	return func(c *result.Changes) bool {
		return slices.ContainsFunc(c.Strategies[0].Traffic, func(got effect) bool {
			isMissed := func(holds func(effect) bool) bool { return !holds(got) }
			return matches(reflect.ValueOf(got), reflect.ValueOf(want)) && !slices.ContainsFunc(conditions, isMissed)
		})
	}
}

// onlyWarns expects a comparison to pass with exactly one warning, which matches want.
func onlyWarns(want effect) expectation {
	want.Level = result.ChangeWarns
	return func(c *result.Changes) bool {
		return c.Status() == result.StatusWarned && len(c.Approvals) == 1 && shows(want)(c)
	}
}

// changesTTL expects a TTL to go from one number of seconds to another.
func changesTTL(before, after float64) expectation {
	return shows(effect{Kind: result.TTLChanged}, func(e effect) bool {
		return isAbout(e.Before, before) && isAbout(e.After, after)
	})
}

func both(a, b expectation) expectation {
	return func(c *result.Changes) bool { return a(c) && b(c) }
}

// matches reports whether got has the values of the fields of want that are not zero.
func matches(got, want reflect.Value) bool {
	switch {
	case want.IsZero():
		return true
	case want.Kind() == reflect.Pointer:
		return !got.IsNil() && matches(got.Elem(), want.Elem())
	case want.Kind() == reflect.Struct:
		for i := range want.NumField() {
			if !matches(got.Field(i), want.Field(i)) {
				return false
			}
		}
		return true
	case want.CanFloat():
		return isAbout(got.Float(), want.Float())
	}
	return got.Equal(want)
}

// isAbout reports whether two numbers agree in their first three digits.
func isAbout(a, b float64) bool { return text.Round(a, 3) == text.Round(b, 3) }

// describe returns the outcome of c for the message of a failed test.
func describe(c *result.Changes) string {
	traffic, err := json.MarshalIndent(c.Strategies[0].Traffic, "", "  ")
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("a comparison with status %d, the approvals %+v and the changes\n%s",
		c.Status(), c.Approvals, traffic)
}
