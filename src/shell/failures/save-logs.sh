# Each failure is a directory `failures/NUMBER`. Its file `about` has the lines `units UNIT...`, `run RUN` and
# `secrets REFERENCE...`. Each other file is one log, after a first line `text|journal|container SOURCE`.
# Nothing here may hold up a rollback, so every reader has a limit on time and size, and errors are ignored.
rc_save_failure() {
  local number=0 directory
  for directory in "$rc_state"/failures/[1-9]*; do
    [ -f "$directory/about" ] || continue
    ! rc_fl_is_saved "$directory/about" || return 0
    [ "${directory##*/}" -le "$number" ] || number=${directory##*/}
  done
  ! rc_disk_full "$rc_state" "$rc_fl_free_kilobytes" || { rc_fl_remove_earlier; return 0; }
  number=$((number + 1))
  for directory in "$rc_state"/failures/[1-9]*; do
    [ "${directory##*/}" -gt $((number - rc_fl_kept)) ] && [ -f "$directory/about" ] || rm -rf -- "$directory"
  done
  umask 077
  directory=$rc_state/failures/$number
  mkdir -p -- "$directory" && cd -- "$directory" || return 0
  printf 'units %s\nrun %s\nsecrets %s\n' "$rc_fl_units" "$rc_run" "$rc_fl_secrets" >about
  rc_fl_count=0
  rc_fl_save_sources
  wait
}

# An earlier failure of the unit would pass for the one that cannot be saved.
rc_fl_remove_earlier() {
  local about units
  for about in "$rc_state"/failures/[1-9]*/about; do
    read -r _ units <"$about" || continue
    case " $units " in *" ${rc_fl_units%% *} "*) rm -rf -- "${about%/about}" ;; esac
  done
}

rc_fl_is_saved() {
  local about="$1" units run
  { read -r _ units && read -r _ run; } <"$about" || return 1
  case "$run  $units " in "$rc_run "*" ${rc_fl_units%% *} "*) ;; *) return 1 ;; esac
}

# KIND SOURCE COMMAND...: saves the end of what the command prints, in the background.
rc_fl_save() {
  local kind="$1" source="$2"
  shift 2
  rc_fl_count=$((rc_fl_count + 1))
  [ "$rc_fl_count" -le "$rc_fl_most_sources" ] || return 0
  {
    printf '%s %s\n' "$kind" "$source"
    rc_fl_read "$@" | rc_tail "$rc_fl_bytes" | tail -n "$rc_fl_lines"
  } >"$((100 + rc_fl_count))" &
}

# COMMAND...: a log that took too long must not pass for that of a silent program.
rc_fl_read() {
  (exec timeout -s KILL "$rc_fl_seconds" "$@" 2>&1)
  case $? in 124 | 137) printf '\n%s\n' "$(rc_fl_describe_cut)" ;; esac
}

rc_fl_describe_cut() {
  echo "rollcall: this log was cut off, because the node took more than $rc_fl_seconds seconds to read it"
}

# Takes over output that the run has set aside, and removes it there.
rc_fl_save_output() {
  local source="$1" file="$2"
  [ -s "$file" ] || return 0
  rc_fl_save text "$source" tail -c "$((rc_fl_bytes + 1))" -- "$file"
  wait "$!"
  rm -f -- "$file"
}

# NAME MATCH...
rc_fl_save_service() {
  local name="$1"
  shift
  rc_fl_save journal "$name" journalctl -q --no-pager --all --no-hostname -o short-unix -n "$rc_fl_lines" "$@"
}

# Saves the files to which a system service writes instead of the journal.
rc_fl_save_log_files() {
  local name="$1" stem="${1%.*}" files file
  files=$(timeout -s KILL "$rc_fl_seconds" systemctl cat -- "$name" |
    sed -En 's/^Standard(Output|Error)=(append|truncate|file)://p' |
    sed "s|%n|$name|g; s|%N|$stem|g; s|%p|${stem%@*}|g; s|%i|${stem#*@}|g; s|%L|/var/log|g" | sort -u)
  while IFS= read -r file; do
    [ ! -f "$file" ] || rc_fl_save text "$file" tail -c "$((rc_fl_bytes + 1))" -- "$file"
  done <<RC_ALL
$files
RC_ALL
}

rc_fl_save_stack() {
  local stack="$1" label=com.docker.compose containers id name
  containers=$(timeout -s KILL "$rc_fl_seconds" docker ps -a --filter "label=$label.project=$stack" \
    --format "{{.ID}} {{.Label \"$label.service\"}}-{{.Label \"$label.container-number\"}}")
  case $? in 124 | 137) rc_fl_save text "$stack" echo "$(rc_fl_describe_cut)" ;; esac
  while read -r id name; do
    [ -z "$id" ] || rc_fl_save container "$stack/$name" docker logs --timestamps --tail "$rc_fl_lines" "$id"
  done <<RC_ALL
$containers
RC_ALL
}
