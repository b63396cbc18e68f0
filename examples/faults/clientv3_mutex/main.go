// Two workers each append their name to a list, under clientv3's Mutex. No update may be lost, and both must finish.
//
//	netsplit test etcd --clients 2 -- ./clientv3_mutex
//
// This passes. With -unfenced it fails, because a worker writes after it has lost the lock.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"os"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

var unfenced = flag.Bool("unfenced", false, "write without checking that the lock is still held")

// retry calls attempt, each time with a deadline, until it succeeds.
func retry(attempt func(context.Context) error) {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		err := attempt(ctx)
		cancel()
		if err == nil {
			return
		}
		log.Printf("%v; trying again", err)
		time.Sleep(100 * time.Millisecond)
	}
}

func readNames(ctx context.Context, client *clientv3.Client) (string, error) {
	response, err := client.Get(ctx, "names")
	if err != nil || len(response.Kvs) == 0 {
		return "", err
	}
	return string(response.Kvs[0].Value), nil
}

// appendOnce is safe to repeat. Each attempt has its own lease, so a failed one leaves no key in the lock's queue.
func appendOnce(ctx context.Context, client *clientv3.Client, name string) error {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(2), concurrency.WithContext(ctx))
	if err != nil {
		return err
	}
	// Revoking the lease also releases the lock.
	defer session.Close()
	mutex := concurrency.NewMutex(session, "/lock")
	if err := mutex.Lock(ctx); err != nil {
		return err
	}
	names, err := readNames(ctx, client)
	if err != nil || strings.Contains(names, name) {
		return err
	}
	time.Sleep(100 * time.Millisecond) // The work that needs the lock.
	write := client.Txn(ctx)
	if !*unfenced {
		write = write.If(mutex.IsOwner())
	}
	response, err := write.Then(clientv3.OpPut("names", names+name)).Commit()
	if err == nil && !response.Succeeded {
		return errors.New("the lock was lost")
	}
	return err
}

func main() {
	flag.Parse()
	done := make(chan *clientv3.Client)
	for _, name := range []string{"C1", "C2"} {
		client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Getenv("NETSPLIT_ENDPOINTS_"+name), ",")})
		if err != nil {
			log.Fatal(err)
		}
		go func(name string) {
			retry(func(ctx context.Context) error { return appendOnce(ctx, client, name) })
			done <- client
		}(name)
		// Runs are more alike if the same worker is usually first.
		time.Sleep(50 * time.Millisecond)
	}
	<-done
	client := <-done
	retry(func(ctx context.Context) error {
		names, err := readNames(ctx, client)
		if err == nil && names != "C1C2" && names != "C2C1" {
			log.Fatalf("an update was lost or repeated: %q", names)
		}
		return err
	})
}
