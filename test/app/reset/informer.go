// Keeps a copy of /config/ as a controller does: it lists, watches from that revision, and lists again after an error.
// Argument: endpoints. It prints its copy as JSON after every change, and "compacted" if the watch ends that way.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Args[1], ",")})
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	out := json.NewEncoder(os.Stdout)
	for {
		list, err := client.Get(ctx, "/config/", clientv3.WithPrefix())
		if err != nil {
			continue
		}
		config := map[string]string{}
		for _, kv := range list.Kvs {
			config[string(kv.Key)] = string(kv.Value)
		}
		out.Encode(config)
		next := clientv3.WithRev(list.Header.Revision + 1)
		for response := range client.Watch(ctx, "/config/", clientv3.WithPrefix(), next) {
			if response.CompactRevision != 0 {
				fmt.Println("compacted")
				break
			}
			for _, event := range response.Events {
				if event.Type == clientv3.EventTypeDelete {
					delete(config, string(event.Kv.Key))
				} else {
					config[string(event.Kv.Key)] = string(event.Kv.Value)
				}
			}
			out.Encode(config)
		}
	}
}
