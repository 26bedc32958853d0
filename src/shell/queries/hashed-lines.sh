# shellcheck shell=sh
# rc_hashed_lines INDEX FILE PREFIX...: prints each line of FILE as `INDEX HASH TEXT`. A line that begins with one of the
# prefixes is cut after it, and HASH is the SHA-256 of the whole line. Other lines are whole, with `-` as HASH.
# Without prefixes the file is an environment file, and each line is cut after `NAME=` or `#`.
rc_hashed_lines() {
  rc_index=$1 rc_path=$2
  shift 2
  [ -f "$rc_path" ] && [ ! -L "$rc_path" ] && [ -r "$rc_path" ] || return 0
  rc_count=0 rc_carriage='' rc_byte_order=''
  # An edited file keeps its CRLF endings and byte order mark, which are not part of a declared line.
  [ $# -eq 0 ] || rc_carriage=$(printf '\r') rc_byte_order=$(printf '\357\273\277')
  while IFS= read -r rc_line || [ -n "$rc_line" ]; do
    rc_count=$((rc_count + 1))
    [ "$rc_count" -le 5000 ] || return 0
    rc_line=${rc_line%"$rc_carriage"}
    [ "$rc_count" -gt 1 ] || rc_line=${rc_line#"$rc_byte_order"}
    rc_shown=$rc_line
    for rc_prefix in "$@"; do
      case $rc_shown in "$rc_prefix"*) rc_shown=$rc_prefix ;; esac
    done
    [ $# -gt 0 ] || rc_cut_assignment
    rc_sum=-
    [ "$rc_shown" = "$rc_line" ] || rc_sum=$(printf '%s' "$rc_line" | sha256sum)
    printf '%s %.16s %.4000s\n' "$rc_index" "$rc_sum" "$rc_shown"
  done <"$rc_path"
  printf '%s end\n' "$rc_index"
}
rc_cut_assignment() {
  rc_shown=''
  case $rc_line in
    '#'*) rc_shown='#' ;;
    # The last line of a base64 value ends in equals signs, and must not be read as an assignment.
    *=*[A-Za-z0-9]* | *=\"\") rc_shown=${rc_line%%=*}= ;;
  esac
  case ${rc_shown#export } in *[!A-Za-z0-9_=\#]*) rc_shown='' ;; esac
}

# FILE...: hashes all the files with one process, for rc_is_whole.
rc_hash_files() {
  for rc_path; do
    shift
    [ ! -f "$rc_path" ] || [ -L "$rc_path" ] || set -- "$@" "$rc_path"
  done
  rc_file_sums=''
  [ $# -eq 0 ] || rc_file_sums="
$(sha256sum -- "$@" 2>/dev/null)
"
}

# INDEX FILE SHA256: prints `INDEX whole` if the file has this hash, and fails otherwise.
rc_is_whole() {
  case $rc_file_sums in *"
$3  $2
"*) echo "$1 whole" ;; *) return 1 ;; esac
}
