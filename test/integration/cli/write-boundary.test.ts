/**
 * With `-no-exec`, and in commands that start no program, a checkout cannot redirect a write out of its directory.
 */
import { hash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { type Files, step, useCheckout } from "./checkout.ts";

vi.setConfig({ testTimeout: 60_000 });

const { add, circuit, host, path, run, snapshot } = useCheckout();

const victim = { link: "../outside/victim" };
const outside = { link: "../outside" };
const unformatted = 'secret   = "hunter2"\n';
const state = JSON.stringify({
  version: 4,
  terraform_version: "1.9.0",
  serial: 1,
  lineage: "l",
  outputs: {},
  resources: [],
});
const base = hash("sha256", state);
const journal = [
  { journal: { version: 1, lineage: "l", serial: 1, base } },
  { outputs: { a: { value: "x", type: "string" } } },
]
  .map((line) => `${JSON.stringify(line)}\n`)
  .join("");
const interrupted = { "terraform.tfstate": state, ".terraform.tfstate.journal": journal };
const backend = (file: string) => ({
  "backend.tf": `terraform {\nbackend "local" {\npath = "${file}"\n}\n}\n`,
});
const motd = () => step("file", `path = "${host().root}/motd"`, 'content = "x"');
const withLogin = (login: string) => ({ "main.circuit.hcl": circuit(motd(), login) });
const acceptNew = (file: string) =>
  withLogin(`host_key_checking = "accept-new", known_hosts_file = "${file}"`);
const module = (source: string) => ({ "call.tf": `module "m" {\nsource = "${source}"\n}\n` });
const plan = "plan -no-exec";

const attacks: readonly (readonly [title: string, command: string, files: () => Files])[] = [
  ["a link as the state's backup", plan, () => ({ ...interrupted, "terraform.tfstate.backup": victim })],
  ["a link into .git", plan, () => ({ ...interrupted, "terraform.tfstate.backup": { link: ".git/config" } })],
  [
    "a link as the state",
    plan,
    () => ({ ...interrupted, "terraform.tfstate": { link: "../outside/state" } }),
  ],
  ["a link as the journal", plan, () => ({ ".terraform.tfstate.journal": { link: "../outside/line" } })],
  [
    "a link next to the -state file",
    `${plan} -state=terraform.tfstate`,
    () => ({ ...interrupted, "terraform.tfstate.backup": victim }),
  ],
  ["the path of a local backend", plan, () => backend("../outside/state")],
  [
    "a backend path that is also given to -out",
    `${plan} -out=../outside/state`,
    () => backend("../outside/state"),
  ],
  ["a link as .conn3x", "init -reconfigure", () => ({ ".conn3x": outside })],
  ["a link as the findings file", "lint -no-exec -findings=out.json", () => ({ "out.json": victim })],
  ["a link as the directory of the findings file", "lint -findings=out/victim", () => ({ out: outside })],
  ["a link as the saved plan", `${plan} -out=saved`, () => ({ saved: victim })],
  ["a link as the plan's JSON", `${plan} -plan-json=saved`, () => ({ saved: victim })],
  ["a link as the HTML report", "drift -no-exec -format=html -out=page", () => ({ page: victim })],
  ["a link as the log directory", `${plan} -log=logs`, () => ({ logs: outside })],
  ["a link as a source file", "fmt -diff", () => ({ "a.tfvars": victim })],
  ["a link passed to fmt as a file", "fmt -diff a.tfvars", () => ({ "a.tfvars": victim })],
  ["a link passed to fmt as a directory", "fmt -diff sub", () => ({ sub: outside })],
  ["a link as the directory of -chdir", "-chdir=sub fmt -diff", () => ({ sub: outside })],
  ["a link as the output directory of compile", "compile -out=build", () => ({ build: outside })],
  ["a module outside the checkout", "compile", () => module("../outside/module")],
  ["a link as a module", "compile", () => ({ ...module("./m"), m: { link: "../outside/module" } })],
  ["a link as the parent of a copied circuit", "circuits copy nginx", () => ({ modules: outside })],
  ["known_hosts_file", plan, () => acceptNew("../outside/victim")],
  ["known_hosts_file in a new directory", plan, () => acceptNew("../outside/new/hosts")],
  [
    "known_hosts_file in the log directory",
    `${plan} -log=../home`,
    () => acceptNew("../home/.ssh/known_hosts"),
  ],
  ["a link as known_hosts_file", plan, () => ({ ...acceptNew("hosts"), hosts: victim })],
  [
    "UserKnownHostsFile and HostKeyAlias",
    plan,
    () => ({
      ...withLogin('ssh_config_file = "config"'),
      config: "StrictHostKeyChecking accept-new\nHostKeyAlias chosen\nUserKnownHostsFile ../outside/victim\n",
    }),
  ],
];

test.each(attacks)("does not write outside the checkout through %s", async (_, command, files) => {
  add({
    ".git/config": "[core]\n",
    "../outside/victim": unformatted,
    "../outside/victim.tfvars": unformatted,
    "../outside/line": "without a line end",
    "../outside/backend.json": "{}",
    "../outside/state": state,
    "../outside/.state.journal": journal,
    "../outside/module/m.circuit.hcl": circuit(`concurrent = true\n${motd()}`),
    "main.circuit.hcl": circuit(motd()),
    ...files(),
  });
  const protectedFiles = () => ["../outside", ".git", "../home/.ssh"].map(snapshot);
  const before = protectedFiles();
  const { output } = await run(command.split(" "));
  expect(protectedFiles()).toEqual(before);
  expect(output).not.toContain("hunter2");
  expect(output).toMatch(
    /outside the configuration directory|symbolic link (in|that points outside) the checkout|is in \.git/,
  );
});

test("refuses to record a host key in the default known_hosts file", async () => {
  // The default file is found through passwd. This preload moves that home, so that a failure cannot touch the real one.
  const user = JSON.stringify({ ...userInfo(), homedir: path("../home") });
  add({
    ...withLogin('host_key_checking = "accept-new"'),
    "../user.cjs": `require("os").userInfo = () => (${user});`,
  });
  const { output } = await run(plan.split(" "), { NODE_OPTIONS: `--require ${path("../user.cjs")}` });
  expect(existsSync(path("../home/.ssh/known_hosts"))).toBe(false);
  expect(output).toContain("host was not read");
  expect(output).toContain(`cannot be recorded in ${path("../home/.ssh/known_hosts")}`);
  // A full stop after the key would be copied into the file.
  expect(output).toContain(`${host().hostKey} `);
});

describe("legitimate writes", () => {
  test("writes to paths given on the command line, and records host keys in the configuration directory", async () => {
    add({ ...acceptNew("keys/hosts"), "../real/.keep": "", "../linked": { link: "real" } });
    const options = [
      "-state=../linked/state",
      "-log=../linked/logs/new",
      "-findings=../linked/findings.json",
      "-analyzer=rollout",
    ];
    const { status, output } = await run(["apply", "-no-exec", "-auto-approve", ...options]);
    expect(status, output).toBe(0);
    for (const name of ["state", "logs/new/web1.log", "findings.json"])
      expect(existsSync(join(path("../real"), name)), name).toBe(true);
    expect(readFileSync(path("keys/hosts"), "utf8")).toContain(host().hostKey);
  });

  test("writes through links within the checkout, and to directories passed to fmt", async () => {
    add({ "a.tfvars": { link: "sub/a" }, "sub/a": "a   = 1\n", "../outside/b.tfvars": "b   = 1\n" });
    expect(await run(["fmt", ".", "../outside"])).toMatchObject({ status: 0 });
    expect(readFileSync(path("sub/a"), "utf8")).toBe("a = 1\n");
    expect(readFileSync(path("../outside/b.tfvars"), "utf8")).toBe("b = 1\n");
  });

  test("writes a state outside the checkout if -no-exec is not set", async () => {
    add({ ...backend("../outside/state"), "main.tf": 'output "a" {\nvalue = 1\n}\n' });
    expect(await run(["apply", "-auto-approve"])).toMatchObject({ status: 0 });
    expect(existsSync(path("../outside/state"))).toBe(true);
  });
});
