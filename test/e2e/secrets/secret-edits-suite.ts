/** @module The tests of the write-only forms of edits that run with each engine. */
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { reusedProgram } from "../../support/program.ts";
import { collectFiles, type Evidence, findLeaks } from "../../support/secret-traces.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import { createKindFixture } from "../kind-fixture.ts";

export const secrets = { first: "Fir5t/pw+4711", second: "Sec0nd/pw+4712", manual: "Manua1/pw+4713" };

/** For each kind: the setting, its value, the other settings, and the file before and after the edit. */
const edits = {
  line: ["line", '"PW=${var.pw}"', 'regexp = "^PW="', "A=1\n", "A=1\nPW=@\n"],
  block: [
    "content",
    '"PW=${var.pw}"',
    'name = "db"; marker = "# {mark} {name}"',
    "A=1\n",
    "A=1\n# BEGIN db\nPW=@\n# END db\n",
  ],
  ini: ["value", "var.pw", 'section = "db"; key = "pw"', "[a]\nb = 1\n", "[a]\nb = 1\n\n[db]\npw = @\n"],
  json_value: ["value", "var.pw", 'key = ["pw"]', '{\n  "a": 1\n}\n', '{\n  "a": 1,\n  "pw": "@"\n}\n'],
  yaml_value: ["value", "var.pw", 'key = ["db", "pw"]', "a: 1\n", "a: 1\ndb:\n  pw: @\n"],
  toml_value: ["value", "var.pw", 'key = ["pw"]', "a = 1\n", 'a = 1\npw = "@"\n'],
} as const;
const kinds = Object.keys(edits) as (keyof typeof edits)[];

const renderEdits = (prefix: "secret_" | ""): string =>
  kinds
    .map((kind) => {
      const [setting, value, others] = edits[kind];
      const settings = `path = "/srv/s/${kind}"; ${others}; ${prefix}${setting} = ${value}`;
      return step(kind, kind, settings).replace(/}\n$/, "notify = [handler.count]\n}\n");
    })
    .concat('handler "count" {\ncommand {\nrun = "echo run >>/srv/s/runs"\n}\n}\n')
    .join("");

const withDrift = (text: string, policy: string) => text.replace(/}\n$/, `drift {\n${policy}\n}\n}\n`);

export const secretKey = step(
  "secret",
  "json_value",
  'path = "/srv/s/app"; key = ["pw"]; secret_value = var.pw',
);

/** Reserves a host and returns the helpers. Call it inside `describeLab`. */
export function createSecretEditFixture() {
  const fixture = createKindFixture();
  const { lab, host } = fixture;
  const write = (name: string, text: string, umask = "027") =>
    host().must(`umask ${umask}; cat >/srv/s/${name}`, text);
  beforeEach(() =>
    host()
      .must("rm -rf /srv/s; mkdir -m 750 /srv/s")
      .then(() => undefined),
  );

  /** Creates a configuration, and collects the output and the files of every command. */
  function createProject(engine: string) {
    const { directory } = createCircuitFixture(lab, "STEPS", 'variable "pw" {\ntype = string\nFLAG\n}');
    const file = join(directory, "main.circuit.hcl");
    const template = readFileSync(file, "utf8");
    const evidence: Evidence = new Map();
    return {
      evidence,
      configure: (steps: string, flag = "ephemeral") =>
        writeFileSync(file, template.replace("FLAG", `${flag} = true`).split("STEPS").join(steps)),
      async run(commandLine: string, status = 0, secret = secrets.first): Promise<string> {
        const [command, ...options] = commandLine.split(" ");
        const result = await reusedProgram.run([command!, `-engine=${engine}`, ...options], {
          cwd: directory,
          env: { TF_VAR_pw: secret },
        });
        const output = result.stdout + result.stderr;
        expect(result.status, `${commandLine}\n${output}`).toBe(status);
        const label = `${evidence.size} ${commandLine}`;
        evidence.set(label, output);
        collectFiles(evidence, directory, label);
        return output.replace(/\s+/g, " ");
      },
    };
  }

  return { ...fixture, write, createProject };
}

export function defineSecretEditTests(
  { host, cat, write, createProject }: ReturnType<typeof createSecretEditFixture>,
  engines: readonly { readonly name: string; readonly program: string }[],
): void {
  for (const { name, program } of engines)
    describe(name, { timeout: 600_000 }, () => {
      const readFiles = () => Promise.all(kinds.map((kind) => cat(`/srv/s/${kind}`)));
      const expectFiles = async (secret: string, runs: number) => {
        expect(await readFiles()).toEqual(kinds.map((kind) => edits[kind][4].replace("@", secret)));
        expect(await cat("/srv/s/runs")).toBe("run\n".repeat(runs));
      };
      // The files are world-readable, because a plan would hide their content anyway otherwise. Their directory is not.
      const writeOriginals = () => Promise.all(kinds.map((kind) => write(kind, edits[kind][3], "022")));

      test("writes, repairs, rotates and removes a secret without revealing it", async () => {
        await writeOriginals();
        const { configure, run, evidence } = createProject(program);
        configure(renderEdits("secret_"));
        await run("apply -auto-approve");
        await expectFiles(secrets.first, 1);
        await run("plan -detailed-exitcode");

        await host().must(`sed -i 's|${secrets.first}|${secrets.manual}|' /srv/s/*`);
        const drift = await run("drift", 2);
        expect(drift.match(/secret_\w+ \(sensitive\) differs on the host/g)).toHaveLength(kinds.length);
        await run("apply -refresh-only -auto-approve");
        await run("apply -auto-approve");
        await expectFiles(secrets.first, 2);

        expect(await run("plan -out=saved", 0, secrets.second)).not.toContain("Warning");
        await run("apply saved", 0, secrets.second);
        await expectFiles(secrets.second, 3);
        await run("plan -detailed-exitcode", 0, secrets.second);

        await run("destroy -auto-approve");
        expect(await readFiles()).toEqual(kinds.map((kind) => edits[kind][3]));
        expect(findLeaks(evidence, secrets)).toEqual([]);
      });

      test("hides the values in private files, and keeps them if they are ignored", async () => {
        await Promise.all(kinds.map((kind) => write(kind, edits[kind][3], "077")));
        const { configure, run, evidence } = createProject(program);
        const job = 'name = "job"; crontab = "root"; schedule = "@daily"; command = "echo public"';
        const steps = renderEdits("").replaceAll("var.pw", '"public"');
        configure(steps + step("job", "cron", job));
        await run("apply -auto-approve");
        await host().must(`sed -i 's|public|${secrets.first} by-hand|' /srv/s/*`);
        await host().must(`crontab -l | sed 's|public|${secrets.first} by-hand|' | crontab -`);
        expect((await run("drift", 2)) + (await run("plan -out=saved"))).not.toContain("by-hand");
        if (name === "embedded") {
          expect((await run("drift -show-private", 2)).match(/by-hand/g)).toHaveLength(kinds.length + 1);
          expect(await run("plan -show-private")).toMatch(/^(?!.*not shown).*by-hand/);
        }
        await run("apply -refresh-only -auto-approve");

        const edited = step("job", "cron", job.replace("@daily", "@weekly"));
        configure(steps + withDrift(edited, 'ignore = ["command"]'));
        await run("apply -auto-approve");
        await expectFiles("public", 2);
        expect(await host().must("crontab -l")).toContain(
          `@weekly : conn3x job; echo ${secrets.first} by-hand`,
        );
        await run("destroy -auto-approve");
        expect(findLeaks(evidence, secrets)).toEqual([]);
      });

      test("imports only the hash of a secret, and detects a different value", async () => {
        const names = {
          line: "^PW=",
          ini: "[db]pw",
          json_value: "pw",
          yaml_value: "db.pw",
          toml_value: "pw",
        };
        // An import finds only a block with the default markers. The kinds share the code for external engines.
        const imported = name === "embedded" ? kinds.filter((kind) => kind !== "block") : (["line"] as const);
        const { configure, run, evidence } = createProject(program);
        for (const kind of kinds) await write(kind, edits[kind][4].replace("@", secrets.first));
        await write("whole", secrets.first);
        await write("repeated", `pw = ${secrets.manual}\npw = ${secrets.first}\n`);
        await write(
          "marked",
          `# BEGIN db (managed by Conn3x)\n${secrets.first}\n# END db (managed by Conn3x)\n`,
        );
        configure(
          renderEdits("secret_") +
            step("whole", "file", 'path = "/srv/s/whole"; mode = "0644"; secret_content = var.pw') +
            step("marked", "block", 'path = "/srv/s/marked"; name = "db"; secret_content = var.pw'),
        );
        await host().must("chmod 644 /srv/s/*");
        for (const kind of imported) await run(`import test/${kind} /srv/s/${kind}:${names[kind]}`);
        await run("import test/whole /srv/s/whole");
        await run("import test/marked /srv/s/marked:db");
        expect(await run("plan -out=saved")).not.toContain("will be updated because");
        const rotation = await run("plan", 0, secrets.second);
        expect(rotation.match(/will be updated because/g)).toHaveLength(imported.length + 2);
        configure(step("repeated", "ini", 'path = "/srv/s/repeated"; key = "pw"; secret_value = var.pw'));
        await run("import test/repeated /srv/s/repeated:pw");
        expect(await run("plan")).toContain("will be updated because");
        expect(findLeaks(evidence, secrets)).toEqual([]);
      });

      test("changes nothing when a value moves between the regular and the secret form", async () => {
        await writeOriginals();
        const { configure, run, evidence } = createProject(program);
        const inodes = new Set<string>();
        for (const prefix of ["", "secret_", ""] as const) {
          configure(renderEdits(prefix), "sensitive");
          await run("apply -auto-approve");
          await expectFiles(secrets.first, 1);
          inodes.add(await host().must("stat -c '%i %y' /srv/s/*"));
          const state = [...evidence].findLast(([origin]) => origin.includes("terraform.tfstate after"))!;
          expect(state[1].includes(secrets.first)).toBe(prefix === "");
        }
        expect(inodes.size).toBe(1);
      });

      test("keeps the secret out of the plans of other steps on its file", async () => {
        const { configure, run, evidence } = createProject(program);
        const file = step("file", "file", 'path = "/srv/s/app"; mode = "0644"; content = "{}"');
        const port = step("port", "json_value", 'path = "/srv/s/app"; key = ["port"]; value = 80');
        configure(file + secretKey);
        expect(await run("plan", 1)).toMatch(/entire[\s│]+content/);

        for (const policy of ['mode = "warn"', 'ignore = ["content"]']) {
          configure(withDrift(file, policy) + secretKey);
          await run("apply -auto-approve");
          await run("apply -refresh-only -auto-approve");
          await run("plan -detailed-exitcode -json");
        }
        const content = await cat("/srv/s/app");
        expect(JSON.parse(content)).toEqual({ pw: secrets.first });
        configure(withDrift(file, 'ignore = ["content"]') + secretKey + port);
        for (const options of ["-out=saved", "-json", "-step=port -out=saved", "-destroy -out=saved"])
          await run(`plan ${options}`);

        // A step that takes over the whole file must not show the content that it replaces.
        const kept = file.replace('mode = "0644"', 'mode = "0644"\non_remove = "keep"');
        for (const steps of [withDrift(kept, 'ignore = ["content"]') + secretKey, secretKey]) {
          configure(steps);
          await run("apply -auto-approve");
        }
        expect(await cat("/srv/s/app")).toBe(content);
        configure(file);
        for (const options of ["-out=saved", "-json"]) await run(`plan ${options}`);
        const hash = createHash("sha256").update(content).digest("hex");
        expect(findLeaks(evidence, { ...secrets, hash })).toEqual([]);
      });

      test("hides the validation output of another step on the same file", async () => {
        await write("app", "{}");
        const { configure, run, evidence } = createProject(program);
        configure(secretKey);
        await run("apply -auto-approve");
        const settings = 'path = "/srv/s/app"; key = ["port"]; value = 80; validate = "cat %s; false"';
        configure(secretKey + step("port", "json_value", settings));
        for (const options of ["-v", "-v -step=port"])
          expect(await run(`apply -auto-approve ${options}`, 1)).toMatch(/validat/);
        expect(findLeaks(evidence, secrets)).toEqual([]);
      });
    });
}
