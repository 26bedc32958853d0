#!/bin/sh
# shellcheck disable=SC2016 # The references are for Compose.
# Adds projects that are hard to import, a site and a certificate to a server in use. Each secret contains `sesame`.
set -eu

# start KEYS OPTION...: starts a project whose only service has these keys too.
start() {
  printf 'services:\n  app: { image: "app:1.0", restart: always, network_mode: none, %s }\n' "$1" >"${file:-compose.yaml}"
  shift
  docker compose "$@" up -d
}
enter() { mkdir "/srv/$1"; cd "/srv/$1"; }
echo A=outsidesesame >/etc/outside

enter awkward
printf '%s\n' 'A=open$sesame' "B='two\$sesame # words'" 'C="line\nsesame \"\$x"' 'D=${A}sesame # note' >.env
printf '%s\r\n' 'E=file$sesame' 'F="${A}{{ sesame }}"' '# OLD_PASSWORD=oldsesame' >app.env
mkdir conf data; echo setting >conf/a.conf; echo privatesesame >key; chmod 600 key
file=prod.yaml start 'profiles: [web], env_file: [.env, app.env], environment: { G: "in$$sesame", H: "${UNSET}" },
    volumes: ["./conf:/conf:ro", "./key:/key:ro", "${PWD}/data:/data"]' -f prod.yaml -p odd --profile web

enter built; start ''; sed -i 's/image: "app:1.0"/build: ./' compose.yaml
enter edited; echo TZ=UTC >app.env; start 'env_file: app.env'; echo TZ=CET >app.env
enter gone; start ''; rm compose.yaml
enter huge; mkdir files; (cd files; seq 200 | xargs touch); start 'volumes: ["./files:/files:ro"]'
enter linked; ln -s /etc/outside app.env; start 'env_file: app.env'
enter job; start ''; echo '  once: { image: "app:1.0", network_mode: none, command: app job }' >>compose.yaml; docker compose up -d

printf 'server {\n  listen 81;\n  server_name shop.example.org www.example.org;\n}\n' >/etc/nginx/conf.d/shop.conf
mkdir -p /etc/letsencrypt/live/shop.example.org; touch /etc/letsencrypt/live/shop.example.org/fullchain.pem
