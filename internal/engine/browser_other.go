//go:build !js

package main

// serveBrowser does nothing in native builds. See browser_js.go.
func serveBrowser() {}
