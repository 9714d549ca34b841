//go:build ignore

// The same load and output as jobs.py.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

func report(label string, start time.Time, err error) {
	outcome := "ok"
	if err != nil && !errors.Is(err, redis.Nil) {
		outcome = err.Error()
	}
	fmt.Println(label, 0, start.UnixMilli(), time.Since(start).Milliseconds(), outcome)
}

func run(label string, configure func(options *redis.FailoverOptions, limit *time.Duration)) {
	options := &redis.FailoverOptions{
		MasterName:    "main",
		SentinelAddrs: []string{"127.0.0.1:26379", "127.0.0.1:26380", "127.0.0.1:26381"},
	}
	limit := time.Hour
	configure(options, &limit)
	client := redis.NewFailoverClient(options)
	go func() {
		for {
			err := client.BRPop(context.Background(), 4*time.Second, label).Err()
			report(label+"/consumer", time.Now(), err)
			if err != nil && !errors.Is(err, redis.Nil) {
				time.Sleep(time.Second)
			}
		}
	}()
	if os.Args[1] == "idle" {
		return
	}
	for start := range time.Tick(100 * time.Millisecond) {
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), limit)
			defer cancel()
			report(label+"/producer", start, client.LPush(ctx, label, 1).Err())
		}()
	}
}

func main() {
	// CLIENTS
	select {}
}
