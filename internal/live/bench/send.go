package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/redis/go-redis/v9"

	"hotslot/internal/live/bench/loadgen"
)

// A connection is a client of one node, or one of its connections.
type connection interface {
	Process(context.Context, redis.Cmder) error
	Pipeline() redis.Pipeliner
}

// A replySink discards a reply unless it is an error. Decoding a large reply and collecting its
// garbage would take the generator longer than it takes the server to produce it.
type replySink struct {
	started bool
	failure string
}

// Write implements io.Writer. The first call has the first line of the reply.
func (s *replySink) Write(p []byte) (int, error) {
	if !s.started && len(p) > 0 && p[0] == '-' {
		s.failure = strings.TrimSpace(string(p[1:]))
	}
	s.started = true
	return len(p), nil
}

// ReadFrom implements io.ReaderFrom, which saves a buffer for each string in the reply.
func (s *replySink) ReadFrom(r io.Reader) (int64, error) { return io.Copy(io.Discard, r) }

// command returns a command whose reply goes to s.
func (s *replySink) command(args []string) redis.Cmder {
	values := make([]any, len(args))
	for i := range args {
		values[i] = args[i]
	}
	return redis.NewRawWriteToCmd(context.Background(), s, values...)
}

// send sends commands to n in one pipeline, and returns the first error. It waits for the replies even
// after an interrupt, so that no write can arrive after the keys have been removed.
func (n *node) send(conn connection, commands []loadgen.Command) (err error) {
	ctx, replies := context.Background(), make([]replySink, len(commands))
	if len(commands) == 1 {
		err = conn.Process(ctx, replies[0].command(commands[0].Args))
	} else {
		pipeline := conn.Pipeline()
		for i := range commands {
			_ = pipeline.Process(ctx, replies[i].command(commands[i].Args)) // only queues the command
		}
		_, err = pipeline.Exec(ctx)
	}
	if err != nil {
		return n.failed(commands[0].Args[0], err)
	}
	for i, reply := range replies {
		if reply.failure != "" {
			return n.rejected(commands[i].Args[0], reply.failure)
		}
	}
	return nil
}

// failed explains an error from the client library.
func (n *node) failed(command string, err error) error {
	if _, ok := errors.AsType[redis.Error](err); ok {
		return n.rejected(command, err.Error())
	}
	return fmt.Errorf("lost the connection to %s during %s: %w", n.addr, command, err)
}

func (n *node) rejected(command, reply string) error {
	// The reply to an unknown command repeats its arguments, which for AUTH are the credentials.
	reply, _, _ = strings.Cut(reply, ", with args beginning with")
	return fmt.Errorf("%s rejected %s: %s", n.addr, command, reply)
}
