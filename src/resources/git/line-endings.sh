# git reports a file as modified forever if it was committed with CRLF although .gitattributes marks it as text. Such
# files are exempted from conversion in .git/info/attributes, on lines that also set the attribute `rollcall`.

rc_my_exempted_files() { rc_my_git ls-files -z -- ':(attr:rollcall)'; }

# Prints an exemption for each such file. A question mark stands for any character that is special in a pattern.
rc_my_needed_exemptions() {
  rc_my_git ls-files --eol -z | tr '\0\n' '\n?' |
    sed -nE 's,^i/(crlf|mixed) +w/[^ ]* +attr/text( eol=[a-z]+)? *\t,,p' |
    sed 's,[^A-Za-z0-9._/-],?,g; s,.*,/& -text rollcall,'
}

# Renews the exemptions for the current commit, and writes the affected files again. The work tree must be clean.
rc_my_exempt_line_endings() {
  local affected="$rc_state/line-endings" exemptions
  : >"$affected"
  if rc_my_as_owner grep -qs ' -text rollcall$' .git/info/attributes; then
    rc_my_exempted_files >"$affected" || return 1
    rc_my_as_owner sed -i '/ -text rollcall$/d' .git/info/attributes || return 1
  fi
  exemptions=$(rc_my_needed_exemptions)
  if [ -n "$exemptions" ]; then
    rc_my_as_owner mkdir -p .git/info || return 1
    printf '%s\n' "$exemptions" | rc_my_as_owner tee -a .git/info/attributes >/dev/null || return 1
    rc_my_exempted_files >>"$affected" || return 1
  fi
  if [ -s "$affected" ]; then
    rc_my_as_owner xargs -0 rm -f -- <"$affected" || return 1
    rc_my_git checkout-index -fuz --stdin <"$affected" || return 1
  fi
  rm -f -- "$affected"
}
