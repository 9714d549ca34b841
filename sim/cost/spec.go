package cost

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/host"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// A Spec describes a [Model] in a scenario file: the name of a profile and
// overrides for it. A nil field keeps the value from the profile.
type Spec struct {
	Profile          string                      `toml:"profile" common:"true" default:"network" list:"profiles" about:"cost profile that supplies the default CPU times; node.costs = \"round-100k\" is shorthand for this setting"`
	Speed            *float64                    `toml:"speed" class:"system" takes:"hardware" range:"0.001 to 1000" about:"core speed relative to the machine on which the CPU times were measured; 2 halves all CPU times"`
	IOSpeedup        *float64                    `toml:"io_speedup" class:"system" range:"0.01 to 100" about:"factor by which socket I/O and its encryption cost the main thread less, as with ElastiCache's enhanced I/O; 2 halves the CPU time"`
	EventLoop        *time.Duration              `toml:"event_loop" advanced:"true" range:"0s to 1h" about:"CPU time per event loop cycle"`
	WakeUp           *float64                    `toml:"wake_up" advanced:"true" range:"0 to 100" about:"added CPU time after a long sleep, when CPU caches are cold, as a multiple of event_loop plus connection"`
	Connection       *time.Duration              `toml:"connection" advanced:"true" range:"0s to 1h" about:"CPU time per connection served in a cycle, half for reading and half for writing"`
	Command          *sim.Distribution           `toml:"command" range:"0s to 1h" about:"CPU time of a single-key command; can be a distribution"`
	CommandTime      map[string]sim.Distribution `toml:"commands" range:"0s to 1h" about:"CPU times of single-key commands, including their elements, such as { get = \"5us\", eval = \"lognormal(1ms, 20ms)\" }"`
	CustomReads      map[string]sim.Distribution `toml:"custom_reads" class:"system" range:"0s to 1h" about:"up to 8 read commands that are not modeled, such as those of modules, with their CPU times: { \"json.get\" = \"5us\" }"`
	CustomWrites     map[string]sim.Distribution `toml:"custom_writes" class:"system" range:"0s to 1h" about:"up to 8 write commands that are not modeled, with their CPU times: { \"json.set\" = \"12us\" }"`
	ExtraKey         *time.Duration              `toml:"extra_key" advanced:"true" range:"0s to 1s" about:"CPU time for each key of a command after the first"`
	PerByte          *float64                    `toml:"per_byte_ns" advanced:"true" range:"0 to 1000" about:"CPU nanoseconds per byte of a value that is read or written"`
	QueryBufferMove  *float64                    `toml:"query_buffer_move_ns" advanced:"true" range:"0 to 1000000" about:"CPU nanoseconds per byte left in the query buffer after a command, which Redis moved before version 5.0"`
	Cron             *time.Duration              `toml:"cron" advanced:"true" range:"0s to 240h" upstream:"serverCron" about:"CPU time of each run of the node's periodic tasks"`
	CronPerNode      *time.Duration              `toml:"cron_per_node" advanced:"true" range:"0s to 1h" upstream:"clusterCron" about:"CPU time that the periodic tasks spend checking each other node"`
	BusMessage       *time.Duration              `toml:"bus_message" advanced:"true" range:"0s to 1h" about:"CPU time to send or receive a cluster bus packet"`
	GossipEntry      *time.Duration              `toml:"gossip_entry" advanced:"true" range:"0s to 1s" about:"CPU time per gossip entry in a cluster bus packet"`
	PublishSend      *time.Duration              `toml:"publish_send" advanced:"true" range:"0s to 1h" about:"CPU time to forward a published message to one other node"`
	PublishReceive   *time.Duration              `toml:"publish_receive" advanced:"true" range:"0s to 1h" about:"CPU time to receive a message that was published on another node"`
	PublishDeliver   *time.Duration              `toml:"publish_deliver" advanced:"true" range:"0s to 1h" about:"CPU time to add a published message to one subscriber's output buffer, excluding the write"`
	Element          *time.Duration              `toml:"element" advanced:"true" range:"0s to 1s" about:"CPU time to read or free one element of a collection"`
	UncachedElement  *time.Duration              `toml:"uncached_element" advanced:"true" range:"0s to 1s" about:"CPU time per collection element after the first 16,384, when elements no longer fit in the CPU cache"`
	Evict            *time.Duration              `toml:"evict" advanced:"true" range:"0s to 1h" about:"CPU time to evict a key"`
	Expire           *time.Duration              `toml:"expire" advanced:"true" range:"0s to 1h" about:"CPU time to delete an expired key"`
	Monitor          *time.Duration              `toml:"monitor" advanced:"true" range:"0s to 1h" about:"added CPU time per command while a client runs MONITOR"`
	Parse            *time.Duration              `toml:"parse" advanced:"true" range:"0s to 1h" about:"part of a command's CPU time that is spent on parsing, which I/O threads take over from the main thread"`
	MemoryAccess     *time.Duration              `toml:"memory_access" advanced:"true" range:"0s to 1h" about:"part of a command's CPU time per key that is spent waiting for memory, which prefetching avoids"`
	IOThreadHandoff  *time.Duration              `toml:"io_thread_handoff" advanced:"true" range:"0s to 1h" about:"CPU time to hand a connection to an I/O thread or take it back"`
	IOThreadDispatch *time.Duration              `toml:"io_thread_dispatch" advanced:"true" range:"0s to 1h" about:"CPU time to dispatch a connection's read or write to the I/O threads of Redis 6 and 7"`
	SaveConfig       *sim.Distribution           `toml:"save_config" advanced:"true" range:"0s to 1h" about:"time to write nodes.conf to disk; can be a distribution"`
	SlotScan         *time.Duration              `toml:"slot_scan" advanced:"true" range:"0s to 1s" about:"CPU time to scan all hash slots, as CLUSTER SLOTS and similar commands do"`
	ReplicationFeed  *time.Duration              `toml:"replication_feed" advanced:"true" range:"0s to 1h" about:"CPU time to add a write to the replication stream, regardless of the number of replicas"`
	BusConnect       *time.Duration              `toml:"bus_connect" advanced:"true" range:"0s to 1h" about:"CPU time of an attempt to connect to another node"`
	Accept           *time.Duration              `toml:"accept" advanced:"true" range:"0s to 1h" about:"CPU time to accept a connection"`
	TLSHandshake     *time.Duration              `toml:"tls_handshake" advanced:"true" range:"0s to 1h" about:"CPU time of a TLS handshake, regardless of the certificates"`
	TLSConnection    *time.Duration              `toml:"tls_connection" advanced:"true" range:"0s to 1h" about:"CPU time that TLS adds per connection served in a cycle, half for reading and half for writing"`
	TLSByte          *float64                    `toml:"tls_byte_ns" advanced:"true" range:"0 to 1000" about:"CPU nanoseconds to encrypt or decrypt a byte"`
	DumpElement      *time.Duration              `toml:"dump_element" advanced:"true" range:"0s to 1s" about:"CPU time per element for MIGRATE to serialize a large collection"`
	RestoreElement   *time.Duration              `toml:"restore_element" advanced:"true" range:"0s to 1s" about:"CPU time per element for RESTORE to load a large collection"`
	Distribution     string                      `toml:"distribution" advanced:"true" choices:"constant, exponential" about:"distribution of command CPU times; constant by default"`

	PauseRate  *float64          `toml:"pause_rate" advanced:"true" unit:"/s" range:"0 or 0.001/s to 10000/s" also:"noise, jitter, variability" about:"how often the machine pauses a node's main thread, such as \"5/s\"; 0 means never"`
	PauseTime  *sim.Distribution `toml:"pause_time" advanced:"true" range:"0s to 1h" about:"length of each such pause; can be a distribution"`
	SlowShare  *float64          `toml:"slow_share" advanced:"true" unit:"share" range:"0 or 0.001 to 0.99" about:"fraction of the time in which a node's core is slow, as when another tenant shares it; 0 by default"`
	SlowFactor *float64          `toml:"slow_factor" advanced:"true" range:"1 to 100" about:"how many times as long the main thread's work takes while the core is slow; 1.5 by default"`
	SlowTime   *time.Duration    `toml:"slow_time" advanced:"true" range:"1ms to 1h" about:"mean length of a period in which the core is slow; 1s by default"`

	slowdown float64 // factor by which SlowDown has divided Speed, or 0
}

// Resolve returns the model that s describes. It returns an error if s names an
// unknown profile or command.
func (s Spec) Resolve() (Model, error) {
	c, _, ok := Profile(s.Profile)
	if !ok {
		return Model{}, fmt.Errorf("no cost profile is called %q", s.Profile)
	}
	if s.Connection != nil {
		c.Read, c.Write = *s.Connection/2, *s.Connection-*s.Connection/2
	}
	if c.Reply > 0 && (s.Connection != nil || s.Command != nil) {
		c.Parse, c.Reply, c.ScriptStart = 0, 0, 0 // These are derived from the flat cost that s overrides.
	}
	override(&c.WakeUp, s.WakeUp)
	s.resolveTLS(&c.TLS)
	for _, x := range []struct{ to, from *time.Duration }{{&c.Cycle, s.EventLoop}, {&c.Cron, s.Cron},
		{&c.CronPerNode, s.CronPerNode}, {&c.BusMessage, s.BusMessage}, {&c.GossipEntry, s.GossipEntry},
		{&c.PublishSend, s.PublishSend},
		{&c.PublishReceive, s.PublishReceive},
		{&c.ReplicationFeed, s.ReplicationFeed}, {&c.Connect, s.BusConnect},
		{&c.Accept, s.Accept}, {&c.Evict, s.Evict},
		{&c.Expire, s.Expire}, {&c.Monitor, s.Monitor}, {&c.Parse, s.Parse},
		{&c.MemoryAccess, s.MemoryAccess}, {&c.IOThreadHandoff, s.IOThreadHandoff},
		{&c.IOThreadDispatch, s.IOThreadDispatch}, {&c.DumpElement, s.DumpElement},
		{&c.Deliver, s.PublishDeliver},
		{&c.RestoreElement, s.RestoreElement}} {
		override(x.to, x.from)
	}
	for i := range c.Elements {
		for _, e := range []*keyspace.ElementCost{&c.Elements[i].Read, &c.Elements[i].Free} {
			override(&e.Near, s.Element)
			override(&e.Far, s.UncachedElement)
		}
	}
	override(&c.SaveConfig, s.SaveConfig)
	if s.QueryBufferMove != nil {
		c.QueryBufferMove = picoseconds(*s.QueryBufferMove)
	}
	if s.Distribution == "exponential" {
		c.Shape = sim.ShapeExponential
	}
	err := s.resolveCommands(&c)
	if s.IOSpeedup != nil {
		for _, cost := range []any{&c.Read, &c.Write, &c.WriteByte, &c.TLS.Call, &c.TLS.Byte} {
			divide(reflect.ValueOf(cost).Elem(), *s.IOSpeedup)
		}
	}
	variability := s.resolveVariability(c.Variability)
	if s.Speed != nil {
		save, slack := c.SaveConfig, c.TimerSlack // These do not depend on CPU speed.
		divide(reflect.ValueOf(&c).Elem(), *s.Speed)
		c.SaveConfig, c.TimerSlack = save, slack
		s.restoreFixedCosts(&c)
	}
	c.Variability = variability
	return c, err
}

// resolveVariability returns v with the overrides applied. They do not depend on the core's speed.
func (s Spec) resolveVariability(v host.Variability) host.Variability {
	override(&v.PauseRate, s.PauseRate)
	override(&v.PauseTime, s.PauseTime)
	override(&v.SlowShare, s.SlowShare)
	override(&v.SlowFactor, s.SlowFactor)
	override(&v.SlowTime, s.SlowTime)
	return v
}

// resolveTLS applies the overrides for the costs of TLS.
func (s Spec) resolveTLS(t *TLS) {
	if d := s.TLSHandshake; d != nil {
		t.RSA, t.ECDSA, t.ClientCertificate = *d, *d, 0
	}
	if s.TLSConnection != nil {
		t.Call = *s.TLSConnection / 2
	}
	if s.TLSByte != nil {
		t.Byte = picoseconds(*s.TLSByte)
	}
}

// divide divides every int64 in v, which covers durations and per-byte costs,
// by the given factor.
func divide(v reflect.Value, by float64) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			divide(v.Field(i), by)
		}
	case reflect.Array:
		for i := range v.Len() {
			divide(v.Index(i), by)
		}
	case reflect.Int64:
		v.SetInt(int64(math.Round(float64(v.Int()) / by)))
	}
}

// resolveCommands applies the overrides for all commands, followed by the
// overrides for individual commands.
func (s Spec) resolveCommands(c *Model) error {
	var distribution *sim.Quantiles
	if s.Command != nil {
		c.Refuse, distribution = s.Command.Mean(), s.quantiles(*s.Command)
	}
	for i := range c.Commands {
		cost := &c.Commands[i]
		if s.Command != nil {
			cost.Base, c.BaseDistribution[i] = s.Command.Mean(), distribution
		}
		override(&cost.Key, s.ExtraKey)
		if cost.Element > 0 {
			override(&cost.Element, s.Element)
		}
		if wire.Command(i).IsTopologyQuery() {
			override(&cost.Scan, s.SlotScan)
		} else if s.PerByte != nil {
			cost.Byte = picoseconds(*s.PerByte)
			cost.TailByte = 0
			c.WriteByte = 0
			c.LargeByte = 0
		}
	}
	for name := range s.CommandTime {
		if _, ok := wire.ParseCommand(name); !ok {
			return fmt.Errorf("no command is called %q", name)
		}
	}
	for command := range wire.NumCommands {
		d, ok := s.TimeOf(command)
		if !ok {
			continue
		}
		if command.IsTopologyQuery() { // The override replaces the size-dependent costs too.
			c.Commands[command] = wire.Cost{}
		}
		c.IncludesElements[command] = s.timeIncludesElements(command)
		if !command.CarriesValues() { // Its cost per byte is not for copying, but for the work itself, as in BITCOUNT.
			c.Commands[command].Byte = 0
		}
		c.Commands[command].Base, c.BaseDistribution[command] = d.Mean(), s.quantiles(d)
	}
	custom := s.Custom()
	for _, times := range []map[string]sim.Distribution{s.CustomReads, s.CustomWrites} {
		for name, d := range times {
			if command, ok := custom[strings.ToLower(name)]; ok {
				c.customNames[command-wire.Custom(wire.ReadOp, 0)] = strings.ToUpper(name)
				c.Commands[command], c.BaseDistribution[command] = wire.Cost{Base: d.Mean()}, s.quantiles(d)
			}
		}
	}
	return nil
}

// timeIncludesElements reports whether a time that CommandTime gives to c covers the work on elements. The calls of a
// script have their own times. A scenario that also states the time per element, as an import does, has divided the
// time of reading a whole collection between the two settings.
func (s Spec) timeIncludesElements(c wire.Command) bool {
	isDivided := s.Element != nil && c.Complexity() == wire.Linear
	return c.Complexity() != wire.Scripted && !isDivided
}

// TimeOf returns the time that CommandTime gives to c, if any. The time of EVAL
// also applies to the other commands that run a script, such as EVALSHA and
// FCALL, unless they have their own.
func (s Spec) TimeOf(c wire.Command) (d sim.Distribution, ok bool) {
	if len(s.CommandTime) == 0 {
		return d, false
	}
	for _, name := range slices.Sorted(maps.Keys(s.CommandTime)) {
		switch named, known := wire.ParseCommand(name); {
		case known && named == c:
			return s.CommandTime[name], true
		case known && named == wire.EVAL && c.IsLua():
			d, ok = s.CommandTime[name], true
		}
	}
	return d, ok
}

// Custom returns the commands that s declares, by lowercase name. It ignores
// those beyond the first [wire.MaxCustom] of each kind.
func (s Spec) Custom() map[string]wire.Command {
	if len(s.CustomReads)+len(s.CustomWrites) == 0 {
		return nil
	}
	all := map[string]wire.Command{}
	for kind, times := range [...]map[string]sim.Distribution{
		wire.ReadOp:  s.CustomReads,
		wire.WriteOp: s.CustomWrites,
	} {
		for i, name := range slices.Sorted(maps.Keys(times))[:min(len(times), wire.MaxCustom)] {
			all[strings.ToLower(name)] = wire.Custom(wire.OpKind(kind), i)
		}
	}
	return all
}

// quantiles returns the quantile table of d scaled by the core speed, or nil if
// d is constant.
func (s Spec) quantiles(d sim.Distribution) *sim.Quantiles {
	if d.Shape == sim.ShapeConstant {
		return nil
	}
	if s.Speed != nil {
		divide(reflect.ValueOf(&d).Elem(), *s.Speed)
	}
	return d.Quantiles()
}

// override replaces *cost with the given value, if there is one.
func override[T any](cost, given *T) {
	if given != nil {
		*cost = *given
	}
}

// picoseconds rounds a duration in nanoseconds to whole picoseconds.
func picoseconds(ns float64) int64 { return int64(float64(ns*1000) + 0.5) }

// SlowDown adapts s to a run with 1/n of the real load by making the core n
// times slower. Cron jobs, heartbeats, new connections and topology queries do
// not become less frequent with the load, so they keep their original cost.
func (s *Spec) SlowDown(n float64) {
	s.Speed, s.slowdown = new(*cmp.Or(s.Speed, new(1.0))/n), cmp.Or(s.slowdown, 1)*n
}

// restoreFixedCosts undoes the effect of [Spec.SlowDown] on the work that does not
// depend on the load.
func (s Spec) restoreFixedCosts(c *Model) {
	fixed := []any{&c.Cron, &c.CronPerNode, &c.BusMessage, &c.GossipEntry, &c.Connect, &c.Accept,
		&c.TLS.RSA, &c.TLS.ECDSA, &c.TLS.ClientCertificate}
	for i := range c.Commands {
		if wire.Command(i).IsTopologyQuery() {
			fixed = append(fixed, &c.Commands[i])
		}
	}
	for _, cost := range fixed {
		divide(reflect.ValueOf(cost).Elem(), cmp.Or(s.slowdown, 1))
	}
}
