# Replacements for tools that macOS, the BSDs or BusyBox lack. Only POSIX options are used, and a GNU/Linux node defines none of them.
rc_portable=''
command -v flock >/dev/null 2>&1 && command -v timeout >/dev/null 2>&1 && [ -r /proc/sys/kernel/random/uuid ] || rc_portable=yes
if [ -n "$rc_portable" ]; then
  sync() { command sync "$@" 2>/dev/null || command sync; }

  # timeout [-k SECONDS] SECONDS COMMAND... ends the command with its descendants and returns 124.
  timeout() {
    local grace=5 limit child status
    if [ "$1" = -k ]; then grace=$2; shift 2; fi
    limit=$1
    shift
    if [ "$1" = flock ]; then rc_po_await_lock "$2" "$limit"; return; fi
    (
      { "$@" <&6 6<&- & } 6<&0
      child=$!
      /bin/sh -c "$rc_po_watchdog" sh "$child" "$limit" "$grace" </dev/null >/dev/null 2>&1 3>&- 7>&- 8>&- 9>&- &
      wait "$child" 2>/dev/null
      status=$?
      kill "$!" 2>/dev/null
      wait "$!" 2>/dev/null
      [ $? != 124 ] || exit 124
      exit "$status"
    )
  }
  rc_po_watchdog='left=$2
    while [ "$left" -gt 0 ]; do sleep 1; kill -0 "$1" || exit; left=$((left - 1)); done
    trap "" TERM
    tree() { echo "$1"; ps -A -o pid -o ppid | while read -r pid parent; do [ "$parent" != "$1" ] || tree "$pid"; done; }
    all=$(tree "$1")
    kill $all; sleep "$3"; kill -9 $all
    exit 124'

  rc_po_await_lock() {
    local descriptor="$1" left="$2"
    until flock -n "$descriptor"; do
      [ "$left" != 0 ] || return 1
      left=$((left - 1))
      sleep 1
    done
  }
fi

if ! command -v flock >/dev/null 2>&1; then
  # A lock is a symbolic link that names a keeper process. The descriptor is reopened on a FIFO that the keeper reads, so the lock is
  # released when the last copy of the descriptor closes, as with flock(2). The numbers are the ones that rollcall's scripts use.
  flock() {
    local descriptor lock
    for descriptor in "$@"; do :; done
    case $descriptor in
      7) lock=$rc_stack/lock.held ;;
      8) lock=$rc_state/${rc_lock_on_8:-fence-lock}.held ;;
      *) lock=$rc_state/lock.held ;;
    esac
    case $1 in
      -s) ! rc_po_held "$lock" ;;
      -u) eval "exec $descriptor>&-" ;;
      -n) rc_po_take_lock "$lock" "$descriptor" ;;
      *) rc_po_await_lock "$descriptor" -1 ;;
    esac
  }

  # Succeeds if the lock is held. The keeper is checked by name, because after a power loss another process may have its
  # pid.
  rc_po_held() {
    local lock="$1" keeper process
    keeper=$(readlink "$lock") || return 1
    kill -0 "$keeper" 2>/dev/null || return 1
    process=$(ps -A -o pid -o args 2>/dev/null | grep "^ *$keeper ") || return 0
    case $process in *rollcall-lock*) ;; *) return 1 ;; esac
  }

  rc_po_take_lock() {
    local lock="$1" descriptor="$2" fifo="$1.$$" stale
    if stale=$(readlink "$lock"); then
      ! rc_po_held "$lock" || return 1
      [ "$(readlink "$lock")" != "$stale" ] || rm -f "$lock"
    fi
    rm -f "$fifo" || return 1
    mkfifo -m 600 "$fifo" || return 1
    # Opening for both directions does not block. A blocking open can be interrupted by the previous keeper's exit, which ends the shell.
    eval "exec $descriptor<>\"\$fifo\""
    {
      /bin/sh -c ': rollcall-lock; trap "" HUP; read -r line; [ "$(readlink "$1")" != $$ ] || rm -f "$1"; exit' \
        sh "$lock" <&6 >/dev/null 2>&1 3>&- 7>&- 8>&- 9>&- &
    } 6<"$fifo"
    rm -f "$fifo"
    ln -s "$!" "$lock" 2>/dev/null
  }
fi

command -v setsid >/dev/null 2>&1 || setsid() { trap '' HUP; exec "$@"; }
command -v base64 >/dev/null 2>&1 || base64() { tr -d '\n' | openssl base64 -d -A; }
command -v sha256sum >/dev/null 2>&1 || sha256sum() { shasum -a 256 "$@" 2>/dev/null || openssl dgst -sha256 -r "$@"; }

# Detect uutils coreutils, which is one binary for all tools.
for rc_po_bin in /usr/local/bin /usr/bin; do
  if [ -z "$rc_portable" ] && [ -e "$rc_po_bin/sync" ] && [ "$rc_po_bin/sync" -ef "$rc_po_bin/stat" ]; then
    # The sync of uutils flushes every file system unless it is given -d.
    sync() { { [ "$1" != -f ] && command sync -d "$@" 2>/dev/null; } || command sync "$@"; }
    # With -k, older versions report a timeout as 125. The elapsed time distinguishes that from a program's own 125.
    timeout() {
      local began ended status
      read -r began _ </proc/uptime
      command timeout "$@"
      status=$?
      read -r ended _ </proc/uptime
      [ "$status $1" = '125 -k' ] && [ $((${ended%.*} - ${began%.*})) -ge "$3" ] || return "$status"
      return 124
    }
  fi
done
