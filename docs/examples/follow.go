// SPDX-License-Identifier: Apache-2.0

// Prints the instances of a service. Usage: go run follow.go alpha:7442 beta:7442
package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"time"
)

type instance struct{ Endpoints []map[string]any }

func main() {
	http.DefaultClient.Timeout = 3 * time.Second
	for index, node := "0", 1; ; {
		var orders struct{ Instances []instance }
		answer, err := http.Get("http://" + os.Args[node] + "/v1/services/orders?wait=2s&index=" + index)
		if err == nil {
			err = json.NewDecoder(answer.Body).Decode(&orders)
			answer.Body.Close()
		}
		if err != nil || answer.StatusCode != http.StatusOK {
			node = node%(len(os.Args)-1) + 1
			time.Sleep(time.Second)
			continue
		}
		index = answer.Header.Get("x-muster-index")
		fmt.Println("orders", orders.Instances)
	}
}
