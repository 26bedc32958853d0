# Computes the checksums of `rc_st_print_list` and `rc_st_sum_sources` for many stacks with a fixed number of processes.
# A stack whose checksum is not among them, for whatever reason, is read by itself.

# 'STACK FILE...'...: sets rc_st_sums to lines of `CHECKSUM  STACK.list` and `CHECKSUM  STACK.sources`.
rc_st_sum_stacks() {
  local texts
  # sha256sum takes several texts only as files. A check writes nothing to the disk.
  texts=$(mktemp -d /run/rollcall-sums.XXXXXX 2>/dev/null) || return 0
  rc_st_sums=$(cd -- "$texts" && rc_st_write_texts "$@" 2>/dev/null && sha256sum -- * 2>/dev/null)
  rm -rf -- "$texts"
}

rc_st_write_texts() {
  local entry
  {
    for entry; do printf '%s\0' "$rc_state/stack-${entry%% *}"; done |
      xargs -0 sed -n 's/^source //p' | tr '\n' '\0' | xargs -0 -r sha256sum --
    printf 'stack %s\n' "$@"
  } | awk -v state="$rc_state" '
    $1 != "stack" { sums[substr($0, 67)] = $0; next }
    {
      stack = $2; record = state "/stack-" stack; shipped = record ".shipped"
      list = stack ".list"; sources = stack ".sources"; files = ""
      while ((getline line <shipped) > 0) print substr(line, 66) >list

      for (at = 3; at <= NF; at++) files = files " -f " $at
      print files >sources
      while ((getline line <record) > 0)
        if (line ~ /^source /) print (substr(line, 8) in sums ? sums[substr(line, 8)] : "unread") >sources
      close(record); close(shipped); close(list); close(sources)
    }'
}
