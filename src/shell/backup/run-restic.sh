# SECONDS ARGUMENT...: leaves restic's output in $work/output, and sets restic_cause to a word of `describe_cause`, or to nothing
# after a success. Its other messages name users' files, and stay on the node.
run_restic() {
  local seconds="$1" status tries=0 watch=''
  shift
  [ "$seconds" != 0 ] || watch=run_watched
  case $1 in tag | forget) watch=run_until_refused ;; esac

  while :; do
    # shellcheck disable=SC2046,SC2086 # A frame is a command with its arguments.
    $watch timeout -k 5 "$seconds" $(print_hosts_frame) ${restic_frame-} restic "$@" >"$work/output" 2>"$work/errors" <"${restic_input:-/dev/null}" 8>&-
    status=$?
    restic_cause=''
    [ "$status" != 0 ] || return 0

    restic_cause=$(classify_failure "$status" <"$work/errors")
    # A stream cannot be read twice.
    [ "$restic_cause" = locked ] && [ "$tries" -lt 30 ] && [ -z "${restic_input-}" ] || break
    # The lock of a process that still runs gets five minutes.
    [ "$tries" = 0 ] || sleep 10
    remove_stale_locks
    tries=$((tries + 1))
  done

  # restic may exit before it has passed on the messages of ssh.
  if [ "$restic_cause" = sftp ]; then
    timeout 20 ssh -o BatchMode=yes -s -- "$(print_ssh_destination)" sftp >/dev/null 2>>"$work/errors" </dev/null 8>&-
    restic_cause=$(classify_failure "$status" <"$work/errors")
  fi
  grep -av 'go package net: ' "$work/errors" >"$home/errors"
  problem="$(describe_cause "$1" "$status" "$seconds"); $home/errors on the node has restic's messages"
  if [ "$restic_cause" = missing ] && ! need_repository_disk; then restic_cause=unmounted; fi
  return "$status"
}

# Reads restic's messages, and prints the cause. Up to 0.16, restic asks "Is there a repository" whatever has gone wrong, so
# the order matters.
classify_failure() {
  local status="$1"
  awk -v status="$status" '
    /wrong password or no key found/ { seen["password"] }
    /maximum number of keys/ { seen["keys"] }
    /ciphertext verification failed|(wrong|invalid) data returned|not found in (repository|index)|[Uu]nknown blob/ { seen["damaged"] }
    /(Load\(<data\/|StreamPack|ReadFull).*(no such file|not exist|NoSuchKey|NotFound|not_found|\(404\)|too short)/ { seen["damaged"] }
    /already locked/ { seen["locked"] }
    /no space left on device|quota exceeded|Insufficient Storage/ { seen["full"] }
    /parsing repository location failed/ { seen["address"] }
    /executable file not found/ { seen["program"] }
    /Host key verification failed/ { seen["host-key"] }
    /Permission denied \(|Too many authentication failures/ { seen["ssh-login"] }
    /no such host|Could not resolve hostname|dial tcp: lookup / { seen["name"] }
    /x509: |tls: |HTTP response to HTTPS/ { seen["tls"] }
    /[Cc]onnection (refused|timed out)|[Nn]o route to host|[Nn]etwork is unreachable|i\/o timeout/ { seen["unreachable"] }
    /(response \(|Error |RESPONSE |: )40[13][): ]|Access ?Denied|Access Key Id|signature we calculated|no credentials found|\) is empty/ { seen["credentials"] }
    /(response \(|Error |RESPONSE |: )50[0-4][): ]/ { seen["server"] }
    /(config file|create repository|create lock|Save\().*(permission denied|read-only file system)/ { seen["permission"] }
    /config file has zero size|repository already contains (keys|snapshots)/ { seen["config"] }
    /\/config: not a directory/ { seen["file"] }
    /unable to start the sftp session/ { seen["sftp"] }
    /error talking HTTP to rclone/ { seen["rclone"] }
    /unsupported repository version/ { seen["version"] }
    /specified bucket does not exist/ { lacks_bucket = 1 }
    /Is there a repository|repository does not exist/ { seen["missing"] }
    END {
      if (status == 3) { print "unreadable"; exit }
      count = split("password keys damaged locked full address program host-key ssh-login name tls unreachable credentials server permission config file", causes)
      for (i = 1; i <= count; i++) if (causes[i] in seen) { print causes[i]; exit }
      if (lacks_bucket) { print "missing"; exit }
      if (status == 124 || status == 137) { print (status == 124 ? "timeout" : "killed"); exit }
      count = split("sftp rclone version missing", causes)
      for (i = 1; i <= count; i++) if (causes[i] in seen) { print causes[i]; exit }
      print "other"
    }'
}

describe_cause() {
  local command="$1" status="$2" seconds="$3" name="${RESTIC_REPOSITORY##*[/:]}"
  case $restic_cause in
    password) echo "the password does not open the repository of $name" ;;
    keys) echo "the repository of $name has more keys than restic tries; set RESTIC_KEY_HINT under env, and remove old keys" ;;
    damaged) echo "content is missing or corrupt in the repository" ;;
    locked) echo "another restic keeps the repository locked" ;;
    full) echo "a disk is full, on the node or under the repository" ;;
    address) echo "restic does not accept the repository's address" ;;
    program) echo "the repository needs ssh or rclone, which is not installed; declare its package above the backup" ;;
    host-key) echo "root's known_hosts lacks the host key of the repository's server, or has another; declare it above the backup" ;;
    ssh-login) echo "the repository's server refuses root's SSH key" ;;
    name) echo "the node cannot resolve the name of the repository's server" ;;
    tls) echo "the repository's server has no TLS certificate that the node trusts" ;;
    unreachable) echo "the repository's server cannot be reached" ;;
    credentials) echo "the credentials under env are missing, or the repository's server refuses them" ;;
    server) echo "the repository's server reports an error of its own" ;;
    permission) echo "the repository's directory is read-only, or its permissions refuse the account" ;;
    config) echo "the file config in the repository of $name is missing or empty; bring back a copy, or name a new repository" ;;
    file) echo "a part of the repository's path is a file" ;;
    sftp) echo "the repository's server starts no SFTP session" ;;
    rclone) echo "rclone cannot open its remote; check root's rclone.conf" ;;
    version) echo "the repository of $name needs a newer restic" ;;
    missing) echo "the repository of $name is missing or cannot be reached" ;;
    killed) echo "restic was killed, or has stood still for minutes; check the disks and the repository" ;;
    timeout) echo "the repository did not answer within $seconds seconds" ;;
    unreadable) echo "restic could not read every file" ;;
    *) echo "restic $command failed with status $status" ;;
  esac
}

# Prints the cause for which an address does not open, or nothing. It writes no file.
probe_address() {
  local seconds="$1" address="$2" messages status
  # shellcheck disable=SC2046 # A frame is a command with its arguments.
  messages=$(RESTIC_REPOSITORY=$address timeout -k 1 "$seconds" $(print_hosts_frame) restic cat config --no-lock --no-cache 2>&1 >/dev/null </dev/null 8>&-)
  status=$?
  [ "$status" = 0 ] || printf '%s\n' "$messages" | classify_failure "$status"
}

# COMMAND...: runs `timeout`, and interrupts its process group once the repository refuses to delete a snapshot. With a locked
# bucket, restic would retry for 15 minutes.
run_until_refused() {
  local group
  "$@" &
  group=$!
  while kill -0 "$group" 2>/dev/null; do
    if grep -q 'Remove(<snapshot/.*retrying' "$work/errors"; then
      kill -s INT -- "-$group"
      break
    fi
    sleep 0.1
  done
  wait "$group"
}

# restic sends SIGHUP to the process of each lock that is less than 30 minutes old. So soon after a boot, another program may have
# that number. If no restic runs, all locks of this node are stale, and in an empty PID namespace restic finds the same.
remove_stale_locks() {
  local seconds_up frame=''
  # A container may see its own uptime, or that of its host.
  seconds_up=$(awk 'NR == 1 { now = $1 } NR == 2 { start = $22 / 100; print int(start < now ? now - start : now) }' /proc/uptime /proc/1/stat)
  if [ "$seconds_up" -lt 1800 ]; then
    if grep -qsx restic /proc/[0-9]*/comm; then return 0; fi
    frame='unshare --pid --kill-child'
  fi
  # shellcheck disable=SC2046,SC2086 # A frame is a command with its arguments.
  timeout -k 5 120 $(print_hosts_frame) $frame restic unlock >/dev/null 2>&1 </dev/null 8>&-
}
