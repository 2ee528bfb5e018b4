/**
 * Tests `conn3x procedure` against hosts that all use the local transport. The steps append to a log file, which shows
 * what ran and in which order. The lab test for `conn3x//patch` covers real hosts.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { App, command, host, Procedure, synthesize } from "../../../src/sdk/constructs/index.ts";
import { bundleProgram, type Program, type RunOptions } from "../../support/program.ts";

let program: Program;
let cwd: string;

beforeAll(async () => {
  program = await bundleProgram();
}, 180_000);
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), "conn3x-procedure-"));
});
afterEach(() => rmSync(cwd, { recursive: true }));

async function conn3x(args: string, options: RunOptions = {}) {
  const { status, stdout, stderr } = await program.run(args.split(" "), { cwd, ...options });
  return { status, stdout, text: `${stdout}${stderr}`.replace(/\s+/g, " ") };
}

const write = (text: string, name = "main.circuit.hcl") => writeFileSync(join(cwd, name), text);
const read = (name: string): string => readFileSync(join(cwd, name), "utf8");
const readLog = (): string => (existsSync(join(cwd, "log")) ? read("log").trim().replaceAll("\n", " ") : "");
const run = (options: RunOptions = {}) => conn3x("procedure p -auto-approve", options);

const hosts = 'hosts = { a = "a.test", b = "b.test" }\nssh {\ntransport = "local"\n}\n';
const procedure = (...members: readonly string[]): string =>
  `procedure "p" {\n${hosts}rollout {\nbatch = 1\n}\n${members.join("\n")}\n}\n`;

/** Returns a block whose command logs `HOST:NAME`, and then runs `more`. */
const logs = (type: string, name: string, { more = "true", args = "", settings = "" } = {}): string =>
  `${type} "${name}" {\n${args}\ncommand {\nrun = "echo \${host.name}:${name} >>${cwd}/log; ${more}"\n${settings}\n}\n}`;

/** Returns a step that writes the file `NAME-HOST`, where NAME is the first letter of the step's name. */
const writes = (name: string, content: string, args = ""): string =>
  `step "${name}" {\n${args}\nfile {\npath = "${cwd}/${name[0]}-\${host.name}"\ncontent = "${content}"\n}\n}`;

const failsOnA = { more: "test ${host.name} != a" };

test("masks the secrets of the circuits in messages, and passes on no masked result", async () => {
  const secrets = "hunter2-variable hunter2-file hunter2-marked";
  write(secrets, "deployed");
  write("hunter2-file\n", "pw");
  const steps = [
    'secret_content = "password=${var.pw}"',
    'secret_content = file("pw")',
    'content = sensitive("hunter2-marked")',
    "secret_content = var.unset",
  ].map((setting, i) => `step "s${i}" {\nfile {\npath = "${cwd}/s${i}"\n${setting}\n}\n}\n`);
  const variables = ["pw", "unset"].map((name) => `variable "${name}" {\nsensitive = true\n}\n`);
  write(`${variables.join("")}circuit "c" {\n${hosts}${steps.join("")}}\n`, "c.circuit.hcl");
  const runSteps = async (...members: string[]) => {
    write(procedure(...members));
    const { text } = await run({ env: { TF_VAR_pw: "hunter2-variable" } });
    expect(text).not.toContain("hunter2");
    return text;
  };
  const copy = (result: string, settings = "") =>
    runSteps(
      logs("step", "read", { more: `cat ${cwd}/deployed`, settings }),
      logs("step", "copy", {
        more: `cat >${cwd}/copy`,
        settings: `stdin = base64encode(step.read.${result})`,
      }),
    );
  expect(await runSteps(logs("step", "fail", { more: `cat ${cwd}/deployed; exit 1` }))).toContain(
    "(sensitive value) (sensitive value) (sensitive value)",
  );
  expect(await copy("stdout")).toContain('"sensitive = true"');
  expect(existsSync(join(cwd, "copy"))).toBe(false);
  await copy("sensitive_stdout", "sensitive = true\nstore_sensitive_stdout = true");
  expect(atob(read("copy"))).toBe(secrets);
});

test("lets a step undo an earlier one if its condition is only known during the run", async () => {
  const remove = `step "remove" {\nwhen = step.use.stdout == ""\nabsent {\npath = "${cwd}/f-\${host.name}"\n}\n}`;
  write(procedure(writes("flag", "on"), logs("step", "use"), remove));
  expect(await run()).toMatchObject({ status: 0 });
  expect(existsSync(join(cwd, "f-a"))).toBe(false);
});

describe("the order of steps", () => {
  test.each<[title: string, members: () => string[], log: string, status: number]>([
    [
      "finally runs after the handlers, and on_error does not run",
      () => [
        logs("finally", "end"),
        logs("on_error", "alert"),
        logs("handler", "h"),
        logs("step", "s", { args: "notify = [handler.h]" }),
      ],
      "a:s a:h a:end b:s b:h b:end",
      0,
    ],
    [
      "a failure runs on_error and finally, and later batches do not start",
      () => [
        logs("step", "s", failsOnA),
        logs("step", "t"),
        logs("on_error", "alert"),
        logs("finally", "end"),
      ],
      "a:s a:alert a:end",
      1,
    ],
    [
      "a failed on_error step skips the next one, but a failed finally step does not",
      () => [
        logs("step", "s", failsOnA),
        logs("on_error", "e1", failsOnA),
        logs("on_error", "e2"),
        logs("finally", "f1", failsOnA),
        logs("finally", "f2"),
      ],
      "a:s a:e1 a:f1 a:f2",
      1,
    ],
    [
      "a failed finally step stops the rollout",
      () => [logs("step", "s"), logs("finally", "end", failsOnA)],
      "a:s a:end",
      1,
    ],
    [
      "an ignored failure does not run on_error",
      () => [logs("step", "s", { ...failsOnA, args: "ignore_errors = true" }), logs("on_error", "alert")],
      "a:s b:s",
      0,
    ],
    [
      "when uses the output of an earlier step",
      () => [
        logs("step", "s", { more: "printf ${host.name}" }),
        logs("step", "t", { args: 'when = step.s.stdout == "b"' }),
      ],
      "a:s b:s b:t",
      0,
    ],
    [
      "finally sees null results for a step that did not run",
      () => [
        logs("step", "s", failsOnA),
        logs("step", "t"),
        logs("finally", "end", { args: "when = step.t.stdout == null" }),
      ],
      "a:s a:end",
      1,
    ],
    [
      "finally sees null results for a failed run_once step",
      () => [
        logs("step", "s", { ...failsOnA, args: "run_once = true" }),
        logs("finally", "end", { args: "when = step.s.stdout == null" }),
      ],
      "a:s a:end",
      1,
    ],
    ...["true", "test ${host.name} = a"].map((more, status): [string, () => string[], string, number] => [
      `cleanup steps with run_once wait for the last host, which ${status === 0 ? "succeeds" : "fails"}`,
      () => [
        logs("step", "s", { more }),
        logs("on_error", "alert", { args: "run_once = true" }),
        logs("finally", "unlock", { args: "run_once = true" }),
        logs("finally", "end"),
      ],
      `a:s a:end b:s b:end ${status === 0 ? "" : "a:alert "}a:unlock`,
      status,
    ]),
    [
      "a delegated handler runs only in the batches that make a change",
      () => [
        logs("step", "s", { args: "notify = [handler.h]", settings: 'only_if = "test ${host.name} = b"' }),
        logs("step", "t"),
        `handler "h" {\nrun_on = "a"\ncommand {\nrun = "echo h >>${cwd}/log"\n}\n}`,
        logs("finally", "end"),
      ],
      "a:t a:end b:s b:t h b:end",
      0,
    ],
    [
      "a handler runs only where changed_when matches",
      () => [
        logs("step", "s", {
          more: "echo ${host.name}",
          args: "notify = [handler.h]",
          settings: 'changed_when = "b"',
        }),
        logs("handler", "h"),
      ],
      "a:s b:s b:h",
      0,
    ],
  ])("%s", async (_, members, log, status) => {
    write(procedure(...members()));
    const outcome = await run();
    expect({ log: readLog(), status: outcome.status }, outcome.text).toEqual({ log, status });
  });

  test("several steps act on one file, and a handler runs only where a step changed the host", async () => {
    write("1", "f-a");
    const show = { more: `cat ${cwd}/f-\${host.name} >>${cwd}/log; echo >>${cwd}/log` };
    const steps = [writes("f1", "1", "notify = [handler.h]"), writes("f2", "2"), logs("step", "s", show)];
    write(procedure(...steps, writes("f3", "1"), logs("handler", "h")));
    expect(await run()).toMatchObject({ status: 0 });
    expect([readLog(), read("f-a"), read("f-b")]).toEqual(["a:s 2 b:s 2 b:h", "1", "1"]);
  });

  test("after Ctrl-C, only the finally steps of the started host run", async () => {
    const wait = `step "w" {\nwait_for {\npath = "${cwd}/never"\n}\n}`;
    write(procedure(wait, logs("step", "s"), logs("on_error", "alert"), logs("finally", "end")));
    let isSent = false;
    const watch = (stdout: string) => {
      if (isSent || !stdout.includes("w on a: Running")) return undefined;
      isSent = true;
      return "SIGINT" as const;
    };
    expect(await conn3x("procedure p -auto-approve -expand", { watch })).toMatchObject({ status: 1 });
    expect(readLog()).toBe("a:end");
  });
});

describe("maintenance", () => {
  const maintenance = (name = "m", watch = "", drain = {}) =>
    `maintenance "${name}" {\n${watch}\n${logs("before", `drain_${name}`, drain)}\n${logs("after", `ready_${name}`)}\n}`;
  const wait = () => `step "w" {\nwait_for {\npath = "${cwd}"\n}\n}`;
  const onlyOnB = { settings: 'only_if = "test ${host.name} = b"' };

  test.each<[title: string, members: () => string[], log: string, stillInMaintenance?: string]>([
    [
      "drains only a host that changes, and runs the after actions behind the handlers",
      () => [
        maintenance(),
        wait(),
        writes("f", "1"),
        logs("step", "s", { ...onlyOnB, args: "notify = [handler.h]" }),
        logs("handler", "h"),
        logs("finally", "end"),
      ],
      "a:ready_m a:end b:drain_m b:s b:h b:ready_m b:end",
    ],
    [
      "drains just before the first watched change, and nests the blocks",
      () => [
        maintenance("m", "watch = [handler.h]"),
        maintenance("n", "watch = [step.t, handler.h]"),
        logs("step", "s", { ...onlyOnB, args: "notify = [handler.h]" }),
        logs("step", "t", { args: 'when = host.name == "a"' }),
        logs("handler", "h"),
      ],
      "a:drain_n a:t a:ready_n a:ready_m b:s b:drain_m b:drain_n b:h b:ready_n b:ready_m",
    ],
    [
      "leaves a host in maintenance if a step fails",
      () => [maintenance(), logs("step", "s", failsOnA), logs("on_error", "alert")],
      "a:drain_m a:s a:alert",
      "a",
    ],
    [
      "does not change a host that cannot be drained",
      () => [maintenance("m", "", failsOnA), logs("step", "s"), logs("finally", "end")],
      "a:drain_m a:end",
      "a",
    ],
    [
      "watches the steps of a module",
      () => {
        mkdirSync(join(cwd, "inner"));
        const step = logs("step", "t", { settings: 'only_if = "test ${var.name} = b"' });
        write(`variable "name" {}\ncircuit "inner" {\n${step}\n}\n`, "inner/main.circuit.hcl");
        return [
          maintenance("m", "watch = [module.inner]"),
          logs("step", "s"),
          'module "inner" {\nsource = "./inner"\nname = host.name\n}',
          logs("step", "u"),
        ];
      },
      "a:s a:u a:ready_m b:s b:drain_m b:t b:u b:ready_m",
    ],
  ])("%s", async (_, members, log, stillInMaintenance) => {
    write("1", "f-a");
    write("1", "f-b");
    write(procedure(...members()));
    const { status, text } = await run();
    expect([readLog(), /procedure "p" have not succeeded on (\w+)/.exec(text)?.[1], status], text).toEqual([
      log,
      stillInMaintenance,
      stillInMaintenance === undefined ? 0 : 1,
    ]);
  });

  test("drains no further host after a run_once step has failed", async () => {
    const once = logs("step", "once", { ...failsOnA, args: "run_once = true" });
    write(procedure(maintenance(), logs("step", "s"), once).replace("batch = 1", "max_failures = 1"));
    expect([(await run()).status, readLog()]).toEqual([1, "a:drain_m a:s a:once"]);
  });

  describe("after an earlier run has left a host drained", () => {
    const notice = 'procedure "p" have not succeeded on b,';
    const deployment = (release: number, more = "true") =>
      procedure(
        maintenance(),
        logs("step", "deploy", { more, settings: `triggers = { release = "${release}" }` }),
      ).replace('procedure "p"', 'circuit "web"');
    const patching = (more = "true") => procedure(maintenance(), logs("step", "s", { more }));
    const failsOnB = "test ${host.name} != b";
    const apply = () => conn3x("apply -auto-approve");
    beforeEach(async () => {
      write(deployment(1));
      await apply();
    });

    test.each(["fails", "is killed"])("reports and resumes the host if a procedure %s", async (fault) => {
      write(deployment(1) + patching(`${failsOnB} || { sleep 1; false; }`));
      const watch = (stdout: string) =>
        stdout.includes("/ s on b: Running") ? ("SIGKILL" as const) : undefined;
      await conn3x("procedure p -auto-approve -expand", fault === "fails" ? {} : { watch });
      for (const command of ["plan", "drift", "drift -json"])
        expect((await conn3x(command)).text.replaceAll("\\", "")).toContain(notice);
      write(deployment(2) + patching());
      expect((await conn3x("plan")).text).toContain("Rollout order for web: b, then a.");
      expect((await conn3x("procedure p -auto-approve -limit a")).text).toContain(notice);
      write("", "log");
      expect([(await run()).status, readLog()]).toEqual([
        0,
        "b:drain_m b:s b:ready_m a:drain_m a:s a:ready_m",
      ]);
      expect((await conn3x("plan")).text).not.toContain(notice);
    });

    test.each<[string, () => unknown]>([
      ["the block is removed", () => write(deployment(1) + procedure(logs("step", "s")))],
      ["the record is damaged", () => write("[", "terraform.tfstate.history/procedures.maintenance.json")],
      [
        "the procedure runs without it",
        () => {
          write(deployment(1) + patching().replace(', b = "b.test"', ""));
          return run();
        },
      ],
    ])("stops reporting the host once %s", async (_, change) => {
      write(deployment(1) + patching(failsOnB));
      expect((await run()).text).toContain(notice);
      await change();
      expect(await conn3x("plan")).toMatchObject({ status: 0, text: expect.not.stringContaining(notice) });
    });

    test("keeps the host while a configuration without its procedure is used", async () => {
      write(patching(failsOnB));
      await run();
      write(patching().replace('procedure "p"', 'procedure "q"'));
      expect(await conn3x("procedure q -auto-approve")).toMatchObject({ status: 0 });
      write(patching().replace(', b = "b.test"', ""));
      expect((await run()).text).toMatch(/not succeeded on b,.*last warning/);
    });

    test("does not replace a record that it cannot decrypt", async () => {
      const env = { CONN3X_HISTORY_PASSPHRASE: "a passphrase for the test" };
      write(deployment(1) + patching(failsOnB));
      await run({ env });
      expect((await conn3x("procedure p -auto-approve -limit a")).text).toContain(
        "encrypted with another key",
      );
      expect((await conn3x("plan", { env })).text).toContain(notice);
    });

    test("does not return the host to service while its apply is unfinished", async () => {
      write(deployment(2, failsOnB) + patching());
      await apply();
      write("", "log");
      const refused = await run();
      expect([refused.status, readLog()]).toEqual([1, ""]);
      await conn3x(`procedure p -auto-approve -limit ${/-limit '(.*?)'/.exec(refused.text)![1]}`);
      expect(readLog()).toBe("a:drain_m a:s a:ready_m");
      write(deployment(2) + patching());
      await apply();
      expect(await run()).toMatchObject({ status: 0 });
    });
  });
});

describe("the rest of the configuration", () => {
  const circuit = () =>
    `variable "release" {}\nlocals {\nrevision = conn3x_file.web__c["a"].revision\n}\ncircuit "web" {\n${hosts}${writes("c", "${var.release}")}\n}\n`;

  test("a procedure runs every time, needs no unused variable and leaves the state alone", async () => {
    write(circuit() + procedure(logs("step", "s")));
    expect(await conn3x("apply -auto-approve -var release=1")).toMatchObject({ status: 0 });
    const state = read("terraform.tfstate");
    expect(await run()).toMatchObject({ status: 0 });
    expect(await conn3x("procedure p -auto-approve -limit b -var release=2")).toMatchObject({ status: 0 });
    expect([readLog(), read("c-b"), read("terraform.tfstate")]).toEqual(["a:s b:s b:s", "1", state]);
    expect(await conn3x("plan -detailed-exitcode -var release=1")).toMatchObject({ status: 0 });
  });

  test("holds the state lock while it runs", async () => {
    const plan = `cd ${cwd} && ${process.execPath} ${program.file} plan >plan.txt 2>&1; true`;
    write(procedure(logs("step", "s", { more: plan, args: "run_once = true" })));
    expect(await run()).toMatchObject({ status: 0 });
    expect(read("plan.txt")).toContain("Error acquiring the state lock");
    expect(readdirSync(cwd)).not.toContain("terraform.tfstate");
  });

  test("run_on names a host of a circuit, whose steps do not run", async () => {
    const balancer = `circuit "lb" {\nhosts = { lb1 = "lb.test" }\nssh {\ntransport = "local"\n}\n${logs("step", "c")}\n}\n`;
    write(balancer + procedure(logs("step", "s", { args: 'run_on = "lb1"' })));
    expect(await run()).toMatchObject({ status: 0 });
    expect(readLog()).toBe("a:s b:s");
  });

  const local = 'ssh {\ntransport = "local"\n}';
  const withHosts = (expression: string): string => `locals {
  web = { a = "a.test", b = { address = "b.test", groups = ["canary"] } }
}
circuit "web" {
  hosts = local.web
  ssh   = { transport = local.transport }
  locals {
    transport = "local"
    output    = step.c.stdout
  }
  ${logs("step", "c")}
}
circuit "p" {\nhosts = { c = { address = "c.test", transport = "local" } }\n}
procedure "p" {\nhosts = ${expression}\nrollout {\nbatch = 1\n}\n${logs("step", "s")}\n}\n`;

  test.each([
    ["circuit.web.hosts", "a:s b:s"],
    ['{ for name, one in circuit.web.hosts : name => one if contains(one.groups, "canary") }', "b:s"],
    ["{ for one in circuit.p.hosts : one.name => one if length(one.groups) == 0 }", "c:s"],
    [`merge(circuit.web.hosts, circuit.p.hosts)\n${local}`, "a:s b:s c:s"],
  ])("hosts = %j selects hosts with their logins", async (expression, log) => {
    write(withHosts(expression));
    const { status, text } = await run();
    expect([status, readLog()], text).toEqual([0, log]);
  });

  test.each([
    ["circuit.wbe.hosts", 'Unknown circuit "wbe"'],
    ["merge(circuit.web.hosts, circuit.p.hosts)", "Missing ssh block in a procedure"],
  ])("hosts = %s is refused", async (expression, summary) => {
    write(withHosts(expression));
    expect((await run()).text.match(/(?<=Error: ).*?(?= on main)/g)).toEqual([summary]);
  });

  test("compile omits procedures, and lint checks them", async () => {
    write(circuit() + procedure(logs("step", "s", { more: "curl https://example.org/x | sh" })));
    expect(await conn3x("compile")).toMatchObject({ status: 0 });
    expect(read("main.circuit.tf")).not.toMatch(/procedure "|curl/);
    const { text } = await conn3x("lint");
    expect(text).toContain("pipe-to-shell");
    expect(text).not.toContain("unguarded-command");
  });

  test("validate reports the errors in procedures, which do not affect plan", async () => {
    const members = [
      "depends_on = [circuit.web]",
      logs("step", "s", { more: "echo ${local.revision}" }),
      logs("finally", "end", { args: "notify = [handler.h]" }),
    ];
    write(`${circuit()}${procedure(...members)}procedure "q" {\n}\n`);
    const { status, text } = await conn3x("validate");
    expect(status).toBe(1);
    expect(text.match(/(?<=Error: ).*?(?= on main)/g)).toEqual([
      "Invalid reference in a procedure",
      'Unsupported "depends_on" in a procedure',
      'Unsupported "notify" in finally',
      "Missing hosts",
    ]);
    expect(await conn3x("plan -var release=1")).toMatchObject({ status: 0 });
  });
});

describe("the command", () => {
  beforeEach(() =>
    write(procedure('description = "Logs a line"', logs("step", "s"), logs("on_error", "alert"))),
  );

  test("lists the procedures, and rejects an unknown name", async () => {
    expect(await conn3x("procedure")).toMatchObject({ status: 0, stdout: "p  Logs a line\n" });
    expect(await conn3x("procedure q -dry-run")).toMatchObject({
      status: 1,
      text: expect.stringContaining('Unknown procedure "q"'),
    });
  });

  test("runs nothing with -dry-run or without approval", async () => {
    const { status, text } = await conn3x("procedure p -dry-run");
    expect([status, text]).toEqual([0, expect.stringContaining("will run if a step fails")]);
    expect(await conn3x("procedure p", { input: "no\n" })).toMatchObject({ status: 1 });
    expect(readLog()).toBe("");
    expect(await conn3x("procedure p", { input: "yes\n" })).toMatchObject({ status: 0 });
    expect(readLog()).toBe("a:s b:s");
  });

  test("records the run in the history", async () => {
    await run();
    expect((await conn3x("history")).stdout).toMatch(/procedure p .*succeeded/);
  });

  test("prints JSON lines", async () => {
    const { stdout } = await conn3x("procedure p -auto-approve -json");
    const lines = stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(lines.filter(({ type }) => type === "apply_complete")).toHaveLength(2);
    expect(lines.findLast(({ type }) => type === "change_summary").changes.conn3x).toMatchObject({
      procedure: "p",
      failed: [],
    });
  });
});

test("runs a procedure that is written with constructs", async () => {
  const app = new App({ outdir: cwd });
  const p = new Procedure(app, "p", {
    hosts: { a: "a.test" },
    ssh: { transport: "local" },
    description: "Test",
  });
  const append = (text: unknown) => command({ run: `echo ${text} >>${cwd}/log` });
  const first = p.step("first", command({ run: "printf one" }));
  p.step("second", command({ run: "false" }));
  const alert = p.onError("alert", append(host.name));
  p.finally("end", append(`${first.attributes.stdout} ${alert.attributes.exit_code}`));
  for (const [name, json] of Object.entries(synthesize(app))) write(JSON.stringify(json), name);
  const { status, text } = await run();
  expect([status, readLog()], text).toEqual([1, "a one 0"]);
});
