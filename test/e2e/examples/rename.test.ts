/** Renames everything in applied examples as the language server does, and checks that the hosts need no change. */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { renameAll } from "../../../src/cli/lsp/navigation/testing/rename-on-disk.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject, type LabProject, repositoryRoot } from "../circuits/lab-project.ts";

/** Adds what `fleet` lacks: a command without a guard, the copy of an exposed handler, and a maintenance. */
const moreMembers = `
  step "once" {
    command {
      run = "true"
    }
  }
  step "late" {
    file {
      path    = "/etc/nginx/conf.d/late.conf"
      content = "# empty\\n"
    }
    notify = [module.nginx.handler.reload]
  }
  maintenance "balancer" {
    before "drain" {
      command {
        run = "true"
      }
    }
    after "ready" {
      command {
        run = "true"
      }
    }
  }
}
`;

describeLab("renaming in the examples", { timeout: 300_000 }, () => {
  const lab = labHosts(1);

  function copyExample(name: string, host: unknown): LabProject {
    const root = mkdtempSync(join(tmpdir(), "conn3x-rename-"));
    onTestFinished(() => rmSync(root, { recursive: true, force: true }));
    cpSync(join(repositoryRoot, "examples", name), root, { recursive: true });
    return createLabProject(root, lab.lab, { hosts: { web1: host } });
  }

  /** Renames all steps, handlers and modules, and saves a plan that must move every instance without changing the host. */
  async function expectOnlyMoves(
    project: LabProject,
    modules: readonly string[],
    choose: (name: string) => string,
  ) {
    const directories = [".", ...modules].map((name) => join(project.directory, name));
    renameAll(project.directory, directories, ["step", "handler", "module"], choose);
    const plan = await project.run(0, "plan", "-out=renamed.plan");
    const changes = JSON.parse(await project.run(0, "show", "-json", "renamed.plan")).resource_changes as {
      address: string;
      previous_address?: string;
      change: { actions: string[] };
    }[];
    const actions = changes.flatMap(({ change }) => change.actions).filter((action) => action !== "no-op");
    expect(
      actions.filter((action) => action !== "update"),
      plan,
    ).toEqual([]);
    if (actions.length > 0)
      expect(plan).toMatch(/^Plan: 0 of 1 host will change\. \d+ to update in the state only\.$/m);
    const unmoved = changes.filter((one) => one.previous_address === undefined).map(({ address }) => address);
    expect(unmoved.filter((address) => !/^conn3x_facts\.|__balancer/.test(address))).toEqual([]);
  }

  const addSuffix = (name: string) => `${name}_2`;

  test("plans no change on the host for fleet, also after renaming everything back", async () => {
    const project = copyExample("fleet", { address: lab.hosts[0]!.address, groups: ["canary"] });
    const edit = (name: string, from: string | RegExp, to: string) =>
      project.write(name, project.read(name).replace(from, to));
    edit("main.circuit.hcl", /\}\n$/, moreMembers);
    edit("modules/nginx/nginx.circuit.hcl", 'handler "reload" {', "$&\nexpose = true");
    await project.apply();
    const modules = ["modules/base", "modules/nginx"];
    await expectOnlyMoves(project, modules, addSuffix);
    await project.run(0, "apply", "renamed.plan");
    await expectOnlyMoves(project, modules, (name) => name.slice(0, -2));
  });

  test("plans no change on the host for quickstart, which calls a ready-made circuit", async () => {
    // The module refuses to take over the sites of the other example.
    await lab.hosts[0]!.reset();
    const project = copyExample("quickstart", lab.hosts[0]!.address);
    await project.apply();
    await expectOnlyMoves(project, [], addSuffix);
  });
});
