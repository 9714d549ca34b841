package scenario

import (
	"strings"
	"testing"
)

// Subscriber settings that would have no effect are errors.
func TestCheckSubscribers(t *testing.T) {
	const publish = "mix = { publish = 1 }\n"
	for settings, want := range map[string]string{
		publish + "subscribers = 1000\nslow_subscribers = 20": "",
		"subscribers = 1": "publishes nothing",
		publish + "subscribers = 1\n[cluster]\ngossip = false":        "cluster.gossip = true",
		publish + "subscribers = 1\n[proxy]\npods = 1":                "behind a proxy",
		"mix = { spublish = 1 }\nsubscribed_patterns = 1":             "only PUBLISH",
		publish + "slow_subscribers = 1":                              "needs subscribers",
		publish + "resubscribe_delay = \"1s\"":                        "needs subscribers",
		publish + "subscribers = 1\nslow_subscriber_rate = \"1MB/s\"": "needs slow_subscribers",
		publish + "subscribers = 1\nslow_subscribers = 11":            "only 10 processes",
	} {
		text := "title = \"x\"\n[workload.w]\nkind = \"keys\"\nkeys = [\"room\"]\nrate = \"1/s\"\n" + settings
		_, err := Parse("x.toml", []byte(text), Options{})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot error %v, want %q", settings, err, want)
		}
	}
}
