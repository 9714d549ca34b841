package workloads

// A metaCache describes one of Meta's production caches (facebook/CacheLib,
// cachebench/test_configs/hit_ratio, Apache License 2.0, copyright Meta Platforms, Inc. and
// affiliates). The published histograms have thousands of value sizes. They are condensed
// here into quantile buckets, from the smallest 25% to the largest 0.1%, each represented
// by a range with the bucket's mean.
type metaCache struct {
	name, description string
	readShare         float64
	meanBytes         int64 // mean value size in bytes
	sizes             []SizeShare
}

var metaCaches = []metaCache{
	{"kvcache", "a key-value cache", 0.9845, 335, []SizeShare{
		{104, 127, 0.3726}, {159, 159, 0.4914}, {191, 191, 0.04253}, {223, 430, 0.06372}, {543, 840, 0.02023},
		{991, 3992, 0.008435}, {13023, 287292, 0.0009995},
	}},
	{"graph-leader", "social graph edges in a TAO leader cache", 0.8841, 1423, []SizeShare{
		{31, 31, 0.4771}, {63, 63, 0.1406}, {95, 155, 0.1463}, {191, 525, 0.1367}, {927, 5356, 0.06939},
		{7743, 19560, 0.01995}, {25023, 101785, 0.009097}, {225151, 384286, 0.0008711},
	}},
	{"graph-leader-objects", "a leader cache of social graph objects", 0.7685, 341, []SizeShare{
		{31, 122, 0.3122}, {163, 223, 0.2197}, {255, 339, 0.238}, {383, 474, 0.1308}, {553, 1055, 0.07022},
		{1087, 1810, 0.01914}, {2303, 4853, 0.008976}, {9535, 54396, 0.0009998},
	}},
	{"graph-follower", "a follower cache of social graph associations", 0.9746, 568, []SizeShare{
		{31, 31, 0.6464}, {63, 63, 0.1889}, {95, 185, 0.07274}, {223, 960, 0.06191}, {1887, 7543, 0.01999},
		{10303, 38128, 0.009005}, {81119, 279620, 0.000979},
	}},
	{"graph-follower-objects", "a follower cache of social graph objects", 0.9569, 377, []SizeShare{
		{32, 127, 0.2761}, {165, 223, 0.2266}, {255, 370, 0.2934}, {415, 522, 0.1074}, {668, 1119, 0.06715},
		{1151, 1926, 0.01939}, {2559, 6435, 0.008929}, {27199, 51613, 0.0009998},
	}},
	{"cdn", "a content delivery network", 0.9912, 33024, []SizeShare{
		{127, 1143, 0.251}, {2815, 11396, 0.2492}, {13375, 37176, 0.2499}, {41375, 70150, 0.1499},
		{77663, 135205, 0.06996}, {153919, 239565, 0.01999}, {274271, 589765, 0.009},
		{827071, 1475010, 0.0009995},
	}},
}
