# Prints `image SERVICE IMAGE` for the stack. Somebody may have started another image than the one that rollcall has recorded.
# Only running containers count, because that of a job outlasts a rollback.
list_images() {
  local template='{{index .Config.Labels "com.docker.compose.service"}} {{.Image}} {{.Config.Image}}'
  timeout 60 docker ps -q --filter "label=com.docker.compose.project=$stack" --filter label=com.docker.compose.oneoff=False |
    xargs -r timeout 60 docker container inspect -f "running $template" 2>/dev/null | awk '
      $1 == "service" { names[++count] = $2; image[$2] = $5; id[$2] = $6 }
      $1 == "running" && $3 != id[$2] { image[$2] = $4 }
      END { for (at = 1; at <= count; at++) print "image", names[at], image[names[at]] }' "$state/stack-$stack" -
}

# Prints `release ROLE LINE` for each line of the roles' records. A release that starts closed is recorded before its data is
# saved, so its lines are left out.
list_release_records() {
  local file pending=''
  if [ -n "${is_before_release-}" ] || is_closed; then pending="\"data\":\"$data\""; fi

  for file in "$state"/release-*; do
    [ -f "$file" ] || continue
    pending=$pending awk -v role="${file##*/release-}" '
      NR > 1 && ENVIRON["pending"] != "" && index($0, ENVIRON["pending"]) { exit }
      { print "release", role, $0 }' "$file"
  done
}
