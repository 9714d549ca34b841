package main

import (
	"strings"
	"syscall/js"

	"hotslot/internal/run/experiment"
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
	simulate := experiment.NewSession(0).Run
	onReady.Invoke(js.FuncOf(func(_ js.Value, args []js.Value) any {
		request, callback := args[0].String(), args[1]
		// File access needs the JavaScript event loop, which is blocked until
		// this function returns.
		go func() { callback.Invoke(string(respond(strings.NewReader(request), simulate))) }()
		return nil
	}))
	select {}
}
