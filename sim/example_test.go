package sim_test

import (
	"fmt"
	"time"

	"hotslot/sim"
)

// A server handles one request at a time and takes 10 µs for each.
type server struct {
	sched *sim.Scheduler[string]
	id    sim.ActorID
}

func (s *server) Wake(now sim.Time) {
	ref, request, arrived := s.sched.Take(s.id)
	fmt.Printf("%v: %s starts after waiting %v\n", now, *request, now.Sub(arrived))
	s.sched.Free(ref)
	s.sched.Hold(s.id, now.Add(10*time.Microsecond))
}

// Three requests arrive 4 µs apart and queue at a server.
func Example() {
	s := &server{sched: sim.NewScheduler[string]()}
	s.id = s.sched.Register(s)
	for i, command := range []string{"GET", "SET", "DEL"} {
		ref, request := s.sched.New()
		*request = command
		s.sched.Post(sim.Time(i)*sim.Time(4*time.Microsecond), s.id, ref)
	}
	s.sched.Run(sim.Time(time.Second))
	// Output:
	// 0s: GET starts after waiting 0s
	// 10µs: SET starts after waiting 6µs
	// 20µs: DEL starts after waiting 12µs
}
