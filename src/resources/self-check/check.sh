# Compares this node with what rollcall last verified here, and repairs nothing. rollcall replaces this file.
# The argument is the number of seconds that a service gets to finish a restart.
set -eu
export LC_ALL=C
umask 077
home=${0%/*} state=${0%/*/*} settle=${1:-15}
exec 7>>"$home/lock"
flock 7
cd "$home"
now=$(date +%s)

# A run holds the node's lock during its steps, and records a new list once it has verified them.
is_in_visit() {
  [ -e "$state/at-work" ] || return 1
  if [ -s "$state/at-work" ] && ! flock -n "$state/lock" true; then return 0; fi
  [ -n "$(find "$state/at-work" -newer list -mmin -60)" ]
}

names() { sed -n "s/^$1 [^ ]* [^ ]* [^ ]* [^ ]* //p" list; }

read_services() { tr '\n' '\0' <services | xargs -0r systemctl is-active -- 2>/dev/null; }

# Prints one line of facts for each entry of the list that exists. Only regular files are read, because a FIFO would block.
read_node() {
  { names file && names directory; } | tr '\n' '\0' | xargs -0r stat -c 'stat %f %a %u:%g %n' -- >found 2>/dev/null || :
  cat found
  sed -n 's/^stat 8... [^ ]* [^ ]* //p' found | tr '\n' '\0' | xargs -0r sha256sum -- 2>/dev/null | sed 's/^/sum /'
  names service >services
  read_services >found
  # There is only one more try, because polling would sooner or later find a crashing service active.
  if grep -q activating found; then
    sleep "$settle"
    read_services >found
  fi
  paste -d ' ' found services | while read -r active name; do
    if [ "$active" = activating ] && [ "$(set +eu; rc_judge_unit_exit systemctl "$name")" = intended ]; then active=active; fi
    printf 'state %s %s\n' "$active" "$name"
  done
}

# Prints `SINCE REASON NAME` for each difference. One that the last check found too keeps its time.
compare() {
  awk -v now="$now" '
    function rest(count, line) { line = $0; while (count-- > 0) sub(/^[^ ]* /, "", line); return line }
    function differs(reason) { print ((reason " " name) in since ? since[reason " " name] : now), reason, name }
    FILENAME == "differences" { since[rest(1)] = $1; next }
    FILENAME == "facts" && $1 == "stat" { name = rest(4); type[name] = substr($2, 1, 1); mode[name] = $3; owner[name] = $4 }
    FILENAME == "facts" && $1 == "sum" {
      name = rest(3)
      if (sub(/^\\/, "", $2)) gsub(/\\\\/, "\\", name)
      sum[name] = $2
    }
    FILENAME == "facts" && $1 == "state" && NF == 3 { active[$3] = $2 }
    FILENAME == "facts" || $1 == "left" { next }
    { name = rest(5) }
    seen[name]++ { next }
    $1 == "service" {
      if (!(name in active)) differs("not-checked")
      else if (active[name] != "active" && active[name] != "reloading") differs("not-running")
      next
    }
    !(name in type) { differs("missing"); next }
    type[name] != ($1 == "file" ? "8" : "4") { differs("type"); next }
    $5 != "-" && !(name in sum) { differs("not-checked"); next }
    $5 != "-" && sum[name] "" != $5 "" { differs("content") }
    $3 != "-" && mode[name] + 0 != $3 + 0 { differs("mode") }
    $4 != "-" && owner[name] != $4 { differs("owner") }
  ' differences facts list
}

moment() { date -u -d "@$1" '+%Y-%m-%d %H:%M UTC'; }

write_report() {
  {
    echo "checked $(grep -vc '^left ' list) files, directories and services on $(moment "$now"); differences: $(wc -l <differences)"
    echo "last contact with rollcall: $(moment "$contact"), $(((now - contact) / 3600)) hours ago"
    cut -d ' ' -f 1 differences | sed 's/^/@/' | date -u -f - '+since %Y-%m-%d %H:%M UTC:' >found
    cut -d ' ' -f 2- differences | paste -d ' ' found -
    awk '$1 == "left" { count[$6] += $3 } END { for (type in count) print "left out:", count[type], type }' list | sort
  } >report.new
  mv -f report.new report
}

gauge() { printf '# HELP rollcall_%s %s\n# TYPE rollcall_%s gauge\nrollcall_%s %s\n' "$1" "$3" "$1" "$1" "$2"; }

# The directory may belong to the exporter, so the file is created exclusively and then renamed.
write_metrics() (
  read -r file <metrics-file
  [ -n "$file" ] || return 0
  umask 022
  mkdir -p -- "${file%/*}/"
  rm -f -- "$file.new"
  set -C
  {
    gauge last_contact_timestamp_seconds "$contact" 'When a run or an audit last reached this node.'
    if [ -e checked ]; then
      gauge self_check_timestamp_seconds "$(cat checked)" 'When the node last checked itself.'
      gauge self_check_differences "$(wc -l <differences)" 'The differences that it found.'
    fi
  } >"$file.new"
  mv -fT -- "$file.new" "$file"
)

judge() {
  ! is_in_visit || return 1
  : >>differences
  read_node >facts && compare >differences.new || exit 1
  rm -f facts
  ! is_in_visit
}

# A power cut or a full disk can leave a file empty.
read -r contact <contact || contact=0
if [ ! -s list ]; then
  rm -f checked report
  echo 'not checked: there is no list of what rollcall has verified; the next audit writes it'
elif judge; then
  mv -f differences.new differences
  echo "$now" >checked
  write_report
  cat report
else
  echo 'not checked: a run is changing this node'
fi
write_metrics
