/** Tests reads such as `stat`, conditions as guards, and sequential loops. The hosts are local. */
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { kinds } from "../../src/resources/index.ts";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { type Engine, findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const circuit = (members: string, outside = "") => `${outside}
locals { root = "\${path.cwd}/host" }
circuit "web" {
  hosts = { a = "a" }
  ssh   = { transport = "local" }
  ${members}
}`;

const step = (name: string, kind: string, settings: string, args = "") =>
  `step "${name}" {\n${args}\n${kind} {\n${settings}\n}\n}\n`;
const at = (name: string) => `"\${local.root}/${name}"`;
const log = (word: string) => `run = "echo ${word} >> \${local.root}/log"`;
const handler = `handler "note" {\ncommand {\n${log("handler")}\n}\n}\n`;

function openProject(engine: Engine, runner: Runner) {
  const workspace = open(engine, {});
  const path = (name: string) => join(workspace.directory, "host", name);
  mkdirSync(path(""));
  const conn3x = (...args: readonly string[]) =>
    program.run(args, { cwd: workspace.directory, env: { TF_CLI_CONFIG_FILE: "/dev/null" } });
  const option = runner === "driven" ? [`-engine=${engine.program}`] : [];
  const plan = () =>
    runner === "plain"
      ? workspace.run(["plan", "-detailed-exitcode", "-no-color"])
      : conn3x("plan", "-detailed-exitcode", ...option);
  return {
    workspace,
    path,
    conn3x,
    option,
    apply: applyWith(program, engine, workspace, runner),
    read: (name: string) => readFileSync(path(name), "utf8"),
    write: (name: string, text: string) => workspace.write(`host/${name}`, text),
    async expectEmptyPlan() {
      const { status, stdout, stderr } = await plan();
      expect(status, stdout + stderr).toBe(0);
    },
  };
}

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  test.for(["embedded", "driven"] as const)(
    "%s: refuses a private file in the plan, and reads a public key from a private directory",
    async (runner) => {
      const { workspace, path, conn3x, option, write } = openProject(engine, runner);
      const run = async (members: string, ...args: readonly string[]) => {
        workspace.write("main.circuit.hcl", circuit(members));
        const { status, stdout, stderr } = await conn3x(...args, ...option);
        return { status, output: (stdout + stderr).replace(/[\s│]+/g, " ") };
      };
      const read = (name: string) => step("key", "read_file", `path = ${at(name)}`);
      const generate = step(
        "generate",
        "command",
        `run = "mkdir -m 700 \${local.root}/ssh && ssh-keygen -qN '' -f \${local.root}/ssh/id"`,
      );
      write("token", "secret");
      chmodSync(path("token"), 0o600);
      const refusal = 'Missing "sensitive" for a private file';
      expect(await run(read("token"), "plan")).toEqual({
        status: 1,
        output: expect.stringContaining(`Error: ${refusal}`),
      });
      // The command could replace the file.
      expect(await run(generate + read("token"), "plan")).toEqual({
        status: 0,
        output: expect.stringContaining(`Warning: ${refusal}`),
      });
      const copy = step("copy", "file", `path = ${at("copy")}\ncontent = step.key.content`);
      expect(await run(generate + read("ssh/id.pub") + copy, "apply", "-auto-approve")).toMatchObject({
        status: 0,
      });
      expect(readFileSync(path("copy"), "utf8")).toBe(readFileSync(path("ssh/id.pub"), "utf8"));
    },
  );

  test.for(["embedded", "driven"] as const)(
    "%s: reads after the earlier steps and handlers have run",
    async (runner) => {
      const { apply, read, expectEmptyPlan } = openProject(engine, runner);
      const text = (version: string) =>
        circuit(
          step(
            "tool",
            "file",
            `path = ${at("tool")}\nmode = "0755"\ncontent = "echo ${version}"`,
            "notify = [handler.note]",
          ) +
            handler +
            step("found", "stat", `path = ${at("tool")}`) +
            step("version", "query", `run = ${at("tool")}`, "when = step.found.exists") +
            step(
              "log",
              "read_file",
              `path = ${at("log")}\nsensitive = false`,
              "depends_on = [handler.note]",
            ) +
            step(
              "report",
              "file",
              `path = ${at("report")}\ncontent = "\${step.version.stdout}\${step.log.content}"`,
            ),
        );
      await apply(text("1"));
      expect(read("report")).toBe("1\nhandler\n");
      await expectEmptyPlan();
      await apply(text("2"));
      expect(read("report")).toBe("2\nhandler\nhandler\n");
      await expectEmptyPlan();
    },
  );

  test.for(["embedded", "plain"] as const)(
    "%s: reports neither a new result nor a secret one",
    async (runner) => {
      const { apply, write, read, conn3x, option, expectEmptyPlan } = openProject(engine, runner);
      write("secret", "hunter2-hunter2");
      const output = await apply(
        circuit(
          step("clock", "query", 'run = "date +%N"') +
            step("file", "read_file", `path = ${at("secret")}\nsensitive = true`) +
            step("cat", "query", 'run = "cat ${local.root}/secret"\nsensitive = true') +
            step(
              "copy",
              "file",
              `path = ${at("copy")}\nsecret_content = "\${step.file.sensitive_content} \${step.cat.sensitive_stdout}"`,
            ),
        ),
      );
      expect(output).not.toContain("hunter2");
      expect(read("copy")).toBe("hunter2-hunter2 hunter2-hunter2");
      await expectEmptyPlan();
      if (runner !== "plain") expect(await conn3x("drift", ...option)).toMatchObject({ status: 0 });
    },
  );

  test("masks the secret of an unchanged step when a saved plan is applied", async () => {
    const { apply, conn3x, workspace } = openProject(engine, "embedded");
    const file = step("env", "file", `path = ${at("env")}\nsecret_content = "hunter2-hunter2"`);
    await apply(circuit(file));
    const text = circuit(file + step("print", "command", 'run = "cat ${local.root}/env"'));
    writeFileSync(join(workspace.directory, "main.circuit.hcl"), text);
    expect(await conn3x("plan", "-out=saved")).toMatchObject({ status: 0 });
    expect(await conn3x("apply", "saved")).toMatchObject({ status: 0 });
    const state = readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8");
    expect(state).toContain("(secret)");
    expect(state).not.toContain("hunter2");
  });

  test.for(["embedded", "plain"] as const)("%s: fails if masked output is used", async (runner) => {
    const { apply, path } = openProject(engine, runner);
    const print = 'run = "echo /var/lib/postgresql"\nsecret_environment = { PGUSER = "postgres" }';
    const copy = step("copy", "file", `path = ${at("copy")}\ncontent = step.print.stdout`);
    await expect(apply(circuit(step("print", "query", print) + copy))).rejects.toThrow("masked");
    expect(existsSync(path("copy"))).toBe(false);
  });

  test.for(["embedded", "plain"] as const)(
    "%s: fails in the plan if an enabled step uses the secret result of a skipped step",
    async (runner) => {
      const { apply, read, path, expectEmptyPlan } = openProject(engine, runner);
      const secret = 'run = "echo hunter2"\nsensitive = true';
      const token = "step.token.sensitive_stdout";
      const stored = `${secret}\nstore_sensitive_stdout = true`;
      const use = (name: string, settings: string, args = "") =>
        step(name, "command", `${log(`${name}=$T`)}\n${settings}`, args);
      const pass = (value: string) => `secret_environment = { T = ${value}, UNSET = null }`;
      const text = (members: string) =>
        circuit(
          step("token", "command", stored, "when = false") +
            step("query", "query", secret, "when = false") +
            step("live", "command", stored.replace("echo", "touch ${local.root}/log; echo")) +
            members,
          'locals { env = { T = circuit.web.steps.token["a"].sensitive_stdout, OTHER = "other" } }',
        );
      const users = {
        direct: pass(token),
        stdin: `stdin = ${token}`,
        read: pass("step.query.sensitive_stdout"),
        chosen: pass(`host.name == "a" ? ${token} : null`),
        merged: "secret_environment = merge(local.env, { U = step.live.sensitive_stdout })",
        selected: pass("local.env.T"),
      };
      const failing = Object.entries(users).map(([name, settings]) => use(name, settings));
      // Both engines evaluate the same conditions, so the slower one gets a sample.
      for (const members of runner === "plain" ? failing.slice(-2, -1) : failing) {
        const output = (await apply(text(members), 1)).replace(/\s+/g, " ");
        expect(output).toMatch(/"sensitive_stdout" of web \/ (token|query) is null/);
        // The step "live" would have written the log if the apply had begun.
        expect(existsSync(path("log"))).toBe(false);
      }
      await apply(
        text(
          use("disabled", pass(token), "when = false") +
            use("unchosen", pass(`host.name == "b" ? ${token} : null`)) +
            use("tested", pass(`${token} != null ? ${token} : "tested"`)) +
            use("default", pass(`coalesce(${token}, "default")`)) +
            use("other", pass("local.env.OTHER")) +
            use("ran", pass("step.live.sensitive_stdout"), "when = null"),
        ),
      );
      expect(read("log")).toBe("unchosen=\ntested=tested\ndefault=default\nother=other\nran=hunter2\n");
      await expectEmptyPlan();
    },
  );

  test("skips a step whose for_each is an unevaluated inventory value", async () => {
    const { workspace, apply, expectEmptyPlan } = openProject(engine, "embedded");
    workspace.write("hosts.yml", 'all: { hosts: { a: { later: "{{ from_a_role }}" } } }');
    const text = (when: boolean) =>
      circuit(
        step("tidy", "directory", "path = local.root\npurge = true") +
          ["local.later", "toset(local.later)", "{ for one in local.later : one.name => one }"]
            .map((loop, i) =>
              step(`s${i}`, "directory", `path = ${at("${each.key}")}`, `for_each = ${loop}\nwhen = ${when}`),
            )
            .join(""),
        'locals { later = provider::conn3x::ansible_inventory("hosts.yml").a.vars.later }',
      );
    await apply(text(false));
    await expectEmptyPlan();
    expect(await apply(text(true), 1)).toContain("from_a_role");
  });

  test.for(["embedded", "driven"] as const)(
    "%s: switches a path between steps with opposite live conditions",
    async (runner) => {
      const { apply, read, write, path, expectEmptyPlan } = openProject(engine, runner);
      const variant = (name: string, when: string) =>
        step(name, "file", `path = ${at("mode")}\ncontent = "${name}"`, `when = ${when}`);
      const text = circuit(
        step("s", "stat", `path = ${at("flag")}\nknown_in_plan = true`) +
          variant("off", "!step.s.exists") +
          variant("on", "step.s.exists") +
          step("present", "file", `path = ${at("extra")}\ncontent = ""`, "when = !step.s.exists") +
          step("gone", "absent", `path = ${at("extra")}`, "when = step.s.exists"),
      );
      await apply(text);
      write("flag", "");
      await apply(text);
      expect(read("mode")).toBe("on");
      expect(existsSync(path("extra"))).toBe(false);
      await apply(text);
      expect(read("mode")).toBe("on");
      await expectEmptyPlan();
    },
  );

  test.for(["driven", "plain"] as const)(
    "%s: keeps a result with known_in_plan while the address of the same machine is unknown",
    async (runner) => {
      const { apply, read, write, expectEmptyPlan } = openProject(engine, runner);
      const text = (address: string, file: string) =>
        circuit(
          step("found", "read_file", `path = ${at(file)}\nsensitive = false\nknown_in_plan = true`) +
            step(
              "copy",
              "file",
              `path = ${at("copy")}\ncontent = step.found.content`,
              "notify = [handler.note]",
            ) +
            handler,
          `resource "terraform_data" "machine" { input = "${address}" }`,
        ).replace('a = "a"', 'a = { address = terraform_data.machine.output, host_id = "i-1" }');
      write("first", "one");
      write("second", "two");
      await apply(text("a", "first"));
      await apply(text("b", "first"));
      expect(read("log")).toBe("handler\n");
      await apply(text("c", "second"));
      expect([read("copy"), read("log")]).toEqual(["two", "handler\nhandler\n"]);
      await expectEmptyPlan();
    },
  );

  test.for(["driven", "plain"] as const)(
    "%s: keeps exchanged keys known after other commands, and never writes an outdated one",
    async (runner) => {
      const { apply, read, write, path, expectEmptyPlan } = openProject(engine, runner);
      const own = "${local.root}/${host.name}";
      const keys = 'join("", [for one in circuit.web.steps.public : one.stdout])';
      const text = (run: string, copy = "peers") =>
        circuit(
          step("key", "command", `run = "echo \${host.name} >${own}.key"\ncreates = "${own}.key"`) +
            step("other", "command", `run = "${run}"`, 'when = host.name == "a"') +
            step("public", "query", `run = "cat ${own}.key"`) +
            step("peers", "file", `path = "${own}.${copy}"\ncontent = ${keys}`),
        ).replace('a = "a"', 'a = "a", b = "b"');
      await apply(text("true"));
      expect(await apply(text("true; true"))).not.toMatch(/peers.* (?:will|may) /);
      write("tool", `echo rotated >${path("a.key")}`);
      const rotating = text("sh ${local.root}/tool", "copy");
      const output = await apply(rotating, 1);
      expect(output).toContain("Result changed during the apply");
      expect(output).not.toContain("inconsistent");
      expect(["a.copy", "b.copy"].filter((name) => existsSync(path(name)))).toEqual([]);
      await apply(rotating);
      expect(read("b.copy")).toBe("rotated\nb\n");
      await apply(text(`echo named >${own}.key`, "copy"));
      expect(read("b.copy")).toBe("named\nb\n");
      await expectEmptyPlan();
    },
  );

  test("runs a command whenever a read finds its path missing", async () => {
    const { apply, read, path, expectEmptyPlan } = openProject(engine, "embedded");
    const text = circuit(
      step("key", "stat", `path = ${at("key")}`) +
        step(
          "create",
          "command",
          'run = "cd ${local.root}; touch key; echo ran >> log"',
          "when = !step.key.exists\nnotify = [handler.note]",
        ) +
        handler,
    );
    await apply(text);
    await expectEmptyPlan();
    // No apply has stored a result in which the path exists.
    rmSync(path("key"));
    await apply(text);
    expect(read("log")).toBe("ran\nhandler\n".repeat(2));
    await apply(text);
    expect(read("log")).toBe("ran\nhandler\n".repeat(2));
  });

  test.for(["embedded", "driven"] as const)(
    "%s: keeps an object when its live condition becomes false",
    async (runner) => {
      const { apply, read, write, path, expectEmptyPlan } = openProject(engine, runner);
      const seed = (name: string, args = "notify = [handler.note]") =>
        step(name, "file", `path = ${at(name)}\ncontent = "seed"`, `when = !step.s.exists\n${args}`);
      const text = circuit(
        step("s", "stat", `path = ${at("kept")}`) +
          seed("kept") +
          seed("edited") +
          seed("deleted", 'on_remove = "delete"') +
          handler,
      );
      await apply(text);
      write("edited", "mine");
      await apply(text);
      expect(["kept", "edited", "log"].map(read)).toEqual(["seed", "mine", "handler\n"]);
      expect(existsSync(path("deleted"))).toBe(false);
      await expectEmptyPlan();
    },
  );

  test("removes such an object when its module is disabled", async () => {
    const { apply, workspace, path } = openProject(engine, "embedded");
    const seed = `path = "${path("seed")}"`;
    const steps =
      step("s", "stat", seed) + step("seed", "file", `${seed}\ncontent = ""`, "when = !step.s.exists");
    workspace.write("site/main.circuit.hcl", `circuit "site" {\n${steps}}`);
    for (const when of [true, false]) {
      await apply(circuit(`module "site" {\nsource = "./site"\nwhen = ${when}\n}`));
      expect(existsSync(path("seed"))).toBe(when);
    }
  });

  test("repeats a step for the results of find", async () => {
    const { apply, write, path } = openProject(engine, "embedded");
    for (const name of ["a.old", "b c.old", "d.conf"]) write(name, "");
    await apply(
      circuit(
        step("old", "find", 'paths = [local.root]\npatterns = ["*.old"]') +
          step("gone", "absent", "path = each.value", "for_each = toset(step.old.files)"),
      ),
    );
    expect(["a.old", "b c.old", "d.conf"].filter((name) => existsSync(path(name)))).toEqual(["d.conf"]);
  });

  test.for(["embedded", "driven"] as const)(
    "%s: skips a step of any kind whose settings are null or invalid",
    async (runner) => {
      const { apply, conn3x, expectEmptyPlan } = openProject(engine, runner);
      const steps = [...kinds.values()]
        .filter(({ role, name }) => role === "step" && name !== "facts")
        .flatMap(({ name, schema }) => {
          const required = Object.entries(schema.attributes).filter(([, one]) => one.required);
          return ["none", "empty"].map((value) =>
            step(
              `${name}_${value}`,
              name,
              required
                .map(([setting, { type }]) => `${setting} = local.${type.kind === "string" ? value : "none"}`)
                .join("\n"),
              "when = local.none != null",
            ),
          );
        });
      const outside = 'locals {\nnone = null\nempty = ""\n}';
      await apply(circuit(steps.join(""), outside));
      await expectEmptyPlan();
      if (runner === "embedded")
        for (const command of ["lint", "drift", "show"])
          expect(await conn3x(command)).toMatchObject({ status: 0 });
      await apply(circuit(step("other", "assert", "condition = true")));
    },
  );

  test.for(["embedded", "driven"] as const)(
    "%s: skips a step whose settings or for_each cannot be evaluated",
    async (runner) => {
      const { workspace, apply, path, expectEmptyPlan } = openProject(engine, runner);
      workspace.write(
        "site/main.circuit.hcl",
        `variable "site" { type = any }\ncircuit "site" {\n${step("page", "file", 'path = "${var.site.path}.${each.key}.module"\ncontent = ""', "for_each = var.site.pages")}}`,
      );
      const text = (site: string, when = "local.site != null") =>
        circuit(
          step("tidy", "directory", 'path = local.root\npurge = true\nkeep = ["*.module"]') +
            step(
              "one",
              "file",
              "path = local.site.path\ncontent = <<-END\n${local.site.path}\nEND",
              `when = ${when}`,
            ) +
            step(
              "many",
              "directory",
              'path = "${local.site.path}.${each.key}"',
              `for_each = local.site.pages\nwhen = ${when} && each.key != "y"`,
            ) +
            step("none", "directory", "path = local.nothing", "when = false") +
            `module "site" {\nsource = "./site"\nsite = local.site\nwhen = ${when}\n}`,
          `locals {\nsite = ${site}\nnothing = null\n}`,
        );
      const listFound = () =>
        ["site", "site.x", "site.y", "site.x.module"].filter((name) => existsSync(path(name)));
      await apply(text("null"));
      await expectEmptyPlan();
      await apply(text(`{ path = ${at("site")}, pages = { x = 1, y = 2 } }`));
      expect(listFound()).toEqual(["site", "site.x", "site.x.module"]);
      await apply(text("null"));
      expect(listFound()).toEqual([]);
      await expectEmptyPlan();
      expect(await apply(text("{ pages = {} }", "local.site != 1"), 1)).toMatch(
        /attribute[\s│]+named[\s│]+"path"/,
      );
    },
  );

  test("the first plan knows the results after steps that are only adopted", async () => {
    const { workspace, write, conn3x, option } = openProject(engine, "embedded");
    write("first", "1");
    write("second", "1");
    workspace.write(
      "main.circuit.hcl",
      circuit(
        step("first", "file", `path = ${at("first")}\ncontent = "1"`) +
          step("value", "query", 'run = "cat ${local.root}/first"') +
          step("second", "file", `path = ${at("second")}\ncontent = step.value.stdout`) +
          step("later", "command", 'run = "true"'),
      ),
    );
    // The files are already in place, so the command needs a choice.
    const { stdout } = await conn3x("plan", "-replace=web/later", ...option);
    expect(stdout).toContain("2 to adopt; 1 command to run");
    expect(stdout).not.toMatch(/known after apply|query/);
  });

  test("a read follows the removal of an earlier step", async () => {
    const { apply, read } = openProject(engine, "embedded");
    const rest =
      step("seen", "stat", `path = ${at("old")}`) +
      step("report", "file", `path = ${at("report")}\ncontent = step.seen.exists`);
    await apply(circuit(step("old", "file", `path = ${at("old")}\ncontent = ""`) + rest));
    expect(read("report")).toBe("true");
    await apply(circuit(rest));
    expect(read("report")).toBe("false");
  });

  test("a read does not start a maintenance, and runs no command with -untrusted", async () => {
    const { workspace, apply, read, path, conn3x } = openProject(engine, "embedded");
    const text = (run: string) =>
      circuit(
        `${step("probe", "query", `run = "${run}"`)}maintenance "m" {\nbefore "out" {\ncommand {\n${log("out")}\n}\n}\nafter "in" {\ncommand {\n${log("in")}\n}\n}\n}`,
      );
    await apply(text("date +%N"));
    await apply(text("echo other"));
    expect(read("log")).toBe("in\n");
    workspace.write("main.circuit.hcl", text("touch ${local.root}/ran"));
    await conn3x("plan", "-untrusted");
    expect(existsSync(path("ran"))).toBe(false);
    await conn3x("plan");
    expect(existsSync(path("ran"))).toBe(true);
  });

  test("a sequential step runs its instances in the order of their keys", async () => {
    const { apply, read } = openProject(engine, "embedded");
    const loop =
      'sequential = true\nfor_each = { for i, delay in [0.3, 0, 0.1] : format("%03d", i) => delay }';
    await apply(
      circuit(
        step("each", "command", 'run = "sleep ${each.value}; echo ${each.key} >> ${local.root}/log"', loop),
      ),
    );
    expect(read("log")).toBe("000\n001\n002\n");
  });
});
