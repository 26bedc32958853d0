# Builds an image from a copy of its context, so that nothing in the stack's directory changes, or gets into the image.

# IMAGE SERVICE STAGE LOGIN: builds the image unless the node has its tag. The function STAGE writes the files, below
# the working directory.
rc_st_build() {
  local image="$1" service="$2" stage="$3" login="$4" directory="$rc_st_record.build" status id
  rc_ct image inspect "$image" >/dev/null 2>&1 && return 0
  rc_st_find_compose
  rm -rf -- "$directory"
  if (mkdir -p -- "$directory/context" && cd -- "$directory" && "$stage"); then
    rc_st_with_login "$login" rc_st_run_build "$service" "$directory"
  else
    rc_fail write-failed "the context of $service could not be written to $directory"
  fi
  status=$?
  rm -rf -- "$directory"
  [ "$status" = 0 ] || return 1
  id=$(rc_ct image inspect -f '{{.ID}}' "$image") || return 1
  printf '%s %s\n' "$id" "$image" >>"$rc_st_record.pulled"
}

# Writes its input to a file.
rc_st_stage_file() {
  local path="$1" mode="$2"
  mkdir -p -- "${path%/*}" || return
  cat >"$path" || return
  chmod "$mode" "$path"
}

# SERVICE DIRECTORY VARIABLE...
rc_st_run_build() {
  local service="$1" directory="$2" output
  shift 2
  rc_my_bounded rc_timed env -i "PATH=$PATH" HOME=/root ${DOCKER_HOST:+"DOCKER_HOST=$DOCKER_HOST"} BUILDKIT_PROGRESS=plain "$@" \
    $rc_st_program --ansi never -f "$directory/compose.json" build >"$directory/log" 2>&1 && return 0
  tail -n 500 -- "$directory/log"
  if [ "$rc_code" = step-timeout ]; then
    rc_detail="the build of $service is still running after $rc_timeout seconds; give the stack a longer timeout"
    return 1
  fi
  output=$(rc_st_build_error <"$directory/log" | rc_tail 1500)
  case $output in
    *'no space left'*) rc_fail disk-full "the build of $service failed; docker system df shows what takes the space
$output" ;;
    *'requires BuildKit'* | *'requires buildx'*)
      rc_fail container-failed "the build of $service needs a current buildx; install docker-buildx-plugin
$output" ;;
    *) rc_fail container-failed "the build of $service failed
$output" ;;
  esac
}

# Prints the last lines of the failed instruction, which BuildKit repeats between two rules, and the builder's own last line.
# The classic builder repeats nothing, so its log ends with them.
rc_st_build_error() {
  awk '
    $0 == "------" { is_quoted = !is_quoted; next }
    is_quoted && $1 != ">" { sub(/^[0-9]+\.[0-9]+ /, ""); lines[++count] = $0 }
    NF && !is_quoted { plain[++total] = last = $0 }
    END {
      if (!count) for (at = total > 5 ? total - 4 : 1; at < total; at++) print plain[at]
      for (at = count > 4 ? count - 3 : 1; at <= count; at++) print lines[at]
      print last
    }'
}
