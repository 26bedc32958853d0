# The probe of rebuild-needs.ts. It prints names and paths, and nothing of a login, a crontab or a remote's address.

rc_need_engine() {
  local PATH="$PATH:/snap/bin" containers networks images
  [ ! -e /snap/bin/docker ] || echo 'snap docker'
  command -v docker >/dev/null 2>&1 || return 0
  containers=$(timeout 20 docker ps -q -n 1000) || return 0
  networks=$(timeout 20 docker network ls -q) || return 0
  images=$(timeout 20 docker image ls -q) || return 0
  # shellcheck disable=SC2086 # Each word is an ID.
  {
    [ -z "$containers" ] || timeout 20 docker inspect --type container \
      -f '{{$c := .Name}}{{range .Mounts}}mount [{{json $c}},{{json .Type}},{{json .Name}},{{json .Source}},{{json .Destination}},{{json .RW}}]{{println}}{{end}}' $containers
    [ -z "$networks" ] || timeout 20 docker network inspect \
      -f 'network [{{json .Name}},{{json .Driver}},{{json .Internal}},{{json .EnableIPv6}},{{json (index .Labels "com.docker.compose.project")}}{{range .IPAM.Config}},{{json .Subnet}}{{end}}]' $networks
    [ -z "$images" ] || timeout 20 docker image inspect \
      -f '{{if not .RepoDigests}}{{range .RepoTags}}unpublished {{.}}{{println}}{{end}}{{end}}' $images
  }
  rc_need_containerd_images
}

# The containerd store gives every image a digest, so only Compose's label tells that a project here has built one.
rc_need_containerd_images() {
  local project
  timeout 20 docker info -f '{{.DriverStatus}}' | grep -q io.containerd.snapshotter || return 0
  echo 'store containerd'
  timeout 20 docker ps -a -n 1000 --format '{{.Label "com.docker.compose.project"}}' | sort -u | while read -r project; do
    [ -n "$project" ] || continue
    timeout 20 docker image ls --filter "label=com.docker.compose.project=$project" --format 'unpublished {{.Repository}}:{{.Tag}}'
  done
}

# The client and the plugins are often only recommended, so they are not among the manually installed packages.
rc_need_engine_packages() {
  dpkg-query -W -f='${db:Status-Status} ${Package}\n' docker.io docker-cli 'docker-ce*' 'docker-compose*' 'docker-buildx*' 'moby-*' |
    sed -n 's/^installed /package /p'
}

# Prints the files that define Docker's own package source, and their signing keys.
rc_need_engine_sources() {
  local file
  for file in /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources /etc/yum.repos.d/*.repo; do
    grep -qsE '^[^#]*[/.]docker(-ce|\.com)?/' "$file" || continue
    printf '%s\n' "$file" /etc/apt/trusted.gpg.d/*docker*
    grep -v '^#' "$file" | grep -ioE '(signed-by[=:] *|gpgkey=file://)/[^] ,]+' | sed 's,^[^/]*/*,/,'
  done | while IFS= read -r file; do
    [ ! -f "$file" ] || printf 'source %s\n' "$file"
  done
}

rc_need_logins() {
  local file
  for file in /root/.docker/config.json /home/*/.docker/config.json; do
    [ -f "$file" ] || continue
    tr -d ' \t\r\n' <"$file" | grep -oE '"[^"]+":[{]("auth"|[}])' | cut -d '"' -f 2 | sed 's/^/login /'
  done
}

# JOB: prints a cron job or a unit with the local scripts that it names.
rc_need_job_text() {
  local job="$1" script
  cat -- "$job"
  grep -oE '/(usr/local|etc|opt|srv|home|root)/[A-Za-z0-9_./-]+' -- "$job" | sort -u | head -n 50 | while read -r script; do
    [ -f "$script" ] || continue
    [ "$(head -c 2 -- "$script")" != '#!' ] || head -c 65536 -- "$script"
  done
}

rc_need_updaters() {
  local job
  for job in /var/spool/cron/crontabs/* /var/spool/cron/* /etc/crontab /etc/cron.*/* /etc/systemd/system/*.service; do
    [ -f "$job" ] || continue
    case $job in *.service) [ -e "${job%.service}.timer" ] || continue ;; esac
    if rc_need_job_text "$job" | grep -qE '^[^#]*((docker|compose)[^#]* (pull|--pull[ =]always)|watchtower)'; then
      printf 'updater %s\n' "$job"
    fi
  done
  [ ! -e /etc/systemd/system/timers.target.wants/podman-auto-update.timer ] || echo 'updater podman-auto-update.timer'
}

rc_need_paths() {
  local path
  for path in /usr/local/bin/* /usr/local/sbin/* /usr/local/lib/docker/cli-plugins/* /root/.docker/cli-plugins/*; do
    [ ! -f "$path" ] || printf 'program %s\n' "$path"
  done
  for path in /var/lib/mysql /var/lib/postgresql /var/lib/pgsql /var/lib/mongodb /var/lib/redis; do
    [ -z "$(ls -A "$path")" ] || printf 'database %s\n' "$path"
  done
  timeout 20 find /srv /opt /var/www /home /root -xdev -maxdepth 3 -name '.*' -prune -name .git -print |
    sed 's|/\.git$||; s/^/checkout /'
}

# Prints the state directories of the machine's own services, and the directories in which database servers work.
rc_need_writers() {
  local file name process path
  for file in /etc/systemd/system/*[!@].service; do
    sed -n 's/^StateDirectory=//p' "$file" | tr ' ' '\n' | while read -r name; do
      path=/var/lib/${name%%:*}
      if [ -n "$name" ] && [ -d "$path" ] && [ ! -L "$path" ]; then printf 'writer %s %s\n' "${file##*/}" "$path"; fi
    done
  done
  find /proc/[0-9]*/cwd -maxdepth 0 -printf '%h %l\n' | grep -E '^[^ ]* /var/lib/(mysql|postgresql|pgsql|mongodb|redis)(/|$)' |
    while read -r process path; do
      name=$(sed -nE 's|^0::/system.slice/(.*/)?([^/]*\.service)$|\2|p' "$process/cgroup")
      if [ -n "$name" ] && grep -qx 'PPid:.1' "$process/status"; then printf 'writer %s %s\n' "$name" "$path"; fi
    done
}

# Prints the directories in which hand-made services usually keep their code and data.
rc_need_directories() {
  printf '%s\n' /opt/* /srv/* /var/www/*
  sed -nE 's,^WorkingDirectory=-?(/(opt|srv|home|var|usr/local)/.+),\1,p; s,^StateDirectory=([^ :]+).*,/var/lib/\1,p' /etc/systemd/system/*.service
}

# The web root belongs to a package, but its content does not.
rc_need_is_packaged() {
  local directory="$1"
  [ "$directory" != /var/www/html ] || return 1
  grep -qsxF -- "$directory" /var/lib/dpkg/info/*.list || rpm -qf -- "$directory" >/dev/null
}

rc_need_contents() {
  local directory
  rc_need_directories | sed 's,/*$,,' | sort -u | head -n 100 | while IFS= read -r directory; do
    [ -d "$directory" ] || continue
    ! rc_need_is_packaged "$directory" || continue
    printf 'directory %s\n' "$directory"
    timeout 20 find "$directory/" -xdev -name .git -prune -o -type f ! -name index.nginx-debian.html -print |
      head -n 50 | sed 's,//*,/,g; s/^/content /'
  done
}

{
  rc_need_logins
  rc_need_updaters
  rc_need_paths
  rc_need_writers
  rc_need_engine_packages
  rc_need_engine_sources
  rc_need_engine
  rc_need_contents
} | cut -c1-2000 | head -c 400000 | while IFS= read -r rc_line; do rc_answer all "$rc_line"; done
