/**
 * Tests the first read of a host's facts under plain OpenTofu or Terraform, which plan them again after applying
 * earlier resources.
 */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const provider = { directory: join(import.meta.dirname, "../../../dist/provider") };

describeLab("first facts", () => {
  const lab = labHosts(1);

  test.each(withTitles(findEngines()))(
    "with %s, facts can change during the apply or determine a for_each",
    async (_, engine) => {
      const host = lab.hosts[0]!;
      await host.must("hostname before; rm -f /srv/*.fact");
      const ssh = {
        address: host.address,
        user: "deploy",
        private_key_file: lab.lab.keyFile,
        host_key: host.hostKey,
        agent: false,
        become: true,
      };
      const resource = {
        conn3x_hostname: { new: { ssh, name: "after", depends_on: ["conn3x_facts.early"] } },
        conn3x_facts: {
          early: { ssh, known_in_plan: true },
          late: { ssh, depends_on: ["conn3x_hostname.new"] },
        },
        conn3x_file: {
          each: {
            ssh,
            for_each: "${toset([conn3x_facts.early.hostname, conn3x_facts.late.os.family])}",
            path: "/srv/${each.key}.fact",
            content: "${conn3x_facts.late.hostname}",
          },
        },
      };
      const terraform = { required_providers: { conn3x: { source: "registry.opentofu.org/conn3x/conn3x" } } };
      const workspace = openWorkspace({
        engine,
        provider,
        files: { "main.tf.json": JSON.stringify({ terraform, resource }) },
      });
      onTestFinished(() => workspace.remove());
      const { status, stderr } = await workspace.apply();
      expect(status, stderr).toBe(0);
      expect(await host.must("cd /srv; grep . *.fact")).toBe("before.fact:after\ndebian.fact:after\n");
    },
    180_000,
  );
});
