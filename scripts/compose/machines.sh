# The steps of "Containers" in docs/operations.md, for scripts/test-compose. The three machines are three addresses in
# the network namespace of the private engine, each with its own copy of packaging/compose.
# Uses $root, $work and $docker of the script, and on_host of cluster.sh.

machines=(1 2 3)
release_image=offshore:$(sed -n 's/^OFFSHORE_TAG=//p' "$root/packaging/compose/node.env")

# on_machine NUMBER ARGUMENT…: runs docker-compose there, configured only by that machine's .env.
on_machine() {
  (cd "$work/machine-$1" && unset COMPOSE_PROJECT_NAME OFFSHORE_TAG && exec timeout --foreground 300 "${compose_command[@]}" "${@:2}")
}

# set_variable NUMBER NAME VALUE
set_variable() { sed -i "s|^#\?$2=.*|$2=$3|" "$work/machine-$1/.env"; }

prepare_machines() {
  local k dir
  (cd "$work/project" && "$docker" build -t "$release_image" .) || return
  for k in "${machines[@]}"; do
    dir=$work/machine-$k
    on_host ip address add "10.0.0.$k/32" dev lo || return
    install -d -o 1000 -g 1000 "$dir/tracker" "$dir/tracker/secrets" "$dir/seeder"
    cp "$root/packaging/compose/compose.yml" "$dir"
    cp "$root/packaging/compose/node.env" "$dir/.env"
    set_variable "$k" MACHINE "$k"
    set_variable "$k" ADDRESS "10.0.0.$k"
    set_variable "$k" TRACKER_DISK "$dir/tracker"
    set_variable "$k" SEEDER_DISK "$dir/seeder"
    set_variable "$k" OPEN_FILES "$(ulimit -Hn)"
  done
}

start_trackers() {
  local k
  "$docker" run --rm "$release_image" secret make > "$work/secret" || return
  for k in "${machines[@]}"; do
    install -o 1000 -g 1000 -m 600 "$work/secret" "$work/machine-$k/tracker/secrets/1"
    on_machine "$k" --profile tracker up -d || return
  done
}

# The shell's container keeps no login, so each script begins with one.
as_root() { on_machine 1 run --rm -T shell -e -c "login; $1" < "$work/secret"; }

# start_invited ROLE NUMBER…
start_invited() {
  local role=$1 k invitation
  for k in "${@:2}"; do
    invitation=$(as_root "invite $role $role-$k") || return
    set_variable "$k" "${role^^}_INVITE" "$invitation"
    on_machine "$k" --profile "$role" up -d || return
  done
}

machines_share_file() {
  local link
  link=$(as_root 'put -f --durability 3 /opt/offshore/LICENCES.txt /licences; share /licences') || return
  on_host curl --silent --show-error --fail "$link" | cmp - "$work/project/dist/LICENCES.txt"
}

# With the options that docs/mount.md gives for a container.
container_mounts() {
  local script='offshore login >&2 && mkdir /tmp/mnt && offshore mount --detach /tmp/mnt >&2 && cat /tmp/mnt/licences'
  "$docker" run --rm -i --user 0 --device /dev/fuse --cap-add SYS_ADMIN --network host -e OFFSHORE_TRACKER=http://10.0.0.1:7000 \
    --entrypoint sh "$release_image" -c "$script" < "$work/secret" | cmp - "$work/project/dist/LICENCES.txt"
}
