package cli

import (
	"testing"
)

// This is a Go test because testscript cannot create a file without a final newline.
func TestCheckReportsTruncatedRecording(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "monitor.txt", `1797487861.0 [0 127.0.0.1:39724] "get" "user:1"
1797487862.0 [0 127.0.0.1:39724] "get" "user:1"
1797487862.5 [0 127.0.0.1:39724] "get" "us`)
	file := write(t, dir, "sale.toml", `workload.sale = { kind = "recorded", file = "monitor.txt" }`)
	contains(t, "stdout", call("check", file).out, "; 1 line skipped; the last line is truncated\n")
}
