// Replicas reads one key through go-redis, and prints how many of the reads that began in each second failed or were
// slow. Its argument is the address of a node. See README.md.
package main

import (
	"context"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

const (
	seconds = 40
	rate    = 200                   // reads per second
	slow    = 50 * time.Millisecond // above the noise of a busy machine
)

func main() {
	var wg sync.WaitGroup
	wg.Go(func() { read("any", &redis.ClusterOptions{Addrs: os.Args[1:], PoolSize: 10, RouteRandomly: true}) })
	wg.Go(func() { read("replica", &redis.ClusterOptions{Addrs: os.Args[1:], PoolSize: 10, ReadOnly: true}) })
	wg.Wait()
}

func read(name string, options *redis.ClusterOptions) {
	client := redis.NewClusterClient(options)
	var failed, delayed [seconds]int32
	var wg sync.WaitGroup
	start := time.Now()
	for i := range seconds * rate {
		time.Sleep(time.Until(start.Add(time.Duration(i) * time.Second / rate)))
		wg.Go(func() {
			sent := time.Now()
			err := client.Get(context.Background(), "{wayne}").Err()
			if err != nil {
				atomic.AddInt32(&failed[i/rate], 1)
			} else if time.Since(sent) > slow {
				atomic.AddInt32(&delayed[i/rate], 1)
			}
		})
	}
	wg.Wait()
	fmt.Println(redis.Version(), name, "failed", failed, "slow", delayed)
}
