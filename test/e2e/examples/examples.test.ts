/** Runs the examples on real hosts as their READMEs describe. Other files cover `fleet` and `production`. An unexpected warning is a failure. */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject, type LabProject, readLabScript, repositoryRoot } from "../circuits/lab-project.ts";

describeLab("examples", { timeout: 600_000 }, () => {
  const lab = labHosts(2);
  const first = (count: number) => lab.hosts.slice(0, count);
  const hosts = (count: number) =>
    Object.fromEntries(first(count).map(({ address }, i) => [`web${i + 1}`, address]));
  const onHosts = (count: number, script: string) =>
    Promise.all(first(count).map(async (host) => (await host.must(script)).trim()));
  const page = async (address: string) =>
    (await (await fetch(`http://${address}/`, { headers: { connection: "close" } })).text()).trim();

  function example(name: string, variables?: object, warnings: readonly string[] = []): LabProject {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-example-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    cpSync(join(repositoryRoot, "examples", name), directory, { recursive: true });
    return createLabProject(directory, lab.lab, variables, warnings);
  }

  test("quickstart serves its page, plans no changes with a copied module, and web adopts its nginx", async () => {
    const { address } = lab.hosts[0]!;
    const project = example("quickstart", { hosts: hosts(1) });
    await project.follow("examples/quickstart");
    expect(await page(address)).toBe("<h1>Hello from web1</h1>");

    await project.run(0, "circuits", "copy", "nginx");
    project.write("main.circuit.hcl", project.read("main.circuit.hcl").replace("conn3x//", "./modules/"));
    await project.expectSettled();

    const web = example("web", { hosts: hosts(1) });
    await web.apply();
    await expect.poll(() => page(address), { timeout: 60_000 }).toBe("<h1>web1</h1>");
    await project.destroy();
    await expect(page(address)).rejects.toThrow();
    await web.destroy();
  });

  test("shared-settings reverts only the settings that Conn3x manages", async () => {
    const project = example("shared-settings", { hosts: hosts(1) }, ["Setting changed outside Conn3x"]);
    await project.follow("examples/shared-settings");
    await project.destroy();
  });

  test("split-fleet keeps each region in its own state", async () => {
    const project = example("split-fleet");
    const addresses = Object.values(hosts(2));
    project.write(
      "inventory.ini",
      project.read("inventory.ini").replace(/192\.0\.2\.\d/g, () => addresses.shift()!),
    );
    for (const region of ["east", "west"]) {
      createLabProject(join(project.directory, region), lab.lab);
      await project.run(0, `-chdir=${region}`, "apply", "-auto-approve");
    }
    expect(await onHosts(2, "cat /etc/region")).toEqual(["web1 in east", "web2 in west"]);
    expect(project.read("east/terraform.tfstate")).not.toContain("web2");
    for (const region of ["east", "west"])
      await project.run(0, `-chdir=${region}`, "destroy", "-auto-approve");
  });

  describe.each(withTitles(findEngines()))("%s", (_, engine) => {
    test("new-hosts plans with unknown addresses and configures the hosts in the same apply", async () => {
      await onHosts(2, "rm -f /etc/peers");
      const project = example("new-hosts", { hosts: hosts(2) });
      await project.apply(`-engine=${engine.program}`);
      expect(await onHosts(2, "cat /etc/peers")).toEqual([`web2 ${hosts(2).web2}`, `web1 ${hosts(2).web1}`]);
      await project.destroy(`-engine=${engine.program}`);
    });

    test("plain-opentofu and its ready-made circuit can be applied without the Conn3x CLI", async () => {
      await onHosts(1, "rm -f /etc/motd /etc/cron.allow");
      const project = example("plain-opentofu", { hosts: hosts(1) });
      await project.run(0, "compile");
      const provider = { directory: join(repositoryRoot, "dist/provider") };
      const workspace = openWorkspace({ engine, files: {}, directory: project.directory, provider });
      // The provider has a development override, so `get` can replace `init`: only the modules need installing.
      expect(await workspace.run(["get"])).toMatchObject({ status: 0, stderr: "" });
      expect(await workspace.apply()).toMatchObject({ status: 0, stderr: "" });
      expect(await onHosts(1, "cat /etc/motd /etc/cron.allow")).toEqual([
        "web1 is managed with OpenTofu.\ndeploy\nroot",
      ]);
      await project.expectSettled();
      await project.destroy();
    });
  });

  test("kernel-reboot adds a kernel argument and removes it, rebooting each time", async () => {
    await onHosts(1, readLabScript("grub.sh"));
    const project = example("kernel-reboot", { hosts: hosts(1) });
    await project.apply();
    expect(await onHosts(1, "cat /proc/cmdline")).toEqual([
      "linux /vmlinuz ro console=tty0 transparent_hugepage=never quiet",
    ]);
    await project.expectSettled();
    await project.apply("-var", "arguments=[]");
    expect(await onHosts(1, "xargs </proc/cmdline")).toEqual(["linux /vmlinuz ro console=tty0 quiet"]);
    await project.destroy("-var", "arguments=[]");
  });
});
