# shellcheck shell=sh
# INDEX FILE PREFIX...: prints each line of FILE as `INDEX HASH TEXT`. A line that begins with one of the
# prefixes is cut after it, and HASH is the SHA-256 of the whole line. Other lines are whole, with `-` as HASH.
# Without prefixes the file is an environment file, and each line is cut after `NAME=` or `#`.
rc_hashed_lines() {
  local index="$1" path="$2" count=0 carriage='' byte_order='' line='' prefix sum
  shift 2
  [ -f "$path" ] && [ ! -L "$path" ] && [ -r "$path" ] || return 0
  # An edited file keeps its CRLF endings and byte order mark, which are not part of a declared line.
  [ $# -eq 0 ] || carriage=$(printf '\r') byte_order=$(printf '\357\273\277')
  while IFS= read -r line || [ -n "$line" ]; do
    count=$((count + 1))
    [ "$count" -le 5000 ] || return 0
    line=${line%"$carriage"}
    [ "$count" -gt 1 ] || line=${line#"$byte_order"}
    rc_shown=$line
    for prefix in "$@"; do
      case $rc_shown in "$prefix"*) rc_shown=$prefix ;; esac
    done
    [ $# -gt 0 ] || rc_cut_assignment "$line"
    sum=-
    [ "$rc_shown" = "$line" ] || sum=$(printf '%s' "$line" | sha256sum)
    printf '%s %.16s %.4000s\n' "$index" "$sum" "$rc_shown"
  done <"$path"
  printf '%s end\n' "$index"
}

# Sets rc_shown to the part of an environment file's line that holds no secret.
rc_cut_assignment() {
  local line="$1"
  rc_shown=''
  case $line in
    '#'*) rc_shown='#' ;;
    # The last line of a base64 value ends in equals signs, and must not be read as an assignment.
    *=*[A-Za-z0-9]* | *=\"\") rc_shown=${line%%=*}= ;;
  esac
  case ${rc_shown#export } in *[!A-Za-z0-9_=\#]*) rc_shown='' ;; esac
}

# FILE...: hashes all the files with one process, and sets rc_file_sums for rc_is_whole.
rc_hash_files() {
  local path
  for path; do
    shift
    [ ! -f "$path" ] || [ -L "$path" ] || set -- "$@" "$path"
  done
  rc_file_sums=''
  [ $# -eq 0 ] || rc_file_sums="
$(sha256sum -- "$@" 2>/dev/null)
"
}

# Prints `INDEX whole` if the file has this hash, and fails otherwise.
rc_is_whole() {
  local index="$1" path="$2" sha256="$3"
  case $rc_file_sums in *"
$sha256  $path
"*) echo "$index whole" ;; *) return 1 ;; esac
}
