# shellcheck shell=bash
# Starts a Kubernetes of one machine in the current folder. Only for a process with its own network, mount, process and cgroup namespaces.

machine=10.99.0.1
export KUBECONFIG=$PWD/kubeconfig

# serve NAME COMMAND...: starts a server, with its output in NAME.log.
serve() {
  "${@:2}" >"$1.log" 2>&1 &
}

# await NAME COMMAND...: repeats the command until it succeeds. After three minutes, it fails with the log of this server.
await() {
  local end=$((SECONDS + 180))
  until "${@:2}" >/dev/null 2>&1; do
    if [ $SECONDS -gt $end ]; then
      tail -n 20 "$1.log" >&2
      return 1
    fi
    sleep 1
  done
}

# certify NAME NAMES: creates NAME.crt and NAME.key, for servers and clients.
certify() {
  openssl req -x509 -newkey rsa:2048 -noenc -days 2 -subj "/CN=$1" -CA ca.crt -CAkey ca.key -keyout "$1.key" -out "$1.crt" \
    -addext "subjectAltName=$2" -addext basicConstraints=CA:false -addext extendedKeyUsage=serverAuth,clientAuth 2>/dev/null
}

isolate() {
  local setting
  hostname machine
  ip link set lo up
  ip link add machine type veth peer name machine-peer
  ip address add $machine/24 dev machine
  ip link set machine up
  ip link set machine-peer up
  ip route add default dev machine
  sysctl -qw net.ipv4.ip_forward=1
  isolate_mounts
  # The kubelet would change these settings for the whole machine.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    echo "${setting#*=}" >"sysctl-$(basename "${setting%=*}")"
    mount --bind "sysctl-$(basename "${setting%=*}")" "/proc/sys/${setting%=*}"
  done
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  openssl req -x509 -newkey rsa:2048 -noenc -days 2 -subj /CN=e2e -keyout ca.key -out ca.crt 2>/dev/null
  certify machine "IP:$machine,IP:10.96.0.1"
  echo "$token,admin,admin,system:masters" >tokens.csv
  cat >"$KUBECONFIG" <<EOF
apiVersion: v1
kind: Config
clusters: [{name: e2e, cluster: {server: "https://$machine:6443", certificate-authority: $PWD/ca.crt}}]
users: [{name: e2e, user: {token: "$token"}}]
contexts: [{name: e2e, context: {cluster: e2e, user: e2e}}]
current-context: e2e
EOF
  chmod 600 "$KUBECONFIG" tokens.csv
  serve etcd etcd --data-dir etcd
  serve apiserver kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $machine --service-cluster-ip-range 10.96.0.0/16 \
    --tls-cert-file machine.crt --tls-private-key-file machine.key --token-auth-file tokens.csv --authorization-mode RBAC \
    --service-account-key-file machine.key --service-account-signing-key-file machine.key --service-account-issuer https://kubernetes.default.svc \
    --kubelet-preferred-address-types InternalIP
  await apiserver kubectl get --raw /readyz
  serve controllers kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --root-ca-file ca.crt \
    --service-account-private-key-file machine.key --flex-volume-plugin-dir "$PWD/plugins"
  serve scheduler kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
}

# start_worker IMAGE: the image holds the namespaces of each pod.
start_worker() {
  mkdir cni
  cat >cni/pods.conflist <<EOF
{"cniVersion": "1.0.0", "name": "pods",
 "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "subnet": "10.98.0.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}
EOF
  cat >containerd.toml <<EOF
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "$1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni = {bin_dir = "/usr/lib/cni", conf_dir = "$PWD/cni"}
EOF
  cat >kubelet.yaml <<EOF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$machine]
clusterDomain: cluster.local
resolvConf: ""
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
evictionHard: {memory.available: 100Mi}
imageGCHighThresholdPercent: 100
volumePluginDir: $PWD/plugins
featureGates: {KubeletInUserNamespace: true}
EOF
  cat >Corefile <<EOF
cluster.local {
  bind $machine
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG e2e
  }
}
. {
  bind $machine
  template ANY ANY {
    rcode NXDOMAIN
  }
}
EOF
  serve containerd containerd --config containerd.toml
  await containerd ctr version
  serve kubelet kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip $machine
  serve proxy kube-proxy --kubeconfig "$KUBECONFIG" --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 \
    --conntrack-tcp-timeout-close-wait 0
  serve coredns coredns
  await kubelet kubectl wait node/machine --for=condition=Ready --timeout=1s
}

start_kubernetes() {
  isolate
  start_control_plane
  start_worker "$1"
}
