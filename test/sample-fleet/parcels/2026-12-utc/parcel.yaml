# Harmless by its author's word: all nodes at once, and no rollback.
id: 2026-12-utc
title: Databases keep time in UTC
targets: ["class:database"]
risk: safe
verify: test "$(readlink /etc/localtime)" = /usr/share/zoneinfo/Etc/UTC
apply: ln -sfn /usr/share/zoneinfo/Etc/UTC /etc/localtime
