#!/usr/bin/env bash
# Tests Parvi on a real Kubernetes cluster, in a new namespace that is deleted afterwards: forms a cluster, then kills, drains, restarts and scales
# its pods under a load that checks acknowledged commands. Prints a table, and keeps the logs of a failed step.
# Requires kubectl and an image that the machines can pull.
#   deploy/e2e.sh [--context NAME] [--image NAME] [--manifest FILE] [--keep]
# With --values, the manifest has only what the chart needs, and Helm installs it. --tls names the secret of the client port.
# --restore moves the service from the backup of the values to an empty store.
#   deploy/e2e.sh --image NAME:TAG --manifest FILE --values FILE [--tls SECRET] [--restore STORE] [--autoscale]
# Or, as root, with a service from parvi new on a Kubernetes from packages, which exists only during the test:
#   deploy/e2e.sh --local postgres|cassandra [--autoscale]
# shellcheck disable=SC2317 # Functions are called by a trap and by row.
set -euo pipefail
cd "$(dirname "$0")"

kubectl=(kubectl)
helm=(helm)
manifest=manifests/small.yaml
image=
values=
tls=
empty_store=
keep=false
autoscale=false
while [ $# -gt 0 ]; do
  case $1 in
    --local) shift; exec e2e/local "$@" ;;
    --context) kubectl+=(--context "$2"); helm+=(--kube-context "$2"); shift 2 ;;
    --image) image=$2; shift 2 ;;
    --manifest) manifest=$2; shift 2 ;;
    --values) values=$2; shift 2 ;;
    --tls) tls=$2; shift 2 ;;
    --restore) empty_store=$2; shift 2 ;;
    --autoscale) autoscale=true; shift ;;
    --keep) keep=true; shift ;;
    *) sed -n '2,10s/^# \?//p' e2e.sh >&2; exit 2 ;;
  esac
done
[ -n "$image" ] || image=$(sed -n 's/^ *image: "\(parvi:.*\)"$/\1/p' "$manifest" | head -n 1)

namespace=parvi-e2e-$$
output=$(mktemp)
logs=$(cd .. && pwd)/target/$namespace
failed=0
cordoned=
k() { "${kubectl[@]}" --namespace "$namespace" "$@"; }
h() { "${helm[@]}" --namespace "$namespace" "$@"; }
say() { echo "e2e: $*" >&2; }
finish() {
  if [ $? -ne 0 ]; then
    k get pods >&2 || true
    k logs --selector=app.kubernetes.io/instance=parvi --prefix --tail=15 >&2 || true
  fi
  rm -f "$output"
  [ -z "$cordoned" ] || k uncordon "$cordoned" >/dev/null
  if $keep; then say "kept: namespace $namespace"; else "${kubectl[@]}" delete namespace "$namespace" --wait=false >/dev/null; fi
}

# keep_logs STEP: the next step may replace the pods.
keep_logs() {
  local folder=$logs/${1// /-} pod
  mkdir -p "$folder"
  cp "$output" "$folder/load.log"
  k get events --sort-by=.lastTimestamp >"$folder/events.txt" 2>&1 || true
  for pod in $(k get pods --selector=app.kubernetes.io/name=parvi --output 'jsonpath={.items[*].metadata.name}'); do
    k logs "$pod" >"$folder/$pod.log" 2>&1 || true
    k logs "$pod" --previous >"$folder/$pod.previous.log" 2>/dev/null || rm "$folder/$pod.previous.log"
  done
  say "the logs of this step are in $folder"
}

field() { sed -n "s/.*\"$1\": \([0-9]*\).*/\1/p" <<<"$2"; }

# start_load RATE: returns when the first deposits are acknowledged.
start_load() {
  local url=http://parvi:8080 mounts='' volumes='' more=''
  if [ -n "$tls" ]; then
    url=https://parvi:8080
    more=', "--certificates=/tls"'
    mounts='{"name": "tls", "mountPath": "/tls"}'
    volumes="{\"name\": \"tls\", \"secret\": {\"secretName\": \"$tls\"}}"
  fi
  k apply -f - >/dev/null <<EOF
apiVersion: v1
kind: Pod
metadata: {name: load}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 240
  volumes: [$volumes]
  containers:
    - name: load
      image: $image
      args: [dev, load, "$url", --seconds=1800, --rate=$1, --json$more]
      env: [{name: JDK_JAVA_OPTIONS, value: -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx128m}]
      volumeMounts: [$mounts]
EOF
  k wait pod/load --for=condition=Ready --timeout=3m >/dev/null
  k logs --follow load >"$output" &
  until grep -q acknowledged "$output" || ! kill -0 $! 2>/dev/null; do sleep 1; done
}

# row STEP RATE MAY_FAIL COMMAND...: runs the command while a pod sends this many deposits a second. With "no", no request may fail.
row() {
  local step=$1 may_fail=$3 begin took result verdict=ok
  say "$step"
  start_load "$2"
  shift 3
  begin=$SECONDS
  # Hides expected warnings: evictions that wait for the disruption budget, and immediate deletions.
  "$@" >/dev/null 2> >(grep -v 'will retry after\|^Warning: Immediate deletion' >&2 || true) || verdict="the step has failed"
  # Wait until the controller has noticed the change.
  sleep 3
  k rollout status statefulset/parvi --timeout=10m >/dev/null
  took=$((SECONDS - begin))
  k delete pod load >/dev/null
  wait
  result=$(grep '"kept"' "$output" || true)
  if [ -z "$result" ]; then
    verdict="no result of the load: $(tail -n 1 "$output")"
  elif [ "$(field lost "$result")$(field twice "$result")$(field undecided "$result")" != 000 ]; then
    verdict="not kept"
  elif [ "$may_fail" = no ] && [ "$(field failedRequests "$result")" != 0 ]; then
    verdict="requests failed"
  fi
  if [ "$verdict" != ok ]; then
    failed=1
    keep_logs "$step"
  fi
  printf '%-14s %6s %9s %5s %6s %7s %10s  %s\n' "$step" "$took" "$(field kept "$result")" "$(field lost "$result")" "$(field twice "$result")" \
    "$(field failedRequests "$result")" "$(field slowestMillis "$result")" "$verdict"
}

kill_pod() { k delete pod parvi-1 --grace-period=0 --force; }
drain_machine() {
  cordoned=$(k get pod parvi-0 --output 'jsonpath={.spec.nodeName}')
  k drain "$cordoned" --ignore-daemonsets --delete-emptydir-data --force --pod-selector=app.kubernetes.io/name=parvi --timeout=5m
}
upgrade() { h upgrade parvi helm/parvi --reset-then-reuse-values --timeout=10m "$@"; }
roll() {
  if [ -n "$values" ]; then upgrade --set verify.enabled=true --set-string podAnnotations.rolled=1; else k rollout restart statefulset/parvi; fi
}
# The last cut of the stopping nodes has every acknowledged deposit. The chart must refuse to continue with another store.
restore() {
  local backup
  backup=$(k get configmap parvi --output 'jsonpath={.data.parvi\.conf}' | sed -n 's/^parvi.backup.to = "\(.*\)"$/\1/p')
  k scale statefulset/parvi --replicas=0 && k wait pod --selector=app.kubernetes.io/name=parvi --for=delete --timeout=5m &&
    upgrade --set-json "store.url=\"$empty_store\"" --set "restore.from=$backup" --wait --wait-for-jobs &&
    k logs job/parvi-restore >&2 &&
    ! upgrade --set restore.from=,store.url=postgres://other/store --no-hooks 2>/dev/null &&
    upgrade --set restore.from= --no-hooks && await_pods 3 &&
    k exec parvi-0 -- parvi store resume --config /etc/parvi/parvi.conf >&2
}
scale() {
  if [ -n "$values" ]; then upgrade --set "replicas=$1" --no-hooks; else k scale statefulset/parvi --replicas="$1"; fi
  await_pods "$1"
}
await_pods() {
  k wait statefulset/parvi --for="jsonpath={.status.replicas}=$1" --timeout=10m &&
    k wait statefulset/parvi --for="jsonpath={.status.readyReplicas}=$1" --timeout=10m
}
# The command is on the path of the image, and a pod has the settings for it.
check() { h test parvi --timeout=5m && k delete pod parvi-test && k exec parvi-0 -- parvi verify --config /etc/parvi/parvi.conf; }
leftovers() { k get jobs,pods,statefulsets,configmaps --selector=app.kubernetes.io/instance=parvi --output name; }
uninstall() {
  local end=$((SECONDS + 180))
  h uninstall parvi >/dev/null
  while [ -n "$(leftovers)" ] && [ $SECONDS -lt $end ]; do sleep 2; done
  [ -z "$(leftovers)" ] || failed=1
  printf '%-14s left: %s\n' uninstall "$(leftovers | xargs | grep . || echo nothing)"
}

"${kubectl[@]}" create namespace "$namespace" >/dev/null
trap finish EXIT
say "forming a cluster in the namespace $namespace"
sed "s|image: \"parvi:.*\"|image: \"$image\"|" "$manifest" | k apply -f - >/dev/null
[ -z "$values" ] || h install parvi helm/parvi --values "$values" --set-string "image.repository=${image%:*},image.tag=${image##*:}" >/dev/null
k rollout status statefulset/parvi --timeout=20m >/dev/null
formed=$SECONDS

printf '%-14s %6s %9s %5s %6s %7s %10s\n' step s kept lost twice failed 'slowest ms'
printf '%-14s %6s\n' form "$formed"
if [ -n "$values" ]; then row "helm test" 20 no check; else row serve 20 no sleep 10; fi
row "kill a pod" 20 yes kill_pod
if [ "$(k get nodes --output name | wc -l)" -gt 1 ]; then
  row "drain a node" 20 no drain_machine
  k uncordon "$cordoned" >/dev/null
  cordoned=
else
  printf '%-14s skipped: there is one machine\n' "drain a node"
fi
row roll 20 no roll
[ -z "$empty_store" ] || row restore 20 yes restore
if $autoscale; then
  # The values have the autoscaler, for 3 to 4 pods.
  row "load rises" 100000 no await_pods 4
  row "load falls" 5 no await_pods 3
else
  row "scale to 5" 20 no scale 5
  row "scale to 3" 20 no scale 3
fi
[ -z "$values" ] || uninstall
exit "$failed"
