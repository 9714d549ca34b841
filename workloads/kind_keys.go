package workloads

import "errors"

// KindKeys sends single-key commands from [Spec.Mix] to keys that are drawn by [Spec.Popularity].
const KindKeys Kind = "keys"

var keysInfo = KindInfo{
	Name:        KindKeys,
	Description: "single-key operations with a configurable popularity and command mix",
	Settings: settings(patternSettings, rateSettings, workerSettings, commandSettings, blockingSettings,
		copySettings, tenantSettings, subscriberSettings, "total_size",
		"mix pages fields popularity weights write_popularity value_sizes sharded_keys independent_shards clump",
		"tag_weights limit reject_locally hold_time retry_delay"),
	behavior: keysKind{},
}

type keysKind struct{ defaults }

func (keysKind) validate(s *Spec) error {
	return errors.Join(s.checkKeys(), s.checkCommands(),
		s.checkSizes(), checkAtMost("copies", s.Copies, maxKeysPerOp), s.checkRates(), s.checkConsumers(),
		s.checkWeights())
}

func (keysKind) shares(s *Spec) []Share { return s.Mix }
