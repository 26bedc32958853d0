# Reports the processes that have replaced files loaded, and a kernel that is installed and not running.
{ rc_stale_mappings; echo modules; rc_stale_modules; } | awk -v kind=stale '
  $0 == "modules" { kind = "possibly-stale"; next }
  { unit = $1; pid = $2 }
  unit == "unchecked" { name = "" }
  unit ~ /\.service$/ { name = unit }
  unit == "-" { file = "/proc/" pid "/comm"; if ((getline name <file) <= 0) name = "?"; close(file) }
  !seen[name]++ && ++count <= 500 { print (name == "" ? "unchecked" : kind " " name) }
  END { print "listed" }' | while IFS= read -r rc_line; do rc_answer "$1" "$rc_line"; done
rc_kernel_newer=$(rc_newer_kernel)
if rc_kernel_did_not_boot "$rc_kernel_newer"; then
  rc_answer "$1" "unbooted-kernel $rc_kernel_newer $(uname -r) $rc_kernel_attempt"
elif [ -n "$rc_kernel_newer" ]; then
  rc_answer "$1" newer-kernel
fi
