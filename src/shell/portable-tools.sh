# Replacements for tools that macOS, the BSDs or BusyBox lack. Only POSIX options are used, and a GNU/Linux node defines none of them.
rc_portable=''
command -v flock >/dev/null 2>&1 && command -v timeout >/dev/null 2>&1 && [ -r /proc/sys/kernel/random/uuid ] || rc_portable=yes
if [ -n "$rc_portable" ]; then
  sync() { command sync "$@" 2>/dev/null || command sync; }

  # timeout [-k SECONDS] SECONDS COMMAND... ends the command with its descendants and returns 124.
  timeout() {
    rc_po_grace=5
    if [ "$1" = -k ]; then rc_po_grace=$2; shift 2; fi
    if [ "$2" = flock ]; then rc_po_await_lock "$3" "$1"; return; fi
    (
      rc_po_limit=$1
      shift
      { "$@" <&6 6<&- & } 6<&0
      rc_po_child=$!
      /bin/sh -c "$rc_po_watchdog" sh "$rc_po_child" "$rc_po_limit" "$rc_po_grace" </dev/null >/dev/null 2>&1 3>&- 7>&- 8>&- 9>&- &
      wait "$rc_po_child" 2>/dev/null
      rc_po_status=$?
      kill "$!" 2>/dev/null
      wait "$!" 2>/dev/null
      [ $? != 124 ] || exit 124
      exit "$rc_po_status"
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
    rc_po_left=$2
    until flock -n "$1"; do
      [ "$rc_po_left" != 0 ] || return 1
      rc_po_left=$((rc_po_left - 1))
      sleep 1
    done
  }
fi

if ! command -v flock >/dev/null 2>&1; then
  # A lock is a symbolic link that names a keeper process. The descriptor is reopened on a FIFO that the keeper reads, so the lock is
  # released when the last copy of the descriptor closes, as with flock(2). The numbers are the ones that rollcall's scripts use.
  flock() {
    for rc_po_fd in "$@"; do :; done
    case $rc_po_fd in
      7) rc_po_lock=$rc_stack/lock.held ;;
      8) rc_po_lock=$rc_state/${rc_lock_on_8:-fence-lock}.held ;;
      *) rc_po_lock=$rc_state/lock.held ;;
    esac
    case $1 in
      -s) ! rc_po_held ;;
      -u) eval "exec $rc_po_fd>&-" ;;
      -n) rc_po_take_lock ;;
      *) rc_po_await_lock "$rc_po_fd" -1 ;;
    esac
  }

  # Succeeds if the lock is held. The keeper is checked by name, because after a power loss another process may have its
  # pid.
  rc_po_held() {
    rc_po_keeper=$(readlink "$rc_po_lock") && kill -0 "$rc_po_keeper" 2>/dev/null || return 1
    rc_po_keeper=$(ps -A -o pid -o args 2>/dev/null | grep "^ *$rc_po_keeper ") || return 0
    case $rc_po_keeper in *rollcall-lock*) ;; *) return 1 ;; esac
  }

  rc_po_take_lock() {
    if rc_po_stale=$(readlink "$rc_po_lock"); then
      ! rc_po_held || return 1
      [ "$(readlink "$rc_po_lock")" != "$rc_po_stale" ] || rm -f "$rc_po_lock"
    fi
    rc_po_fifo=$rc_po_lock.$$
    rm -f "$rc_po_fifo" && mkfifo -m 600 "$rc_po_fifo" || return 1
    # Opening for both directions does not block. A blocking open can be interrupted by the previous keeper's exit, which ends the shell.
    eval "exec $rc_po_fd<>\"\$rc_po_fifo\""
    {
      /bin/sh -c ': rollcall-lock; trap "" HUP; read -r line; [ "$(readlink "$1")" != $$ ] || rm -f "$1"; exit' \
        sh "$rc_po_lock" <&6 >/dev/null 2>&1 3>&- 7>&- 8>&- 9>&- &
    } 6<"$rc_po_fifo"
    rm -f "$rc_po_fifo"
    ln -s "$!" "$rc_po_lock" 2>/dev/null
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
      read -r rc_po_began rc_po_rest </proc/uptime
      command timeout "$@"
      rc_po_status=$?
      read -r rc_po_ended rc_po_rest </proc/uptime
      [ "$rc_po_status $1" = '125 -k' ] && [ $((${rc_po_ended%.*} - ${rc_po_began%.*})) -ge "$3" ] || return "$rc_po_status"
      return 124
    }
  fi
done
