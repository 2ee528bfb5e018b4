# Builds the stack with the least work: one package transaction, and one start of each service with its final settings.
# It reads nothing first, validates nothing, and works only on a clean host. floor.ts sets the variables.
# shellcheck shell=sh disable=SC2154
set -eu
export DEBIAN_FRONTEND=noninteractive

printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod 755 /usr/sbin/policy-rc.d
apt-get -qq update
apt-get -qq install nftables postgresql-15 redis-server nginx-light prometheus-node-exporter </dev/null
rm /usr/sbin/policy-rc.d

# add_person NAME GROUP KEY
add_person() {
  useradd -m -s /bin/bash -G "$2" "$1"
  install -d -o "$1" -g "$1" -m 700 "/home/$1/.ssh"
  echo "$3" | install -o "$1" -g "$1" -m 600 /dev/stdin "/home/$1/.ssh/authorized_keys"
}
groupadd developers
add_person alice adm "$alice_key"
add_person bob developers "$bob_key"
echo 'alice ALL=(ALL:ALL) NOPASSWD: ALL' | install -m 440 /dev/stdin /etc/sudoers.d/person-alice

cat >/etc/nftables.conf <<END
flush ruleset
table inet filter {
  chain input {
    type filter hook input priority 0; policy drop;
    ct state established,related accept
    iif lo accept
    ip saddr 192.0.2.0/24 tcp dport 9100 accept
    tcp dport 22 accept
    tcp dport 443 accept
    tcp dport 80 accept
    meta l4proto { icmp, ipv6-icmp } accept
  }
}
END

cat >/etc/postgresql/15/main/conf.d/stack.conf <<END
listen_addresses = '*'
log_lock_waits = 'on'
max_connections = '50'
work_mem = '8MB'
END
cat >/etc/postgresql/15/main/pg_hba.conf <<END
local all all peer
local replication all peer
host all all 127.0.0.1/32 scram-sha-256
host all all ::1/128 scram-sha-256
hostssl shop shop 192.0.2.0/24 scram-sha-256
END

dpkg-statoverride --update --add redis redis 2750 /etc/redis
printf 'maxmemory 64mb\nrequirepass "%s"\n' "$redis_password" >>/etc/redis/redis.conf

printf %s "$nginx_conf" >/etc/nginx/nginx.conf

echo "ARGS='--collector.textfile.directory=/var/lib/prometheus/node-exporter'" >/etc/default/prometheus-node-exporter
echo "conn3x_host_info{host=\"$host_name\",team=\"shop\"} 1" >/var/lib/prometheus/node-exporter/stack.prom

systemctl -q --no-reload enable nftables
systemctl start nftables postgresql postgresql@15-main redis-server nginx prometheus-node-exporter

cd /
runuser -u postgres -- psql -Xq -v ON_ERROR_STOP=1 <<END
CREATE ROLE shop LOGIN PASSWORD '$database_password';
CREATE DATABASE shop OWNER shop TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8';
\\connect shop
CREATE EXTENSION pg_trgm;
END
