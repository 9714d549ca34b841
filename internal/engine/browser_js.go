package main

import (
	"strings"
	"syscall/js"

	"hotslot/internal/run/lab"
	"hotslot/workloads"
)

// serveBrowser handles requests from an HTML report and never returns. It
// returns immediately if the program was not started by the report's web worker
// (reports/page/src/worker.js), for example under Node.
//
// The worker defines onEngineReady, which receives the request handler. The
// handler takes a JSON request and a callback for the JSON response.
func serveBrowser() {
	onReady := js.Global().Get("onEngineReady")
	if onReady.Type() != js.TypeFunction {
		return
	}
	var opts lab.Options
	opts.Keys = workloads.NewCache() // Most requests differ only in a setting that leaves the keys as they are.
	onReady.Invoke(js.FuncOf(func(_ js.Value, args []js.Value) any {
		request, callback := args[0].String(), args[1]
		// File access needs the JavaScript event loop, which is blocked until
		// this function returns.
		go func() { callback.Invoke(string(respond(strings.NewReader(request), opts))) }()
		return nil
	}))
	select {}
}
