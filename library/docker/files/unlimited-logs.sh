# Fails if a container has a log without a limit. A container keeps the log settings with which it was created.
set +e
systemctl -q is-active docker.service || exit 0
names=$(docker ps -q | xargs -r docker inspect -f '{{.Name}} {{json .HostConfig.LogConfig}}' |
  awk '/"Type":"json-file"/ && !/"max-size"/ { print substr($1, 2) }' | sort | paste -sd ' ')
[ -n "$names" ] || exit 0
echo "The logs of these containers have no limit until they are recreated, as by docker compose up -d --force-recreate: $names"
exit 1
