# $rc_state/written has a line "SHA256 TIME PATH" for each content that rollcall wrote. TIME is - for the newest
# content. The previous content has its modification time, which a rollback restores and a manual revert does not.
# TIME is ? for what the file had before rollcall first wrote it. A rollback restores that too, so it is no manual edit.

# PATH...: reads $rc_overwrites, and writes written.new. Prints "edit|unknown SAVES SHA256 PATH" for each
# existing file that has other content than rollcall wrote, edits first.
rc_compare_written() {
  {
    printf '%s\n' "$rc_overwrites" /
    [ $# = 0 ] || stat -L -c '%Y %n' -- "$@"
    echo /
    [ $# = 0 ] || timeout "$rc_timeout" sha256sum -- "$@"
  } | awk -v record="$rc_state/written" '
    function path_of(line) { return substr(line, index(line, "/")) }

    # sha256sum starts a line with a backslash if it has doubled those in the name.
    function unescaped(line,    done, at) {
      if (substr(line, 1, 1) != "\\") return line
      line = substr(line, 2)
      while ((at = index(line, "\\\\")) > 0) {
        done = done substr(line, 1, at)
        line = substr(line, at + 2)
      }
      return done line
    }

    function is_own(path) {
      return (sums[path] " - " path) in lines || (sums[path] " " times[path] " " path) in lines
    }

    $0 == "/" { part++; next }
    part == 0 {
      path = path_of($0)
      if (!(path in saves)) order[++count] = path
      if (!(path in saves) || saves[path] == "preserved") saves[path] = $1
      if ($2 != "-") planned[path] = planned[path] $2 " - " path "\n"
    }
    part == 1 { times[path_of($0)] = $1 }
    part == 2 { $0 = unescaped($0); found[path_of($0)] = 1; sums[path_of($0)] = $1 }
    END {
      new = record ".new"
      printf "" >new
      while ((getline line <record) > 0) {
        path = path_of(line)
        if (!(path in saves)) { print line >new; continue }
        lines[line] = 1
        all[path] = all[path] line "\n"
        if (substr(line, 66, 1) != "-") earlier[path] = line "\n"
      }
      for (place = 1; place <= count; place++) {
        path = order[place]
        if (!(path in times)) printf "%s%s", earlier[path], planned[path] >new
        else if (!(path in found)) exit 1
        else if (is_own(path) || index(planned[path], sums[path]))
          printf "%s %s %s\n%s", sums[path], times[path], path, planned[path] >new
        else if (saves[path] == "preserved") printf "%s", all[path] >new
        else {
          original = sums[path] " ? " path
          is_edit = (path in all) && !(original in lines)
          printf "%s%s", (is_edit || planned[path] == "" ? earlier[path] : original "\n"), planned[path] >new
          line = saves[path] " " sums[path] " " path "\n"
          if (saves[path] != "never" && is_edit) edits = edits "edit " line
          else if (saves[path] == "foreign") unknown = unknown "unknown " line
        }
      }
      printf "%s%s", edits, unknown
    }'
}

# SAVES SHA256 PATH: succeeds if a package, an archive or an upgrade put this content there.
rc_is_shipped() {
  local saves="$1" sha256="$2" path="$3" name md5
  if [ "$saves" = edited ]; then
    grep -qsF "$sha256" "$rc_state"/unpacked/* "$rc_state"/upgrade-backup/*/forward/manifest.json
    return
  fi
  grep -hs "^$sha256  " "$rc_state"/downloads/*/sums | {
    while read -r _ name; do
      case $path in *"${name#.}") exit 0 ;; esac
    done
    exit 1
  } && return 0
  md5=$(timeout "$rc_timeout" md5sum -- "$path") && grep -qsxF " $path ${md5%% *}" /var/lib/dpkg/status
}

# Saves the files that would be lost, then records what is about to be written. $rc_overwrites has "SAVES SHA256 PATH"
# lines.
rc_save_overwritten() {
  local saves path foreign origin sum
  set --
  while read -r saves _ path; do
    # Only upgrades write through a link.
    if [ -L "$path" ] && [ "$saves" != edited ]; then continue; fi
    [ ! -f "$path" ] || set -- "$@" "$path"
  done <<RC_FILES
$rc_overwrites
RC_FILES
  foreign=$(umask 077 && rc_compare_written "$@") || rc_fail write-failed "files could not be compared with $rc_state/written, so none was overwritten" || return
  while read -r origin saves sum path; do
    [ -n "$path" ] || continue
    rc_is_shipped "$saves" "$sum" "$path" && continue
    rc_save_copy "$origin" "$path" || return 1
  done <<RC_FILES
$foreign
RC_FILES
  mv -f -- "$rc_state/written.new" "$rc_state/written"
}
