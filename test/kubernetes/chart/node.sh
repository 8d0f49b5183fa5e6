# Starts a control plane, containerd and a kubelet. It must run in its own namespaces, and uses $work, $root and $cgroup.
# dnsmasq stands in for CoreDNS. There is no kube-proxy: the API server listens on the address of its Service.

api=10.96.0.1
export KUBECONFIG=$work/super-admin.conf HOME=$work DOCKER_HOST=unix://$work/docker.sock

daemon() { "$@" > "$work/$1.log" 2>&1 & }

# Repeats a command until it succeeds, and prints its last output if it never does.
eventually() {
  local end=$((SECONDS + 600)) output
  until output=$("$@" 2>&1); do
    [ "$SECONDS" -lt "$end" ] || { echo "timed out: $*: $output"; return 1; }
    sleep 2
  done
}

start_kubernetes() {
  cd "$work"
  isolate
  start_control_plane
  start_runtime
  eventually kubectl get --raw /readyz
  daemon kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0 --root-ca-file=pki/ca.crt \
    --flex-volume-plugin-dir="$work/flex"
  daemon kube-scheduler --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0
  kubectl apply -f "$crds" > /dev/null
  daemon snapshot-controller --kubeconfig="$KUBECONFIG"
  daemon serve_names
  start_kubelet
  add_local_volumes
  eventually kubectl wait --for=condition=Ready node/node
}

isolate() {
  local folder setting
  for folder in /run /opt /var/lib /var/log /etc/docker; do [ ! -d $folder ] || mount -t tmpfs -o mode=755 tmpfs $folder; done
  # The kubelet would change these settings for the whole machine, unless it finds the values that it wants.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    echo "${setting#*=}" > "/run/${setting##*/}"
    mount --bind "/run/${setting##*/}" "/proc/sys/${setting%=*}"
  done
  mount --make-rshared /
  hostname node
  ip link set lo up
  ip link add host type bridge
  ip address add $api/24 dev host
  ip link set host up
  ip route add default dev host
}

start_control_plane() {
  local options=(--cert-dir="$work/pki" --apiserver-advertise-address=$api --kubernetes-version="$(kubeadm version -o short)")
  kubeadm init phase certs all "${options[@]}" > /dev/null
  kubeadm init phase kubeconfig super-admin "${options[@]}" --apiserver-bind-port=443 --kubeconfig-dir="$work" > /dev/null
  daemon etcd --data-dir=/run/etcd
  daemon kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$api --secure-port=443 \
    --service-cluster-ip-range=10.96.0.0/24 --authorization-mode=RBAC --allow-privileged --client-ca-file=pki/ca.crt \
    --tls-cert-file=pki/apiserver.crt --tls-private-key-file=pki/apiserver.key --kubelet-preferred-address-types=InternalIP \
    --service-account-issuer=https://$api --service-account-key-file=pki/sa.pub --service-account-signing-key-file=pki/sa.key
}

start_runtime() {
  mkdir cni
  echo '{ "cniVersion": "0.4.0", "name": "pods", "type": "bridge", "isDefaultGateway": true,
    "ipam": { "type": "host-local", "subnet": "10.244.0.0/24" } }' > cni/pods.conf
  cat > containerd.toml << END
version = 2
root = "$work/containerd"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "local.test/pause:1"
  restrict_oom_score_adj = true
  cni = { bin_dir = "/usr/lib/cni", conf_dir = "$work/cni" }
END
  daemon containerd --config=containerd.toml
  daemon dockerd --containerd=/run/containerd/containerd.sock --data-root="$work/docker" --host="$DOCKER_HOST" --bridge=none \
    --iptables=false --cgroup-parent="/$cgroup"
  local engine=$!
  build_images > images.log
  kill $engine
}

# No registry is reachable, so every image is built here, under the name that the chart or the manual uses.
build_images() {
  local base=debian:12-slim own=registry.example.org/offshore image program
  local images=($base local.test/pause:1 $own:$(sed -n 's/^appVersion: //p' "$root/packaging/helm/offshore/Chart.yaml") $own:next)
  export DOCKER=/usr/bin/docker
  eventually $DOCKER version
  "$root/scripts/compose/base-image"
  $DOCKER tag "$($DOCKER images -q)" $base
  $DOCKER build --network=none -t "${images[2]}" -t $own:next "$root"
  printf 'FROM %s\nENTRYPOINT ["sleep", "infinity"]' $base | $DOCKER build -t local.test/pause:1 -
  for image in $(grep -o 'registry.k8s.io/.*' "$root/packaging/helm/offshore/values.yaml"); do
    program=$(basename "${image%:*}")
    install -D "$(type -P "$program")" "$program/program"
    printf 'FROM %s\nCOPY program /\nENTRYPOINT ["/program"]' $base | $DOCKER build -t "$image" -f - "$program"
    images+=("$image")
  done
  $DOCKER save "${images[@]}" | ctr -n k8s.io images import -
}

start_kubelet() {
  cat > kubelet.yaml << END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
cgroupRoot: /$cgroup
clusterDNS: [$api]
clusterDomain: cluster.local
resolvConf: ""
failSwapOn: false
makeIPTablesUtilChains: false
oomScoreAdj: $(cat /proc/self/oom_score_adj)
imageGCHighThresholdPercent: 100
evictionHard: { nodefs.available: 100Mi }
syncFrequency: 10s
volumePluginDir: $work/flex
END
  daemon kubelet --config=kubelet.yaml --kubeconfig="$KUBECONFIG" --node-ip=$api
}

# Like CoreDNS, it serves only the ready endpoints of Services.
serve_names() {
  local template='{{range .items}}{{$slice := .metadata}}{{range .endpoints}}{{if and .conditions.ready .hostname}}'
  template+='{{index .addresses 0}} {{.hostname}}.{{index $slice.labels "kubernetes.io/service-name"}}.{{$slice.namespace}}'
  template+='.svc.cluster.local{{"\n"}}{{end}}{{end}}{{end}}'
  daemon dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --addn-hosts="$work/hosts"
  local server=$!
  kubectl get endpointslices -A --watch -o name | while read -r _; do
    while read -r -t 0.2 _; do :; done
    kubectl get endpointslices -A -o go-template="$template" > hosts.next
    mv hosts.next hosts
    kill -HUP $server
  done
}

add_local_volumes() {
  local at
  for at in $(seq 24); do
    mkdir -p "disks/$at"
    cat << END
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: local-$at }
spec:
  storageClassName: local-path
  accessModes: [ReadWriteOnce]
  capacity: { storage: 20Gi }
  local: { path: $work/disks/$at }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/os, operator: Exists }] }] } }
END
  done | kubectl create -f - > /dev/null
}
