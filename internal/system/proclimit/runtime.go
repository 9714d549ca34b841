package proclimit

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// TuneRuntime configures huge pages and garbage collection for simulation. It
// leaves the collector alone if GOGC is set. Call it once, at startup.
func TuneRuntime() {
	useHugePages()
	if os.Getenv("GOGC") == "" {
		adjustGCPercent(nil)
	}
}

// adjustGCPercent lets the heap grow by 5% between collections, because a large
// cluster takes gigabytes, but by at least 64 MB, so that small heaps are not
// collected constantly. It reschedules itself to run after every collection.
func adjustGCPercent(*[16]byte) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	const minHeap = 4 << 20 // the runtime applies the percentage to at least this many bytes
	debug.SetGCPercent(int(max(5, 100*(64<<20)/max(minHeap, live[0].Value.Uint64()))))
	runtime.SetFinalizer(new([16]byte), adjustGCPercent)
}
