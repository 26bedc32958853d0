# A draft. After `rollcall parcel register login-notice` it runs once on each node, on a canary first.
# `rollcall rollback parcel:login-notice` takes it back.
id: login-notice
title: Warn at the console login
targets: [all]
verify: grep -qx 'Authorized use only.' /etc/issue
apply: echo 'Authorized use only.' >> /etc/issue
backup: [/etc/issue]
rollback: cp -p "$STATE/before/etc/issue" /etc/issue
