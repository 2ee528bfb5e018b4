/** Tests that the instances of one `command` or `custom` step do not overlap on a machine. */
import { describe, expect, test } from "vitest";
import { bundleProgram } from "../support/program.ts";
import { allEngines, openSecretSite } from "./decryption/secret-site.ts";

const names = 'toset(["a", "b", "c"])';

/** Returns a script that rewrites a file, and loses the line of any script that overlaps with it. */
const rewrite = (file: string, line: string): string =>
  `"old=$(cat ${file}); sleep 0.2; echo $old ${line} >${file}"`;

/** Returns a command that succeeds only if its three instances overlap. */
const meet = (file: string): string =>
  `command {\nrun = "echo >>${file}; until [ $(wc -l <${file}) = 3 ]; do sleep 0.05; done"\ntimeout = 20\n}`;

const module = `variable "file" {}
variable "name" {}
circuit "account" {
  step "add" {
    command { run = ${rewrite("${var.file}", "${var.name}")} }
  }
}`;

describe.each(allEngines)("%s", { timeout: 120_000 }, (_, engine) => {
  test("loses no write in a loop, a looped module, a delegated step or a removal", async () => {
    const site = await openSecretSite(engine, { "account/main.circuit.hcl": module });
    const { path, host } = site;
    const read = (name: string) => site.readHostFile(name).trim().split(" ").sort().join("");
    const apply = async (keys: string) => {
      site.write(`circuit "web" {
  ${site.login()}
  step "command" {
    for_each = ${keys}
    command { run = ${rewrite(path("command"), "${each.key}")} }
  }
  step "custom" {
    for_each = ${keys}
    custom {
      name   = each.key
      read   = "cat ${path("custom")} | grep -qw \${each.key} && ! grep -qsw \${each.key} ${path("deleted")}"
      create = ${rewrite(path("custom"), "${each.key}")}
      delete = ${rewrite(path("deleted"), "${each.key}")}
    }
  }
  module "account" {
    source   = "./account"
    for_each = ${names}
    file     = "${path("module")}"
    name     = each.key
  }
}
circuit "clients" {
  hosts = { a = "a.invalid", b = "b.invalid", c = "c.invalid" }
  step "register" {
    run_on = { address = "${host.address}", port = ${host.port}, host_key = "${host.hostKey}", user = "${host.user}", agent = false, private_key_file = "key" }
    command { run = ${rewrite(path("delegated"), "${host.name}")} }
  }
}`);
      const { status, output } = await site.conn3x({}, "apply", "-auto-approve");
      expect(status, output.slice(-1500)).toBe(0);
    };
    await apply(names);
    expect(["command", "custom", "module", "delegated"].map(read)).toEqual(Array(4).fill("abc"));
    await apply("toset([])");
    expect(read("deleted")).toBe("abc");
  });

  test("overlaps the instances with sequential = false, and on the controller", async () => {
    const site = await openSecretSite(engine, {});
    site.write(`circuit "web" {
  ${site.login()}
  step "allowed" {
    for_each   = ${names}
    sequential = false
    ${meet(site.path("allowed"))}
  }
  step "controller" {
    for_each = ${names}
    run_on   = { address = "localhost", transport = "local" }
    ${meet(site.path("controller"))}
  }
}`);
    const { status, output } = await site.conn3x({}, "apply", "-auto-approve");
    expect(status, output).toBe(0);
    expect(output).not.toContain("sequential");
  });
});

test("an interrupted loop starts no waiting instance, and a rename repeats none", {
  timeout: 120_000,
}, async () => {
  const site = await openSecretSite("embedded", {});
  const write = (name: string, moved = "") =>
    site.write(`circuit "web" {
  ${site.login()}
  step "${name}" {
    for_each = toset(["a", "b", "c", "d"])
    command { run = "sleep 0.7; printf \${each.key} >>${site.path("log")}" }
  }
  ${moved}
}`);
  write("old");
  let signals = 0;
  await (await bundleProgram()).run(["apply", "-auto-approve"], {
    cwd: site.directory,
    watch: (stdout) => (stdout.includes("Ran after") && signals++ === 0 ? "SIGINT" : undefined),
  });
  expect(site.readHostFile("log").length).toBeLessThan(4);
  write("new", "moved {\nfrom = step.old\nto = step.new\n}");
  const { status, output } = await site.conn3x({}, "apply", "-auto-approve");
  expect(status, output).toBe(0);
  expect([...site.readHostFile("log")].sort().join("")).toBe("abcd");
});
