/** P5: tests that OpenTofu and Terraform do not destroy an object that has appeared or changed on a host since the plan. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../../support/program.ts";
import { compileDirectory } from "../compile-directory.ts";
import { type Engine, findEngines, withTitles } from "../engine.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";

const open = providerWorkspaces();

const changedSince = "Host has changed since the plan";

const step = (name: string, kind: string, settings: string) =>
  `step "${name}" {\n${kind} {\n${settings}\n}\n}\n`;
const path = (name: string) => `path = "\${path.cwd}/${name}"`;
const file = (name: string, content: string) => step(name, "file", `${path(name)}\ncontent = "${content}"`);

/** Each case has a host of its own, whose first step writes the file `NAME.first`. */
interface Case {
  /** The steps of an earlier apply. */
  readonly before?: string;
  readonly steps: string;
  /** The files that exist when the plan is created. */
  readonly found?: Readonly<Record<string, string>>;
  /** The file that receives the content `late` after the plan. */
  readonly late: string;
}

const purgedTree = (name: string, source: string) =>
  step(name, "tree", `${path(name)}\nsource = "${source}"\npurge = true`);

const refused: Readonly<Record<string, Case>> = {
  hotfix: { before: file("edited", "1"), steps: file("edited", "2"), late: "edited" },
  deletion: { before: file("removed", "1"), steps: "", late: "removed" },
  creation: { steps: file("new", "2"), late: "new" },
  enabling: {
    before: file("enabled", "1").replace("{", "{\nwhen = false"),
    steps: file("enabled", "2").replace("{", "{\nwhen = true"),
    late: "enabled",
  },
  replacement: {
    before: step("moved", "file", `${path("from")}\ncontent = "1"`),
    steps: step("moved", "file", `${path("to")}\ncontent = "1"`),
    late: "to",
  },
  tree: { before: purgedTree("site", "v1"), steps: purgedTree("site", "v2"), late: "site/upload" },
  newtree: { steps: purgedTree("www", "v2"), found: { "www/shown": "" }, late: "www/upload" },
  directory: {
    steps: step("conf", "directory", `${path("conf")}\npurge = true`),
    found: { "conf/shown": "" },
    late: "conf/extra",
  },
};

function openHosts(engine: Engine, isDriven = false, files: Readonly<Record<string, string>> = {}) {
  const workspace = open(engine, { "v1/index": "1", "v2/index": "2", ...files });
  const { directory } = workspace;
  return {
    write: workspace.write,
    read: (name: string) =>
      existsSync(join(directory, name)) ? readFileSync(join(directory, name), "utf8") : undefined,
    /** Writes one circuit for each host. */
    async configure(version: string, stepsByHost: Readonly<Record<string, string>>) {
      const circuits = Object.entries(stepsByHost).map(
        ([host, steps]) => `circuit "${host}" {
          hosts = { ${host} = "${host}" }
          ssh { transport = "local" }
          ${step("first", "file", `${path(`${host}.first`)}\ncontent = "${version}"`)}
          ${steps}
        }\n`,
      );
      workspace.write("main.circuit.hcl", circuits.join(""));
      await compileDirectory(directory);
    },
    async run(status: number, command: string, ...args: readonly string[]) {
      const result = await (isDriven
        ? program.run([command, `-engine=${engine.program}`, ...args], {
            cwd: directory,
            env: { TF_CLI_CONFIG_FILE: "/dev/null" },
          })
        : workspace.run([command, "-no-color", ...args]));
      const output = (result.stdout + result.stderr).replace(/[\s│]+/g, " ");
      expect(result.status, output).toBe(status);
      return output;
    },
  };
}

const select = (get: (one: Case) => string | undefined) =>
  Object.fromEntries(Object.entries(refused).map(([host, one]) => [host, get(one) ?? ""]));

describe.each(withTitles(findEngines()))("%s", { timeout: 300_000 }, (_, engine) => {
  describe.each([
    ["directly", false],
    ["with -engine", true],
  ])("%s", (_, isDriven) => {
    test("a saved plan writes nothing to a host that has changed, and a new plan applies", async () => {
      const cases = Object.entries(refused);
      const hosts = openHosts(engine, isDriven, Object.assign({}, ...cases.map(([, { found }]) => found)));
      await hosts.configure("1", { ...select(({ before }) => before), unchanged: "" });
      await hosts.run(0, "apply", "-auto-approve");
      await hosts.configure("2", { ...select(({ steps }) => steps), unchanged: "" });
      await hosts.run(0, "plan", "-out=tfplan");
      for (const [, { late }] of cases) hosts.write(late, "late");

      const output = await hosts.run(1, "apply", "tfplan");
      const describeHosts = () =>
        cases.map(([host, { late }]) => [host, hosts.read(`${host}.first`), hosts.read(late)]);
      expect(describeHosts()).toEqual(cases.map(([host]) => [host, "1", "late"]));
      expect(hosts.read("from")).toBe("1");
      expect(hosts.read("unchanged.first")).toBe("2");
      expect(new Set(output.match(/Error: \w+ \w+ \w+/g))).toEqual(new Set(["Error: Host has changed"]));

      await hosts.run(0, "plan", "-out=tfplan");
      await hosts.run(0, "apply", "tfplan");
      expect(cases.map(([host]) => hosts.read(`${host}.first`))).toEqual(cases.map(() => "2"));
    });

    test("a saved plan accepts an equal object, and the effects of its earlier steps", async () => {
      const hosts = openHosts(engine, isDriven, { adopted: "theirs" });
      const secret = (name: string) => step(name, "file", `${path(name)}\nsecret_content = "hidden"`);
      await hosts.configure("1", { web: file("updated", "1") + file("rewritten", "1") });
      await hosts.run(0, "apply", "-auto-approve");
      const install = "cd ${path.cwd} && for f in rewritten packaged secret; do echo stock >$f; done";
      await hosts.configure("2", {
        web: [
          file("updated", "2"),
          file("equal", "2"),
          file("adopted", "2"),
          secret("equal_secret"),
          step("install", "command", `run = "${install}"\ncreates = "\${path.cwd}/packaged"`),
          file("rewritten", "2"),
          file("packaged", "2"),
          secret("secret"),
        ].join(""),
      });
      await hosts.run(0, "plan", "-out=tfplan");
      hosts.write("updated", "2");
      hosts.write("equal", "2");
      hosts.write("equal_secret", "hidden");
      await hosts.run(0, "apply", "tfplan");
      expect(["adopted", "rewritten", "packaged", "secret"].map(hosts.read)).toEqual([
        "2",
        "2",
        "2",
        "hidden",
      ]);
    });
  });

  test("with -engine, compares a later batch of a rollout with the approved plan", async () => {
    const workspace = open(engine, { "h2.config": "1" });
    const { directory } = workspace;
    const circuit = `circuit "web" {
      hosts = { h1 = "h1", h2 = "h2" }
      ssh { transport = "local" }
      rollout { batch = 1 }
      ${step("config", "file", `${path("${host.name}.config")}\ncontent = "1"`)}
    }`;
    workspace.write("main.circuit.hcl", circuit);
    let isPlanned = false;
    const { status, stdout, stderr } = await program.run(
      ["apply", "-auto-approve", `-engine=${engine.program}`],
      {
        cwd: directory,
        env: { TF_CLI_CONFIG_FILE: "/dev/null" },
        watch(output) {
          if (isPlanned || !output.includes("Plan:")) return undefined;
          isPlanned = true;
          workspace.write("h2.config", "late");
          return undefined;
        },
      },
    );
    expect(status, stdout + stderr).toBe(1);
    expect(stdout + stderr).toContain(changedSince);
    const contents = ["h1", "h2"].map((host) => readFileSync(join(directory, `${host}.config`), "utf8"));
    expect(contents).toEqual(["1", "late"]);
  });

  test("checks a new secret in its turn, because the plan file lacks its content", async () => {
    const hosts = openHosts(engine);
    await hosts.configure("1", { web: step("key", "file", `${path("key")}\nsecret_content = "hidden"`) });
    await hosts.run(0, "plan", "-out=tfplan");
    hosts.write("key", "late");
    expect(await hosts.run(1, "apply", "tfplan")).toContain(changedSince);
    expect(hosts.read("key")).toBe("late");
  });

  test.runIf(engine.name === "tofu")("checks each update of an encrypted plan in its turn", async () => {
    const encryption = `terraform {
      encryption {
        key_provider "pbkdf2" "main" {
          passphrase = "correct horse battery staple"
          iterations = 200000
        }
        method "aes_gcm" "main" { keys = key_provider.pbkdf2.main }
        plan { method = method.aes_gcm.main }
      }
    }`;
    const hosts = openHosts(engine, false, { "encryption.tf": encryption });
    await hosts.configure("1", { web: file("edited", "1") });
    await hosts.run(0, "apply", "-auto-approve");
    await hosts.configure("2", { web: file("edited", "2") });
    await hosts.run(0, "plan", "-out=tfplan");
    hosts.write("edited", "late");
    expect(await hosts.run(1, "apply", "tfplan")).toContain("No further changes will be made to this host");
    expect([hosts.read("web.first"), hosts.read("edited")]).toEqual(["2", "late"]);
  });
});
