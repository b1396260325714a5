// SPDX-License-Identifier: Apache-2.0

// Keeps an instance registered. Usage: go run register.go -host 10.0.0.5 alpha:7442 beta:7442 gamma:7442
//
// With MUSTER_CACERT, the program uses TLS. MUSTER_CERT and MUSTER_KEY, or MUSTER_TOKEN, are its credentials.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

var (
	id   = flag.String("id", "orders-1", "the id of this process")
	host = flag.String("host", "127.0.0.1", "the address at which callers reach this process")
	port = flag.Int("port", 8080, "the port of this process")

	nodes  []string
	scheme = "http://"
	client = http.Client{Timeout: time.Second}
)

type reply struct {
	Lease, Instances int64
	Code, Message    string
}

// useTLS trusts the CA of the cluster. Each new connection reads the certificate again, because it may have been renewed.
func useTLS(ca string) {
	pem, err := os.ReadFile(ca)
	if err != nil {
		log.Fatal(err)
	}
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	if !config.RootCAs.AppendCertsFromPEM(pem) {
		log.Fatal(ca, " contains no certificate")
	}
	if file := os.Getenv("MUSTER_CERT"); file != "" {
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			certificate, err := tls.LoadX509KeyPair(file, os.Getenv("MUSTER_KEY"))
			return &certificate, err
		}
	}
	scheme, client.Transport = "https://", &http.Transport{TLSClientConfig: config}
}

// send returns the answer of one node, or an error if that node does not serve the request.
func send(node, method, path, body string) (result reply, err error) {
	request, err := http.NewRequest(method, scheme+node+path, strings.NewReader(body))
	if err != nil {
		return result, err
	}
	if token := os.Getenv("MUSTER_TOKEN"); token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := client.Do(request)
	if err != nil {
		return result, err
	}
	defer response.Body.Close()
	if json.NewDecoder(response.Body).Decode(&result) != nil || response.StatusCode >= 500 {
		return result, fmt.Errorf("%s answers %s %s", node, response.Status, result.Message)
	}
	return result, nil
}

// call sends a request to one node after the other, until one of them serves it.
func call(method, path, body string) reply {
	var failures []string
	for range nodes {
		result, err := send(nodes[0], method, path, body)
		if err == nil {
			return result
		}
		failures = append(failures, err.Error())
		nodes = append(nodes[1:], nodes[0])
	}
	return reply{Code: "UNAVAILABLE", Message: strings.Join(failures, "; ")}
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
		endpoints := fmt.Sprintf(`[{"name":"http","protocol":"http","host":%q,"port":%d}]`, *host, *port)
		result = call("PUT", "/v1/services/orders/"+*id, fmt.Sprintf(`{"lease":%d,"endpoints":%s}`, lease, endpoints))
	}
	if result.Code != "" {
		log.Println("registry:", result.Message)
	}
	return lease
}

func main() {
	flag.Parse()
	if nodes = flag.Args(); len(nodes) == 0 {
		log.Fatal("name the HTTP addresses of the nodes, such as alpha:7442")
	}
	if ca := os.Getenv("MUSTER_CACERT"); ca != "" {
		useTLS(ca)
	}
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
