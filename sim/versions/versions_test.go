package versions

import "testing"

// TestProfile checks that each release maps to the newest version that is not newer than it.
func TestProfile(t *testing.T) {
	for release, want := range map[string]string{"redis-7.0.15": "redis-7.0", "redis-8.0": "redis-8",
		"redis-8.2.1":  "redis-8.2",
		"redis-8.10.0": "redis-8.8",
		"redis-7":      "redis-7.0", "valkey-8": "valkey-8.0", "valkey-7.2.5": "redis-7.2", "valkey-10": "valkey-10",
		"redis-3.0rc1": "redis-3.0rc1", "redis-9": "redis-9", "redis-7.3": "redis-7.3", "redis-2.8": "redis-2.8",
		"redis-7.1.0": "redis-7.0",
		"redis":       "redis", "7.2": "7.2"} {
		if got := Profile(release); got != want {
			t.Errorf("Profile(%q) = %q, want %q", release, got, want)
		}
	}
}
