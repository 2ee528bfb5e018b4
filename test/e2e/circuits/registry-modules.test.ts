/** Tests the published modules and the example of `docs/guides/plain-resources.md` with a loopback registry. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { writeModuleRelease } from "../../../scripts/release/modules.mjs";
import { signChecksums, writeProviderRelease } from "../../../scripts/release/provider.mjs";
import { readRuntime } from "../../../scripts/release/runtime.mjs";
import { buildModulePackage } from "../../../src/cli/reference/modules/module-package.ts";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { enableServerPackages } from "../../support/lab/base-files.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { listHiddenFiles } from "../../support/registry/hidden-files.ts";
import { buildModuleCalls } from "../../support/registry/module-calls.ts";
import { readModuleGuideFile } from "../../support/registry/module-guide.ts";
import { type ProviderRegistry, startProviderRegistry } from "../../support/registry/provider-registry.ts";
import { createSigningKey } from "../../support/registry/signing-key.ts";
import { repositoryRoot } from "./lab-project.ts";

const login = (knownHostsFile: string) => `variable "key" {
  ephemeral = true
}
provider "conn3x" {
  ssh {
    private_key      = var.key
    known_hosts_file = "${knownHostsFile}"
    ssh_config_file  = "none"
  }
}
`;

/** Configures a mesh behind a firewall. Each new `size` makes the addresses unknown. */
const resizableMesh = (web1: string, web2: string) => `variable "size" {}
resource "terraform_data" "machine" {
  for_each = { web1 = "${web1}", web2 = "${web2}" }
  input    = { size = var.size, address = each.value }
}
locals {
  hosts = { for name, machine in terraform_data.machine : name => { address = machine.output.address, host_id = machine.id } }
  ssh   = { user = "deploy", become = true }
}
module "wireguard" {
  source    = "conn3x/circuits/conn3x//modules/wireguard"
  hosts     = local.hosts
  ssh       = local.ssh
  addresses = { web1 = "10.8.0.1/24", web2 = "10.8.0.2/24" }
  userspace = true
}
module "firewall" {
  source  = "conn3x/circuits/conn3x//modules/firewall"
  hosts   = { web1 = local.hosts.web1 }
  ssh     = local.ssh
  sources = { peer = local.hosts.web2.address }
  allow   = { mesh = { ports = [51820], protocol = "udp", from = ["peer"] } }
}
module "fail2ban" {
  source = "conn3x/circuits/conn3x//modules/fail2ban"
  hosts  = { web1 = local.hosts.web1 }
  ssh    = local.ssh
}
`;

describeLab("modules from a registry", () => {
  let registry: ProviderRegistry;
  let published: ReadonlyMap<string, string>;
  beforeAll(async () => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-release-"));
    const key = createSigningKey();
    const program = join(repositoryRoot, "dist/provider/terraform-provider-conn3x");
    const options = { directory, version: "1.2.3", program, thirdPartyLicences: "", sbom: "{}" };
    signChecksums(writeProviderRelease({ ...options, runtimes: [readRuntime()] }), key.id, key.environment);
    published = await buildModulePackage(options.version);
    writeModuleRelease(directory, options.version, published);
    registry = await startProviderRegistry(key);
    registry.publish(directory);
    key.remove();
    rmSync(directory, { recursive: true });
    return () => registry.close();
  }, 180_000);

  describe.each(withTitles(findEngines()))("%s", (_, engine) => {
    const lab = labHosts(2);

    function open(files: Readonly<Record<string, string>>) {
      const workspace = openWorkspace({
        engine,
        provider: { registry },
        files: { ...files, "login.tf": login(lab.lab.knownHostsFile) },
        environment: { TF_VAR_key: readFileSync(lab.lab.keyFile, "utf8") },
      });
      onTestFinished(() => workspace.remove());
      async function run(...args: readonly string[]): Promise<string> {
        const { status, stdout, stderr } = await workspace.run([...args, "-no-color"]);
        expect(status, stdout + stderr).toBe(0);
        return stdout;
      }
      return { workspace, run };
    }

    beforeAll(async () => {
      const setUp = `echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lean\n${enableServerPackages}`;
      await Promise.all(lab.hosts.map((host) => host.must(setUp)));
    });

    // Unknown addresses need no host, so test/engines/registry/modules.test.ts covers them.
    test("plans every module for two hosts with known addresses", async () => {
      const [web1, web2] = lab.hosts;
      const calls = await buildModuleCalls(`"${web1.address}"`, `"${web2.address}"`);
      const { workspace, run } = open({ ...Object.fromEntries(published), ...calls });
      await run("init");
      const { plan, stdout, stderr } = await workspace.plan();
      // The SSH port, which fail2ban queries, shows that the plan has reached the hosts.
      expect(stdout, stderr).toMatch(/stdout += <<-EOT\s+22\s+EOT/);
      // These contain a generated key, the controller's address or the host's name, which the apply can change.
      expect(listHiddenFiles(plan)).toEqual([
        "certificates/authority_copy",
        "certificates/certificate",
        // The plan shows the settings of this file, but its format depends on the package manager.
        "docker/repository",
        "fail2ban/jails",
        "mail_relay/settings",
        "wireguard/peers",
      ]);
    }, 600_000);

    test("builds a load balancer with two web servers, and scales in", async () => {
      const [web1, web2] = lab.hosts;
      const main = readModuleGuideFile("main.tf")
        .replace(/192\.0\.2\.[45]/g, web1.address)
        .replace("192.0.2.6", web2.address);
      const { workspace, run } = open({ "main.tf": main });
      const listServers = () => web1.must("haproxy-server status | cut -d' ' -f1");

      await run("init");
      await run("apply", "-auto-approve");
      expect(await (await fetch(`http://${web1.address}:8000/health`)).text()).toBe("ok");
      expect(await listServers()).toBe("shop/web1\nshop/web2\n");
      const state = readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8");
      expect(state).not.toContain("PRIVATE KEY");
      await run("plan", "-detailed-exitcode");

      workspace.write("terraform.tfvars", `web = { web1 = "${web1.address}" }\n`);
      await run("apply", "-auto-approve");
      await expect.poll(listServers, { timeout: 10_000 }).toBe("shop/web1\n");
      expect(await web2.must("systemctl is-active nginx || true")).toBe("inactive\n");
    }, 600_000);

    test("connects new machines with WireGuard, and resizes them without a restart", async () => {
      const [web1, web2] = lab.hosts;
      const { run } = open({
        "main.tf": resizableMesh(web1.address, web2.address),
        "versions.tf": published.get("versions.tf")!,
      });
      const listInvocations = () => web1.must("systemctl show -p InvocationID fail2ban wg-quick@wg0");
      const ping = async () => (await web1.exec("busybox ping -c1 -W2 10.8.0.2")).status;

      await run("init");
      await run("apply", "-auto-approve", "-var=size=1");
      await expect.poll(ping, { timeout: 40_000 }).toBe(0);
      const invocations = await listInvocations();
      await run("apply", "-auto-approve", "-var=size=2");
      expect(await listInvocations()).toBe(invocations);
      expect(await web1.must("nft list ruleset")).toContain(`saddr ${web2.address} udp dport 51820`);
      await run("plan", "-detailed-exitcode", "-var=size=2");
    }, 600_000);
  });
});
