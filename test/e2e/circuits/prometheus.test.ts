/** Causes each condition that `conn3x//prometheus` watches, and receives the alerts at a webhook and a mail server. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createServerProject } from "./server-project.ts";
import { startSmtpServer } from "./smtp-server.ts";

interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: { readonly summary: string };
}

/** Starts a webhook that records each alert as "NAME HOST: SUMMARY". */
async function startWebhook(address: string) {
  const received = new Set<string>();
  const server = createServer(async (request, response) => {
    const { alerts } = (await json(request)) as { alerts: readonly Alert[] };
    for (const { labels, annotations } of alerts) {
      received.add(`${labels.alertname} ${labels.host}: ${annotations.summary}`);
    }
    response.end();
  });
  await once(server.listen(0, address), "listening");
  onTestFinished(() => void server.close());
  const url = `http://${address}:${(server.address() as AddressInfo).port}/HUSH-token`;
  return { url, list: () => [...received].join("\n") };
}

const createCertificate = (name: string, days: number) =>
  `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -addext subjectAltName=DNS:${name} -days ${days} -keyout /root/${name}.key -out /root/${name}.crt`;

/** The server presents the shop's certificate only to a client that requests its name. */
const serveCertificates = `openssl s_server -www -accept 443 -cert /root/smtp.example.org.crt -key /root/smtp.example.org.key \
  -servername shop.example.org -cert2 /root/shop.example.org.crt -key2 /root/shop.example.org.key`;

/** web1 monitors both hosts. It is also the standby of web2, and has a frequent backup and one that never runs. */
const watchedServices = `
  module "node_exporter" {
    source = "conn3x//node_exporter"
  }
  module "postgresql" {
    source               = "conn3x//postgresql"
    major_version        = 15
    listen               = ["*"]
    replication          = { primary = "web2" }
    replication_password = "a replication password"
  }
  module "backup" {
    source         = "conn3x//backup"
    for_each       = toset(["frequent", "never"])
    when           = host.name == "web1"
    name           = each.key
    repository     = "/var/backups/\${each.key}"
    password       = "a backup password"
    paths          = ["/etc/hostname"]
    before         = "test ! -e /run/break-backup"
    schedule       = "2099-01-01"
    keep           = {}
    verify_percent = 0
  }`;

describeLab("the prometheus circuit", { timeout: 900_000 }, () => {
  const lab = labHosts(2);

  test("sends an alert for each condition", async () => {
    const [web1, web2] = lab.hosts;
    const project = await createServerProject(lab.lab, lab.hosts);
    const controller = web1.address.replace(/\d+$/, "1");
    const pem = await web1.must(`set -e
      echo ${controller} smtp.example.org >>/etc/hosts
      apt-get install -y openssl ca-certificates >&2
      ${createCertificate("smtp.example.org", 90)}
      ${createCertificate("shop.example.org", 90)}
      cp /root/smtp.example.org.crt /usr/local/share/ca-certificates
      update-ca-certificates >&2
      systemd-run --unit shop ${serveCertificates}
      mkdir /srv/data /srv/inodes
      mount -t tmpfs -o size=1m data /srv/data
      mount -t tmpfs -o nr_inodes=3 inodes /srv/inodes
      cat /root/smtp.example.org.key /root/smtp.example.org.crt`);
    const webhook = await startWebhook(controller);
    const relay = await startSmtpServer(controller, pem, { user: "alerts", password: "HUSH-: #$1" });
    onTestFinished(relay.close);
    const configure = (settings = "") =>
      project.configure(`${watchedServices}
      module "prometheus" {
        source         = "conn3x//prometheus"
        when           = host.name == "web1"
        targets        = circuit.web.hosts
        certificates   = { "shop.example.org" = { hosts = ["web1"] } }
        webhook_url    = "${webhook.url}"
        email          = { to = ["admin@example.org"], from = "alerts@example.org", relay = "smtp.example.org:${relay.port}", user = "alerts" }
        email_password = "HUSH-: #$1"
        scrape_configs = { own = { static_configs = [{ targets = ["127.0.0.1:9090"], labels = { host = "web1" } }] } }
        thresholds     = { backup_hours = 0.01, disk_percent = 99 }
        interval       = 2
        alert_after    = 4
        ${settings}
      }`);
    const expectAlert = (pattern: RegExp) => expect.poll(webhook.list, { timeout: 90_000 }).toMatch(pattern);
    const listListeners = () => web1.must("ss -Hltun | awk '$5 ~ /:(909.|9115)$/ { print $5 }' | sort");

    await web1.must("mkdir /etc/prometheus; echo 'scrape_configs: []' >/etc/prometheus/prometheus.yml");
    configure();
    expect(await project.run(1, "plan")).toMatch(/edited files[\s\S]*\/etc\/prometheus\/prometheus\.yml/);
    await web1.must("rm /etc/prometheus/prometheus.yml");

    // The drop-in replaces the backup's random delay of up to 30 minutes.
    await web1.must(`mkdir /etc/systemd/system/restic-frequent.timer.d
      printf '[Timer]\\nOnCalendar=*:*:0/15\\nRandomizedDelaySec=0\\nAccuracySec=1s\\n' >/etc/systemd/system/restic-frequent.timer.d/test.conf`);
    configure(`rules = { Own = { expr = "up{job='own'} == 1", summary = "It works." } }`);
    const output = await project.apply();
    expect(output + project.read("terraform.tfstate")).not.toMatch(/HUSH-|Warning/);
    await project.expectSettled();
    expect(await listListeners()).toBe("127.0.0.1:9090\n127.0.0.1:9093\n127.0.0.1:9115\n");
    const readableByOthers = await web1.must(`runuser -u plain -- sh -c '
      grep -rs HUSH- /etc /var/lib /var/log; ps -ef
      curl -s localhost:9093/api/v2/status localhost:9090/api/v1/status/config' | grep -v 'grep -rs'`);
    expect(readableByOthers).toContain("Unauthorized");
    expect(readableByOthers).not.toContain("HUSH-");

    // By the time that one backup is too old, the other would be too if its runs did not count.
    await expectAlert(/^Own web1: It works\.$/m);
    await expectAlert(/^BackupOld web1: restic-never on web1 has not succeeded for \d/m);
    expect(webhook.list()).not.toMatch(
      /restic-frequent|\/srv\/|^(Host|Replication|Certificate|Collector|Scrape)/m,
    );

    await web2.stop();
    await web1.must(`set -e
      head -c 1M /dev/zero >/srv/data/large
      touch /srv/inodes/a /srv/inodes/b /run/break-backup
      systemd-run --unit broken false
      ${createCertificate("shop.example.org", 3)}
      systemctl restart shop
      systemctl start postgresql-replication-metrics`);
    await expectAlert(/^HostDown web2: /m);
    await expectAlert(/^DiskFull web1: \/srv\/data on web1 has used 100% /m);
    await expectAlert(/^DiskFull web1: \/srv\/inodes on web1 has used 100% /m);
    await expectAlert(/^UnitFailed web1: broken\.service has failed/m);
    await expectAlert(/^BackupOld web1: restic-frequent /m);
    await expectAlert(/^ReplicationLag web1: PostgreSQL on web1 is stopped or does not replicate/m);
    await expectAlert(/^CertificateExpiring web1: The certificate of shop\.example\.org .* 3\.0 days left/m);
    await expect
      .poll(() => relay.messages.find((text) => text.includes("HostDown")), { timeout: 30_000 })
      .toMatch(/^MAIL FROM:<alerts@example\.org>\nRCPT TO:<admin@example\.org>\n/);

    await web2.start();
    const expectRefusal = async (settings: string, step: string) => {
      configure(settings);
      const refusal = await project.run(1, "apply", "-auto-approve", "-step=prometheus");
      expect(refusal).toMatch(new RegExp(`Error:[\\s\\S]*${step}`));
      expect(refusal).not.toContain("HUSH-");
    };
    await expectRefusal('rules = { Broken = { expr = "up ==" } }', "promtool");
    await expectRefusal('integrations = { slack_configs = [{ api_url = "https://a/HUSH-%zz" }] }', "amtool");
    expect(await web1.must("grep -rl 'Broken\\|slack_configs' /etc/prometheus || true")).toBe("");

    configure();
    await project.apply("-step=prometheus");
    const loadedRules = await web1.must("curl -sS localhost:9090/api/v1/rules");
    expect(loadedRules).toContain("HostDown");
    expect(loadedRules).not.toContain("It works");
    await project.follow("circuits/prometheus");

    project.configure(watchedServices);
    await project.apply();
    expect(await listListeners()).toBe("");
    expect(await web1.must("grep -rl HUSH- /etc /var/lib/conn3x* || true")).toBe("");
  });
});
