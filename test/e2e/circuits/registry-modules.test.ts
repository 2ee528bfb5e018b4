/** Applies the example of `docs/guides/terraform-modules.md`, with the provider and the modules from a loopback registry. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { writeModuleRelease } from "../../../scripts/release/modules.mjs";
import { signChecksums, writeProviderRelease } from "../../../scripts/release/provider.mjs";
import { buildModulePackage } from "../../../src/cli/reference/modules/module-package.ts";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { readPackagedRuntime } from "../../support/packaged-node.ts";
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

describeLab("modules from a registry", () => {
  let registry: ProviderRegistry;
  beforeAll(async () => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-release-"));
    const key = createSigningKey();
    const program = join(repositoryRoot, "dist/provider/terraform-provider-conn3x");
    const options = { directory, version: "1.2.3", program, thirdPartyLicences: "", sbom: "{}" };
    signChecksums(
      writeProviderRelease({ ...options, runtimes: [readPackagedRuntime()] }),
      key.id,
      key.environment,
    );
    writeModuleRelease(directory, options.version, await buildModulePackage(options.version));
    registry = await startProviderRegistry(key);
    registry.publish(directory);
    key.remove();
    rmSync(directory, { recursive: true });
    return () => registry.close();
  }, 180_000);

  describe.each(withTitles(findEngines()))("%s", (_, engine) => {
    const lab = labHosts(2);

    test("builds a load balancer with two web servers, and scales in", async () => {
      const [web1, web2] = lab.hosts;
      const key = readFileSync(lab.lab.keyFile, "utf8");
      const main = readModuleGuideFile("main.tf")
        .replace(/10\.0\.1\.[45]/g, web1.address)
        .replace("10.0.1.6", web2.address);
      const workspace = openWorkspace({
        engine,
        provider: { registry },
        files: { "main.tf": main, "login.tf": login(lab.lab.knownHostsFile) },
        environment: { TF_VAR_key: key },
      });
      onTestFinished(() => workspace.remove());
      async function run(...args: readonly string[]): Promise<void> {
        const { status, stdout, stderr } = await workspace.run([...args, "-no-color"]);
        expect(status, stdout + stderr).toBe(0);
      }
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
  });
});
