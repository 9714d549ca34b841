package application

import (
	"strings"

	"hotslot/workloads/recording"
)

// A Server says which commands the servers of production accept.
type Server struct {
	HasSlots    bool            // it is in cluster mode, which has one database and confines a command to a slot
	SortsInSlot bool            // in cluster mode, SORT may refer to keys in the slot of its own
	Lacks       map[string]bool // by lowercase name, the commands that its version does not have
}

// rejection returns the command and the option for which s rejects c, or "". Keys in several slots do not count.
// The answers are those of Redis 7.0 and 8.8, and of Valkey 9.1 with the default of cluster-databases.
func (s Server) rejection(c recording.Call) string {
	name := strings.ToUpper(c.Name)
	switch {
	case s.Lacks[c.Name]:
		return name
	case !s.HasSlots:
		return ""
	case name == "MOVE" || name == "SWAPDB" || name == "SELECT":
		return name
	case c.Facts.Has(recording.OtherDatabase):
		return name + " with DB"
	case name == "WATCH":
		return name + " across slots"
	case c.Facts.Has(recording.OtherSlots) || c.Facts.Has(recording.SameSlot) && !s.SortsInSlot:
		return name + " with BY or GET"
	}
	return ""
}
