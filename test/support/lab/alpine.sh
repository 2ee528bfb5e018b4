# Adds the lab's packages, services and web server to a running Alpine container. Nothing is downloaded: apk builds the repository.
# shellcheck shell=sh
set -e

# build NAME VERSION [DEPENDENCY]
build() {
  files=$(mktemp -d)
  mkdir -p "$files/usr/share/$1"
  echo "$2" >"$files/usr/share/$1/version"
  chmod 755 "$files"
  apk mkpkg --sign-key /root/lab.rsa --files "$files" --output "$1-$2.apk" \
    --info "name:$1" --info "version:$2" --info "arch:$arch" ${3:+--info "depends:$3"}
}

arch=$(apk --print-arch)
mkdir -p "/srv/lab-apk/$arch"
cd "/srv/lab-apk/$arch"
for version in 1.0-r0 2.0-r0; do
  build conn3x-lib $version
  build conn3x-demo $version conn3x-lib
done
build conn3x-one 1.0-r0
build conn3x-two 1.0-r0
apk mkndx --sign-key /root/lab.rsa --output APKINDEX.tar.gz ./*.apk
echo /srv/lab-apk >/etc/apk/repositories

cat >/etc/init.d/lab-worker <<'END'
#!/sbin/openrc-run
command=/bin/sleep
command_args=infinity
command_background=yes
pidfile=/run/lab-worker.pid
END
cat >/etc/init.d/lab-web <<'END'
#!/sbin/openrc-run
supervisor=supervise-daemon
command=/bin/sleep
command_args=100000
extra_started_commands=reload
reload() { echo reloaded >>/run/lab-web.log; }
END
chmod 755 /etc/init.d/lab-*

mkdir -p /srv/www/app/bin
cd /srv/www
echo one >one
echo two >two
for version in 1 2; do
  echo $version | tee version >app/bin/run
  tar -cf app-$version.tar app version
done
sha256sum ./*.tar | sed 's,[.]/,,' >SHA256SUMS
# Alpine's BusyBox has no httpd.
cat >/usr/local/bin/serve <<'END'
#!/bin/sh
read -r _ path _
while read -r header && [ ${#header} -gt 1 ]; do :; done
printf 'HTTP/1.0 200 OK\r\nContent-Length: %s\r\n\r\n' "$(wc -c <"/srv/www$path")"
cat "/srv/www$path"
END
chmod 755 /usr/local/bin/serve
setsid nc -lk -s 127.0.0.1 -p 8080 -e /usr/local/bin/serve </dev/null >/dev/null 2>&1 &
