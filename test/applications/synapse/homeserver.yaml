# The database is added at installation.
server_name: matrix.test
report_stats: false
signing_key_path: /data/matrix.test.signing.key
media_store_path: /data/media_store
macaroon_secret_key: macaroon-secret
registration_shared_secret: registration-secret
listeners:
  - { type: http, port: 8008, bind_addresses: [0.0.0.0], resources: [{ names: [client] }] }
rc_message: { per_second: 100, burst_count: 100 }
background_updates: { sleep_enabled: false }
# It federates only with remote-media.py, in its own container.
trusted_key_servers: []
federation_domain_whitelist: ['127.0.0.1:8448']
federation_verify_certificates: false
ip_range_blacklist: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 169.254.0.0/16]
