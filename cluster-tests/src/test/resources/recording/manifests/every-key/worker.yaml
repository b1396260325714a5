argv: [/bin/sleep, "1000"]
user: "USER_NAME"
copies: 2
hosts: [alpha, root@delta]
before: [/bin/true]
environment-file: FOLDER/every-key/worker.env
overlap: false
keep-detached: true
trial: 10s
stop: SIGINT
reload: [/bin/true, "${pid}"]
register: {service: worker, endpoints: {http: {host: 127.0.0.1, port: "808${copy}"}}}
alive: {tcp: "127.0.0.1:${port.http}", timeout: 5s, failures: 3}
folder: FOLDER/every-key
release: {id: r1, environment-file: FOLDER/every-key/worker.env}
