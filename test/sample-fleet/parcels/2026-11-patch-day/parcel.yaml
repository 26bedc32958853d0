# Installs all package updates once, on a canary first. A node that gets a newer kernel reboots in its wave.
id: 2026-11-patch-day
title: November patch day
kind: patch
targets: [all]
updates: all
exclude: ["postgresql-*"]
