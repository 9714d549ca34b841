package importer

import "testing"

func TestReportQuotesFileName(t *testing.T) {
	r := &Report{draft: draftOf(t, member("1", "", "0-16383"))}
	wantContains(t, reportText(r, "--set=$(x).toml"), "simulate run './--set=$(x).toml'")
}
