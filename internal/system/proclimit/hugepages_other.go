//go:build !linux

package proclimit

func useHugePages() {}
