# The part that the launcher of a distribution and the one of a checkout have in common. $home is the folder of the distribution.

say() { echo "parvi: $*" >&2; }

# Every JDK says in the file `release` which one it is; asking java itself costs a tenth of a second.
find_java() {
  java=${JAVA_HOME:+$JAVA_HOME/bin/java}
  if [ -n "$java" ] && [ ! -x "$java" ]; then
    say "JAVA_HOME is $JAVA_HOME, which has no bin/java: set it to a JDK 17 or newer, or unset it to use the java on the PATH."
    exit 3
  fi
  [ -n "$java" ] || java=$(command -v java) || {
    say "No JDK was found: set JAVA_HOME to a JDK 17 or newer, or put its java on the PATH."
    exit 3
  }
  java_home=$(dirname "$(dirname "$(readlink -f "$java")")")
  if [ -r "$java_home/release" ]; then
    java_version=$(sed -n 's/^JAVA_VERSION="\([^"]*\)".*/\1/p' "$java_home/release")
  else
    java_version=$("$java" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p')
  fi
  java_major=${java_version%%[.+-]*}
  if [ "${java_major:-0}" -lt 17 ]; then
    say "JDK $java_version in $java_home is too old: set JAVA_HOME to a JDK 17 or newer."
    exit 3
  fi
}

# Replaces this shell with the command. PARVI_JAVA_OPTS is passed to the JVM, for example -Xmx2g. PARVI_CLASS_PATH is put behind the class
# path, for what an agent needs. PARVI_CONNECTORS names the connectors to load, such as kafka.
start() {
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
  # shellcheck disable=SC2086
  set -- -Dparvi.samples="$home/samples" -XX:MaxGCPauseMillis=10 -XX:MaxTenuringThreshold=0 -XX:G1RSetUpdatingPauseTimePercent=90 \
    ${PARVI_JAVA_OPTS:-} "$@"
  ! grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled || set -- -XX:+UseTransparentHugePages "$@"
  [ ! -s "$home/classes-$java_version.jsa" ] ||
    set -- -XX:SharedArchiveFile="$home/classes-$java_version.jsa" -Xshare:auto -Xlog:cds=off -Xlog:cds+dynamic=off "$@"
  [ "$java_major" -lt 24 ] || set -- --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED "$@"
  if [ -t 1 ]; then terminal=true; else terminal=false; fi
  exec "$java" -Dparvi.terminal=$terminal "$@"
}
