base_packages: [demo-conf, cron]
