/** Tests the write-only forms of `line`, `block`, `ini`, `json_value`, `yaml_value` and `toml_value`. */
import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { findLeaks } from "../../support/secret-traces.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import { createSecretEditFixture, defineSecretEditTests, secretKey, secrets } from "./secret-edits-suite.ts";

describeLab("secret forms of edits", () => {
  const fixture = createSecretEditFixture();
  const { host, cat, made, settled, apply, again, driver, planProblems, write, createProject } = fixture;

  defineSecretEditTests(fixture, [{ name: "embedded", program: "embedded" }]);

  test.each([
    ["a link to the file", 'path = "/srv/s/link"; follow = true'],
    ["a link to its directory", 'path = "/srv/s/current/app"'],
  ])("keeps the secret out of the plan of a step that uses %s", async (_, alias) => {
    const { configure, run, evidence } = createProject("embedded");
    await write("app", "{}");
    await host().must("ln -s app /srv/s/link; ln -s . /srv/s/current");
    const withLink = (text: string) => text.replace('path = "/srv/s/app"', alias.replace("; ", "\n"));
    const port = step("port", "json_value", 'path = "/srv/s/app"; key = ["port"]; value = 80');
    for (const [secret, other] of [
      [secretKey, withLink(port)],
      [withLink(secretKey), port],
    ] as const) {
      configure(secret);
      await run("apply -auto-approve");
      configure(secret + other);
      expect(await run("plan -out=saved")).toContain("may contain a sensitive value");
      for (const command of ["show saved", "plan -json"]) await run(command);
    }
    expect(findLeaks(evidence, secrets)).toEqual([]);
  });

  test("hides a former secret that a restore has brought back", async () => {
    await write("app", "{}");
    const { configure, run, evidence } = createProject("embedded");
    const withHandler = (steps: string) =>
      `${steps.replace(/}\n$/, "notify = [handler.check]\n}\n")}handler "check" {\nrestore_on_failure = true\ncommand {\nrun = "! grep -q bad /srv/s/app"\n}\n}\n`;
    configure(withHandler(secretKey));
    await run("apply -auto-approve");
    configure(withHandler(secretKey.replace("secret_value = var.pw", 'value = "bad"')));
    await run("apply -auto-approve", 1);
    expect(await cat("/srv/s/app")).toContain(secrets.first);
    for (const command of ["plan -out=saved", "apply -refresh-only -auto-approve"]) await run(command);
    expect(findLeaks(evidence, secrets)).toEqual([]);
  });

  test("rejects another step that would undo the secret", async () => {
    await write("app", "{}");
    const { configure, run, evidence } = createProject("embedded");
    configure(secretKey);
    await run("apply -auto-approve");
    for (const rival of ['value = "other"', 'secret_value = "other"']) {
      configure(secretKey + step("rival", "yaml_value", `path = "/srv/s/app"; key = ["pw"]; ${rival}`));
      expect(await run("plan", 1)).toMatch(/same[\s│]+part/);
    }
    expect(findLeaks(evidence, secrets)).toEqual([]);
  });

  const path = "/srv/s/file";
  const line = { path, regexp: "^PW=", secret_line: "PW=hunter22", create: true };

  test.each([
    ["json_value", "json.load(sys.stdin)"],
    ["yaml_value", "yaml.safe_load(sys.stdin)"],
    ["toml_value", "tomllib.loads(sys.stdin.read())"],
  ])(
    "%s writes a structured secret that Python reads, and detects a change of its type",
    async (kind, load) => {
      const read = async () =>
        JSON.parse(
          execFileSync(
            "/usr/bin/python3",
            ["-c", `import json, sys, tomllib, yaml; print(json.dumps(${load}))`],
            {
              input: await cat(path),
              encoding: "utf8",
            },
          ),
        );
      const settings = (pin: string | number): PlainObject => ({
        ...{ path, key: ["db"], create: true },
        secret_value: { pw: "a\"b'\\ #é\n$x", pin, hosts: ["a", "b"] },
      });
      const first = await settled(kind, settings(1234));
      expect(await read()).toEqual({ db: settings(1234).secret_value });
      await settled(kind, settings("1234"), first);
      expect(await read()).toEqual({ db: settings("1234").secret_value });
    },
  );

  test.each<[string, PlainObject]>([
    ["line", line],
    ["ini", { path, key: "pw", secret_value: "hunter22", create: true }],
  ])(
    "%s creates a private file, keeps backups private, and deletes the file again",
    async (kind, settings) => {
      await driver(kind).apply(await made(kind, settings), undefined);
      expect(await host().must("ls /srv/s")).toBe("");
      const stored = await made(kind, settings);
      await host().must(`sed -i s/hunter/other/ ${path}`);
      await made(kind, { ...settings, backup: true }, await driver(kind).read(stored));
      expect(await host().must("stat -c %a /srv/s/*")).toBe("600\n600\n");
    },
  );

  test("refuses a file that every user can read, unless create_mode allows it", async () => {
    // The provider remembers the modes that other tests have planned for their path.
    const path = "/srv/open";
    await host().must(`install -m 644 /dev/null ${path}`);
    // This plan comes first, because the provider defers the error if it has planned another change on the host.
    expect(await planProblems("line", { ...line, path })).toMatchObject([
      { code: "secret-exposed", severity: "error" },
    ]);
    expect(await planProblems("ini", { path, key: "a", value: "b" })).toEqual([]);
    await host().must(`rm ${path}`);
    const ini = { path, key: "pw", secret_value: "hunter22", create: true };
    expect(await planProblems("ini", { ...ini, create_mode: "0644" })).toEqual([]);
  });

  test.each([
    ["keeps a line that was edited on the host", "sed -i s/hunter22/theirs/", "PW=theirs\n"],
    [
      "removes only its own line among several matches",
      "sed -i -e '1i PW=above' -e '$a PW=below'",
      "PW=above\nPW=below\n",
    ],
  ])("the removal of a secret line %s", async (_, command, rest) => {
    const stored = await made("line", line);
    await host().must(`${command} ${path}`);
    await driver("line").apply(await driver("line").read(stored), undefined);
    expect(await cat(path)).toBe(rest);
  });

  test("replaces the step if the pattern of a secret line changes", async () => {
    const stored = await made("line", line);
    expect(await again("line", { ...line, regexp: "^KEY=", secret_line: "KEY=1" }, stored)).toBe("replace");
  });

  test("keeps a changed secret in warn mode, until the configured secret changes", async () => {
    const settings = { path, key: "pw", secret_value: "hunter22", create: true, drift: { mode: "warn" } };
    const stored = await made("ini", settings);
    await host().must(`sed -i s/hunter22/theirs/ ${path}`);
    const kept = await apply("ini", { ...settings, backup: true }, await driver("ini").read(stored));
    expect(await cat(path)).toBe("pw = theirs\n");
    await made("ini", { ...settings, secret_value: "rotated" }, await driver("ini").read(kept));
    expect(await cat(path)).toBe("pw = rotated\n");
  });

  test.each(["json_value", "yaml_value", "toml_value"])("%s does not quote a broken file", async (kind) => {
    const settings = { path, key: ["pw"], secret_value: "hunter22", create: true };
    await write("file", '{ pw = "theirs-4711" ]: [');
    const failed = JSON.stringify(await planProblems(kind, settings));
    expect(failed).toContain("is not valid");
    expect(failed).not.toContain("theirs");
  });
});
