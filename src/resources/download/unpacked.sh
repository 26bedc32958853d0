# Compares unpacked archives with their records. A key is "RECORD PATH". The files of all archives are hashed together.
for rc_key; do
  shift
  rc_record=$rc_state/downloads/${rc_key%% *}
  read -r rc_version <"$rc_record/version" && [ -d "${rc_key#* }" ] || continue
  rc_answer "$rc_key" "$rc_version"
  [ ! -e "$rc_record/created" ] || rc_answer "$rc_key" created
  set -- "$@" "$rc_key"
done
[ $# -gt 0 ] || return 0

# PROGRAM KEY...: runs an awk program with the arrays `keys`, `records` and `roots` filled in from the keys.
rc_awk_over_archives() {
  local program="$1"
  shift
  awk -v probe="$rc_probe" -v downloads="$rc_state/downloads" '
    BEGIN {
      for (key = 1; key < ARGC; key++) {
        keys[key] = ARGV[key]
        space = index(keys[key], " ")
        records[key] = downloads "/" substr(keys[key], 1, space - 1)
        roots[key] = substr(keys[key], space + 1) "/"
      }
      ARGC = 1
    }
    '"$program" "$@"
}

rc_list_unpacked() {
  rc_awk_over_archives 'BEGIN {
    for (key in keys) {
      list = records[key] "/files"
      while ((getline name <list) > 0) print roots[key] name
      close(list)
    }
  }' "$@"
}

# Hashes the listed files. Only regular files are opened, because reading a named pipe would block forever.
rc_read_unpacked() {
  timeout $((50 * $#)) xargs -d '\n' -r sh -c '
    find "$@" -maxdepth 0 -type l -printf "%p\t%l\n" -o -type f -perm -u=x -print
    find "$@" -maxdepth 0 -type f -exec sha256sum {} +
    exit 0' sh && echo complete
}

rc_list_unpacked "$@" | rc_read_unpacked "$@" | rc_awk_over_archives '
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

  # `start` is the column at which the name begins in each line of the list.
  function report_changes(key, list, start, label,    line, rest) {
    while ((getline line <list) > 0 && reported[key] < 500) {
      line = unescaped(line)
      rest = substr(line, start)
      if (rest !~ /^\.\// || (substr(line, 1, start - 1) roots[key] rest) in found) continue
      sub(/\t.*/, "", rest)
      print probe " " keys[key] "\t" label rest
      reported[key]++
    }
    close(list)
  }

  { found[unescaped($0)] = 1; last = $0 }
  END {
    for (key in keys) {
      if (last != "complete") {
        print probe " " keys[key] "\tunreadable"
        continue
      }
      report_changes(key, records[key] "/sums", 67, "")
      report_changes(key, records[key] "/links", 1, "")
      report_changes(key, records[key] "/executables", 1, "mode ")
    }
  }' "$@" || for rc_key; do rc_answer "$rc_key" unreadable; done
