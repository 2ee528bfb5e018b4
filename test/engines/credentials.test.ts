/** Tests write-only credentials. A local directory acts as the host. */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { createEncryptionTools, hasEncryptionTools } from "./decryption/encryption-tools.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();
const tools = createEncryptionTools();

const variable = `variable "token" {
  type      = string
  sensitive = true
  ephemeral = true
}
`;

const circuit = (members: string, outside = "") => `${variable}${outside}
circuit "web" {
  hosts = { web1 = "a" }
  ssh {
    transport = "local"
  }
${members}
}`;

/** A `custom` block whose scripts fail unless `$TOKEN` equals the file `accepted` followed by a suffix. */
function customSettings(name: string, token: string, suffix = ""): string {
  const login = `[ \\"$TOKEN\\" = \\"$(cat accepted)${suffix}\\" ] || exit 7`;
  return `name   = "${name}"
    cwd    = path.cwd
    want   = "on"
    read   = "${login}; cat object-${name}"
    update = "${login}; cat >object-${name}; echo 'write ${name}' >>log"
    delete = "${login}; rm object-${name}"
    secret_environment = { TOKEN = ${token} }`;
}

const customStep = (name: string, token = "var.token") =>
  `step "${name}" {\n custom {\n${customSettings(name, token)}\n}\n}\n`;

const commands = `step "guarded" {
  command {
    cwd                = path.cwd
    run                = "echo guarded >>log; echo $TOKEN | tee guarded"
    unless             = "grep -qxF -e \\"$TOKEN\\" guarded"
    secret_environment = { TOKEN = var.token }
  }
}
step "input" {
  command {
    cwd   = path.cwd
    run   = "echo input >>log; tee input"
    stdin = var.token
  }
  notify = [handler.reload]
}
handler "reload" {
  command {
    cwd                = path.cwd
    run                = "echo reload $TOKEN >>log"
    secret_environment = { TOKEN = var.token }
  }
  verify {
    command {
      cwd   = path.cwd
      run   = "echo verify $(cat) >>log"
      stdin = var.token
    }
  }
}
`;

const [first, second] = ["pl4nted-first", "pl4nted-second"];
const commandLog = (token: string) => ["guarded", "input", `reload ${token}`, `verify ${token}`];

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  function setUp(runner: Runner, env: Readonly<Record<string, string>> = {}) {
    const workspace = open(engine, { accepted: first });
    const path = (name: string) => join(workspace.directory, name);
    const state = () => readFileSync(path("terraform.tfstate"), "utf8");
    const run = applyWith(program, engine, workspace, runner, env);
    return {
      workspace,
      state,
      exists: (name: string) => existsSync(path(name)),
      /** Applies a configuration, checks for leaks, and returns the output and the lines that the scripts logged. */
      async apply(text: string, token = first, status = 0, ...args: readonly string[]) {
        workspace.write("terraform.tfvars", `token = "${token}"\n`);
        const output = (await run(text, status, ...args)).replace(/[\s│]+/g, " ");
        expect(output + state()).not.toContain("pl4nted");
        const log = existsSync(path("log")) ? readFileSync(path("log"), "utf8").trim().split("\n") : [];
        rmSync(path("log"), { force: true });
        return { output, log };
      },
    };
  }

  test.for(["embedded", "plain"] as const)(
    "%s: runs commands again for a new secret, and masks it in their stored output",
    async (runner) => {
      const { apply, state } = setUp(runner);
      expect((await apply(circuit(commands))).log).toEqual(commandLog(first));
      expect(state()).toMatch(/"stdout": ?"\(secret\)\\n"/);
      const repeated = await apply(circuit(commands));
      expect(repeated.log).toEqual([]);
      expect(repeated.output).not.toMatch(/Warning: (?!Provider development)/);
      expect((await apply(circuit(commands), second)).log).toEqual(commandLog(second));
    },
  );

  test.for(["embedded", "driven"] as const)(
    "%s: refreshes with a rotated credential, and deletes a removed step with it",
    async (runner) => {
      const { apply, workspace, exists } = setUp(runner);
      const both = circuit(customStep("a") + customStep("b"));
      expect((await apply(both)).log).toEqual(["write a", "write b"]);
      workspace.write("accepted", second);
      workspace.write("object-a", "off");
      expect((await apply(both, second)).log).toEqual(["write a"]);
      await apply(circuit(customStep("a")), second);
      expect(exists("object-b")).toBe(false);

      const { output } = await apply(circuit(""), second, 1);
      expect(output).toContain("Missing credentials for the deletion");
      expect(output).toContain('credentials = { "web/a" = { secret_environment = var.NAME } }');
      expect(exists("object-a")).toBe(true);
      const provider = `provider "conn3x" {\n credentials = { "web/a" = { secret_environment = { TOKEN = var.token } } }\n}`;
      await apply(circuit("", provider), second);
      expect(exists("object-a")).toBe(false);
    },
  );

  test.for(["embedded", "driven"] as const)(
    "%s: supplies values that differ by key and by host to the steps of a module",
    async (runner) => {
      const { apply, workspace, exists } = setUp(runner);
      const name = "${var.label}${each.key}";
      workspace.write(
        "child/main.circuit.hcl",
        `${variable}variable "label" {}
locals {
  prefix = var.token
}
circuit "child" {
  step "objects" {
    for_each = toset(["x", "y"])
    custom {
      ${customSettings(name, '"${local.prefix}${each.key}"', "-web1${var.label}${each.key}")}
    }
  }
}`,
      );
      const text = circuit(`module "child" {
  source   = "./child"
  for_each = toset(["m", "n"])
  label    = each.key
  token    = "\${var.token}-\${host.name}\${each.key}"
}`);
      expect((await apply(text)).log).toHaveLength(4);
      workspace.write("accepted", second);
      workspace.write("object-ny", "off");
      const rotated = await apply(text, second);
      expect(rotated.log).toEqual(["write ny"]);
      expect(rotated.output).not.toMatch(/Warning: (?!Provider development)/);
      await apply(text, second, 0, "-destroy");
      expect(["mx", "my", "nx", "ny"].filter((one) => exists(`object-${one}`))).toEqual([]);
    },
  );

  test.for(["embedded", "driven"] as const)(
    "%s: detects drift during the plan if a value comes from another step",
    async (runner) => {
      const { apply, workspace } = setUp(runner);
      workspace.write("accepted", "from-step");
      const source = `step "source" {\n command {\n run = "printf from-step"\n}\n}\n`;
      const guarded = commands
        .slice(0, commands.indexOf('step "input"'))
        .replace("var.token", "step.source.stdout");
      const text = circuit(source + customStep("a", "step.source.stdout") + guarded);
      expect((await apply(text)).log).toEqual(["write a", "guarded"]);
      expect((await apply(text)).output).toContain("No changes");
      workspace.write("object-a", "off");
      expect((await apply(text)).log).toEqual(["write a"]);
      for (const name of ["object-a", "guarded"]) rmSync(join(workspace.directory, name));
      const repaired = await apply(text);
      expect(repaired.log).toEqual(["write a", "guarded"]);
      expect((await apply(text)).output).toContain("No changes");
      const option = runner === "embedded" ? [] : [`-engine=${engine.program}`];
      const drift = await program.run(["drift", ...option], { cwd: workspace.directory });
      expect(drift.stdout + drift.stderr).toContain("Missing credentials for the refresh");
      const { output } = await apply(text, first, 1, "-destroy");
      expect(output).toContain("Missing credentials for the deletion");
    },
  );

  test("takes the credentials of a plain resource from the entry that it names", async () => {
    const { apply, workspace, exists } = setUp("embedded");
    const text = circuit(
      "",
      `provider "conn3x" {
  credentials = { api = { secret_environment = { TOKEN = var.token } } }
}
resource "conn3x_custom" "a" {
  ${customSettings("a", "var.token")}
  credentials = "api"
  ssh = {
    address   = "a"
    transport = "local"
  }
}`,
    );
    await apply(text);
    workspace.write("accepted", second);
    workspace.write("object-a", "off");
    expect((await apply(text, second)).log).toEqual(["write a"]);
    await apply(text, second, 0, "-destroy");
    expect(exists("object-a")).toBe(false);
  });

  test.each(["[stdin]", "all"])(
    "does not run a command for a new secret with ignore_changes = %s",
    async (ignored) => {
      const { apply } = setUp("embedded");
      const text = (run: string) =>
        circuit(`step "input" {\n command {\n cwd = path.cwd\n run = "echo ${run} $(cat) >>log"\n stdin = var.token\n}
lifecycle {\n ignore_changes = ${ignored}\n}\n}`);
      expect((await apply(text("one"))).log).toEqual([`one ${first}`]);
      expect((await apply(text("one"), second)).output).toContain("No changes");
      expect((await apply(text("two"), second)).log).toEqual(ignored === "all" ? [] : [`two ${second}`]);
    },
  );

  test.skipIf(!hasEncryptionTools).for(["embedded", "driven"] as const)(
    "%s: deletes with credentials from a sops file",
    async (runner) => {
      const { identity, recipient } = tools.createKey();
      vi.stubEnv("SOPS_AGE_KEY", identity);
      onTestFinished(() => void vi.unstubAllEnvs());
      const { apply, workspace, exists } = setUp(runner, { SOPS_AGE_KEY: identity });
      const encrypted = tools.sops("secrets.yaml", `token: ${first}\n`, "--age", recipient);
      workspace.write("secrets.yaml", encrypted);
      workspace.write("child/own.yaml", encrypted);
      const inModule = customStep("c", 'provider::conn3x::sops("${path.module}/own.yaml").token');
      workspace.write("child/main.circuit.hcl", `circuit "child" {\n${inModule}}`);
      const text = circuit(
        customStep("a", 'provider::conn3x::sops("secrets.yaml").token') +
          customStep("b", "ephemeral.conn3x_sops.file.data.token") +
          'module "child" {\n source = "./child"\n}',
        'ephemeral "conn3x_sops" "file" {\n path = "secrets.yaml"\n}',
      );
      expect((await apply(text)).log).toEqual(["write a", "write b", "write c"]);
      // A new value rules out that a deletion finds its credential by the stored hash.
      workspace.write("accepted", second);
      for (const name of ["secrets.yaml", "child/own.yaml"])
        workspace.write(name, tools.sops("secrets.yaml", `token: ${second}\n`, "--age", recipient));
      await apply(text, first, 0, "-destroy");
      expect(["a", "b", "c"].filter((name) => exists(`object-${name}`))).toEqual([]);
    },
  );

  test("runs a before action with the current secret", async () => {
    const { apply } = setUp("embedded");
    const action = (phase: string) =>
      `${phase} "${phase}" {\n command {\n cwd = path.cwd\n run = "echo ${phase} $TOKEN >>log"\n secret_environment = { TOKEN = var.token }\n}\n}\n`;
    const text = (content: string) =>
      circuit(`step "config" {\n file {\n path = "\${path.cwd}/config"\n content = "${content}"\n}\n}
maintenance "drain" {\n${action("before")}${action("after")}}`);
    await apply(text("1"));
    expect((await apply(text("1"), second)).log).toEqual([]);
    expect((await apply(text("2"), second)).log).toEqual([`before ${second}`, `after ${second}`]);
  });
});
