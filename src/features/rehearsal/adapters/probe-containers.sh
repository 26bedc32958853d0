# Succeeds if a machine may create what a container consists of. It all vanishes with the new namespaces.
exec unshare --mount --pid --net --ipc --uts --cgroup --fork sh -ec '
  mount -t proc proc /proc
  mount -t sysfs -o ro sysfs /sys
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  test -w /sys/fs/cgroup/cgroup.procs
  ip link add bridge0 type bridge
  ip link add cable0 type veth peer name cable1'
