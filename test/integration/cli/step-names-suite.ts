/** @module Tests step names in place of addresses. The embedded engine and the external engines run the same tests. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, test } from "vitest";
import { bundleReusedProgram, type Program } from "../../support/program.ts";

const file = (name: string): string => `file {
  path    = "\${var.root}/\${host.name}-${name}"
  content = "x"
}`;
const handler = (name: string): string => `handler "${name}" {
  command {
    run = "echo ${name} \${host.name} >> \${var.root}/ran"
  }
}`;

const configuration = (root: string): string => `variable "root" {
  default = "${root}"
}
circuit "web" {
  hosts = { web1 = { address = "web1", groups = ["canary"] }, web2 = "web2" }
  ssh {
    transport = "local"
  }
  step "config" {
    ${file("config")}
    notify = [handler.reload, handler.config]
  }
  step "pages" {
    for_each = toset(["a", "b/c"])
    ${file(`page-\${md5(each.key)}`)}
  }
  step "off" {
    when = false
    ${file("off")}
    notify = [handler.disabled]
  }
  module "blog" {
    source = "./site"
    root   = var.root
  }
  ${["reload", "config", "manual", "disabled"].map(handler).join("\n")}
}
`;

/** A configuration on two local hosts that is applied once. Each test starts with the resulting state. */
export interface StepNameSite {
  /** Runs a command with the engine, and returns its output on one line after checking the exit code. */
  run(status: number, ...args: readonly string[]): Promise<string>;
  /** Replaces a string in the configuration for the current test. */
  edit(before: string, after: string): void;
  /** Returns the addresses in the state file, without the prefix `conn3x_`. */
  addresses(): readonly string[];
  /** Returns the handlers that have run in the current test, each with its host. */
  ran(): readonly string[];
  path(name: string): string;
}

export function useStepNameSite(engine: string): StepNameSite {
  let program: Program;
  let root: string;
  let applied: string;
  const path = (name: string): string => join(root, name);
  const read = (name: string): string => readFileSync(path(name), "utf8");
  const run: StepNameSite["run"] = async (expected, ...args) => {
    const env = { CONN3X_ENGINE: engine, TF_CLI_CONFIG_FILE: "/dev/null" };
    const { status, stdout, stderr } = await program.run(args, { cwd: root, env });
    expect(status, stdout + stderr).toBe(expected);
    return (stdout + stderr).replace(/\s+/g, " ");
  };
  beforeAll(async () => {
    program = await bundleReusedProgram();
    root = mkdtempSync(join(tmpdir(), "conn3x-step-names-"));
    mkdirSync(path("site"));
    writeFileSync(
      path("site/site.circuit.hcl"),
      `variable "root" {}\ncircuit "site" {\nstep "index" {\n${file("index")}\n}\n}\n`,
    );
    writeFileSync(path("web.circuit.hcl"), configuration(root));
    await run(0, "apply", "-auto-approve");
    applied = read("terraform.tfstate");
    return () => rmSync(root, { recursive: true });
  }, 120_000);
  beforeEach(() => {
    writeFileSync(path("web.circuit.hcl"), configuration(root));
    writeFileSync(path("terraform.tfstate"), applied);
    writeFileSync(path("ran"), "");
  });
  return {
    run,
    path,
    edit: (before, after) =>
      writeFileSync(path("web.circuit.hcl"), read("web.circuit.hcl").replace(before, after)),
    ran: () => read("ran").split("\n").filter(Boolean).sort(),
    addresses: () =>
      (JSON.parse(read("terraform.tfstate")).resources as StoredResource[]).flatMap(
        ({ module, type, name, instances }) =>
          instances.map(
            ({ index_key: key }) => `${module ? `${module}.` : ""}${type.slice(7)}.${name}[${key}]`,
          ),
      ),
  };
}

interface StoredResource {
  readonly module?: string;
  readonly type: string;
  readonly name: string;
  readonly instances: readonly { readonly index_key: string }[];
}

/** Defines the tests whose result depends on the engine. */
export function defineStepNameTests({ run, edit, addresses, ran, path }: StepNameSite): void {
  const expectNoChanges = () => run(0, "plan", "-detailed-exitcode");

  test.each([
    [["web/reload", "-limit=web1"], ["reload web1"]],
    [["web/handler.config"], ["config web1", "config web2"]],
    [["web/manual", "-limit=!canary"], ["manual web2"]],
  ])("-replace %j runs %j", async (args, expected) => {
    expect(await run(0, "apply", "-auto-approve", "-replace", ...args)).toContain(
      "will run because -replace was used",
    );
    expect(ran()).toEqual(expected);
    await expectNoChanges();
  });

  test("-replace warns if a condition skips the handler", async () => {
    const output = await run(0, "apply", "-auto-approve", "-replace=web/disabled", "-limit=web1");
    expect([output.includes("web / disabled on web1 will not run"), ran()]).toEqual([true, []]);
  });

  test("a saved plan runs the handler that -replace named", async () => {
    await run(0, "plan", "-replace=web/manual", "-limit=web1", `-out=${path("plan")}`);
    await run(0, "apply", path("plan"));
    expect(ran()).toEqual(["manual web1"]);
  });

  test("-target selects a step and the steps before it", async () => {
    expect(await run(0, "plan", '-target=web/pages["a"]', "-limit=web2")).toContain(
      "2 of 4 steps on 1 of 2 hosts",
    );
  });

  test("state rm and import move one for_each key on one host out of the state and back", async () => {
    const before = addresses();
    await run(0, "state", "rm", 'web/pages["b/c"]', "-limit=canary");
    expect(before.filter((address) => !addresses().includes(address))).toEqual(["file.web__pages[web1/b/c]"]);
    // The MD5 hash of "b/c".
    await run(
      0,
      "import",
      'web/pages["b/c"]',
      `web/web1:${path("web1-page-24e710dda50ffc052a3b8714ea4174bc")}`,
    );
    expect(addresses()).toEqual(before);
  });

  test("import takes the host from -limit, and prefers a step to a handler of the same name", async () => {
    const before = addresses();
    await run(0, "state", "rm", "web/step.config", "-limit=web2");
    const output = await run(0, "import", "web/config", path("web2-config"), "-limit=web2");
    expect(output).not.toContain("different host");
    expect(addresses()).toEqual(before);
  });

  test("an import block must name the host in its ID", async () => {
    await run(0, "state", "rm", "web/step.config", "-limit=web2");
    edit(
      "circuit",
      `import {\nto = conn3x_file.web__config["web2"]\nid = "${path("web2-config")}"\n}\ncircuit`,
    );
    expect(await run(1, "plan")).toContain("Invalid import ID");
  });

  test("state mv follows the renaming of a step and of a module", async () => {
    edit('step "pages"', 'step "documents"');
    await run(0, "state", "mv", "web/pages", "web/documents", "-limit=web1");
    expect(addresses()).toContain("file.web__pages[web2/a]");
    await run(0, "state", "mv", "web/pages", "web/documents");
    await expectNoChanges();
    edit('module "blog"', 'module "news"');
    await run(0, "state", "mv", "web/blog", "web/news");
    // The first step of a module records its new `step_address`.
    expect(await run(0, "apply", "-auto-approve")).toContain(
      "Plan: 0 of 2 hosts will change. 2 to update in the state only.",
    );
    expect(ran()).toEqual([]);
    await expectNoChanges();
  });
}
