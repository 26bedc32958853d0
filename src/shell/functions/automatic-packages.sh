# NAME...: prints those that apt has marked as automatically installed. apt-mark would first load all package lists.
rc_my_automatic_among() {
  [ -s /var/lib/apt/extended_states ] || return 0
  awk -v asked=" $* " -v native="$(dpkg --print-architecture)" '
    $1 == "Package:" { name = $2 }
    $1 == "Architecture:" { architecture = $2 }
    $1 == "Auto-Installed:" && $2 == 1 {
      if (architecture == native && index(asked, " " name " ")) print name
      if (index(asked, " " name ":" architecture " ")) print name ":" architecture
    }' /var/lib/apt/extended_states
}
