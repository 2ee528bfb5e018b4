/** Follows the guide from the scan of two different hosts to the ready-made modules. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { followPage } from "../integration/cli/follow-page.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { createLabProject } from "./circuits/lab-project.ts";
import { conn3x } from "./conn3x.ts";

const common = "set -e; rm /etc/doas.conf; useradd -m -s /bin/bash -u 1500 -G adm alice";
const serve = "#!/bin/sh\ncd -P . && exec busybox httpd -f -p 8080\n";
const shop = String.raw`${common}; usermod -aG www-data alice
apt-get install -y -qq --no-install-recommends nginx-light curl
mkdir -p /srv/shop/releases/v1; cd /srv/shop; ln -s $PWD/releases/v1 current; echo v1 >current/index.html
printf '${serve}' >current/serve; printf '#!/bin/sh\necho v1 >>/tmp/migrations' >current/migrate; chmod +x current/serve current/migrate
printf '[Service]\nUser=www-data\nWorkingDirectory=/srv/shop/current\nExecStart=/srv/shop/current/serve\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/shop.service
echo 'server { server_name shop.example.org; location / { proxy_pass http://127.0.0.1:8080; } }' >/etc/nginx/sites-enabled/shop
systemctl enable -q --now shop nginx; systemctl reload nginx`;

describeLab("from a scan to modules", { timeout: 400_000 }, () => {
  const lab = labHosts(2);
  const directory = mkdtempSync(join(tmpdir(), "conn3x-scan-"));
  afterAll(() => rmSync(directory, { recursive: true }));

  test("restarts no service, and the first deployment can be rolled back", async () => {
    const [web, worker] = lab.hosts;
    await Promise.all([web.must(shop), worker.must(`${common}; systemctl enable -q --now lab-web`)]);
    const listStarts = () =>
      Promise.all(
        lab.hosts.map((host) => host.must("systemctl show -p InvocationID shop nginx lab-web ssh cron")),
      );
    const before = await listStarts();
    const login = ["-private-key", lab.lab.keyFile, "-known-hosts", lab.lab.knownHostsFile];
    const scan = await conn3x(
      directory,
      "scan",
      ...lab.hosts.map((one) => `deploy@${one.address}`),
      ...login,
    );
    expect([scan.status, scan.output]).toEqual([0, expect.stringContaining("Verified: ")]);
    const project = createLabProject(join(directory, "scanned"), lab.lab);
    expect(readdirSync(project.directory)).toContain("shop.circuit.hcl");
    expect(project.read("main.circuit.hcl")).toMatch(/name += "alice"\s+uid += 1500/);

    await followPage("guides/existing-hosts.md", {
      section: "Move from a scan to modules",
      directory: project.directory,
      ours: (text) => text,
      run: (args) => project.run(0, ...args),
    });
    const served = () => web.must("curl -s --retry 5 -H 'Host: shop.example.org' localhost");
    expect([await listStarts(), await served()]).toEqual([before, "v1\n"]);
    await project.expectSettled();

    await web.must("cd /srv/shop; mv current before; ln -s releases/v0 current");
    expect(await project.run(0, "plan")).toMatch(/app \/ current +link/);
    await web.must("cd /srv/shop; mv -T before current");

    project.write("v2/index.html", "v2\n");
    project.write("v2/serve", serve);
    project.write("v2/migrate", "#!/bin/sh\necho v2 >>/tmp/migrations\n");
    execFileSync("sh", ["-ec", "chmod +x v2/*; tar -czf shop-v2.tar.gz -C v2 ."], { cwd: project.directory });
    await project.apply("-var=release=v2");
    expect(await served()).toBe("v2\n");
    await project.apply();
    expect([await served(), await web.must("cat /tmp/migrations")]).toEqual(["v1\n", "v2\n"]);
    await project.expectSettled();
  });
});
