#!/bin/sh
# image-servers.sh REGISTRY: runs on a node that has nginx, HAProxy and Apache, and builds an image of each. Their names do
# not say what they run, and each reads /conf/server.
set -eu
registry=$1

# NAME COMMAND FILE...: builds an image of these programs and their libraries.
build() {
  name=$1 command=$2
  shift 2
  mkdir -p /root/image/var/log/nginx /root/image/var/lib/nginx
  { printf '%s\n' "$@"; ldd "$@" | grep -o '[[:space:]]/[^ ]*'; } | sort -u | xargs cp -L --parents -t /root/image
  printf 'FROM %s\nCOPY . /\nCMD %s\n' "$registry/app:1" "$command" >/root/image/Dockerfile
  docker build -q -t "$name:1" /root/image
  rm -r /root/image
}

modules=/usr/lib/apache2/modules
build frontend '["/usr/sbin/nginx", "-c", "/conf/server", "-g", "daemon off;"]' /usr/sbin/nginx
build balancer '["/usr/sbin/haproxy", "-W", "-db", "-f", "/conf/server"]' /usr/sbin/haproxy
build portal '["/usr/sbin/apache2", "-DFOREGROUND", "-d", "/tmp", "-f", "/conf/server"]' /usr/sbin/apache2 \
  $modules/mod_mpm_prefork.so $modules/mod_authz_core.so $modules/mod_proxy.so $modules/mod_proxy_http.so
