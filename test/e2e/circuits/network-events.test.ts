/** Tests the ready-made circuits against an address that appears late, a flushed ruleset and a postponed restart. */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { readLabScript } from "./lab-project.ts";
import { createServerProject } from "./server-project.ts";

describeLab("circuits on Debian 12", { timeout: 600_000 }, () => {
  const lab = labHosts(1);

  test("wait for a listen address", async () => {
    const [host] = lab.hosts;
    const project = await createServerProject(lab.lab, lab.hosts);
    const address = "192.0.2.9";
    await host.must(`ip address add ${address}/32 dev lo`);
    project.configure(`module "mail_relay" {
      source   = "conn3x//mail_relay"
      relay    = "smtp.example.org"
      settings = { inet_interfaces = "127.0.0.1, ${address}" }
    }
    module "haproxy" {
      source   = "conn3x//haproxy"
      services = { web = { listen = "${address}", port = 8000, servers = { a = "127.0.0.1:8001" } } }
    }
    module "sshd" {
      source   = "conn3x//sshd"
      settings = { ListenAddress = "${host.address}\\n${address}:22" }
    }`);
    await host.must(`mkdir -p /etc/systemd/system/haproxy.service.d
      printf '[Service]\\nBindReadOnlyPaths=\\n' >/etc/systemd/system/haproxy.service.d/container.conf`);
    await project.apply();
    const units = "postfix@- haproxy ssh";
    const listeners = await host.must(`set -e; systemctl stop ${units}; ip address del ${address}/32 dev lo
      (sleep 5; ip address add ${address}/32 dev lo) &
      systemctl start ${units}; wait; sleep 1; ss -Hltn src ${address}`);
    expect(listeners.match(/(?<=\.9:)\d+/g)?.sort()).toEqual(["22", "25", "8000"]);
  });

  test("warn of a PostgreSQL setting that waits", async () => {
    const project = await createServerProject(lab.lab, lab.hosts);
    project.configure(`module "postgresql" {
      source        = "conn3x//postgresql"
      major_version = 15
      restart       = false
      settings      = { max_connections = "60" }
    }`);
    expect(await project.apply()).toMatch(/yet:\s+max_connections/);
    await lab.hosts[0].must("systemctl restart postgresql@15-main");
    expect(await project.expectSettled()).not.toContain("max_connections");
  });
});

describeLab("circuits on Debian 13", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  lab.useProfile("debian-13");

  test("restore flushed rules, and warn of a bridge setting that waits", async () => {
    const [host] = lab.hosts;
    const project = await createServerProject(lab.lab, lab.hosts);
    await host.must(`engines=podman\n${readLabScript("container-engines.sh")}`);
    const configure = (bridge: string) =>
      project.configure(`module "docker" {
        source   = "conn3x//docker"
        settings = {
          default-runtime = "crun", runtimes = { crun = { path = "/usr/local/bin/crun" } }, storage-driver = "vfs"
          ${bridge}
        }
      }
      module "fail2ban" { source = "conn3x//fail2ban" }
      module "podman" {
        source         = "conn3x//container_host"
        prune_schedule = null
      }`);
    configure('bip = "10.77.0.1/24"');
    expect(await project.apply()).not.toContain("not in effect");
    await host.must(`set -e; docker import /run/image.tar web; fail2ban-client set sshd banip 192.0.2.66
      docker run -d --name web -p 8080:80 web /bin/busybox httpd -f; podman run -d -p 8081:80 localhost/web:1`);
    await project.expectSettled();

    await host.must("nft flush ruleset");
    const plan = await project.run(2, "plan", "-detailed-exitcode");
    expect(plan.match(/missing from the ruleset/g), plan).toHaveLength(3);
    await project.apply();
    await expect.poll(() => host.must("nft list ruleset"), { timeout: 10_000 }).toContain("192.0.2.66");
    expect(await host.must("nft list ruleset")).toMatch(/10\.77\.0\.0\/24 .*(masquerade|MASQUERADE)/);
    for (const port of [8080, 8081])
      expect((await fetch(`http://${host.address}:${port}/`)).status).toBe(404);

    configure(`bip = "10.78.0.1/24", fixed-cidr = "10.78.0.0/25", default-gateway = "10.78.0.254"
      ip = "127.0.0.1", ipv6 = false, icc = false, ip-masq = false, mtu = 1400`);
    const pending = /bip\s+default-gateway\s+fixed-cidr\s+icc\s+ip\s+ip-masq\s+mtu/;
    expect(await project.apply()).toMatch(pending);
    expect(await project.expectSettled()).toMatch(pending);
    await host.must("docker kill web; systemctl reset-failed docker; systemctl restart docker");
    expect(await host.must("ip -o address show docker0")).toContain("10.78.0.1/24");
    expect(await project.expectSettled()).not.toContain("not in effect");
  });
});
