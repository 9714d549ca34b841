package experiment

import (
	"context"
	"runtime/debug"
)

// interruptibly runs a step that rarely checks its context, such as building large tables, and
// returns as soon as ctx is canceled. The step then continues in the background, so it
// must not modify shared state. A panic is returned as a [*Panic].
func interruptibly[T any](ctx context.Context, step func() (T, error)) (value T, err error) {
	type end struct {
		value T
		err   error
	}
	if ctx.Err() != nil {
		return value, ctx.Err()
	}
	ended := make(chan end, 1)
	go func() {
		var e end
		defer func() {
			if r := recover(); r != nil {
				e.err = &Panic{r, debug.Stack()}
			}
			ended <- e
		}()
		e.value, e.err = step()
	}()
	select {
	case e := <-ended:
		return e.value, e.err
	case <-ctx.Done():
		return value, ctx.Err()
	}
}
