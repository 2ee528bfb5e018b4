/**
 * Tests saved plans, rollouts, drift, and the configuration and state commands under `conn3x -engine`. The embedded
 * engine is the reference for features that both support.
 */
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createWebFixture } from "../../support/web-fixture.ts";
import { conn3x } from "../conn3x.ts";

/** Makes the write of a page fail in a way that the plan cannot foresee. */
const blockPage = "touch /srv/page-a && mount --bind /etc/hostname /srv/page-a";
const unblockPage = "umount /srv/page-a && rm /srv/page-a";

describeLab("conn3x -engine, commands", () => {
  const lab = labHosts(2);
  const { directory, write, hosts, login, web, plain } = createWebFixture(lab);
  /** Lists the files in the directory with their modification times, except for the history. */
  const files = () =>
    readdirSync(directory())
      .filter((name) => name !== "terraform.tfstate.history")
      .map((name) => `${name} ${statSync(join(directory(), name)).mtimeMs}`);

  describe.each(withTitles(findEngines()))("%s", (_, { program, name }) => {
    const engine = `-engine=${program}`;
    const withEngine = (...args: readonly string[]) => conn3x(directory(), ...args, engine);

    test("shows a saved plan with its reasons and applies it unchanged", async () => {
      write(web());
      expect((await withEngine("apply", "-auto-approve")).status).toBe(0);
      await hosts()[0].must("echo by hand >/srv/note");
      const planned = await withEngine("plan", "-detailed-exitcode", "-out=saved");
      expect(planned.status, planned.output).toBe(2);
      expect(planned.output).toContain(`conn3x apply ${engine} saved`);
      expect(statSync(join(directory(), "saved")).mode & 0o777).toBe(0o600);
      const shown = await withEngine("show", "saved");
      expect(shown.status, shown.output).toBe(0);
      expect(shown.output).toContain("changed outside Conn3x and will be reverted");
      expect(planned.output).toContain(shown.output.trim());
      const json = JSON.parse((await withEngine("show", "-json", "saved")).output);
      expect(json.resource_changes).toHaveLength(8);

      const wrong = await plain("apply", "saved");
      expect(wrong.status).toBe(1);
      expect(wrong.output).toContain("created by OpenTofu or Terraform");
      await plain("plan", "-out=ours");
      expect((await withEngine("apply", "ours")).output).toContain(
        "Plan file was created by a different engine",
      );
      const nothing = await withEngine("apply", "main.circuit.hcl");
      expect(nothing.status).toBe(1);
      expect(nothing.output).toContain("Invalid plan file main.circuit.hcl");

      const applied = await withEngine("apply", "saved");
      expect(applied.status, applied.output).toBe(0);
      expect(applied.output).toContain("Apply complete! 1 of 2 hosts changed. 1 updated; 1 handler ran.");
      expect(await hosts()[0].must("cat /srv/note")).toBe("hello");
      const stale = await withEngine("apply", "saved");
      expect(stale.status).toBe(1);
      expect(stale.output).toContain("stale");
    });

    test("drift prints the same report as the embedded engine and writes only the history", async () => {
      write(web());
      expect((await withEngine("apply", "-auto-approve")).status).toBe(0);
      const compare = async (status: number, ...options: readonly string[]) => {
        const before = files();
        const report = await withEngine("drift", ...options);
        expect(files()).toEqual(before);
        expect(report).toEqual(await plain("drift", ...options));
        expect(report.status).toBe(status);
        return report.output;
      };
      expect(await compare(0)).toContain("No drift");
      // No mode is configured, so none drifts.
      await hosts()[0].must("echo by hand >/srv/note; rm /srv/page-a; chmod 600 /srv/page-b");
      expect(await compare(2)).toContain("Drift: 2 instances on 1 of 2 hosts.");
      await compare(2, "-json");
      expect((await withEngine("apply", "-refresh-only", "-auto-approve")).status).toBe(0);
      // After a refresh, the edited file still counts as drift, and the deleted file is no longer in the state.
      expect(await compare(2)).toMatch(
        /page-a +web1 +not in the state.*Drift: 2 instances on 1 of 2 hosts\./s,
      );
      await hosts()[1].cut();
      try {
        expect(await compare(2)).toContain("1 of 2 hosts was not read: web2.");
        await compare(2, "-json");
        expect((await plain("apply", "-auto-approve", "-limit=web1")).status).toBe(0);
        expect(await compare(3)).toContain("1 of 2 hosts was not read: web2.");
      } finally {
        await hosts()[1].mend();
      }
      writeFileSync(join(directory(), "terraform.tfstate"), "{");
      expect(await withEngine("drift")).toMatchObject({
        status: 1,
        output: expect.stringContaining("The state file could not be parsed as JSON"),
      });
    });

    test("a rollout shows one plan and then applies each batch in turn", async () => {
      write(
        `${web("rollout {\n    batch = local.size\n  }")}
locals {
  size = 1
}
resource "terraform_data" "seen" {
  input = conn3x_file.web__note["web2"].content
}
output "seen" {
  value = terraform_data.seen.output
}
`,
      );
      const saved = await withEngine("plan", "-out=saved");
      expect(saved.status).toBe(1);
      expect(saved.output).toContain("Cannot save a plan with a rollout");
      const applied = await withEngine("apply", "-auto-approve");
      expect(applied.status, applied.output).toBe(0);
      expect(applied.output.match(/will perform the following/g)).toHaveLength(1);
      const order = [...applied.output.matchAll(/^(.+): (?:Created|Ran) after/gm)].map(([, name]) => name);
      const host = (name = "") => / on (web\d)$/.exec(name)?.[1] ?? name;
      expect(order.map(host)).toEqual([
        ...Array(4).fill("web1"),
        ...Array(4).fill("web2"),
        "terraform_data.seen",
      ]);
      expect(applied.output).toContain("Apply complete! 2 of 2 hosts changed. 7 created; 2 handlers ran.");
      expect(applied.output).toContain('seen = "hello"');
      const again = await withEngine("plan", "-detailed-exitcode");
      expect(again.status, again.output).toBe(0);
      expect((await withEngine("destroy", "-auto-approve")).status).toBe(0);
    });

    test("a rollout stops at a failed host and reports the changes that were not applied", async () => {
      write(
        `${web("rollout {\n    batch = 1\n  }")}
circuit "after" {
  hosts = { web2 = "${hosts()[1].address}" }
  depends_on = [circuit.web]
  ${login()}
  step "last" {
    file {
      path    = "/srv/last"
      content = "last"
    }
  }
}
`,
      );
      await hosts()[0].must(blockPage);
      const stopped = await withEngine("apply", "-auto-approve");
      expect(stopped.status, stopped.output).toBe(1);
      expect(stopped.output).toContain("the rollout stopped before batch 2 because 1 host failed");
      expect(stopped.output).toContain(
        "Apply incomplete: 1 failed, 6 not applied. 1 of 2 hosts changed. 2 created.",
      );
      expect((await hosts()[1].exec("ls /srv/note /srv/last")).status).not.toBe(0);
      await hosts()[0].must(unblockPage);
      const rest = await withEngine("apply", "-auto-approve");
      expect(rest.status, rest.output).toBe(0);
      expect(await hosts()[1].must("cat /srv/note /srv/last")).toBe("hellolast");
    });

    test("a rollout continues while failures stay within max_failures", async () => {
      write(web("rollout {\n    batch = 1\n    max_failures = 1\n  }"));
      await hosts()[0].must(blockPage);
      const applied = await withEngine("apply", "-auto-approve");
      expect(applied.status, applied.output).toBe(1);
      expect(applied.output).toContain(
        "Apply incomplete: 1 failed, 1 not applied. 2 of 2 hosts changed. 5 created; 1 handler ran.",
      );
      expect(await hosts()[1].must("cat /srv/note /srv/runs")).toBe("helloran\n");
      await hosts()[0].must(unblockPage);
    });

    test("init, validate and the state commands work with a custom backend path", async () => {
      write(`
terraform {
  backend "local" {
    path = "elsewhere/state"
  }
}
${web()}
resource "terraform_data" "seen" {
  input = "x"
}
`);
      const prepared = await withEngine("init");
      expect(prepared.status, prepared.output).toBe(0);
      expect(prepared.output).toContain('is initialised. Next, run "conn3x plan -engine=');
      const valid = await withEngine("validate");
      expect(valid.output).toContain("The configuration is valid");
      expect((await withEngine("apply", "-auto-approve")).status).toBe(0);

      const old = 'conn3x_file.web__note["web2"]';
      const moved = await withEngine("state", "mv", old, 'conn3x_file.web__note["web3"]');
      expect(moved.status, moved.output).toBe(0);
      const pulled = await withEngine("state", "pull");
      writeFileSync(join(directory(), "kept"), pulled.output);
      const back = await withEngine("state", "mv", 'conn3x_file.web__note["web3"]', old);
      expect(back.status, back.output).toBe(0);
      const older = await withEngine("state", "push", "kept");
      expect(older.status, older.output).toBe(1);
      expect(older.output).toContain("serial");
      const forced = await withEngine("state", "push", "-force", "kept");
      expect(forced.status, forced.output).toBe(0);
      expect((await withEngine("state", "list")).output).toContain('conn3x_file.web__note["web3"]');
      const removed = await withEngine("state", "rm", 'conn3x_file.web__note["web3"]');
      expect(removed.status, removed.output).toBe(0);
      const missing = await withEngine("state", "rm", "terraform_data.nope");
      expect(missing.status).toBe(1);
      expect(missing.output).toContain("Error: Invalid target address");
      expect(readFileSync(join(directory(), "elsewhere/state"), "utf8")).not.toContain("web3");
    });

    test("passes on the engine's errors about resources of other providers", async () => {
      write(`
resource "terraform_data" "seen" {
  inputs = "x"
}
${web()}
`);
      for (const command of ["validate", "plan"]) {
        const { status, output } = await withEngine(command);
        expect(status).toBe(1);
        expect(output).toContain("Unsupported argument");
        expect(output).toContain("on main.circuit.hcl line 3");
      }
      write(`
terraform {
  required_providers {
    nobody = { source = "registry.invalid/nobody/nobody" }
  }
}
resource "nobody_thing" "x" {}
${web()}
`);
      for (const command of ["init", "plan", "validate"]) {
        const { status, output } = await withEngine(command);
        expect(status).toBe(1);
        expect(output).toContain(`Failed to initialise ${name === "tofu" ? "OpenTofu" : "Terraform"}`);
        expect(output).toContain("registry.invalid/nobody/nobody");
      }
    });
  });
});
