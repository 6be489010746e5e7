# shellcheck shell=bash
# Images for tests that use no registry. Those of other projects are replaced with this machine's programs and BusyBox.

# import_image NAME ROOT CHANGE...: adds a shell and the libraries that the programs in the folder need, and imports it into Podman.
import_image() {
  local name=$1 root=$2 program change changes=()
  for change in "${@:3}"; do changes+=(--change "$change"); done
  mkdir -p "$root/bin" "$root/etc"
  mkdir -m 1777 "$root/tmp"
  { find "$root" -type f \( -name '*.so' -o -perm -u+x \) -exec ldd {} + 2>/dev/null || true; } | awk '/\(0x/ {print $(NF - 1)}' |
    grep '^/' | grep -v "^$(realpath "$root")" | sort -u | xargs cp --parents --dereference --target-directory="$root"
  echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
  cp "$(command -v busybox)" "$root/bin/busybox"
  for program in $(busybox --list); do [ -e "$root/bin/$program" ] || ln -s busybox "$root/bin/$program"; done
  tar -C "$root" -c . | podman import --quiet "${changes[@]}" - "$name" >/dev/null
  rm -rf "$root"
}

# import_jre NAME: like a public JRE image, it has no compiler and no tools of the JDK.
import_jre() {
  local jdk modules runtime='charsets|crypto|dynalink|httpserver|jfr|jsobject|localedata|management|naming|net|nio|sctp|security|unsupported|xml|zipfs'
  jdk=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")}
  modules=$("$jdk/bin/java" --list-modules | cut -d@ -f1 | grep -E "^(java\.|jdk\.($runtime))" | paste -sd,)
  "$jdk/bin/jlink" --add-modules "$modules" --no-header-files --no-man-pages --output jre/opt/java
  import_image "$1" jre 'ENV PATH=/opt/java/bin:/bin' 'CMD ["sleep", "2147483647"]'
}

# new_project CHECKOUT: installs Parvi in this folder, and prepares the project "shop" for its image.
new_project() {
  "$1/parvi" install --to installed
  PATH=$PWD/installed/bin:$PATH
  parvi new shop --auction >/dev/null
  (cd shop && mvn --quiet package -DskipTests && parvi bundle >/dev/null)
}

# build_image NAME JRE: the default limits of Podman are too high inside a container.
build_image() {
  podman --runtime=runc build --quiet --layers=false --network=none --ulimit nofile=4096:4096 --ulimit nproc=4096:4096 \
    --build-arg "JRE=$2" --tag "$1" shop >/dev/null
}
