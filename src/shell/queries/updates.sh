# Reports the updates in the package lists that the node already has. It fetches nothing, and writes no cache or log.
# The key is the stamp of an earlier answer. If that still holds, the updates are not listed again.

rc_updates_apt() {
  local earlier_stamp="$1" lists stamp text
  set -- /var/lib/apt/lists/*_Packages*
  [ -e "$1" ] || return 0
  # A list has the server's modification time, so its change time says when it was fetched.
  set -- "$@" /var/lib/apt/lists/*Release /var/lib/apt/periodic/update-success-stamp
  grep -qx changed "$rc_state/apt-sources" || set -- "$@" "$rc_state/apt-sources"
  lists=$(stat -c %Z "$@" | sort -n | tail -n 1)
  stamp=$(find /var/lib/dpkg/status /var/lib/apt/lists /etc/apt -type f -printf '%p %s %C@\n' | sort | cksum | tr -d ' ')
  if [ "$stamp" = "$earlier_stamp" ]; then
    echo unchanged
  else
    text=$(rc_list_apt_updates) || return 0
    printf '%s\n' "$text" | cut -s -d ' ' -f 1-4
  fi
  rc_updates_sources
  echo "stamp $stamp"
  echo "lists $lists"
}

# Prints where each source is declared, and either that its lists are missing or expired, or when it is last known to have been refreshed.
# apt leaves no trace of a refresh that fails, nor of one that finds nothing new. So that time is when any list of the same repository
# changed, or when rollcall refreshed all sources.
rc_updates_sources() {
  local list expiry
  {
    for list in /var/lib/apt/lists/*Release; do
      expiry=$(sed -n 's/^Valid-Until: //p; /^ /q' "$list")
      if [ -n "$expiry" ] && [ "$(date -d "$expiry" +%s)" -lt "$(date +%s)" ]; then
        echo "expired ${list%_*}_"
      fi
    done
    stat -c 'list %n %Z' /var/lib/apt/lists/*Release /var/lib/apt/lists/*_Packages* | sed 's/_[^_]* \([0-9]*\)$/_ \1/'
    grep -qx changed "$rc_state/apt-sources" || stat -c 'refreshed %Z' "$rc_state/apt-sources"
    # apt would first read every list, and store the result in its cache.
    apt-get -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o Dir::State::status=/dev/null -o Dir::State::lists=/nonexistent \
      indextargets --no-release-info --format 'source $(FILENAME) $(SOURCESENTRY) $(RELEASE)' 'Created-By: Packages' |
      sed 's,^source /nonexistent/,source /var/lib/apt/lists/,'
  } | awk '
    function repository(file) { sub(/_dists_.*/, "", file); return file }
    function later(one, other) { return one + 0 > other + 0 ? one : other }
    $1 == "expired" { is_expired[$2] = 1 }
    $1 == "list" { lists[$2]; changed[repository($2)] = later(changed[repository($2)], $3) }
    $1 == "refreshed" { refreshed = $2 }
    $1 == "source" {
      file = $2; entry = $3; release = $4
      place[entry, release] = entry
      for (prefix in lists) if (index(file, prefix) == 1) {
        time[entry, release] = later(time[entry, release], changed[repository(prefix)])
        if (is_expired[prefix]) has_expired[entry, release] = 1
      }
    }
    END {
      for (source in place)
        if (!time[source] || has_expired[source]) print "unread-source", place[source]
        else print "source", place[source], later(time[source], refreshed)
    }' | sort -u
}

rc_updates_dnf() {
  local logs text
  logs=$(mktemp -d) || return 0
  set -- timeout 60 dnf -C -q "--setopt=logdir=$logs" '--setopt=*.skip_if_unavailable=false' \
    repoquery --upgrades --latest-limit 1
  text=$("$@" --qf 'update %{name} %{evr} other\n' && "$@" --security --qf 'security %{name}\n') && {
    printf '%s\n' "$text"
    echo "lists $(stat -c %Y /var/cache/dnf/*/repodata/* | sort -n | tail -n 1)"
  }
  rm -rf "$logs"
}

{
  [ ! -e "$rc_state/refresh-failed" ] || echo refresh-failed
  if command -v dpkg-query >/dev/null && command -v apt-cache >/dev/null; then
    echo manager
    # apt offers no update for a package whose newest version is half installed.
    rc_my_unfinished | sed 's/^[^ ]*/unfinished/; 500q'
    rc_updates_apt "$1"
  elif command -v dnf >/dev/null; then
    echo manager
    # dnf 5 has other options, and a locked release never shows a fix. Their updates stay unknown.
    [ /usr/bin/dnf -ef /usr/bin/dnf5 ] || rc_is_release_locked || rc_updates_dnf
  fi
} | while IFS= read -r rc_line; do rc_answer "$1" "$rc_line"; done
