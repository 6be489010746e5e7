# shellcheck shell=bash
# Gives the containers of a test control groups below those of the caller, and folders of their own, so that the machine stays as it is.

# Prints the folder of the test in each hierarchy.
cgroup_folders() {
  local controllers path hierarchy
  while IFS=: read -r _ controllers path; do
    hierarchy=/sys/fs/cgroup/${controllers#name=}
    if [ -z "$controllers" ] && [ -d /sys/fs/cgroup/unified ]; then hierarchy=/sys/fs/cgroup/unified; fi
    if [ -f "$hierarchy$path/cgroup.procs" ]; then echo "$hierarchy$path/parvi-e2e-$$"; fi
  done <"/proc/$$/cgroup"
}

# Moves the calling subshell into them.
enter_cgroups() {
  local folder file
  for folder in $(cgroup_folders); do
    mkdir "$folder"
    # In version 1, a new group has no processors and no memory.
    for file in cpuset.cpus cpuset.mems; do
      if [ -f "$folder/tasks" ] && [ -f "$folder/$file" ]; then cat "$folder/../$file" >"$folder/$file"; fi
    done
    echo $BASHPID >"$folder/cgroup.procs"
  done
}

remove_cgroups() {
  local folder
  for folder in $(cgroup_folders); do
    [ ! -d "$folder" ] || find "$folder" -depth -type d -exec rmdir {} + || true
  done
}

# Only for a process with its own mount and cgroup namespaces. The private folders are in the current one.
isolate_mounts() {
  local folder type options
  mount -t tmpfs tmpfs /run
  for folder in /var/lib /var/log; do
    mkdir -p "private$folder"
    mount --bind "private$folder" $folder
  done
  # Mounted again, each hierarchy has the group of the test as its root.
  grep -E '^\S+ /sys/fs/cgroup\S* cgroup2? ' /proc/mounts >cgroup-mounts
  while read -r _ folder type options _; do
    umount "$folder"
    mount -t "$type" -o "$options" "$type" "$folder"
  done <cgroup-mounts
  mount --make-rshared /
}
