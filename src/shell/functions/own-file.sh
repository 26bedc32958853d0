# Succeeds if the regular file has content that rollcall wrote. See written-files.sh for the record.
rc_has_written_content() {
  local path="$1" sum
  sum=$(sha256sum <"$path") || return 1
  grep -qsxF -e "${sum%% *} - $path" -e "${sum%% *} $(stat -c %Y -- "$path") $path" "$rc_state/written"
}

# Prints those of the paths that an installed package owns. dpkg may know a file in /usr by its name without that prefix.
rc_packaged_paths() {
  local path
  if [ -d /var/lib/dpkg/info ]; then
    # shellcheck disable=SC2062 # The pattern of names is for the shell. grep reads its own from standard input.
    printf '%s\n' "$@" | sed 'p; s,^/usr/,/,' | grep -hsxFf - /var/lib/dpkg/info/*.list | sed 'p; s,^,/usr,' |
      grep -xF -e "$(printf '%s\n' "$@")"
  else
    for path; do
      ! rpm -qf -- "$path" >/dev/null 2>&1 || printf '%s\n' "$path"
    done
  fi
}
