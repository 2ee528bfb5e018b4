/**
 * Runs the ready-made circuits together, with their free-form inputs, on hosts that already have a policy. Each probe
 * observes what a program does, and is repeated after a reboot.
 */
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { policyProfiles } from "../../support/lab/profiles.ts";
import { type HostChecks, setUpCircuitScenarios } from "./circuit-scenarios.ts";
import { createServerProject } from "./server-project.ts";

/** The address appears some seconds after each boot, like that of a tunnel. */
const lateAddress = "192.0.2.1";

const preparation = `set -e; umask 022
apt-get install -y curl
cat >/etc/systemd/system/tunnel.service <<'END'
[Service]
ExecStart=sh -c 'sleep 15; ip link add tunnel type bridge; ip address add ${lateAddress}/24 dev tunnel; ip link set tunnel up'
[Install]
WantedBy=multi-user.target
END
systemctl enable --now tunnel
mkdir -p /srv/shop/uploads /srv/shop/admin /srv/shop/static /srv/data/hidden; cd /srv/shop
echo '<?php echo "ran ", $_SERVER["SCRIPT_NAME"], " ", $_SERVER["PATH_INFO"] ?? "";' | tee index.php app.php cron.php private.php static/.env admin/x.php >uploads/x.php
echo '<?php echo $_SERVER["HTTP_X_FORWARDED_FOR"], " ", $_SERVER["HTTP_X_TEAM"];' >headers.php
echo 'Signature: 8a477f597d28d172789f06886806bc55' >/srv/data/hidden/CACHEDIR.TAG
echo visible >/srv/data/hidden/file`;

const calls = (backend: string) => String.raw`
module "users_baseline" {
  source       = "conn3x//users_baseline"
  idle_minutes = 30
}
module "firewall" {
  source    = "conn3x//firewall"
  backend   = "${backend}"
  ssh_ports = [22, 2222]
  allow     = { web = { ports = [80], from = ["anywhere"] } }
}
module "sshd" { source = "conn3x//sshd" }
module "fail2ban" { source = "conn3x//fail2ban" }
module "certificates" {
  source       = "conn3x//certificates"
  authority_host = "web1"
  certificates = { web = { dns_names = ["localhost"] } }
}
module "php" {
  source   = "conn3x//php_fpm"
  settings = { memory_limit = "64M" }
  pools    = { shop = {} }
}
module "nginx" {
  source = "conn3x//nginx"
  sites = {
    shop = {
      root = "/srv/shop"
      php  = module.php.sockets.shop
      locations = {
        "/"                      = "try_files $uri $uri/ /index.php; add_header X-Site shop;"
        "~* /uploads/.*\\.php$"  = "deny all;"
        "= /private.php"         = "internal;"
        "^~ /static/"            = "expires 1h;"
        "= /cron.php"            = "deny all;"
        "~ ^/admin/.*\\.php$"    = "auth_basic admin; auth_basic_user_file /dev/null;"
      }
    }
    proxy = { port = 8080, proxy = "http://127.0.0.1", directives = ["include proxy_params;", "proxy_set_header X-Team shop; # proxy_set_header X-Forwarded-For a;"] }
  }
}
module "haproxy" {
  source   = "conn3x//haproxy"
  services = { shop = { port = 8443, servers = { web1 = "127.0.0.1:80" }, tls = module.certificates.files.web } }
}
module "postgresql" {
  source        = "conn3x//postgresql"
  major_version = 17
  listen        = ["localhost", "${lateAddress}"]
  settings      = { work_mem = "8MB" }
}
module "mariadb" {
  source    = "conn3x//mariadb"
  listen    = ["${lateAddress}"]
  users     = { shop = { host = "localhost" } }
  passwords = { shop = "the database password" }
  databases = { shop = { owner = "shop" } }
}
module "redis" {
  source   = "conn3x//redis"
  listen   = ["${lateAddress}"]
  password = "the-password-of-redis"
}
module "node_exporter" {
  source = "conn3x//node_exporter"
  listen = "${lateAddress}"
}
module "backup" {
  source     = "conn3x//backup"
  repository = "/var/backups/restic"
  password   = "the backup password"
  before     = "mariadb-dump shop | gzip >/var/backups/shop.sql.gz"
  paths      = ["/var/backups/shop.sql.gz", "/run/data"]
}`;

const status = (...paths: readonly string[]) =>
  `curl -s -w '%{http_code} ' ${paths.map((path) => `-o /dev/null localhost${path}`).join(" ")}`;
const psql = (query: string) => `runuser -u postgres -- psql -Atqc "${query}"`;
// On the lab's overlay, files have another device than their directory, so restic would skip them as mounts.
const backUp = "cp -a /srv/data /run && systemctl start restic-backup";

const probes: HostChecks = {
  "su - plain -s /bin/sh -c 'ulimit -Hc'": "0",
  "sshd -T | grep -ciE '^(kexalgorithms|macs) .*(group14|sha1)'": "0",
  "fail2ban-client set sshd banip 203.0.113.9 >/dev/null; nft list ruleset | grep -A3 'chain f2b'":
    /dport { 22, 2222 }/,
  "curl -sS localhost/app.php/a/b": "ran /app.php /a/b",
  [status("/uploads/x.php", "/uploads/x.php/x", "/cron.php/x", "/admin/x.php/x")]: "403 403 403 401",
  [status("/private.php/x", "/static/.env")]: "404 404",
  "curl -sSI localhost/app.php | grep -ciE '^x-(site|content-type-options)'": "2",
  "curl -sS -H 'X-Forwarded-For: 203.0.113.9' 127.0.0.1:8080/headers.php": "127.0.0.1 shop",
  "runuser -u www-data -- mv /run/php-fpm-shop.sock /run/php-fpm-shop.old": /Permission denied/,
  "curl -sS https://localhost:8443/app.php": "ran /app.php",
  [`pg_isready -h ${lateAddress}`]: /accepting connections/,
  [psql("SHOW work_mem")]: "8MB",
  "mariadb -u shop -p'the database password' shop -Ne 'SELECT 1'": /1$/,
  [`REDISCLI_AUTH=the-password-of-redis redis-cli -h ${lateAddress} ping`]: "PONG",
  [`curl -sS ${lateAddress}:9100/metrics | grep -c ^conn3x_host_info`]: "1",
  [`${backUp} && restic-backup dump latest /run/data/hidden/file`]: "visible",
};

const policies: Record<(typeof policyProfiles)[number], HostChecks> = {
  cloud: { "su - plain -c 'umask; echo $TMOUT'": "0027\n1800" },
  hardened: {
    "su - plain -s /bin/sh -c 'umask; echo $TMOUT'": "0077\n600",
    "su - plain -s /bin/bash -c 'ulimit -Hu'": "2000",
    "sshd -T | tr A-Z a-z | grep -E '^(kexalgorithms|macs) '":
      "macs hmac-sha2-512-etm@openssh.com\nkexalgorithms curve25519-sha256",
  },
};

describeLab("the ready-made circuits", { timeout: 900_000 }, () => {
  const lab = labHosts(1);
  const { check, host } = setUpCircuitScenarios(lab, {});
  const connect = (port: number) =>
    fetch(`http://${host().address}:${port}/`, { signal: AbortSignal.timeout(3000) }).then(
      ({ ok }) => ok,
      () => false,
    );

  describe.each(policyProfiles)("on the %s profile", (profile) => {
    lab.useProfile(profile);
    const body = calls(profile === "hardened" ? "firewalld" : "nftables");

    async function probe(): Promise<void> {
      await check({ ...probes, ...policies[profile] });
      expect([await connect(80), await connect(8080)]).toEqual([true, false]);
    }

    test("have their effects after an apply, a reboot and manual changes", async () => {
      const project = await createServerProject(lab.lab, [host()]);
      await host().must(preparation);
      await host().must("printf 'Port 22\\nPort 2222\\n' >/etc/ssh/sshd_config.d/ports.conf");
      project.configure(body);
      expect(await project.apply()).not.toContain("Warning:");
      await probe();
      await project.expectSettled();

      await host().reboot();
      await probe();
      await project.expectSettled();

      await host().must(`cd /; ${psql("ALTER SYSTEM SET work_mem = '1MB'")}; systemctl reload postgresql`);
      expect(await project.apply()).toContain("work_mem is overridden");
      await check({ [psql("SHOW work_mem")]: "8MB" });

      await host().must("systemctl stop mariadb");
      expect((await host().exec(backUp)).status).toBe(1);
      await host().must("systemctl start mariadb");

      project.configure(body.replace('host = "localhost"', 'host = "%"'));
      await project.apply();
      await check(probes);

      project.configure(body.replace("memory_limit", "memory_limt"));
      expect(await project.run(1, "apply", "-auto-approve", "-step=php")).toContain("no setting memory_limt");
    });

    if (profile === "hardened")
      test("warn that firewalld blocks the ports of another backend", async () => {
        const project = await createServerProject(lab.lab, [host()]);
        await host().must("apt-get install -y nftables");
        project.configure(`module "firewall" {
          source = "conn3x//firewall"
          allow  = { app = { ports = [8080], from = ["anywhere"] } }
        }`);
        expect(await project.run(0, "plan")).toMatch(/firewalld\s+is\s+active/);
      });

    if (profile === "cloud")
      test("restart no service through needrestart, and warn that cloud-init rewrites /etc/hosts", async () => {
        const project = await createServerProject(lab.lab, [host()]);
        const readProcess = () => host().must("systemctl show -p MainPID cron");
        const before = await readProcess();
        // needrestart looks for processes whose program has been replaced.
        await host().must("cp -p /usr/sbin/cron /usr/sbin/cron.new; mv /usr/sbin/cron.new /usr/sbin/cron");
        project.configure(`step "tool" {\npackage { name = "tree" }\n}
          step "name" {\nhosts_entry {\nname = "db"\naddresses = ["192.0.2.9"]\n}\n}`);
        const output = await project.apply();
        expect(output).toContain("Entry will be lost at the next boot");
        expect(output).toContain("cron.service on web1");
        expect(await readProcess()).toBe(before);
        await host().must("DEBIAN_FRONTEND=noninteractive apt-get remove -y tree");
        expect(await readProcess()).not.toBe(before);
      });
  });
});
