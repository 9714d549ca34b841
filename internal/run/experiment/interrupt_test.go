package experiment

import (
	"context"
	"errors"
	"testing"
)

func TestInterruptibly(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	begun, never := make(chan bool), make(chan bool)
	defer close(never)
	go func() {
		<-begun
		cancel()
	}()
	if _, err := interruptibly(ctx, func() (bool, error) {
		begun <- true
		return <-never, nil
	}); !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
	if n, err := interruptibly(t.Context(), func() (int, error) { return 7, nil }); n != 7 || err != nil {
		t.Errorf("done: %d, %v", n, err)
	}
	var fault *Panic
	_, err := interruptibly(t.Context(), func() (int, error) { panic("boom") })
	if !errors.As(err, &fault) || fault.Value != "boom" {
		t.Errorf("panicked: %v", err)
	}
}
