/** Runs `conn3x//patch` on real hosts, as its README and the patching guide describe. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { followPage } from "../../integration/cli/follow-page.ts";
import { enableServerPackages } from "../../support/lab/base-files.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createLabProject, repositoryRoot } from "./lab-project.ts";

describeLab("the patch procedure", { timeout: 600_000 }, () => {
  const lab = labHosts(3);
  // The guide installs needrestart, which only this image offers.
  lab.useProfile("debian-13");

  function createProject(variables?: object) {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-patch-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    return createLabProject(directory, lab.lab, variables);
  }

  /** Replaces the addresses on the pages with those of the lab. */
  const ours = (text: string): string =>
    text.replace(/192\.0\.2\.([562])\b/g, (_, last: string) => lab.hosts["562".indexOf(last)]!.address);

  const makeOutdated = (host: LabHost) =>
    host.must("apt-get install -y -qq --allow-downgrades conn3x-lib=1.0 && touch /run/reboot-required");
  const readVersion = (host: LabHost) => host.must("dpkg-query -W -f '${Version}' conn3x-lib");

  test("upgrades and reboots a host once", async () => {
    const host = lab.hosts[0]!;
    const project = createProject();
    await makeOutdated(host);
    const original = await host.bootId();
    await project.follow("circuits/patch", ours);
    const rebooted = await host.bootId();
    expect([await readVersion(host), rebooted === original]).toEqual(["2.0", false]);
    await project.run(0, "procedure", "patch", "-auto-approve");
    expect(await host.bootId()).toBe(rebooted);
    const { runs } = JSON.parse(await project.run(0, "history", "changes", "-json", "-step=upgrade"));
    expect(runs).toMatchObject([{ changes: [{ details: ["upgrade conn3x-lib 1.0 -> 2.0"] }] }]);
  });

  test("drains one host at a time without dropping a request, and recovers from a failure", async () => {
    const [web1, web2, balancer] = lab.hosts as [LabHost, LabHost, LabHost];
    const project = createProject({
      hosts: { web1: web1.address, web2: web2.address },
      balancer: balancer.address,
    });
    cpSync(join(repositoryRoot, "test/e2e/examples/cluster"), project.directory, { recursive: true });
    await Promise.all([web1, web2].map((host) => host.must(enableServerPackages)));
    await project.apply();
    const state = project.read("terraform.tfstate");
    const listDrains = async () => {
      const log = await balancer.must("journalctl --sync; journalctl -o cat -u haproxy _TRANSPORT=stdout");
      return [...log.matchAll(/shop\/(web\d) is going DOWN for maintenance/g)].map(([, name]) => name);
    };
    const earlierDrains = await listDrains();
    await Promise.all([web1, web2].map(makeOutdated));
    const boots = await Promise.all([web1.bootId(), web2.bootId()]);

    let isPatching = true;
    const statuses = new Set<unknown>();
    async function browse(): Promise<void> {
      for (; isPatching; await setTimeout(50)) {
        const response = fetch(`http://${balancer.address}/`, { headers: { connection: "close" } });
        statuses.add(await response.then(async (one) => (await one.text()) && one.status).catch(String));
      }
    }
    const run = (args: readonly string[]) => project.run(0, ...args);
    // The guide is written for the production example. This cluster has other host names, and lacks curl.
    const forCluster = (text: string) =>
      ours(text)
        .replace(/\bapp(?=\d)/g, "web")
        .replace(
          '"http://localhost:8080/"',
          '"http://${host.address}:8080/"\nhealth_url_from = "controller"',
        );
    const reader = { directory: project.directory, ours: forCluster, run };
    const guide = followPage("guides/patching.md", reader).finally(() => {
      isPatching = false;
    });
    await Promise.all([guide, browse()]);
    expect([...statuses]).toEqual([200]);
    expect(await listDrains()).toEqual([...earlierDrains, "web1", "web2"]);
    expect(await Promise.all([web1, web2].map(readVersion))).toEqual(["2.0", "2.0"]);
    expect(await Promise.all([web1.bootId(), web2.bootId()])).toEqual(
      boots.map((id) => expect.not.stringMatching(id)),
    );

    // The example's own procedure runs from here on. The service does not come back after the reboot.
    await makeOutdated(web2);
    await web2.must("systemctl disable shop");
    const example = readFileSync(join(repositoryRoot, "test/e2e/examples/cluster/patch.circuit.hcl"), "utf8");
    project.write("patch.circuit.hcl", example.replace('"conn3x//patch"', "$&\ntimeout = 30"));
    expect(await project.run(1, "procedure", "patch", "-auto-approve")).toMatch(
      /"patch"\s+have\s+not\s+succeeded\s+on\s+web2,/,
    );
    expect(await balancer.must("haproxy-server status")).toMatch(/web2 \d+ MAINT/);
    await web2.must("systemctl enable --now shop");
    await project.run(0, "procedure", "patch", "-auto-approve");
    expect(await balancer.must("haproxy-server status")).not.toContain("MAINT");
    expect(await readVersion(web2)).toBe("2.0");

    expect(project.read("terraform.tfstate")).toBe(state);
    await project.expectSettled();
  });
});
