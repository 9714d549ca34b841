package scenario

import "testing"

const (
	appWorkload = "[workload.app]\nkind = 'keys'\nkeys = 'app:%d'\nrate = '100k/s'\nvalue_size = '400B'\n"
	acmeTenant  = "[workload.acme]\npart_of = 'app'\nkeys = '{acme}:%d'\n"
)

func TestTenants(t *testing.T) {
	// A key takes 528 bytes: 448 for the value, 16 for its header and 64 for the name and tables.
	const size, quarter = "total_size = '52.8MB'\n", "share = '25%'\n"
	for _, tt := range []struct {
		name, text        string
		appKeys, acmeKeys int
	}{
		{"share of the keys", appWorkload + "count = 1000\n" + acmeTenant + quarter, 750, 250},
		{"share of the data", appWorkload + size + acmeTenant + quarter, 75_000, 25_000},
		{"own size", appWorkload + size + acmeTenant + quarter + "total_size = '5.28MB'", 90_000, 10_000},
		{"own count", appWorkload + size + acmeTenant + quarter + "count = 10", 99_990, 10},
		{"smaller values keep the count", appWorkload + size + acmeTenant + quarter +
			"[strategy.s.workload.app]\nvalue_size = '10B'", 75_000, 25_000},
		{"a new size changes it", appWorkload + size + acmeTenant + quarter +
			"[strategy.s.workload.app]\ntotal_size = '105.6MB'", 150_000, 50_000},
		{"so does a count", appWorkload + size + acmeTenant + quarter + "[strategy.s.workload.app]\ncount = 400", 300,
			100},
	} {
		s := lastSettings(t, tt.text)
		app, acme := &s.Workloads[0], &s.Workloads[1]
		if app.Count != tt.appKeys || acme.Count != tt.acmeKeys {
			t.Errorf("%s: %d and %d keys, want %d and %d", tt.name, app.Count, acme.Count, tt.appKeys, tt.acmeKeys)
		}
		if app.Rate != 75_000 || acme.Rate != 25_000 || acme.ValueSize != app.ValueSize {
			t.Errorf("%s: rates are %v and %v, value sizes %d and %d",
				tt.name, app.Rate, acme.Rate, app.ValueSize, acme.ValueSize)
		}
	}
}

const job = "kind = 'burst'\nkeys = 'r:%d'\ncount = 800\nsize = 400\nevery = '1s'\nworkers = 8\nrate_limit = '4k/s'\n"

func TestTenantOfEachKind(t *testing.T) {
	type load struct {
		rate, readRate, rateLimit float64
		size, workers, consumers  int
	}
	const queue = "kind = 'queue'\nkeys = 'jobs'\nrate = '400/s'\nconsumers = 20\n"
	for _, tt := range []struct {
		whole, tenant string
		rest, own     load
	}{
		{"kind = 'counter'\nkey = 'views'\nrate = '400/s'\nread_rate = '40/s'\n", "key = 'acme:views'",
			load{rate: 300, readRate: 30}, load{rate: 100, readRate: 10}},
		{"kind = 'batch'\nkeys = '{t%t}:%d'\ntags = 5\ncount = 800\nsize = 10\nsame_slot = true\nrate = '400/s'\n",
			"keys = '{acme}:%d'", load{rate: 300, size: 10}, load{rate: 100, size: 10}},
		{job, "keys = '{acme}:%d'\nworkers = 5\nrate_limit = '500/s'",
			load{rateLimit: 3000, size: 300, workers: 8}, load{rateLimit: 500, size: 100, workers: 5}},
		{job, "keys = '{acme}:%d'\nworkers = 2",
			load{rateLimit: 3000, size: 300, workers: 8}, load{rateLimit: 1000, size: 100, workers: 2}},
		{queue, "keys = 'acme:jobs'\nconsumers = 5", load{rate: 300, consumers: 20}, load{rate: 100, consumers: 5}},
	} {
		s := lastSettings(t, "[workload.app]\n"+tt.whole+"[workload.acme]\npart_of = 'app'\nshare = 0.25\n"+tt.tenant)
		for i, want := range []load{tt.rest, tt.own} {
			w := &s.Workloads[i]
			if got := (load{w.Rate, w.ReadRate, w.RateLimit, w.Size, w.Workers, w.Consumers}); got != want {
				t.Errorf("%s of kind %s has %+v, want %+v", w.Name, w.Kind, got, want)
			}
		}
	}
}

func TestTenantErrors(t *testing.T) {
	const app, acme = appWorkload + "total_size = '1GB'\n", acmeTenant + "share = '60%'\n"
	checkSingleErrors(t, map[string]string{
		app + "count = 10": "count is also set",
		appWorkload + "total_size = '1KiB'\nelements = 100": "that one key uses",
		appWorkload + "data_size = '40GB'":                  "total_size",
		"cluster.data_size = '40GB'":                        "workload.NAME.total_size",
		app + "share = '25%'":                               "requires part_of",
		app + acmeTenant:                                    "share is missing",
		app + acmeTenant + "share = '100%'":                 "out of range",
		app + acme + "rate = '1k/s'":                        "share already determines",
		app + acme +
			"total_size = '2GB'": "hold 2 GB, but app has only 1 GB in total",
		appWorkload + "count = 1000\n" + acme +
			"count = 5000": "hold 5000 keys, but app has only 1000 keys in total",
		app + "mix = { gte = 1 }\n" + acme:                                        "gte",
		app + "[workload.b]\npart_of = 'ap'\nshare = 0.1\nkeys = 'b:%d'":          `Did you mean "app"?`,
		app + "[workload.b]\npart_of = 'app'\nshare = 0.1\nkeys = 'app:%d'":       "same keys",
		app + acme + "[workload.b]\npart_of = 'app'\nshare = 0.5\nkeys = 'b:%d'":  "110% of its traffic",
		app + acme + "[workload.b]\npart_of = 'acme'\nshare = 0.1\nkeys = 'b:%d'": "itself a tenant",
		"[workload.app]\nkind = 'counter'\nkey = 'k'\nrate = '1/s'\n" + acme:      "key is missing",
		"[workload.app]\n" + job + acme + "workers = 1\nsize = 5":                 "share already determines",
		"[workload.app]\n" + job + acme:                                           "workers is missing",
		"[workload.app]\npreset = 'sidekiq'\nrate = '1/s'\n" + acme:               "consumers is missing",
	})
}
