# Docker copies an image's files only into an empty volume, so a volume in use hides those of every later image. The list
# `.hidden` beside the record has one example for each such volume: SERVICE IMAGE_ID TARGET FILE.

# SERVICE IMAGE: notes the volumes of the service's container that will hide what is new in this image.
rc_st_note_hidden() {
  local service="$1" image="$2" list="$rc_st_record.hidden" id old_id new_id mounts lines target source file
  # shellcheck disable=SC2046 # The fields of containers contain no spaces.
  set -- $(rc_st_containers "$service" | rc_st_containers_awk '{ print id, image; exit }')
  id=${1-} old_id=${2-}
  [ -n "$id" ] || return 0
  mounts=$(rc_ct_ask "$id" '{{range .Mounts}}{{if eq .Type "volume"}}{{println .Destination .Source}}{{end}}{{end}}')
  [ -n "$mounts" ] || return 0
  new_id=$(rc_ct image inspect -f '{{.ID}}' "$image") || return 0
  [ "$new_id" != "$old_id" ] || return 0
  lines=$(printf '%s\n' "$mounts" | while read -r target source; do
    file=$(rc_st_find_hidden "$old_id" "$new_id" "$target" "$source")
    [ -z "$file" ] || printf '%s %s %s %s\n' "$service" "$new_id" "$target" "$file"
  done)
  [ -n "$lines" ] || [ -e "$list" ] || return 0
  rc_st_store .hidden "$(awk -v name="$service" 'NF && $1 != name' "$list" 2>/dev/null; printf '%s\n' "$lines")"
}

# Prints a file of the volume that differs from the new image. One that differs from the old image too is the application's
# own data, unless it was already noted.
rc_st_find_hidden() {
  local old_id="$1" new_id="$2" target="$3" source="$4" differing own noted
  differing=$(rc_st_compare_volume "$new_id" "$target" "$source")
  [ -n "$differing" ] || return 0
  own=$(rc_st_compare_volume "$old_id" "$target" "$source") || return 0
  noted=$(rc_st_list_hidden "$rc_st_record.hidden" | cut -d ' ' -f 4-)
  printf '%s\n' "$own" // "$noted" // "$differing" | awk '
    $0 == "//" { part++; next }
    part == 0 { is_own[$0] = 1 }
    part == 1 { is_own[$0] = 0 }
    part == 2 && !is_own[$0] { print; exit }'
}

# Prints the paths at which a volume lacks a file that the image has below the target, or has other content.
rc_st_compare_volume() {
  local image_id="$1" target="$2" source="$3" name="rollcall-files-$rc_st_name"
  [ -d "$source" ] || return 1
  set -- create --name "$name" --network none --label com.docker.compose.oneoff=True --entrypoint true "$image_id"
  # A killed run may have left the container behind.
  { rc_ct "$@" || { rc_ct rm -fv "$name" && rc_ct "$@"; }; } >/dev/null 2>&1 || return
  rc_ct cp "$name:$target/." - 2>/dev/null | tar --compare -f - -C "$source" 2>&1 |
    sed -nE 's/^(tar: )?(\.\/)?(.*): (Size differs|Contents differ|Warning: Cannot stat: No such file.*)$/\3/p' |
    awk -v source="$source" '{ print source "/" $0 }'
  rc_ct rm -fv "$name" >/dev/null 2>&1 || :
}
