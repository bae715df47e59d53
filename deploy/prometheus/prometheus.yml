# Scrapes the cluster of docker-compose.yml.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  # The nodes are listed, because a container that is down has no name in the DNS, and nobody would miss it.
  - job_name: leveret
    file_sd_configs:
      - files: [nodes.yml]
  - job_name: leveret-admin
    static_configs:
      - targets: ["admin:15672"]
