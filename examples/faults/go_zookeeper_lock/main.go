// Takes and releases go-zookeeper's lock, and tries again after an error. With no other contender, it must finish.
//
//	netsplit test zookeeper -- ./go_zookeeper_lock
//
// This fails: a Lock that returns an error can leave its znode behind, and the next attempt waits for that forever.
package main

import (
	"log"
	"os"
	"strings"
	"time"

	"github.com/samuel/go-zookeeper/zk"
)

func main() {
	conn, _, err := zk.Connect(strings.Split(os.Getenv("NETSPLIT_ENDPOINTS"), ","), 4*time.Second)
	if err != nil {
		log.Fatal(err)
	}
	// Closing the session also releases the lock.
	defer conn.Close()

	lock := zk.NewLock(conn, "/lock", zk.WorldACL(zk.PermAll))
	for err := lock.Lock(); err != nil; err = lock.Lock() {
		log.Printf("Lock: %v; trying again", err)
		time.Sleep(100 * time.Millisecond)
	}
	if err := lock.Unlock(); err != nil {
		log.Printf("Unlock: %v", err)
	}
}
