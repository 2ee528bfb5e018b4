# Serves the versions 1.4 and 1.5 of an application on port 8081, and installs its unit.
set -e
mkdir -p /srv/downloads
cd /srv/downloads
for version in 1.4 1.5; do
  echo "$version" >version
  tar -cf "shop-$version.tar" version
done
sha256sum shop-*.tar >SHA256SUMS
systemd-run --unit=downloads --property=Type=forking busybox httpd -p 8081 -h /srv/downloads

# The process resolves the link when it starts, so it serves a new release only after a restart.
cat >/etc/systemd/system/shop.service <<'UNIT'
[Unit]
StartLimitIntervalSec=0

[Service]
User=www-data
WorkingDirectory=/srv/shop/current
ExecStart=busybox httpd -f -p 8080
UNIT
systemctl daemon-reload
