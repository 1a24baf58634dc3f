#!/bin/bash
# Runs a command as root of a small machine of its own: start.sh FOLDER NUMBER COMMAND [ARGUMENT…]
# The command has its own processes, network, mounts and control groups. They end with the command, or with the process
# that called this script. FOLDER holds the machine's files. Machine 1 has the network to which it connects the others,
# which it starts itself.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")

# A new group in each hierarchy becomes the root group of the machine. The caller removes the groups that `cgroups` lists.
mapfile -t hierarchies </proc/self/cgroup
for line in "${hierarchies[@]}"; do
  IFS=: read -r _ hierarchy path <<<"$line"
  [[ -n $hierarchy ]] || continue
  parent=/sys/fs/cgroup/${hierarchy#name=}${path%/}
  group=$parent/signaldb-cluster-$$
  mkdir "$group"
  echo "$group" >>"$1/cgroups"
  if [[ $hierarchy == cpuset ]]; then
    for file in cpuset.cpus cpuset.mems; do cat "$parent/$file" >"$group/$file"; done
  fi
  # By default, a whole node with all its pods would get no more CPU time than one process beside it.
  if [[ -e $group/cpu.shares ]]; then echo $((6 * 1024)) >"$group/cpu.shares"; fi
  echo $$ >"$group/cgroup.procs"
done

exec 9</proc/self/ns/net # inside.sh connects the new network to this one
exec setpriv --pdeathsig KILL unshare --fork --kill-child --pid --mount --mount-proc --net --uts --ipc --cgroup \
  bash "$here/inside.sh" "$@"
