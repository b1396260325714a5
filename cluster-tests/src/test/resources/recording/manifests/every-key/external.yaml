register: {service: db, endpoints: {sql: {host: 10.1.0.5, port: 5432}}}
ready: {exec: [/bin/true]}
