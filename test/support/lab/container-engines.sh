# Installs Podman and Docker on a lab host. Both receive the images localhost/web:1 and :2, which run BusyBox's web
# server.
# The host is itself a container, so the engines are configured to work without control groups, keyrings or a nested
# overlay.
# Set engines=podman to skip Docker.
set -e
engines=${engines:-podman docker}
case $engines in *docker) docker=docker.io ;; *) docker= ;; esac
# Debian 13 and later package Docker's client separately.
if [ -n "$docker" ] && ! grep -q '^12' /etc/debian_version; then docker="$docker docker-cli"; fi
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
# crun refuses to run if both cgroup v1 and v2 are mounted.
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
# shellcheck disable=SC2086 # Each package is an argument.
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
