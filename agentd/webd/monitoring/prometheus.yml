# SPDX-License-Identifier: Apache-2.0
# For Prometheus's configuration. Put two files beside it:
#   domus user create prometheus && domus token create prometheus/scrape expires=3650d >domus.token
#   domus web authority >domus-ca.pem
rule_files:
  - /usr/share/domus/monitoring/alerts.yml
scrape_configs:
  - job_name: domus
    scrape_interval: 30s
    scheme: https
    authorization:
      credentials_file: domus.token
    tls_config:
      ca_file: domus-ca.pem
    static_configs:
      - targets: ["n1:8443", "n2:8443", "n3:8443"]
