/** Tests `-adopt` with every engine on local hosts. Each command and handler appends to a log, which is the oracle. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { reusedProgram } from "../support/program.ts";
import { findEngines } from "./engine.ts";

const block = (type: string, name: string, kind: string, settings: string, more = ""): string =>
  `${type} "${name}" {\n${kind} {\n${settings}\n}\n${more}\n}\n`;

const path = (name: string): string => `"\${path.cwd}/\${host.name}/${name}"`;
const log = (name: string, host = "-${host.name}"): string =>
  `run = "echo ${name}${host} >>\${path.cwd}/log"`;
const notify = (name = "restart"): string => `notify = [handler.${name}]`;

const file = (name: string, more = "", content = '"x"'): string =>
  block("step", name, "file", `path = ${path(name)}\ncontent = ${content}`, more);
const command = (name: string, settings = "", more = ""): string =>
  block("step", name, "command", `${log(name)}\n${settings}`, more);
const handler = (name = "restart"): string => block("handler", name, "command", log(name));

const circuit = (hosts: string, body: string, name = "web"): string => `circuit "${name}" {
  hosts = { for name in split(" ", "${hosts}") : name => name }
  ssh {
    transport = "local"
  }
  ${body}
}
`;

const maintenance = `maintenance "pool" {
${block("before", "drain", "command", log("drain"))}${block("after", "enable", "command", log("enable"))}}\n`;

const engines = [{ name: "embedded", program: "embedded" }, ...findEngines()];

describe.each(engines)("-adopt under $name", { timeout: 900_000 }, ({ name, program }) => {
  /** Creates a configuration, and the files that the hosts already have, with the content `x`. */
  function setUp(configuration: string, existing: string) {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-adopt-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const write = (name: string, text: string): void => {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), text);
    };
    const run = async (commandLine: string, status = 0): Promise<string> => {
      const args = [...commandLine.split(" "), `-engine=${program}`];
      const result = await reusedProgram.run(args, { cwd: directory });
      const output = result.stdout + result.stderr;
      expect(result.status, output).toBe(status);
      return output.replace(/\s+/g, " ");
    };
    /** Returns the sorted names of the commands and handlers that the apply has run. */
    const apply = async (args = "-auto-approve -adopt", status = 0): Promise<string> => {
      write("log", "");
      await run(`apply ${args}`, status);
      return readFileSync(join(directory, "log"), "utf8").trim().split("\n").sort().join(" ");
    };
    write("main.circuit.hcl", configuration);
    for (const name of existing.split(" ")) write(name, "x");
    return { directory, write, run, apply };
  }

  test("runs commands and handlers only on the hosts that are not configured", async () => {
    const render = (content: string) =>
      circuit(
        "bare done edited",
        command("first") +
          block("step", "gone", "absent", `path = ${path("gone")}`, notify()) +
          file("config", notify(), content) +
          file("other", notify("reload")) +
          command("build", "triggers = { config = step.config.revision }", notify("reload")) +
          command("init", `creates = ${path("other")}`, notify()) +
          command("check", 'unless = "true"', notify()) +
          handler() +
          handler("reload") +
          maintenance,
      );
    const { write, run, apply } = setUp(render('"x"'), "done/config done/other edited/other");
    write("edited/config", "y");
    const plan = await run("plan -adopt -out=saved");
    expect(plan).toMatch(/restart .{0,80} done will be recorded without running /);
    expect(plan).toMatch(
      /first .{0,80} bare will run for the first time; not adopted because config changes the/,
    );
    expect(plan).toMatch(/build .{0,80} edited will run for the first time; not adopted because config/);
    expect(await apply("saved")).toBe(
      "build-bare build-edited enable-bare enable-edited first-bare reload-bare reload-edited restart-bare restart-edited",
    );
    await run("plan -detailed-exitcode");
    write("main.circuit.hcl", render('host.name == "done" ? "z" : "x"'));
    expect(await apply()).toBe("build-done drain-done enable-done reload-done restart-done");
  });

  test.each([
    ["in the same run", "", "-auto-approve"],
    ["by an earlier run", file("config"), "-auto-approve -adopt"],
  ])("records a command that replaces an adopted step, with evidence adopted %s", async (_, first, args) => {
    const directory = block("step", "data", "directory", `path = ${path("data")}`);
    const { write, apply } = setUp(circuit("a", first + directory), "a/config a/data/page");
    await apply(args);
    write("main.circuit.hcl", circuit("a", file("config") + command("init")));
    expect(await apply()).toBe("");
    write("main.circuit.hcl", circuit("a", file("config") + command("init") + command("later")));
    expect(await apply()).toBe("later-a");
  });

  test("stores and prints no secret, and restarts after a later rotation", async () => {
    const render = (secret: string) =>
      circuit(
        "a",
        block("step", "key", "file", `path = ${path("key")}\nsecret_content = "${secret}"`, notify()) +
          command("init", 'secret_environment = { TOKEN = "s3cret-token" }') +
          handler(),
      );
    const { directory, write, run, apply } = setUp(render("s3cret-old"), "a/key");
    write("a/key", "s3cret-old");
    const output = await run("apply -auto-approve -adopt");
    expect(output).toContain("will be recorded without running");
    expect(output + readFileSync(join(directory, "terraform.tfstate"), "utf8")).not.toContain("s3cret");
    write("main.circuit.hcl", render("s3cret-new"));
    expect(await apply()).toBe("restart-a");
  });

  test("runs a recorded handler if its step changes the host after all", async () => {
    const edit = 'run = "printf y >${path.cwd}/a/config"\nunless = "grep y ${path.cwd}/a/config"';
    const { run, apply } = setUp(
      circuit("a", block("step", "edit", "command", edit) + file("config", notify()) + handler()),
      "a/config",
    );
    expect(await run("plan")).toContain("To record them without running them, add -adopt.");
    expect(await run("plan -adopt")).toMatch(
      /restart .{0,80} without running, unless config turns out to change/,
    );
    expect(await apply()).toBe("restart-a");
  });

  /** Applies a circuit with a command on the hosts `a` and `b`, and then deletes the state. */
  async function loseState(more = "") {
    const steps = file("motd") + file("config") + command("seed") + more;
    const project = setUp(circuit("a b", steps), "a/other b/other c/other");
    await project.apply("-auto-approve");
    for (const name of ["terraform.tfstate", "terraform.tfstate.backup"])
      rmSync(join(project.directory, name), { force: true });
    return { ...project, steps };
  }

  test("refuses to repeat a command without the state, and records it although a file differs", async () => {
    const { write, run, apply, steps } = await loseState(
      command("index", "triggers = { motd = step.motd.revision }"),
    );
    write("a/motd", "edited");
    write("main.circuit.hcl", circuit("a b c", steps));
    const refusal = await run("plan", 1);
    expect(refusal).toContain("Command may already have run");
    expect(refusal).toContain("web/seed on a, b (already in place: config and motd)");
    expect(refusal).toContain("without running them, add -adopt.");
    expect(await apply("-auto-approve", 1)).toBe("");
    expect(await apply()).toBe("index-a index-c seed-c");
    await run("plan -detailed-exitcode");
  });

  test("repeats the commands that -replace names, and no others", async () => {
    const { run, apply } = await loseState(command("warm"));
    const [, advice] = /To run them, add (.*?)\.( |$)/.exec(await run("plan -limit=a", 1))!;
    expect(advice).toBe("-replace=web/seed -replace=web/warm");
    expect(await run("plan -limit=a -replace=web/seed", 1)).not.toContain("web/seed");
    expect(await apply(`-auto-approve -limit=a ${advice}`)).toBe("seed-a warm-a");
    expect(await run("plan", 1)).toContain(`To run them, add ${advice} -limit=b.`);
    await run("plan -adopt -replace=web/warm -limit=b -out=saved");
    expect(await apply("saved")).toBe("warm-b");
    await run("plan -detailed-exitcode");
  });

  test("needs no choice for a stock file, or for a command that is added to a managed host", async () => {
    const steps = file("issue") + command("seed");
    const { directory, write, apply } = setUp(circuit("a", steps), "a/issue a/extra");
    utimesSync(join(directory, "a/issue"), 0, 0);
    expect(await apply("-auto-approve")).toBe("seed-a");
    write("main.circuit.hcl", circuit("a", file("extra") + command("added") + steps));
    expect(await apply("-auto-approve")).toBe("added-a");
  });

  test("generates a secret again only on request, with or without -adopt", async () => {
    const settings = 'run = "echo $$; echo password >>log"\nsensitive = true\nstore_sensitive_stdout = true';
    const steps =
      block("step", "password", "command", settings.replace("log", "${path.cwd}/log"), "run_once = true") +
      block("step", "key", "file", `path = ${path("key")}\nsecret_content = step.password.sensitive_stdout`);
    const { directory, run, apply } = setUp(circuit("a b", steps), "a/other b/key");
    for (const args of ["plan", "plan -adopt"]) {
      const refusal = await run(args, 1);
      expect(refusal).toContain("web/password on a (already in place: key)");
      expect(refusal).toContain("Otherwise, add -replace=web/password to run them.");
    }
    // A file that came with the host holds no generated secret.
    utimesSync(join(directory, "b/key"), 0, 0);
    await run("plan");
    utimesSync(join(directory, "b/key"), new Date(), new Date());
    expect(await apply("-auto-approve -replace=web/password")).toBe("password");
  });

  // All engines share the rules that the remaining tests check.
  if (name !== "embedded") return;

  test.each([
    ["most files are missing", file("one") + file("two") + command("seed"), "seed-a"],
    ["the command has a guard", command("seed", 'unless = "grep -q seed ${path.cwd}/log"'), "seed-a"],
    ["the command belongs to a handler", file("one", notify()) + handler(), "restart-a"],
    [
      "a read decides on the command",
      block("step", "mark", "stat", `path = ${path("mark")}`) +
        command("seed", "", "when = !step.mark.exists"),
      "seed-a",
    ],
  ])("needs no choice if %s", async (_, steps, ran) => {
    expect(await setUp(circuit("a", file("config") + steps), "a/config").apply("-auto-approve")).toBe(ran);
  });

  test("keeps a command recorded if an earlier step fails", async () => {
    const wait = block("step", "gate", "wait_for", `path = ${path("open")}\ntimeout = 1`);
    const steps = file("config") + wait + file("late") + command("seed") + command("warm");
    const { write, apply } = setUp(circuit("a", steps), "a/config");
    expect(await apply("-auto-approve -adopt", 1)).toBe("");
    write("a/open", "");
    expect(await apply("-auto-approve")).toBe("");
  });

  test("needs no choice for a new circuit that shares a file with a managed one", async () => {
    const base = circuit("a", file("config"), "base");
    const { write, apply } = setUp(base, "a/other");
    await apply("-auto-approve");
    write(
      "main.circuit.hcl",
      base + circuit("a", `depends_on = [circuit.base]\n${file("config")}${command("seed")}`),
    );
    expect(await apply("-auto-approve")).toBe("seed-a");
  });

  test("needs no choice for a command of a ready-made module", async () => {
    const call = `module "tls" {
      source         = "conn3x//certificates"
      authority_host = "a"
      certificates   = { web = { reload = ["nginx"] } }
    }\n`;
    const names = [..."123456"].map((digit) => `f${digit}`);
    const steps = names.map((name) => file(name)).join("") + call + command("seed");
    const { run } = setUp(circuit("a", steps), names.map((name) => `a/${name}`).join(" "));
    expect(await run("plan", 1)).toContain("To run them, add -replace=web/seed.");
  });

  test("states that a command whose output is used cannot be recorded", async () => {
    const { run } = await loseState(file("copy", "", "step.seed.stdout"));
    expect(await run("plan", 1)).toContain(
      "-adopt still runs web/seed, because the configuration uses its output.",
    );
  });

  test("lets the output of a command decide only the steps that depend on it", async () => {
    const check = `run = "echo check-\${host.name} >>\${path.cwd}/log; test ! -e \${path.cwd}/\${host.name}/fault"`;
    const failed = "when = step.check.exit_code != 0";
    const { directory, run } = setUp(
      circuit(
        "bare done faulty",
        block("step", "sane", "assert", "condition = true") +
          file("config") +
          command("early", "", notify()) +
          block("step", "check", "command", `${check}\nsuccess_codes = [0, 1]`, notify()) +
          command("repair", "", failed) +
          file("report", failed) +
          block("step", "stop", "assert", "condition = false", "when = step.check.exit_code > 1") +
          command("late", "triggers = { repair = step.repair.revision }", notify("reload")) +
          handler() +
          handler("reload"),
      ),
      "bare/other done/config faulty/config faulty/fault",
    );
    const output = await run("apply -adopt -auto-approve -expand");
    expect(readFileSync(join(directory, "log"), "utf8").trim().split("\n").sort().join(" ")).toBe(
      "check-bare check-done check-faulty early-bare late-bare late-faulty reload-bare reload-faulty repair-faulty restart-bare",
    );
    expect(output).not.toContain("Assertion will fail");
    for (const host of ["bare", "done", "faulty"])
      expect(output).toContain(`sane assert ${host} will be checked`);
    expect(output).toMatch(/repair .{0,120} will run if its "when" condition turns out to be true/);
    for (const step of ["repair", "report", "stop"])
      expect(output).toContain(`${step} on done: Skipped (when = false)`);
    expect(output).toContain("repair on faulty: Ran");
    expect(output).toContain("7 commands and 3 handlers ran");
    await run("plan -detailed-exitcode");
  });

  test("runs a handler and a command that a failed apply has left pending", async () => {
    const wait = block("step", "gate", "wait_for", `path = ${path("open")}\ntimeout = 1`);
    const { write, apply } = setUp(
      circuit(
        "a",
        file("config", notify()) + wait + command("init") + file("other") + file("new") + handler(),
      ),
      "a/other",
    );
    expect(await apply("-auto-approve -adopt", 1)).toBe("");
    write("a/open", "");
    expect(await apply()).toBe("init-a restart-a");
  });

  test("lets the apply decide if a step depends on a read", async () => {
    const { run, apply } = setUp(
      circuit(
        "done marked",
        command("early") +
          block("step", "marker", "stat", `path = ${path("marker")}`) +
          file("config") +
          file("extra", `when = step.marker.exists\n${notify()}`) +
          command("init", `creates = ${path("config")}`, `when = !step.marker.exists\n${notify()}`) +
          command(
            "late",
            "triggers = { a = step.extra.revision, b = step.init.revision }",
            notify("reload"),
          ) +
          handler() +
          handler("reload"),
      ),
      "done/config marked/config marked/marker",
    );
    expect(await run("plan -adopt")).toMatch(/late .{0,99} without running, unless extra and init turn out/);
    expect(await apply()).toBe("late-marked reload-marked restart-marked");
    await run("plan -detailed-exitcode");
  });

  const edit = (name: string, kind: string, settings: string, target = "config"): string =>
    block("step", name, kind, `path = ${path(target)}\n${settings}`, notify());

  test("notices that a step has changed since a saved plan", async () => {
    const steps = file("config", "", '"x\\n"') + edit("line", "line", 'line = "y"') + handler();
    const { directory, write, run, apply } = setUp(
      circuit("a", steps, "one") + circuit("b", steps + command("init"), "two"),
      "a/config",
    );
    for (const host of ["a", "b"]) write(`${host}/config`, "x\ny\n");
    await run("plan -adopt -out=saved");
    for (const host of ["a", "b"]) write(`${host}/config`, "x\n");
    write("log", "");
    expect(await run("apply saved", 1)).toContain("is no longer up to date");
    const read = (name: string) => readFileSync(join(directory, name), "utf8");
    expect(["log", "a/config", "b/config"].map(read)).toEqual(["restart-a\n", "x\ny\n", "x\n"]);
    // The plan has seen that the command has run, and a later edit of a file does not undo that.
    expect(await apply()).toBe("restart-b");
  });

  test("records the handler of an imported step that is up to date", async () => {
    const { write, run, apply } = setUp(circuit("a b", file("config", notify()) + handler()), "a/config");
    write("b/config", "y");
    write(
      "import.tf",
      `import {\nfor_each = toset(["a", "b"])\nto = conn3x_file.web__config[each.key]\nid = "web/\${each.key}:\${path.cwd}/\${each.key}/config"\n}\n`,
    );
    expect(await apply()).toBe("restart-b");
    await run("plan -detailed-exitcode");
  });

  const count = block("step", "count", "query", `run = "cat \${path.cwd}/log | grep -c \${host.name} || :"`);
  const report = file("report", "", "trimspace(step.count.stdout)");

  test("plans a read after handlers and commands that are recorded", async () => {
    const check = block("step", "check", "assert", 'condition = true\nmessage = "no"');
    const { directory, write, run, apply } = setUp(
      circuit("bare done", check + file("config", notify()) + command("init") + handler(), "one") +
        circuit("bare done", `depends_on = [circuit.one]\n${count}${report}`, "two"),
      "done/config",
    );
    write("done/report", "0");
    expect(await run("plan -adopt -limit=done")).not.toMatch(/and updated|not known/);
    expect(await apply()).toBe("init-bare restart-bare");
    expect(readFileSync(join(directory, "bare/report"), "utf8")).toBe("2");
  });

  test("fails instead of using a read that a command has outdated", async () => {
    const { directory, run } = setUp(
      circuit("bare", file("config") + command("init") + count + report + file("missing")),
      "bare/config",
    );
    expect(await run("apply -adopt -auto-approve", 1)).toContain("the result has changed");
    await run("apply -auto-approve");
    expect(readFileSync(join(directory, "bare/report"), "utf8")).toBe("1");
  });

  const shared = (more: string) =>
    circuit("lb", "", "balancer") +
    circuit(
      "a b c",
      `${more}\n${file("config", notify("reload"))}` +
        command("migrate", "", "run_once = true") +
        command("warm") +
        block("handler", "reload", "command", log("reload", ""), 'run_on = "lb"'),
    );

  test("records a shared handler across batches and across runs with -limit", async () => {
    const { run, apply } = setUp(shared("rollout {\nbatch = 1\n}"), "a/config b/config c/config");
    expect(await apply("-auto-approve -adopt -limit=a,b")).toBe("");
    expect(await apply("-auto-approve -adopt -limit=c")).toBe("");
    await run("plan -detailed-exitcode");
  });

  test("decides separately for each target of a shared handler", async () => {
    const target = 'run_on = "lb-${host.name}"';
    const { apply } = setUp(
      circuit("lb-a lb-b", "", "balancer") +
        circuit(
          "a b",
          file("config", notify("reload")) + block("handler", "reload", "command", log("reload", ""), target),
        ),
      "a/config",
    );
    expect(await apply()).toBe("reload");
  });

  test("records the handlers and commands of modules", async () => {
    const call = (name: string) =>
      `module "${name}" {\nsource = "./role"\nname = "${name}"\n${notify()}\n}\n`;
    const { write, run, apply } = setUp(
      circuit(
        "a b",
        file("site", "notify = [module.one.handler.reload]") +
          call("one") +
          call("two") +
          file("off", `when = false\n${notify()}`) +
          block(
            "step",
            "each",
            "file",
            `path = ${path("${each.key}")}\ncontent = "x"`,
            `for_each = toset(["k"])\n${notify()}`,
          ) +
          handler(),
      ),
      "a/site a/one a/two a/k b/site b/one b/k",
    );
    write(
      "role/main.circuit.hcl",
      `variable "name" {}\ncircuit "role" {\n${block("step", "config", "file", `path = ${path("${var.name}")}\ncontent = "x"`, notify("reload"))}${command("init")}${block("handler", "reload", "command", log("${var.name}"), "expose = true")}}`,
    );
    const { resource_changes: changes } = JSON.parse(
      await run("plan -adopt -out=saved").then(() => run("show -json saved")),
    );
    expect(
      changes.find(({ address }: { address: string }) => address.endsWith('web__restart["a"]')).conn3x,
    ).toMatchObject({ effect: "recorded", adoption: { outcome: "recorded" } });
    expect(await apply()).toBe("restart-b two-b");
    await run("plan -detailed-exitcode");
  });

  test("needs a step that a bare host would lack, and runs a command whose output is used", async () => {
    const { run, apply } = setUp(
      circuit("a", block("step", "home", "directory", `path = ${path("")}`) + command("trivial"), "one") +
        circuit("b", command("alone"), "two") +
        circuit(
          "c",
          `${file("config") + command("token")}locals {\ntoken = step.token\n}\n` +
            file("copy", "", "local.token.stdout"),
          "three",
        ),
      "a/other c/config",
    );
    const plan = await run("plan -adopt");
    expect(plan).toMatch(/trivial .{0,120} no step shows that the host is already configured/);
    expect(plan).toMatch(/token .{0,120} runs only because the configuration uses its output/);
    expect(await apply()).toBe("alone-b token-c trivial-a");
  });

  test("does not take a file with ignored content as evidence, and never overwrites or deletes it", async () => {
    const ignoring = file("config", 'drift {\nignore = ["content"]\n}', '"initial"');
    const { directory, write, apply } = setUp(circuit("a", ignoring + command("init")), "a/config");
    expect(await apply()).toBe("init-a");
    write("main.circuit.hcl", circuit("a", command("init")));
    await apply();
    expect(readFileSync(join(directory, "a/config"), "utf8")).toBe("x");
  });

  test("evaluates the condition of a changed command without it", async () => {
    const render = (version: number, earlier = "") =>
      circuit(
        "a",
        earlier +
          command("init", `unless = "test -e \${path.cwd}/done"\ntriggers = { v = ${version} }`, notify()) +
          handler(),
      ).replace("echo init", "touch ${path.cwd}/done; echo init");
    const { write, run, apply } = setUp(render(1), "done");
    await apply("-auto-approve");
    write("main.circuit.hcl", render(2));
    expect(await run("plan")).toMatch(/init .* will be skipped because of its run condition \(unless test/);
    expect(await apply("-auto-approve")).toBe("");
    write("main.circuit.hcl", render(3, block("step", "reset", "command", 'run = "rm ${path.cwd}/done"')));
    expect(await run("plan")).toContain("an earlier step may still make it run");
    expect(await apply("-auto-approve")).toBe("init-a restart-a");
  });

  test("reports a command that runs although the plan has skipped it", async () => {
    const render = (flag: string) =>
      circuit("a", command("init", `unless = "test -e \${path.cwd}/${flag}"`, notify()) + handler()).replace(
        "echo init",
        `touch \${path.cwd}/${flag}; echo init`,
      );
    const { directory, write, run, apply } = setUp(render("old"), "old new");
    await apply("-auto-approve");
    write("main.circuit.hcl", render("new"));
    expect(await run("plan -out=saved")).toContain("1 to update in the state only");
    rmSync(join(directory, "new"));
    expect(await run("apply saved")).toContain("1 of 1 host changed. 1 command");
    expect(readFileSync(join(directory, "log"), "utf8")).toMatch(/init-a\nrestart-a\n$/);
  });

  test("marks the creations that a plan without it cannot confirm", async () => {
    const { run } = setUp(
      circuit(
        "a",
        file("config") +
          command("init", `creates = ${path("config")}`) +
          block("step", "gone", "absent", `path = ${path("gone")}`) +
          block("step", "seen", "stat", `path = ${path("seed")}`) +
          file("seed", "when = !step.seen.exists"),
      ),
      "a/config a/seed",
    );
    const plan = await run("plan");
    expect(plan).toMatch(/gone .{0,80} will be removed only if an earlier step makes that necessary/);
    expect(plan).toMatch(/seed .{0,80} will be created if its "when" condition turns out to be true/);
    expect(plan).toContain("No object is known to differ.");
  });

  test("adopts a file that already has the edits of later steps", async () => {
    const { directory, write, run, apply } = setUp(
      circuit(
        "done unedited",
        file("config", notify(), '"port 1\\nold\\n"') +
          edit("port", "line", 'regexp = "^port"\nline = "port 2"') +
          edit("word", "replace", 'regexp = "old"\nreplacement = "new"') +
          edit("mode", "permissions", 'mode = "0644"') +
          block("step", "copy", "file", `path = ${path("copy")}\nsource = "source"`, notify()) +
          edit("key", "line", 'line = "y"', "copy") +
          command("init") +
          handler(),
      ),
      "done/config",
    );
    write("source", "x\n");
    write("done/config", "port 2\nnew\n");
    write("unedited/config", "port 1\nold\n");
    for (const host of ["done", "unedited"]) write(`${host}/copy`, "x\ny\n");
    const identify = () => ["config", "copy"].map((one) => statSync(join(directory, "done", one)).ctimeMs);
    const before = identify();
    const plan = await run("plan -limit=done -replace=web/init");
    expect(plan).toContain("To record them without running them, add -adopt.");
    expect(plan).not.toMatch(/and updated|receives the edits/);
    expect(await apply()).toBe("restart-unedited");
    expect(identify()).toEqual(before);
    expect(readFileSync(join(directory, "unedited/config"), "utf8")).toBe("port 2\nnew\n");
    await run("plan -detailed-exitcode");
  });

  test("runs a shared handler and a run_once command for a bare host", async () => {
    expect(await setUp(shared(""), "a/config b/config").apply()).toBe("reload warm-c");
    expect(await setUp(shared(""), "b/config c/config").apply()).toBe("migrate-a reload warm-a");
  });
});
