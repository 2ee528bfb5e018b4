/** Decrypts files that the real sops wrote. The expected values are the inputs, or the output of `sops decrypt`. */
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import * as fc from "fast-check";
import { afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { decryptSopsFile } from "../../../src/secrets/index.ts";
import { findRegisteredSecrets } from "../../../src/values/secrets/secret-registry.ts";
import { type AgeKey, createEncryptionTools, hasEncryptionTools, programs } from "./encryption-tools.ts";

const tools = createEncryptionTools();
let key: AgeKey;
let otherKey: AgeKey;
let files = 0;

/** Each call uses a new file, because results are cached by path and content. */
const decrypt = (name: string, text: string) =>
  decryptSopsFile(tools.write(`${files++}-${name}`, text), tools.directory);
const encrypt = (name: string, text: string | Buffer, ...options: string[]) =>
  tools.sops(name, text, "--age", key.recipient, ...options);
const decryptWithSops = (name: string, text: string): unknown =>
  JSON.parse(
    tools
      .run("sops", ["--decrypt", "--output-type", "json", tools.write(name, text)], {
        SOPS_AGE_KEY: key.identity,
      })
      .toString(),
  );
const encryptWithRule = (name: string, text: string, rule: object) => {
  tools.write("rules.yaml", JSON.stringify({ creation_rules: [rule] }));
  return tools.run("sops", ["--config", "rules.yaml", "--encrypt", tools.write(name, text)]).toString();
};
const allowSopsProgram = () => vi.stubEnv("PATH", dirname(programs.sops!));

const document = `# head comment
db:
  # sops:mark
  password: correct horse # inline comment
  port: 5432
  ratio: 0.25
  tiny: 1.5e-9
  huge: 1e+30
  negative: -7
  octal: 0o17
  enabled: true
  disabled: false
  word: yes
  quoted: "0123"
  nothing: null
  empty: ""
  arrows: "<<"
  created: 2024-05-06T07:08:09.5+02:00
  day: 2024-05-06
"10": ten
"2": two
public_unencrypted:
  values: [1, 2.5, 1e+30, true, "true", text, "1_000", null, 2024-05-06, "a: b"]
key: |
  first line
  zweite Zeile ü 🔑
lists: [[a, b], [], {}, { c: [d] }]
`;

describe.runIf(hasEncryptionTools)("sops files", () => {
  beforeAll(() => {
    [key, otherKey] = [tools.createKey(), tools.createKey()];
  });
  beforeEach(() => {
    vi.stubEnv("PATH", tools.directory);
    vi.stubEnv("HOME", tools.directory);
    for (const name of ["XDG_CONFIG_HOME", "SOPS_AGE_KEY_FILE", "SOPS_AGE_KEY_CMD"])
      vi.stubEnv(name, undefined);
    vi.stubEnv("SOPS_AGE_KEY", key.identity);
  });
  afterEach(() => void vi.unstubAllEnvs());

  test.each([
    {},
    { mac_only_encrypted: true },
    { unencrypted_suffix: "b" },
    { encrypted_suffix: "word" },
    { encrypted_regex: "^(?i)PASS|^key$", mac_only_encrypted: true },
    { unencrypted_regex: "^(db|lists)$" },
    { encrypted_comment_regex: "sops:mark" },
    { unencrypted_comment_regex: "sops:mark" },
  ])("decrypts every type of YAML value like sops with the rule %j", (rule) => {
    const encrypted = encryptWithRule("a.yaml", document, { age: key.recipient, ...rule });
    expect(decrypt("a.yaml", encrypted)).toEqual(decryptWithSops("a.yaml", encrypted));
  });

  test("drops the comments in a list, which sops stores as elements", () => {
    const encrypted = encrypt("a.yaml", "list:\n  # first\n  - a\n  - b # second\n");
    expect(encrypted).toMatch(/- ENC\[.*type:comment\]/);
    expect(decrypt("a.yaml", encrypted)).toEqual({ list: ["a", "b"] });
  });

  test("applies YAML merge keys, and keeps large integers exact", () => {
    const text = "base: &b { a: 1, b: 2 }\nweb:\n  b: 3\n  <<: *b\nid: 9007199254740993\n";
    expect(decrypt("a.yaml", encrypt("a.yaml", text))).toEqual({
      base: { a: 1, b: 2 },
      web: { a: 1, b: 3 },
      id: 9007199254740993n,
    });
  });

  test("decrypts a dotenv file under any name", () => {
    const encrypted = encrypt("a.env", '# comment\nA=b=c\nB="quoted"\nC=two\\nlines\nD=\nE_unencrypted=1\n');
    const expected = { A: "b=c", B: '"quoted"', C: "two\nlines", D: "", E_unencrypted: "1" };
    expect(decryptWithSops("a.env", encrypted)).toEqual(expected);
    expect(decrypt(".env.production", encrypted)).toEqual(expected);
  });

  test.each([
    ["a.env", "A=one\nB_unencrypted=two\n"],
    ["a.yaml", "A: one\nB_unencrypted: two\n"],
    ["a.json", '{"A": "one", "B_unencrypted": "two"}'],
  ])("decrypts %s after its line endings were converted to CRLF", (name, text) => {
    const converted = encrypt(name, text).replaceAll("\n", "\r\n");
    expect(decrypt(name, converted)).toEqual({ A: "one", B_unencrypted: "two" });
  });

  test("returns a binary file as a string, and a JSON file with the key data as an object", () => {
    expect(decrypt("a.pem", encrypt("a.pem", "\ufeffline\r\n\n"))).toBe("\ufeffline\r\n\n");
    expect(decrypt("a.json", encrypt("a.json", '{"data": "x"}'))).toEqual({ data: "x" });
  });

  test("registers only the encrypted strings for masking", () => {
    decrypt("a.yaml", encrypt("a.yaml", "a: planted-secret\nb_unencrypted: planted-public\n"));
    expect(findRegisteredSecrets(["planted-secret planted-public"])).toEqual(["planted-secret"]);
  });

  test("returns random documents unchanged", async () => {
    const name = fc.oneof(fc.stringMatching(/^[a-z:_ ]{1,6}$/), fc.constantFrom("0", "7", "x_unencrypted"));
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 3 },
        fc.string({ unit: "grapheme" }),
        fc.constantFrom("true", "1e3", "0x1F", "~", "ENC[x]", "a\n b\n", " ", "1_0", "010", "-", ".5"),
        fc.integer(),
        fc
          .double({ noNaN: true, noDefaultInfinity: true })
          .filter((n) => n !== 0 && !(Math.abs(n) > 2 ** 53 && Math.abs(n) < 1e21)),
        fc.constantFrom(true, false, null),
        fc.array(tie("value")),
        fc.dictionary(name, tie("value"), { noNullPrototype: true }),
      ),
    }));
    const documents = fc.dictionary(name, value, { minKeys: 1, noNullPrototype: true });
    await fc.assert(
      fc.property(documents, fc.constantFrom("json", "yaml"), (data, format) => {
        fc.pre(!("sops" in data));
        const encrypted = encrypt("a.json", JSON.stringify(data), "--output-type", format);
        expect(decrypt(`a.${format}`, encrypted)).toEqual(data);
      }),
      { numRuns: 40 },
    );
  });

  describe("a modified file", () => {
    let lines: string[];
    beforeAll(() => {
      lines = encrypt("a.yaml", "a: secret-one\nb: secret-two\nc_unencrypted: public\n").split("\n");
    });
    const swapNames = (line: string) => line.replace(/^[ab]:/, (name) => (name === "a:" ? "b:" : "a:"));

    test.each<[string, () => string[], string]>([
      ["a removed value", () => lines.slice(1), "(MAC) does not match"],
      ["reordered keys", () => [lines[1]!, lines[0]!, ...lines.slice(2)], "(MAC) does not match"],
      ["an edited clear value", () => lines.with(2, "c_unencrypted: other"), "(MAC) does not match"],
      ["swapped values", () => lines.map(swapNames), "the value of b cannot be decrypted"],
      ["an added clear value", () => ["d: added", ...lines], "the value of d cannot be decrypted"],
      ["a value turned into a comment", () => lines.with(0, lines[0]!.replace(":str", ":comment")), "(MAC)"],
      ["a changed type", () => lines.with(0, lines[0]!.replace(":str", ":int")), "the value of a"],
      ["mac_only_encrypted added", () => [...lines, "    mac_only_encrypted: true"], "(MAC)"],
      ["another date", () => lines.map((line) => line.replace(/(lastmodified: ")2/, "$13")), "(MAC)"],
      ["no MAC", () => lines.filter((line) => !line.includes(" mac:")), "not encrypted with sops"],
    ])("is rejected with %s, as sops rejects it", (_, modify, message) => {
      const text = modify().join("\n");
      expect(() => decrypt("a.yaml", text)).toThrow(message);
      expect(() => decrypt("a.yaml", text)).not.toThrow(/secret-/);
      expect(() => decryptWithSops("a.yaml", text)).toThrow();
    });

    test("never yields other data or an internal error after any single changed character", () => {
      const text = lines.join("\n");
      const outcomes = new Set<string>();
      for (let at = 0; at < text.length; at++) {
        const changed = text.slice(0, at) + (text[at] === "A" ? "B" : "A") + text.slice(at + 1);
        try {
          // The MAC of sops does not cover the names of unencrypted values.
          outcomes.add(Object.values(decrypt("a.yaml", changed) as object).join());
        } catch (error) {
          outcomes.add((error as Error).name);
        }
      }
      expect(outcomes).toEqual(new Set(["DecryptionError", "secret-one,secret-two,public"]));
    });
  });

  test.each([
    ["a.yaml", "a: 1\n---\nb: 2\n", "several YAML documents"],
    ["a.ini", "[a]\nb = c\n", "INI format"],
    ["a.bin", Buffer.from([0xff, 0xfe]), "not UTF-8 text"],
  ])("refuses the unsupported content of %s", (name, text, message) => {
    expect(() => decrypt(name, encrypt(name, text))).toThrow(message);
  });

  describe("keys", () => {
    let encrypted: string;
    beforeAll(() => {
      encrypted = encrypt("a.yaml", "a: b");
    });

    test("are read from SOPS_AGE_KEY_FILE and the default file, in addition to SOPS_AGE_KEY", () => {
      vi.stubEnv("SOPS_AGE_KEY", otherKey.identity);
      mkdirSync(join(tools.directory, "config/sops/age"), { recursive: true });
      const keyFile = tools.write("config/sops/age/keys.txt", `# comment\r\n${key.identity}\r\n`);
      vi.stubEnv("SOPS_AGE_KEY_FILE", join(tools.directory, keyFile));
      expect(decrypt("a.yaml", encrypted)).toEqual({ a: "b" });
      vi.stubEnv("SOPS_AGE_KEY_FILE", "missing");
      vi.stubEnv("XDG_CONFIG_HOME", join(tools.directory, "config"));
      expect(decrypt("a.yaml", encrypted)).toEqual({ a: "b" });
    });

    test.each<[string, () => Record<string, string>, string]>([
      ["missing", () => ({}), "no age key was found"],
      ["wrong", () => ({ SOPS_AGE_KEY: otherKey.identity }), "no age key in SOPS_AGE_KEY matches"],
      ["truncated", () => ({ SOPS_AGE_KEY: key.identity.slice(0, -1) }), "malformed age key"],
      ["in the wrong variable", () => ({ SOPS_AGE_KEY_FILE: key.identity }), "could not be read"],
    ])("are not quoted if they are %s", (_, getEnvironment, message) => {
      vi.stubEnv("SOPS_AGE_KEY", undefined);
      for (const [name, value] of Object.entries(getEnvironment())) vi.stubEnv(name, value);
      expect(() => decrypt("a.yaml", encrypted)).toThrow(message);
      expect(() => decrypt("a.yaml", encrypted)).not.toThrow(/KEY-1/i);
    });

    test("that are malformed do not hide a matching key from another source", () => {
      const env = {
        SOPS_AGE_KEY: otherKey.identity.slice(0, -1),
        SOPS_AGE_KEY_FILE: join(tools.directory, tools.write("intact.txt", key.identity)),
      };
      expect(String(tools.run("sops", ["--decrypt", tools.write("a.yaml", encrypted)], env))).toBe("a: b\n");
      for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
      expect(decrypt("a.yaml", encrypted)).toEqual({ a: "b" });
    });

    test("of any recipient decrypt the file", () => {
      const shared = tools.sops("a.json", '{"a": 1}', "--age", `${otherKey.recipient},${key.recipient}`);
      expect(decrypt("a.json", shared)).toEqual({ a: 1 });
    });

    test("in several groups are combined by the sops program", () => {
      const key_groups = [{ age: [key.recipient] }, { age: [otherKey.recipient] }];
      const shared = encryptWithRule("a.yaml", document, { key_groups });
      expect(() => decrypt("a.yaml", shared)).toThrow(/several key groups.*Install sops/);
      allowSopsProgram();
      expect(() => decrypt("a.yaml", shared)).toThrow("sops found no key");
      vi.stubEnv("SOPS_AGE_KEY", `${key.identity}\n${otherKey.identity}`);
      expect(decrypt("a.yaml", shared)).toEqual(decrypt("a.yaml", encrypt("a.yaml", document)));
      expect(() => decrypt("a.yaml", shared.replace(/^"2":.*\n/m, ""))).toThrow("was modified");
      expect(decrypt("a.txt", encryptWithRule("a.txt", "text\n", { key_groups }))).toBe("text\n");
    });

    test("of other types are used by the sops program", () => {
      vi.unstubAllEnvs();
      const path = join(tools.directory, "ssh-key");
      execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", path]);
      const forSsh = tools.sops("a.env", "A=b\n", "--age", tools.read("ssh-key.pub").trim());
      allowSopsProgram();
      vi.stubEnv("HOME", tools.directory);
      vi.stubEnv("SOPS_AGE_SSH_PRIVATE_KEY_FILE", path);
      expect(decrypt("a.env", forSsh)).toEqual({ A: "b" });
    });
  });
});
