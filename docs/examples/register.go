// SPDX-License-Identifier: Apache-2.0

// Keeps an instance registered. Usage: go run register.go alpha:7442 beta:7442 gamma:7442
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

const endpoints = `[{"name":"http","protocol":"http","host":"10.0.0.5","port":8080}]`

var nodes = os.Args[1:]

type reply struct {
	Lease, Instances int64
	Code, Message    string
}

// call sends a request to one node after the other, until one of them serves it.
func call(method, path, body string) (result reply) {
	client := http.Client{Timeout: time.Second}
	for range nodes {
		request, _ := http.NewRequest(method, "http://"+nodes[0]+path, strings.NewReader(body))
		if response, err := client.Do(request); err == nil {
			served := response.StatusCode < 500 && json.NewDecoder(response.Body).Decode(&result) == nil
			response.Body.Close()
			if served {
				return result
			}
		}
		nodes = append(nodes[1:], nodes[0])
	}
	return reply{Code: "UNAVAILABLE", Message: "no node has answered"}
}

// renew keeps the instance listed, and returns its lease. 0 stands for no lease.
func renew(lease int64) int64 {
	var result reply
	if lease != 0 {
		result = call("POST", fmt.Sprint("/v1/leases/", lease, "/keep-alive"), "")
	}
	if lease == 0 || result.Code == "LEASE_UNKNOWN" {
		result = call("POST", "/v1/leases", `{"ttlMillis":10000}`)
		lease = result.Lease
	}
	if result.Code == "" && result.Instances == 0 {
		result = call("PUT", "/v1/services/orders/orders-1", fmt.Sprintf(`{"lease":%d,"endpoints":%s}`, lease, endpoints))
	}
	if result.Code != "" {
		log.Println("registry:", result.Message)
	}
	return lease
}

func main() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, os.Interrupt)
	// Start your server here.
	for lease := renew(0); ; lease = renew(lease) {
		select {
		case <-time.After(2 * time.Second):
		case <-stop:
			call("DELETE", fmt.Sprint("/v1/leases/", lease), "")
			time.Sleep(2 * time.Second) // Callers learn of the removal. Then stop your server.
			return
		}
	}
}
