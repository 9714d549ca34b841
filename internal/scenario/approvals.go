package scenario

import (
	"fmt"
	"strings"

	"hotslot/internal/scenario/schema"
)

// Approvals holds the size of each intended change as it is written, such as "70k keys", by the change's name.
// Only a comparison can tell whether a size has the right unit.
type Approvals map[string]string

// approvals decodes the [accept] table. A bare number loads, so that a comparison can say which unit it lacks.
func (b *binder) approvals(v *value, target *Approvals) {
	if !isTable(v) {
		b.fail(v, `%s is not a table. For example: accept.p99 = "2.5ms"`, schema.Describe(v.data))
		return
	}
	*target = Approvals{}
	var add func(path []string, v *value)
	add = func(path []string, v *value) {
		text, _ := v.data.(string)
		switch {
		case len(v.table().keys) > 0 || path == nil: // The dots in a name such as errors.rate need no quotes.
			for _, key := range v.table().keys {
				add(append(path, key), v.get(key))
			}
		case strings.TrimSpace(text) != "" || schema.IsNumber(v.data):
			(*target)[strings.Join(path, ".")] = fmt.Sprint(v.data)
		default:
			b.fail(v, `%s is not the size of a change. Copy the line that simulate compare prints, `+
				`such as accept.p99 = "2.5ms"`, schema.Describe(v.data))
		}
	}
	add(nil, v)
}
