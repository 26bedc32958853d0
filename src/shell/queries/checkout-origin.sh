# The probe of checkout-origin.ts. It reads git's files, because git itself would run what the checkout configures.
# The login of an address never leaves the node.
rc_checkout_origin() {
  local git="$1/.git" head
  [ -f "$git/HEAD" ] && [ -f "$git/config" ] || return 0
  sed -n '/^\[remote "origin"\]/,/^\[/s/^[[:space:]]*url[[:space:]]*=[[:space:]]*//p' "$git/config" |
    sed -E 's,^(https?://).*@,\1,; s,^(ssh://[^/:@]*):.*@,\1@,; s/[?#].*//; s/^/url /; q'

  head=$(head -c 300 "$git/HEAD")
  case $head in
    *..*) ;;
    'ref: refs/heads/'*)
      echo "branch ${head#ref: refs/heads/}"
      if [ -f "$git/${head#ref: }" ]; then
        head -c 100 "$git/${head#ref: }"
      elif [ -f "$git/packed-refs" ]; then
        awk -v wanted="${head#ref: }" '{ commit = $1; ref = $2 } ref == wanted { print commit }' "$git/packed-refs"
      fi
      ;;
    *) printf '%s\n' "$head" ;;
  esac | sed -nE '/^branch /p; s/^[0-9a-f]{40,64}$/commit &/p'
}

for rc_key; do
  rc_checkout_origin "$rc_key" | cut -c1-1000 | while IFS= read -r rc_line; do rc_answer "$rc_key" "$rc_line"; done
done
