# The part that the launcher of a distribution and the one of a checkout have in common. $home is the folder of the distribution.

say() { echo "parvi: $*" >&2; }

# Prints the path of a file without symbolic links. Older versions of macOS have no option of readlink for this.
real_path() (
  file=$1
  while [ -L "$file" ]; do
    link=$(readlink "$file")
    case $link in /*) file=$link ;; *) file=$(dirname "$file")/$link ;; esac
  done
  CDPATH='' cd -P "$(dirname "$file")" && printf '%s\n' "$(pwd -P)/${file##*/}"
)

# Every JDK says in the file `release` which one it is; asking java itself costs a tenth of a second.
find_java() {
  java=${JAVA_HOME:+$JAVA_HOME/bin/java}
  if [ -n "$java" ] && [ ! -x "$java" ]; then
    say "JAVA_HOME is $JAVA_HOME, which has no bin/java: set it to a JDK 25 or newer, or unset it to use the java on the PATH."
    exit 3
  fi
  [ -n "$java" ] || java=$(command -v java) || {
    say "No JDK was found: set JAVA_HOME to a JDK 25 or newer, or put its java on the PATH."
    exit 3
  }
  java_home=$(dirname "$(dirname "$(real_path "$java")")")
  # On macOS, /usr/bin/java is no link but a program that looks for a JDK, so /usr must not become JAVA_HOME.
  if [ ! -r "$java_home/release" ] && [ "$(uname)" = Darwin ]; then
    java_settings=$("$java" -XshowSettings:properties -version 2>&1) || {
      printf '%s\n' "$java_settings" >&2
      say "No JDK was found: set JAVA_HOME to a JDK 25 or newer, or put its java on the PATH."
      exit 3
    }
    java_home=$(printf '%s\n' "$java_settings" | sed -n 's/^ *java\.home = //p')
    java=$java_home/bin/java
  fi
  if [ -r "$java_home/release" ]; then
    java_version=$(sed -n 's/^JAVA_VERSION="\([^"]*\)".*/\1/p' "$java_home/release")
  else
    java_version=$("$java" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p')
  fi
  java_major=${java_version%%[.+-]*}
  if [ "${java_major:-0}" -lt 25 ]; then
    say "JDK $java_version in $java_home is too old: set JAVA_HOME to a JDK 25 or newer."
    exit 3
  fi
}

# The limit of the container, as a quota and its period, in either version of cgroups.
has_less_than_a_core() {
  # shellcheck disable=SC2046
  set -- $(cat /sys/fs/cgroup/cpu.max /sys/fs/cgroup/cpu/cpu.cfs_quota_us /sys/fs/cgroup/cpu/cpu.cfs_period_us 2>/dev/null)
  [ $# -eq 2 ] && [ "$1" != max ] && [ "$1" -gt 0 ] && [ "$1" -lt "$2" ]
}

# Cached adapters would be machine code for the processor of the training.
portable_cache="-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching"

# Runs this installation with the given options of the JVM, and without the user's settings, which may name a store.
# The options are split at spaces, so they name files relative to $folder.
in_training() (
  options=$1
  shift
  cd "$folder" && exec env -i PATH="$PATH" JAVA_HOME="$java_home" PARVI_JAVA_OPTS="$options" "$home/bin/parvi" "$@"
)

training_node="run --port 0 --management-port 0 --set parvi.node.accepted-risks=unsynced-commits"

# Creates the archive for commands that ask a node. They only need a few classes, and a small archive loads sooner than the cache of a node.
# The arguments are further options of the node.
# shellcheck disable=SC2086,SC2094
train_commands() {
  mkfifo "$folder/input" || return
  # The node ends with its input, which stays open until the check has ended.
  in_training -XX:TieredStopAtLevel=1 $training_node --data asked --stop-with-parent "$@" <"$folder/input" | {
    grep -q 'Ready at' && in_training "-XX:ArchiveClassesAtExit=commands -Xlog:disable" check --data asked
  } 3>"$folder/input" && chmod 644 "$folder/commands" && mv -f "$folder/commands" "$home/classes-$java_version-commands.jsa"
}

# Creates the JVM's cache with the classes and profiles of a node in a cluster of two that runs the samples. Later starts use it.
train_cache() {
  if [ $# -gt 0 ]; then
    say "Usage: parvi train. It takes a minute, and creates a cache with which nodes start sooner."
    exit 2
  elif [ ! -w "$home" ]; then
    say "The cache belongs in $home, which this user may not write."
    exit 3
  fi
  folder=$(mktemp -d)
  folder=$(real_path "$folder")
  cache=$home/classes-$java_version.aot
  samples=$home/samples
  [ -d "$samples" ] || samples=$home/training
  rm -f "$cache"
  say "training the cache, which takes about a minute"
  # shellcheck disable=SC2086
  set -- $training_node --data "$folder" --entities "$samples" --set parvi.node.formation.nodes=2
  # The other node ends with its input, which stays open while the trained one runs.
  in_training "$portable_cache -XX:AOTCacheOutput=cache" "$@" --set parvi.node.warm-up=15s --stop-when-ready 2>&1 | tee "$folder/log" |
    in_training "" "$@" --stop-with-parent >/dev/null 2>&1 || true
  if ! [ -s "$folder/cache" ] || ! mv "$folder/cache" "$cache"; then
    tail -n 20 "$folder/log" >&2
    say "The cache could not be created."
    exit 3
  fi
  chmod 644 "$cache"
  train_commands --entities "$samples" >/dev/null 2>&1 || true
  rm -rf "$folder"
}

# Whether the user has set an option of the JVM that matches one of these texts.
has_option() {
  for option in "$@"; do
    case "${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-} ${PARVI_JAVA_OPTS:-}" in *"$option"*) return 0 ;; esac
  done
  return 1
}

# Whether the command only prints a text of its own or the answer of a node.
only_asks() {
  case $1 in '' | -* | version | check | explain | top | processes | limits | quarantine | consumers | retention) return 0 ;; esac
  return 1
}

# Whether the command has too little work for the optimising compiler.
is_light() {
  case $1 in dev | new | openapi | proto | bundle | config | token) return 0 ;; esac
  only_asks "$1"
}

# Prints the archive or cache of classes with which the command starts soonest, if there is one.
archive_for() {
  ! has_option SharedArchiveFile ArchiveClassesAtExit DynamicDump -XX:AOT || return 0
  # The JVM loads all classes of a cache at once, which only pays for a node.
  case $1 in run | cluster | dev) endings=".aot -start.aot .jsa" ;; *) endings=".jsa .aot" ;; esac
  # With agents or changed modules, the JVM ignores a cache. With the other options, which a file may hide, it refuses to start.
  ! has_option -javaagent -agent --add- -Dcom.sun.management FlightRecord -Xshare ClassList @ VMOptionsFile || endings=.jsa
  ! only_asks "$1" || endings="-commands.jsa $endings"
  for ending in $endings; do
    [ -s "$home/classes-$java_version$ending" ] || continue
    printf '%s\n' "$home/classes-$java_version$ending"
    return
  done
}

# Replaces this shell with the command. PARVI_JAVA_OPTS is passed to the JVM, for example -Xmx2g. PARVI_CLASS_PATH is put behind the class
# path, for what an agent needs. PARVI_CONNECTORS names the connectors to load, such as kafka.
start() {
  command=${1:-}
  if [ "$command" = train ]; then
    shift
    train_cache "$@"
    exit
  fi
  main=dev.parvi.runtime.command.Parvi
  class_path=$(printf '%s:' "$home"/lib/*.jar)
  if [ "${1:-}" = drill ]; then
    if [ ! -d "$home/drill" ]; then
      say "A bundle has no drill: run it with the installed command."
      exit 2
    fi
    shift
    main=dev.parvi.testkit.drill.DrillCommand
    class_path=$class_path$(printf '%s:' "$home"/drill/*.jar)
    # Entities of the user may have the names of samples.
    case " $* " in
      *" --entities"*) ;;
      *) class_path=$class_path$(echo "$home"/samples/*.jar):$home/samples/lib/*: ;;
    esac
  fi
  for connector in ${PARVI_CONNECTORS:-}; do
    if [ ! -d "$home/connector-$connector" ]; then
      say "There is no connector \"$connector\", which PARVI_CONNECTORS names; there is kafka."
      exit 2
    fi
    class_path=$class_path$home/connector-$connector/*:
  done
  set -- -cp "$class_path${PARVI_CLASS_PATH:-}" "$main" "$@"
  # Most objects end with their command or stay for long: copying them more than once would make the collector's pauses longer. Each pause
  # scans the entities that have changed: scanning them between pauses too would take a tenth of the processor time.
  # Less inlining and less profiling while the compiler is behind nearly halve the time until a node has its rate.
  # shellcheck disable=SC2086
  set -- -Dparvi.samples="$home/samples" -XX:MaxGCPauseMillis=10 -XX:MaxTenuringThreshold=0 -XX:G1RSetUpdatingPauseTimePercent=90 \
    -XX:FreqInlineSize=100 -XX:InlineSmallCode=800 -XX:Tier3DelayOn=2 -XX:Tier3DelayOff=1 ${PARVI_JAVA_OPTS:-} "$@"
  # The heap of ZGC is shared memory, for which another setting of the kernel applies.
  has_option +UseZGC || ! grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled || set -- -XX:+UseTransparentHugePages "$@"
  archive=$(archive_for "$command")
  # shellcheck disable=SC2086
  case $archive in
    *.aot) set -- $portable_cache -XX:AOTCache="$archive" '-Xlog:aot*=off' "$@" ;;
    *.jsa) set -- -XX:SharedArchiveFile="$archive" -Xshare:auto -Xlog:cds=off -Xlog:cds+dynamic=off "$@" ;;
  esac
  # Without profiles, the optimising compiler would take a quarter of a start for methods that only the start calls.
  case $archive in
    *-start.aot) set -- -XX:Tier4InvocationThreshold=60000 -XX:Tier4MinInvocationThreshold=8000 -XX:Tier4CompileThreshold=200000 \
      -XX:Tier4BackEdgeThreshold=600000 "$@" ;;
  esac
  # The optimising compiler doubles the rate, but takes a minute of processor time.
  # A cache that is trained without it would keep later nodes from ever optimising its methods.
  if { is_light "$command" || has_less_than_a_core; } && ! has_option Tiered AOTCacheOutput; then set -- -XX:TieredStopAtLevel=1 "$@"; fi
  if [ -t 1 ]; then terminal=true; else terminal=false; fi
  exec "$java" -Dparvi.terminal=$terminal --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED "$@"
}
