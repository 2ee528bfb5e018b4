# Installs Podman and Docker on a lab host, each with the images localhost/web:1 and :2: busybox's web server.
# A host is a container itself, without control groups, keyrings or a second overlay: the engines are told to do without.
# With engines=podman, Docker is left out.
set -e
engines=${engines:-podman docker}
case $engines in *docker) docker=docker.io ;; *) docker= ;; esac
mkdir -p /etc/containers /etc/docker
printf '[storage]\ndriver = "vfs"\nrunroot = "/run/containers/storage"\ngraphroot = "/var/lib/containers/storage"\n' >/etc/containers/storage.conf
cat >/etc/containers/containers.conf <<'END'
[containers]
cgroups = "disabled"
keyring = false
log_driver = "k8s-file"
default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
seccomp_profile = "unconfined"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "none"
runtime = "crun"
[engine.runtimes]
crun = ["/usr/local/bin/crun"]
END
# crun refuses to run where it sees both versions of control groups.
cat >/usr/local/bin/crun <<'END'
#!/bin/sh
for word; do
  shift
  set -- "$@" "$word"
  if [ "$word" = create ]; then set -- "$@" --no-new-keyring; fi
done
exec unshare -m --propagation slave sh -c 'umount -l /sys/fs/cgroup/unified 2>/dev/null; exec /usr/bin/crun --cgroup-manager=disabled "$@"' crun "$@"
END
chmod +x /usr/local/bin/crun
echo '{"default-runtime": "crun", "runtimes": {"crun": {"path": "/usr/local/bin/crun"}}, "storage-driver": "vfs"}' >/etc/docker/daemon.json
DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends podman crun netavark iptables $docker
[ -z "$docker" ] || systemctl start docker

# shellcheck disable=SC2046 # Each library is an argument.
tar -chf /run/image.tar /bin/busybox $(ldd /bin/busybox | grep -o '/[^ ]*')
serve='CMD ["/bin/busybox", "sh", "-c", "trap exit TERM; /bin/busybox httpd -f & wait"]'
for engine in $engines; do
  for version in 1 2; do
    $engine import -c "$serve" -c "ENV VERSION=$version" -c 'LABEL made=here' -c 'VOLUME /data' /run/image.tar localhost/web:$version
  done
done
