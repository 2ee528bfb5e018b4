/** Passes files that the real sops encrypted to `-var-file`. */
import { existsSync } from "node:fs";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { type AgeKey, createEncryptionTools, hasEncryptionTools } from "./encryption-tools.ts";
import { allEngines, openSecretSite } from "./secret-site.ts";

vi.setConfig({ testTimeout: 240_000 });

const tools = createEncryptionTools();
let key: AgeKey;
let withKey: Record<string, string>;

const encrypt = (name: string, text: string): string => tools.sops(name, text, "--age", key.recipient);
const failure = (message: string) => ({ status: 1, output: expect.stringContaining(message) });
const success = (message = "") => ({ status: 0, output: expect.stringContaining(message) });

async function openCircuit(engine: string, content = "jsonencode([var.db, var.token, var.last])") {
  const site = await openSecretSite(engine, {
    "terraform.tfvars": 'db = "overridden"',
    "secrets.yaml": encrypt("a.yaml", `db: { password: 'db-HUSH \${x} "', port: 1 }\nunused: unused-HUSH`),
    "secrets.tfvars": encrypt("a.tfvars", 'token = <<E\ntoken-HUSH\nE\nlast = "last-HUSH"\n'),
  });
  const declare = (name: string) => `variable "${name}" {\n ephemeral = true\n default = null\n}\n`;
  site.write(`${["db", "token", "last"].map(declare).join("")}
circuit "web" {
  ${site.login()}
  step "a" {
    file {
      path           = "${site.host.root}/a"
      secret_content = ${content}
    }
  }
}`);
  return site;
}

const options = ["-var-file=secrets.yaml", "-var-file=secrets.tfvars", "-var=last=option"];

describe.runIf(hasEncryptionTools)("an encrypted variables file", () => {
  beforeAll(() => {
    key = tools.createKey();
    withKey = { SOPS_AGE_KEY: key.identity };
  });

  for (const [title, engine] of allEngines) {
    test(`is decrypted for ${title} with the usual precedence, and is not stored`, async () => {
      const { conn3x, readHostFile, findLeaks } = await openCircuit(engine);
      expect(await conn3x(withKey, "plan", "-out=saved", ...options)).toEqual(
        success('not declared: "unused"'),
      );
      expect(await conn3x(withKey, "apply", ...options, "saved")).toEqual(success());
      expect(JSON.parse(readHostFile("a"))).toEqual([
        { password: `db-HUSH \${x} "`, port: 1 },
        "token-HUSH\n",
        "option",
      ]);
      expect(findLeaks()).toEqual([]);
    });

    test(`is never deployed as ENC[…] by ${title}`, async () => {
      const { conn3x, put, path } = await openCircuit(
        engine,
        '"a=${yamldecode(file("secrets.yaml")).db.password}"',
      );
      expect(await conn3x({}, "apply", "-auto-approve")).toEqual(failure("Value is still encrypted"));
      expect(await conn3x({}, "apply", "-auto-approve", ...options)).toEqual(failure("no age key was found"));
      put("a.auto.tfvars.json", encrypt("a.json", '{"token": "a"}'));
      expect(await conn3x(withKey, "apply", "-auto-approve")).toEqual(failure("pass it with -var-file"));
      expect(existsSync(path("a"))).toBe(false);
    });

    test(`is not quoted in the errors of ${title}`, async () => {
      const { conn3x, put, findLeaks } = await openCircuit(engine);
      put("port.tf", 'variable "port" { type = number }');
      for (const text of ['port = "a-HUSH"', 'port = "a-HUSH', "port = a-HUSH", "port = HUSH()"]) {
        put("secrets.tfvars", encrypt("a.tfvars", text));
        expect(await conn3x(withKey, "plan", "-var-file=secrets.tfvars"), text).toEqual(failure("Error: "));
      }
      expect(findLeaks()).toEqual([]);
    });
  }

  test("gives unknown values to validate without a key, and to -untrusted with a key", async () => {
    const { conn3x, put, findLeaks } = await openCircuit("embedded");
    put("leak.tf", 'variable "unused" {}\noutput "leak" { value = var.unused }');
    expect(await conn3x({}, "validate", ...options)).toEqual(success("treated as unknown"));
    expect(await conn3x(withKey, "plan", "-untrusted", ...options)).toEqual(
      success("leak = (known after apply)"),
    );
    expect(findLeaks()).toEqual([]);
    expect(await conn3x(withKey, "validate", ...options)).toEqual(success('in clear text: "unused"'));
  });

  test("can be copied to a host as a whole", async () => {
    const { conn3x, readHostFile } = await openCircuit("embedded", 'file("secrets.yaml")');
    expect(await conn3x({}, "apply", "-auto-approve")).toEqual(success());
    expect(readHostFile("a")).toContain("password: ENC[");
  });
});
