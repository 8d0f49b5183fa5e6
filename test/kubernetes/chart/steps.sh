# The steps of the proof. Where the manual has a named block, a step runs that block unchanged.

chart=packaging/helm/offshore
offshore() { "$root/dist/offshore" "$@"; }
block() { sed -n "/^\`\`\`[a-z]* $1\$/,/^\`\`\`\$/p" "$root/docs/kubernetes.md" | sed '1d;$d'; }
ours() { kubectl -n offshore "$@"; }
upgrade() { helm -n offshore upgrade offshore $chart --reuse-values --wait=legacy --wait-for-jobs --timeout 15m "$@"; }
render() { helm template offshore $chart -f values.yaml "$@"; }

# prints PATTERN COMMAND…, whether or not the command succeeds.
prints() {
  local output
  output=$("${@:2}" 2>&1) || true
  [[ $output =~ $1 ]] || { echo "expected \"$1\" from ${*:2}: $output" >&2; return 1; }
}

step() {
  "${@:2}" >> steps.log
  echo "ok ($SECONDS s): $1"
}

run_steps() {
  ln -s "$root/packaging" .
  block values > values.yaml
  step 'two renderings are equal, wrong values are named, and the cluster meets the restricted standard' check_templates
  step 'helm install creates a closed cluster, and the Job has only its own rights' install_chart
  step 'two pods share a volume' share_volume
  step 'the cluster grows by a seeder, after a rotation of the secret' grow
  step 'a snapshot is restored, and the volume expands' snapshot_and_expand
  step 'a rolling upgrade and an eviction lose no write, and keep the mounter' upgrade_under_load
  step 'an emptied tracker and an emptied seeder wait, and are replaced' replace_disks
  step "after a crash of the mounter nothing reaches the host's disk, and a restarted container works" crash_mounter
  step 'the driver works alone, and names a wrong key' driver_alone
  step 'a deleted claim removes its volume' delete_claims
  step 'a reinstalled chart finds its files' reinstall
  step 'after a stolen secret, the Job asks for the new one and renews the keys' stolen_secret
  step 'the cluster shrinks by a seeder, and grows to five trackers' resize_cluster
  step 'while the cluster is away, claims and pods say so' cluster_away
  step "the cluster works alone on the host's network, and names a missing secret" cluster_alone
  echo 'all steps passed'
}

check_templates() {
  cmp <(render) <(render)
  prints 'image.repository is required' helm template offshore $chart
  prints 'cluster.tracker.replicas' render --set cluster.tracker.replicas=2
  prints "'seeders' not allowed|seeders is not allowed" render --set cluster.seeders.size=1Gi
  prints 'keysSecretName is required' render --set cluster.enabled=false
  prints 'cannot store its data on itself' render --set cluster.storageClass=offshore
  kubectl create namespace restricted
  kubectl label namespace restricted pod-security.kubernetes.io/warn=restricted
  admit() { render -n restricted "$@" | kubectl -n restricted create --dry-run=server --warnings-as-errors -f -; }
  admit --set driver.enabled=false,cluster.spread=required,cluster.ingress.hosts.gateway=files.example.org
  prints 'would violate PodSecurity' admit --set driver.enabled=false,cluster.hostNetwork=true
}

install_chart() {
  eval "$(block install)"
  ours wait --for=condition=Complete job --all --timeout=5m
  prints 'key|log in' ours exec offshore-tracker-1 -- offshore ls /
  prints '^no' ours auth can-i get secret/offshore-secret --as=system:serviceaccount:offshore:offshore-prepare
  eval "$(block shell)"
  prints '--host=node ' ours exec offshore-seeder-0 -- sed 's/\x0/ /g' /proc/1/cmdline
}

share_volume() {
  block demo > demo.yaml
  prints 'hello$' eval "$(block share)"
  prints '^1000:2000$' kubectl exec demo-1 -- stat -c %u:%g /data/greeting
}

grow() {
  offshore secret rotate --yes
  upgrade --set cluster.seeder.replicas=4,driver.snapshots=true
  prints offshore-seeder-3 offshore seeder ls
}

volume_of() { kubectl get "pvc/$1" -o 'jsonpath={.spec.volumeName}'; }

snapshot_and_expand() {
  block snapshot | kubectl apply -f -
  kubectl wait --for='jsonpath={.status.phase}=Bound' pvc/restored --timeout=5m
  prints '^hello$' offshore cat "/volumes/$(volume_of restored)/greeting"
  prints '1.0G' kubectl exec demo-0 -- df -h /data
  kubectl patch pvc/shared -p '{"spec":{"resources":{"requests":{"storage":"3Gi"}}}}'
  kubectl wait --for='jsonpath={.status.capacity.storage}=3Gi' pvc/shared --timeout=5m
  prints '3.0G' kubectl exec demo-0 -- df -h /data
}

daemon_pod() { ours get pod -l "app.kubernetes.io/component=$1" -o name; }

evict() {
  echo "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"$1\"}}" |
    kubectl create --raw "/api/v1/namespaces/offshore/pods/$1/eviction" -f -
}

# The shell reads the files from the seeders, where the mount could use its cache.
verify_writes() {
  offshore login --data /disk/data
  ours exec -i offshore-tracker-0 -- sh -ec "rm -rf /tmp/v; offshore get -qr /volumes/$(volume_of shared) /tmp/v; cd /tmp/v; sha256sum -c --quiet" < sums
}

upgrade_under_load() {
  local mounter=$(daemon_pod mounter) plugin=$(daemon_pod plugin)
  kubectl exec demo-0 -- sh -ec 'cd /tmp; n=0; while [ ! -e stop ]; do
    n=$((n + 1)); head -c 200000 /dev/urandom > $n; cp $n /data; sha256sum $n; sleep 0.3; done' > sums &
  local writer=$!
  upgrade --set image.tag=next
  ours rollout status statefulset --timeout=10m
  eventually evict offshore-seeder-0
  prints 'disruption budget' evict offshore-seeder-1
  kubectl exec demo-0 -- touch /tmp/stop
  wait $writer
  [ "$(daemon_pod mounter)" = "$mounter" ]
  [ "$(daemon_pod plugin)" != "$plugin" ]
  verify_writes
  echo "$(wc -l < sums) files were written during the upgrade" >&2
}

replace_disks() {
  local ROLE POD
  eventually offshore repair --wait
  ours delete pvc/disk-offshore-{tracker,seeder}-1 pod/offshore-{tracker,seeder}-1 --wait=false
  for ROLE in tracker seeder; do
    POD=offshore-$ROLE-1
    eventually prints 'Waiting for an invitation' ours logs $POD -c init
    prints 'No such file' ours exec $POD -c init -- ls /disk/data/secrets
    eval "$(block replace)"
    ours wait --for=condition=Ready pod/$POD --timeout=5m
  done
  verify_writes
  eventually offshore fsck
}

# Kills the first process of a pod's container.
kill_container() {
  local id=$(kubectl get "$@" -o 'jsonpath={.status.containerStatuses[0].containerID}')
  ctr -n k8s.io tasks kill --signal KILL "${id#*//}"
}

crash_mounter() {
  kill_container -n offshore "$(daemon_pod mounter)"
  prints 'not connected|connection abort' kubectl exec demo-0 -- touch /data/stray
  kill_container pod/demo-0
  eventually prints '^hello$' kubectl exec demo-0 -- cat /data/greeting
  mkdir bare
  mount --bind --make-private /var/lib bare
  prints '^$' find bare -name stray -o -name greeting
}

driver_alone() {
  eval "$(block existing)"
  helm -n offshore install alone $chart -f values.yaml --wait \
    --set cluster.enabled=false,driver.keysSecretName=driver-keys,driver.name=alone.offshore,driver.storageClass.name=alone
  sed 's/demo/alone/; s/shared/alone/; s/Name: offshore/Name: alone/; s/replicas: 2/replicas: 1/' demo.yaml > alone.yaml
  kubectl apply -f alone.yaml
  eventually kubectl exec alone-0 -- touch /data/file
  offshore stat "/volumes/$(volume_of alone)/file"
  kubectl delete -f alone.yaml
  offshore key remove "$(offshore key ls | awk '/csi-controller/ { print $1 }')"
  ours rollout restart deployment/alone-controller
  eventually prints 'invalid, expired or revoked' ours describe pods -l app.kubernetes.io/instance=alone
  helm -n offshore uninstall alone
}

delete_claims() {
  local volume=$(volume_of shared)
  kubectl delete volumesnapshot/monday statefulset/demo pvc/shared
  kubectl wait --for=delete "pv/$volume" --timeout=5m
  prints 'No such file' offshore stat "/volumes/$volume"
  prints '^$' offshore ls /volumes/.snapshots
}

reinstall() {
  helm -n offshore uninstall offshore --wait --cascade=foreground
  helm -n offshore install offshore $chart -f values.yaml --set cluster.seeder.replicas=4 --wait --wait-for-jobs --timeout 10m
  offshore login --data /disk/data
  prints '^hello$' offshore cat "/volumes/$(volume_of restored)/greeting"
}

stolen_secret() {
  offshore secret rotate --stolen --yes > offshore.secret
  helm -n offshore upgrade offshore $chart --reuse-values
  eventually prints 'does not match' ours describe pods -l app.kubernetes.io/component=prepare
  ours create secret generic offshore-secret --from-file=secret=offshore.secret --dry-run=client -o yaml | ours replace -f -
  upgrade
  ours delete pods -l 'app.kubernetes.io/component in (controller, mounter)'
  kubectl apply -f demo.yaml
  eventually kubectl exec demo-1 -- touch /data/file
  offshore login --data /disk/data
}

resize_cluster() {
  local pod
  offshore seeder decommission offshore-seeder-3 --yes
  helm -n offshore upgrade offshore $chart --reuse-values --set cluster.seeder.replicas=3,cluster.tracker.replicas=5
  add_tracker() {
    offshore login --data /disk/data
    offshore tracker add $1 "$(offshore node ls | awk "/ $1 / { print \$4 }")" --yes
  }
  for pod in offshore-tracker-{3,4}; do eventually add_tracker $pod; done
  ours rollout status statefulset --timeout=10m
  kubectl exec demo-0 -- ls /data/file
}

cluster_away() {
  ours scale statefulset/offshore-tracker --replicas=0
  ours wait --for=delete pods -l app.kubernetes.io/component=tracker --timeout=5m
  sed 's/demo/away/; s/shared/away/' demo.yaml | kubectl apply -f -
  kubectl scale statefulset/demo --replicas=3
  eventually prints 'Cannot reach the OFFSHORE cluster' kubectl describe pvc/away
  eventually prints 'The OFFSHORE cluster is not responding' kubectl describe pod/demo-2
  helm -n offshore uninstall offshore
}

cluster_alone() {
  helm -n offshore install host $chart -f values.yaml --set driver.enabled=false,cluster.hostNetwork=true,cluster.secretName=later \
    --set cluster.tracker.replicas=1,cluster.seeder.replicas=1,cluster.gateway.replicas=0,cluster.s3.replicas=0
  eventually prints 'The cluster secret is missing' ours describe pod/host-tracker-0
  "$root/dist/offshore" secret make > host.secret
  ours create secret generic later --from-file=secret=host.secret
  ours rollout status statefulset/host-seeder --timeout=10m
  echo $api host-{tracker-0.host-trackers,seeder-0.host-seeders}.offshore.svc.cluster.local > outside-hosts
  mount --bind outside-hosts /etc/hosts
  OFFSHORE_TRACKER=http://$api:7000 "$root/dist/offshore" shell -e -c "login; put $root/README.md /; cat /README.md" < host.secret | cmp - "$root/README.md"
}
