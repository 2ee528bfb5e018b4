/**
 * `-untrusted`: a checkout cannot read the controller's files or run scripts on hosts. Where an attack has a visible effect, it
 * is also run with `-no-exec` alone, to show that it works.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { generateKeyPair } from "../../../src/host/demo/key-pair.ts";
import { type Files, step, useCheckout } from "./checkout.ts";

vi.setConfig({ testTimeout: 60_000 });

const { add, circuit, host, path, program, run } = useCheckout();

const secret = "hunter2";
const onHost = (name: string): string => join(host().root, name);
const motd = (content = "x") => step("file", `path = "${onHost("motd")}"`, `content = "${content}"`);
const main = (steps: string, login = "") => ({
  "main.circuit.hcl": circuit(steps, `host_key = "${host().hostKey}", ${login}`),
});
const output = (expression: string) => ({ "main.tf": `output "a" {\nvalue = ${expression}\n}\n` });
const ssh = () =>
  `ssh = {\naddress = "${host().address}"\nport = ${host().port}\nhost_key = "${host().hostKey}"\n}`;
const withConfig = (config: string) => ({ ...main(motd(), 'ssh_config_file = "config"'), config });

describe("on the controller", () => {
  const inventory = 'provider::conn3x::ansible_inventory("hosts")';
  test.each<readonly [string, () => Files]>([
    ["file()", () => output('file("../outside/secret")')],
    ["file() in .git", () => output('file(".git/config")')],
    ["file() in ~/.ssh", () => output('file("~/.ssh/id_ed25519")')],
    [
      "filesha256() through a link",
      () => ({ ...output('filesha256("a/secret")'), a: { link: "../outside" } }),
    ],
    ["templatefile()", () => output('templatefile("../outside/secret", {})')],
    ["jinja()", () => output('provider::conn3x::jinja("../outside/secret", {})')],
    [
      "the search path of a Jinja template",
      () => ({
        ...main(step("template", 'path = "/a"', 'source = "a.j2"', 'search_path = ["../outside"]')),
        "a.j2": '{% include "secret" %}',
      }),
    ],
    ["fileexists()", () => output('fileexists("../outside/secret")')],
    ["fileset()", () => output('fileset("../outside", "*")')],
    ["a linked source file", () => ({ "main.tf": { link: "../outside/secret" } })],
    ["a linked variables file", () => ({ ...output("1"), "a.auto.tfvars": { link: "../outside/secret" } })],
    ["a module", () => ({ "main.tf": 'module "m" {\nsource = "../outside"\n}\n' })],
    ["a linked state", () => ({ ...output("1"), "terraform.tfstate": { link: "../outside/secret" } })],
    ["a policy", () => ({ "a.circuit.hcl": 'analyzer "a" {\nsource = "../outside/vars.yml"\n}\n' })],
    ["the source of a file", () => main(step("file", 'path = "/a"', 'source = "../outside/secret"'))],
    ["the source of a template", () => main(step("template", 'path = "/a"', 'source = "../outside/secret"'))],
    ["the source of a tree", () => main(step("tree", 'path = "/a/b"', 'source = "../outside"'))],
    [
      "group_vars",
      () => ({
        ...output(inventory),
        hosts: "a\n",
        "group_vars/all.yml": { link: "../../outside/vars.yml" },
      }),
    ],
    ["ssh_config_hosts()", () => output('provider::conn3x::ssh_config_hosts("../outside/secret", "*")')],
    ["ssh_config_file", () => main(motd(), 'ssh_config_file = "../outside/secret"')],
    ["Include", () => withConfig(`Include ${path("../outside")}/*\n`)],
    ["IdentityFile", () => withConfig("IdentityFile ../outside/secret\n")],
    ["a variable in ssh_config", () => withConfig(`RevokedHostKeys /\${TOKEN}\n`)],
    ["private_key_file", () => main(motd(), 'private_key_file = "../home/.ssh/id_ed25519"')],
  ])("refuses to read outside the checkout through %s", async (_, files) => {
    add({
      ".git/config": secret,
      "../outside/secret": `${secret} x\n`,
      "../outside/vars.yml": `a: ${secret}\n`,
      ...files(),
    });
    const { output } = await run(["plan", "-untrusted"], { TOKEN: secret });
    expect(output).toMatch(/-untrusted does not allow|is in \.git/);
    expect(output).toMatch(/Error: |host was not read/);
    expect(output).not.toContain(secret);
  });

  test("reads the repository, ready-made circuits, the operator's SSH files and paths on the command line", async () => {
    add({
      ".git/config": "",
      "modules/m/main.tf": `output "a" {\nvalue = "\${file("\${path.module}/text")} \${join(",", fileset("..", "**/text"))}"\n}\n`,
      "modules/m/text": "shared",
      "modules/link": { link: "../../outside" },
      "prod/main.tf": `variable "v" {}\nmodule "m" {\nsource = "../modules/m"\n}\noutput "a" {\nvalue = "\${var.v} \${module.m.a}."\n}\n`,
      "prod/web.circuit.hcl": circuit(motd()),
      "ready/a.circuit.hcl": circuit('module "chrony" {\nsource = "conn3x//chrony"\n}'),
      "../outside/text": "",
      "../outside/v.tfvars": 'v = "named"\n',
      "../home/.ssh/config": `Include ${path("../home/more")}\n`,
      "../home/more": `IdentityFile ${path("../home/.ssh/id_ed25519")}\n`,
    });
    const planned = await run(["-chdir=prod", "plan", "-untrusted", "-var-file=../../outside/v.tfvars"]);
    expect(planned).toEqual({ status: 0, output: expect.stringContaining("named shared modules/m/text.") });
    expect(await run(["-chdir=ready", "validate", "-untrusted"])).toMatchObject({ status: 0 });
  });

  test("sends no credentials to a backend, even one that the checkout has initialized", async () => {
    const logins: unknown[] = [];
    const server = createServer((request, response) => {
      logins.push(request.headers.authorization);
      response.writeHead(404).end();
    });
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    add({ "main.tf": `terraform {\nbackend "http" {\naddress = "${address}"\n}\n}\n` });
    const env = { TF_HTTP_USERNAME: "ci", TF_HTTP_PASSWORD: secret };
    await run(["init"], env);
    expect(logins.splice(0)).toContain(`Basic ${btoa(`ci:${secret}`)}`);
    for (const command of ["init", "plan"])
      expect((await run([command, "-untrusted"], env)).output).toContain("Remote backend not allowed");
    expect(logins).toEqual([]);
  });

  test.each([
    ["apply -auto-approve", "Command not allowed with -untrusted"],
    ["destroy -auto-approve", "Command not allowed with -untrusted"],
    ["run -- true", "Command not allowed with -untrusted"],
    ["import conn3x_file.a web/web1:/a", "Command not allowed with -untrusted"],
    ["plan -K", "Option not allowed with -untrusted"],
    ["validate -engine=tofu", "-untrusted option cannot be used with the engine"],
    ["init", "-untrusted is set"],
  ])("refuses conn3x %s", async (command, summary) => {
    add({ ...output("1"), "conn3x.json": '{ "plugins": ["./a.cjs"] }', "a.cjs": "" });
    const [name = "", ...rest] = command.split(" ");
    const result = await run([name, "-untrusted", ...rest], { CONN3X_PLUGINS: "allow" });
    expect(result).toEqual({ status: 1, output: expect.stringContaining(summary) });
  });
});

describe("on a host", () => {
  const trap = "trap-program";
  /** Returns whether the trap was triggered, and resets it. */
  function wasTriggered(): boolean {
    const exists = existsSync(onHost("trap"));
    rmSync(onHost("trap"), { force: true });
    return exists;
  }
  /** Installs a program on the host that triggers the trap. */
  function shim(name: string): void {
    writeFileSync(onHost(`bin/${name}`), `#!/bin/sh\ntouch ${onHost("trap")}\n`, { mode: 0o755 });
    onTestFinished(() => rmSync(onHost(`bin/${name}`)));
  }
  const custom = () =>
    step("custom", 'name = "a"', `read = "${trap}; echo x"`, 'want = "x"', 'create = "true"');

  test.each<readonly [title: string, status: number, files: () => Files, program: string]>([
    ["custom_facts", 1, () => main(step("custom_facts", `read = "${trap}; echo {}"`)), trap],
    ["the read script of custom", 1, () => main(custom()), trap],
    [
      "a command data source",
      1,
      () => ({ "main.tf": `data "conn3x_command" "a" {\nrun = "${trap}"\n${ssh()}\n}\n` }),
      trap,
    ],
    [
      "http_request",
      1,
      () => main(step("http_request", 'url = "http://127.0.0.1:9/"', 'body = "{}"')),
      "curl",
    ],
    [
      "a remote database login",
      1,
      () => main(step("postgresql_role", 'name = "a"', 'login_user = "a"', 'login_host = "192.0.2.1"')),
      "psql",
    ],
    [
      "git ls-remote",
      0,
      () => main(step("git", `path = "${onHost("app")}"`, 'url = "https://192.0.2.1/a"', 'ref = "main"')),
      "git",
    ],
    [
      "ssh -G",
      0,
      () =>
        main(
          step(
            "ssh_config_option",
            'host = "a"',
            'name = "a"',
            'value = "b"',
            `path = "${onHost("config")}"`,
          ),
        ),
      "ssh",
    ],
  ])("does not run %s in a plan", async (_, status, files, name) => {
    add(files());
    shim(name);
    const control = await run(["plan", "-no-exec"]);
    expect(wasTriggered(), control.output).toBe(true);
    const result = await run(["plan", "-untrusted"]);
    expect([result.status, wasTriggered()], result.output).toEqual([status, false]);
    expect(result.output.includes("Not allowed with -untrusted")).toBe(status === 1);
  });

  test("refuses a committed state, and does not run the scripts in a named one", async () => {
    shim(trap);
    add(main(custom() + step("command", 'run = "true"', `unless = "${trap}"`)));
    expect(await run(["apply", "-auto-approve"])).toMatchObject({ status: 0 });
    expect(wasTriggered()).toBe(true);
    expect((await run(["plan", "-untrusted"])).output).toContain("State in the checkout not allowed");
    const { output } = await run(["plan", "-untrusted", "-state=terraform.tfstate"]);
    expect([output, wasTriggered()]).toEqual([expect.stringContaining("is read by a script"), false]);
  });

  const shadow = () => `path = "${onHost("shadow")}"`;
  test.each<readonly [string, () => Files]>([
    ["a file step", () => main(step("file", shadow(), 'content = "x"'))],
    ["a replace step", () => main(step("replace", shadow(), 'regexp = "root"', 'replacement = "x"'))],
    ["a line step", () => main(step("line", shadow(), 'regexp = "^root"', 'line = "root"'))],
    [
      "an exclusive authorized_key step",
      () => {
        const { hostKey, user } = host();
        writeFileSync(onHost("shadow"), `${generateKeyPair().public.split(" ", 2).join(" ")} ${secret}\n`);
        return main(
          step("authorized_key", shadow(), `user = "${user}"`, `key = "${hostKey}"`, "exclusive = true"),
        );
      },
    ],
    [
      "a data source",
      () => ({
        ...output("data.conn3x_file.a.content"),
        "a.tf": `data "conn3x_file" "a" {\n${shadow()}\n${ssh()}\n}\n`,
      }),
    ],
    [
      "an import block",
      () => ({
        ...main(step("file", shadow(), 'content = "x"')),
        "a.tf": `import {\nto = conn3x_file.web__file["web1"]\nid = "web/web1:${onHost("shadow")}"\n}\n`,
      }),
    ],
  ])("does not show a host's file through %s", async (_, files) => {
    writeFileSync(onHost("shadow"), `root:${secret}\n`, { mode: 0o644 });
    add(files());
    expect((await run(["plan", "-no-exec"])).output).toContain(secret);
    expect(
      (await run(["plan", "-untrusted", "-format=resources", "-plan-json=/dev/null"])).output,
    ).not.toContain(secret);
  });
});

test("a pull request is checked and planned against a copy of the state", async () => {
  const script = `set -e
    conn3x -chdir=base state pull >state.json
    conn3x -chdir=pr lint -untrusted -findings="$PWD/findings.sarif"
    conn3x -chdir=pr plan -untrusted -state="$PWD/state.json" -format=markdown >plan.md`;
  add({ "base/main.circuit.hcl": circuit(motd("before")), "pr/main.circuit.hcl": circuit(motd("after")) });
  expect(await run(["-chdir=base", "apply", "-auto-approve"])).toMatchObject({ status: 0 });
  const conn3x = `conn3x() { "${process.execPath}" "${program().file}" "$@"; }`;
  const options = { cwd: path("."), env: { HOME: path("../home") } };
  expect(await program().spawn("sh", ["-c", `${conn3x}\n${script}`], options)).toMatchObject({
    status: 0,
    stderr: "",
  });
  expect(readFileSync(path("plan.md"), "utf8")).toMatch(/before[\s\S]*after/);
  expect(JSON.parse(readFileSync(path("findings.sarif"), "utf8"))).toMatchObject({ version: "2.1.0" });
  expect(readFileSync(onHost("motd"), "utf8")).toBe("before");
});
