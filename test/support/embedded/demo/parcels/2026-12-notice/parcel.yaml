id: 2026-12-notice
title: Announce the holiday
targets: [all]
verify: test -s /etc/holiday
apply: echo 'No deployments until January.' > /etc/holiday
risk: risky
