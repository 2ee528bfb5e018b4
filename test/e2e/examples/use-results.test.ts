/** Runs the recipes of `docs/guides/commands.md` on real hosts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

const guide = readFileSync(join(import.meta.dirname, "../../../docs/guides/commands.md"), "utf8");
const recipes = guide.split("\n## Pass a result to other hosts\n")[1]!;
const [token, password, keys, cloudInit] = [...recipes.matchAll(/^```hcl\n(.*?)^```/gms)].map(
  ([, text]) => text!,
);

const engines = [
  ["the embedded engine", ""],
  ...findEngines()
    .slice(0, 1)
    .map(({ name, program }) => [name, ` -engine=${program}`]),
];

describeLab("the recipes for values that a run produces", () => {
  const lab = labHosts(2);

  describe.each(engines)("with %s", { timeout: 180_000 }, (_, option) => {
    /** Returns a function that applies a recipe with one list of hosts for each circuit, and checks that it converges. */
    function open(recipe: string | undefined) {
      const { directory, run } = createCircuitFixture(lab, "");
      return async (...hosts: (readonly LabHost[])[]): Promise<string> => {
        const text = recipe!.replace(/^ {2}hosts .*\n/gm, () => renderHostBlocks(lab.lab, hosts.shift()!));
        writeFileSync(join(directory, "main.circuit.hcl"), text);
        const output = await run(`apply -auto-approve${option}`);
        await run(`plan -detailed-exitcode${option}`);
        return output;
      };
    }
    const onAll = (command: string) => Promise.all(lab.hosts.map((host) => host.must(command)));

    test("passes the token of the first host without showing it", async () => {
      await onAll(`rm -f /run/token /var/lib/shop-cluster.joined; cat >/usr/bin/shop-cluster <<'EOT'
#!/bin/sh
if [ "$1" = join ]; then echo "$TOKEN" >/var/lib/shop-cluster.joined; else tee /run/token </proc/sys/kernel/random/uuid; fi
EOT
chmod 755 /usr/bin/shop-cluster`);
      const output = await open(token)(lab.hosts, [lab.hosts[1]!]);
      const created = await lab.hosts[0]!.must("cat /run/token");
      expect(await lab.hosts[1]!.must("test ! -e /run/token && cat /var/lib/shop-cluster.joined")).toBe(
        created,
      );
      expect(output).not.toContain(created.trim());
    });

    test("gives an added host the same password", async () => {
      await onAll("rm -f /etc/shop.password");
      const apply = open(password);
      // Only the embedded engine keeps the step on its host if the added host sorts first.
      const original = lab.hosts[option === "" ? 1 : 0]!;
      await apply([original]);
      const generated = await original.must("cat /etc/shop.password");
      expect(generated).toMatch(/^\S{32}\n$/);
      expect(await apply(lab.hosts)).not.toContain(generated.trim());
      expect(await onAll("cat /etc/shop.password")).toEqual([generated, generated]);
    });

    // examples.test.ts and system/facts-after-waits.test.ts run the mechanisms of the other recipes under OpenTofu.
    if (option !== "") return;

    test("authorizes the keys of all hosts on each host", async () => {
      await onAll("id replica || useradd -m replica; rm -rf /etc/replica_key* ~replica/.ssh");
      await open(keys)(lab.hosts);
      const expected = (await onAll("cat /etc/replica_key.pub")).map((key) => `restrict ${key}`).join("");
      expect(await onAll("cat ~replica/.ssh/authorized_keys")).toEqual([expected, expected]);
    });

    test("uses the host name that cloud-init sets during the wait", async () => {
      const host = lab.hosts[0]!;
      // The first step stands in for cloud-init, so that the name changes only after the plan.
      const boot = `step "boot" {\ncommand {\nrun = "(sleep 2; hostname booted; touch /var/lib/cloud/instance/boot-finished) >/dev/null 2>&1 &"\n}\n}\n`;
      await host.must("hostname booting; rm -rf /var/lib/cloud; mkdir -p /var/lib/cloud/instance");
      await open(cloudInit!.replace('step "cloud_init"', (wait) => boot + wait))([host], [host]);
      expect(await host.must("cat /etc/shop.name")).toBe("booted\n");
    });
  });
});
