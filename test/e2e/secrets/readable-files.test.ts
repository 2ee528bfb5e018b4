/** Tests that no step writes a secret to a file that every user of the host can read. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { providerAddress } from "../../../provider/server/handshake.ts";
import { findEngines } from "../../engines/engine.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { providerFile } from "../conn3x.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import { createKindFixture } from "../kind-fixture.ts";

const variable = 'variable "pw" {\nsensitive = true\ndefault = "hunter-4711"\n}';
const file = (settings = "") =>
  step("f", "file", `path = "/srv/s/d/f"; content = "pw=\${var.pw}"; ${settings}`);
const ini = (settings = "value = var.pw") => step("i", "ini", `path = "/srv/s/d/f"; key = "pw"; ${settings}`);
const directory = (mode: string) => step("d", "directory", `path = "/srv/s/d"; mode = "${mode}"`);
const permissions = step("p", "permissions", 'path = "/srv/s/d/f"; mode = "o-rwx"');
const sibling = step("s", "file", 'path = "/srv/s/d/sibling"; content = ""');
const existing = (mode: string) => `install -D -m ${mode} /dev/null /srv/s/d/f`;
const [error, warning] = ["Error", "Warning"].map((one) => `${one}: Secret readable by other users`) as [
  string,
  string,
];

/** Compiles a circuit, and returns the exit status and the output of plain OpenTofu. */
async function runOpenTofu(
  { run, directory: cwd }: ReturnType<typeof createCircuitFixture>,
  ...args: string[]
) {
  await run("compile");
  const override = `"${providerAddress}" = "${dirname(providerFile)}"`;
  writeFileSync(join(cwd, "tfrc"), `provider_installation {\ndev_overrides {\n${override}\n}\n}\n`);
  const env = { ...process.env, TF_CLI_CONFIG_FILE: join(cwd, "tfrc") };
  return new Promise<[unknown, string]>((resolve) =>
    execFile(findEngines()[0]!.program, [...args, "-no-color"], { cwd, env }, (failure, stdout, stderr) =>
      resolve([failure?.code ?? 0, stdout + stderr]),
    ),
  );
}

describeLab("secrets in world-readable files", () => {
  const { lab, host } = createKindFixture();
  const create = (steps: string) => createCircuitFixture(lab, steps, variable);
  const search = (user: string) => host().must(`runuser -u ${user} -- grep -rls hunter-4711 /srv/s || true`);
  beforeEach(async () => void (await host().must("rm -rf /srv/s; mkdir /srv/s")));

  test.each([
    ["a new file", "true", file()],
    ["a new file in a new open directory", "true", directory("0755") + sibling + file()],
    ["an edit that creates its file", "true", ini("value = var.pw; create = true")],
    ["an edit that precedes its permissions step", existing("644"), ini() + permissions],
    ["secret_content in an existing file", existing("644"), file().replace("content", "secret_content")],
    [
      "a link from a closed directory to an open one",
      "mkdir -m 700 /srv/s/d; touch /srv/s/open; ln -s ../open /srv/s/d/f",
      ini("value = var.pw; follow = true"),
    ],
  ])("the plan refuses %s", async (_, setUp, steps) => {
    await host().must(setUp);
    const output = await create(steps).run("plan", 1);
    expect(output.split(error)).toHaveLength(2);
    expect(output).not.toContain(warning);
  });

  test.each([
    ["an explicit mode", "true", file('mode = "0640"')],
    ["a private file", existing("640"), file()],
    ["a new file below a closed directory", "mkdir -m 750 /srv/s/d", file().replace("d/f", "d/e/f")],
    ["a directory that an earlier step creates", "true", directory("0750") + file()],
    ["a directory that an earlier step closes", existing("644"), directory("0700") + ini()],
    ["a file that an earlier step closes", existing("644"), permissions + ini()],
    ["create_mode", "true", ini('value = var.pw; create = true; create_mode = "0600"')],
    ["a new file of a secret form", "true", ini("secret_value = var.pw; create = true")],
    ["an edit of a delivered private file", "true", file('mode = "0600"').replace(/pw=.*"/, '"') + ini()],
  ])("accepts %s without a warning", async (_, setUp, steps) => {
    await host().must(setUp);
    const { run } = create(steps);
    expect((await run("apply -auto-approve")) + (await run("plan"))).not.toContain("Secret readable");
    expect([await search("nobody"), await search("root")]).toEqual(["", expect.stringMatching(/\/f\n$/)]);
  });

  test.each([file('mode = "0644"'), ini("value = nonsensitive(var.pw); create = true")])(
    "leaves the decision to the user: %j",
    async (steps) => {
      const { run } = create(steps);
      expect((await run("apply -auto-approve")) + (await run("plan"))).not.toContain("Secret readable");
      expect(await search("nobody")).toBe("/srv/s/d/f\n");
    },
  );

  test("warns in every plan about a file that is up to date, and refuses to change it", async () => {
    await host().must(`${existing("644")}; printf pw=hunter-4711 >/srv/s/d/f`);
    const { run } = create(file());
    expect(await run("apply -auto-approve")).toContain(warning);
    expect(await run("plan -detailed-exitcode")).toContain(warning);
    expect(await run("plan -var=pw=rotated", 1)).toContain(error);
    await run("destroy -auto-approve");
  });

  test.each([
    ["a command", step("c", "command", `run = "${existing("644")}"`) + ini()],
    [
      "an edit in the same batch",
      step("l", "line", 'path = "/srv/s/d/f"; line = "a"; create = true') +
        ini("secret_value = var.pw; create = true"),
    ],
    ["a step that applies the edit itself", file('mode = "0644"').replace(/pw=.*"/, '"') + ini()],
  ])("the apply refuses a file that %s has created", async (_, steps) => {
    expect(await create(steps).run("apply -auto-approve", 1)).toContain(error);
    expect(await host().must("ls /srv/s/d")).toBe("f\n");
    expect(await search("root")).toBe("");
  });

  test.each([
    [1, sibling + ini("secret_value = var.pw")],
    [0, permissions + ini("secret_value = var.pw")],
  ])("the plan of plain OpenTofu exits with %d", { timeout: 120_000 }, async (status, steps) => {
    await host().must(existing("644"));
    const [code, output] = await runOpenTofu(create(steps), "plan");
    expect([code, output.includes("Secret readable")], output).toEqual([status, status === 1]);
  });

  test("plain OpenTofu keeps a new key and the secret of a module private", {
    timeout: 120_000,
  }, async () => {
    const fixture = create(
      file('default_mode = "0644"; private_group = "root"') +
        step("k", "file", 'path = "/srv/s/d/k"; source = "age.key"') +
        step("c", "file", 'path = "/srv/s/d/c"; content = file("age.key")'),
    );
    writeFileSync(join(fixture.directory, "age.key"), `AGE-SECRET-KEY-1${"QPZRY9X8GF".repeat(5)}\n`);
    const [code, output] = await runOpenTofu(fixture, "apply", "-auto-approve");
    expect(code, output).toBe(0);
    expect(await host().must("cd /srv/s/d; stat -c %a f k c")).toBe("640\n600\n600\n");
    expect((await runOpenTofu(fixture, "plan", "-detailed-exitcode"))[0]).toBe(0);
  });

  test("node_exporter refuses a sensitive argument, which ps would show", { timeout: 300_000 }, async () => {
    const argument = '"--web.telemetry-path=/${var.pw}"';
    const { run } = create(
      `module "metrics" {\nsource = "conn3x//node_exporter"\narguments = [${argument}]\n}`,
    );
    // The package may restrict the file, so only the apply can decide.
    expect(await run("plan")).toContain(warning);
    expect(await run("apply -auto-approve", 1)).toContain(error);
    expect(await host().must("grep -rls 'hunter-471[1]' /etc/default /proc/*/cmdline || true")).toBe("");
  });

  test("nginx serves a location with a token from a private file", { timeout: 300_000 }, async () => {
    const location = `"return 200 \${var.pw};"`;
    const sites = `{ api = { locations = { "/" = ${location} } } }`;
    const { run } = create(`module "nginx" {\nsource = "conn3x//nginx"\nipv6 = false\nsites = ${sites}\n}`);
    expect(await run("apply -auto-approve")).not.toContain("Secret readable");
    expect(await host().must("stat -c %a /etc/nginx/nginx.conf")).toBe("640\n");
    const request = `exec 3<>/dev/tcp/127.0.0.1/80; printf "GET / HTTP/1.0\\r\\n\\r\\n" >&3; cat <&3`;
    expect(await host().must(`bash -c '${request}'`)).toContain("hunter-4711");
    await run("plan -detailed-exitcode");
  });
});
