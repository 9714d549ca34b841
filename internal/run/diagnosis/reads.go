package diagnosis

import (
	"slices"

	"hotslot/internal/patch"
	"hotslot/result"
	"hotslot/sim/cache"
	"hotslot/sim/client"
)

// workloadsOf returns the workloads that f names, or all of them if it names none.
func (p *pass) workloadsOf(f *finding) []client.Workload {
	named := f.Refs(result.WorkloadRef)
	return slices.DeleteFunc(slices.Clone(p.cl.Config.Workloads), func(w client.Workload) bool {
		return len(named) > 0 && !slices.ContainsFunc(named, func(r result.Ref) bool { return r.Name == w.Name })
	})
}

// findReadFrom returns the first read policy of the given workloads that satisfies matches, and the path of
// the setting that it comes from. The path is "" if there is none.
func (p *pass) findReadFrom(all []client.Workload, matches func(client.ReadFrom) bool) (client.ReadFrom, patch.Path) {
	for _, w := range all {
		policy, path := p.cl.Config.Client.ReadFrom, patch.Path("client.read_from")
		if p.cl.Config.Proxy.Pods > 0 {
			policy, path = p.cl.Config.Proxy.ReadFrom, "proxy.read_from"
		} else if w.ReadFrom != "" {
			policy, path = w.ReadFrom, patch.Workload(w.Name).Join("read_from")
		}
		if matches(policy) {
			return policy, path
		}
	}
	return "", ""
}

// findCache returns the path of the first local cache of the given workloads that holds values and satisfies
// matches, or "" if there is none.
func (p *pass) findCache(all []client.Workload, matches func(*cache.Config) bool) patch.Path {
	for _, w := range all {
		c, path := &p.cl.Config.Client.Cache, patch.Path("client.cache")
		if w.Cache.Config != nil {
			c, path = w.Cache.Config, patch.Workload(w.Name).Join("cache")
		}
		if c.Entries > 0 && matches(c) {
			return path
		}
	}
	return ""
}
