# Scrapes one node on this machine: prometheus --config.file=prometheus.yml
# The alerts and the dashboards rely on the job's name and on the label home_region.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: weir
    # One entry per region, with admin.listen of each node.
    static_configs:
      - targets: ["127.0.0.1:7480"]
        labels: {home_region: eu}

    # For nodes with a database login or server.tls. The token needs the role observe.
    # authorization: {credentials_file: monitor.token}
    # For nodes with server.tls.
    # scheme: https
    # tls_config: {ca_file: ca.pem}

    # For the Helm chart, in place of static_configs.
    # dns_sd_configs:
    #   - names: [_admin._tcp.weir-eu.chat.svc.cluster.local]
    # relabel_configs:
    #   - {target_label: home_region, replacement: eu}
