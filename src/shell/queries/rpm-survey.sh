# Lists the explicitly installed packages, without groups and dependencies. dnf's logs and cache go to a temporary
# directory.
if rc_scratch=$(mktemp -d); then
  timeout 60 dnf -q --noplugins --disablerepo='*' --setopt=logdir="$rc_scratch" --setopt=cachedir="$rc_scratch" \
    repoquery --installed --qf '%{reason} %{name}\n' 2>/dev/null | sed -n 's/^[Uu]ser /rpm /p'
  rm -rf "$rc_scratch"
fi
