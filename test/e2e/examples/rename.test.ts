/** Renames everything in applied examples as the language server does, and checks that the hosts need no change. */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { renameAll } from "../../../src/cli/lsp/navigation/testing/rename-on-disk.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject, repositoryRoot } from "../circuits/lab-project.ts";

/** Adds the copy of an exposed handler, which no example has. */
const lateNotification = `
  step "late" {
    file {
      path    = "/etc/nginx/conf.d/late.conf"
      content = "# empty\\n"
    }
    notify = [module.nginx.handler.reload]
  }
}
`;

describeLab("renaming in the examples", { timeout: 300_000 }, () => {
  const lab = labHosts(1);

  test("plans only moves after renaming the steps, handlers and modules of fleet, and after renaming them back", async () => {
    const root = mkdtempSync(join(tmpdir(), "conn3x-rename-"));
    onTestFinished(() => rmSync(root, { recursive: true, force: true }));
    cpSync(join(repositoryRoot, "examples/fleet"), root, { recursive: true });
    const hosts = { web1: { address: lab.hosts[0]!.address, groups: ["canary"] } };
    const project = createLabProject(root, lab.lab, { hosts });
    const edit = (name: string, from: string | RegExp, to: string) =>
      project.write(name, project.read(name).replace(from, to));
    edit("main.circuit.hcl", /\}\n$/, lateNotification);
    edit("modules/nginx/nginx.circuit.hcl", 'handler "reload" {', "$&\nexpose = true");
    await project.apply();

    const directories = [".", "modules/base", "modules/nginx"].map((name) => join(root, name));
    for (const choose of [(name: string) => `${name}_2`, (name: string) => name.slice(0, -2)]) {
      expect(renameAll(root, directories, ["step", "handler", "module"], choose)).toBe(12);
      const plan = await project.run(0, "plan", "-out=renamed.plan");
      const changes = JSON.parse(await project.run(0, "show", "-json", "renamed.plan")).resource_changes as {
        previous_address?: string;
        change: { actions: string[] };
      }[];
      expect(new Set(changes.flatMap(({ change }) => change.actions)), plan).toEqual(new Set(["no-op"]));
      expect(changes.filter((one) => one.previous_address !== undefined).length, plan).toBeGreaterThanOrEqual(
        11,
      );
      await project.run(0, "apply", "renamed.plan");
    }
    await project.expectSettled();
  });
});
