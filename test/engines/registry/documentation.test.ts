/** Compares the registry documentation with the schemas that a real engine reads from the provider. */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { evaluateExample } from "../../../src/cli/reference/registry/evaluate-example.ts";
import { registryPages } from "../../../src/cli/reference/registry/registry-pages.ts";
import { withoutUndefined } from "../../../src/resources/framework/hook-requests.ts";
import { formatId } from "../../../src/resources/framework/instance-id.ts";
import { kinds } from "../../../src/resources/index.ts";
import { createEncryptionTools, hasEncryptionTools } from "../decryption/encryption-tools.ts";
import { findEngines, withTitles } from "../engine.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";

interface BlockJson {
  readonly attributes?: Record<
    string,
    Partial<Record<"required" | "optional" | "sensitive" | "write_only", true>>
  >;
  readonly block_types?: Record<string, { readonly block: BlockJson }>;
}

interface ProviderJson {
  readonly provider: { readonly block: BlockJson };
  readonly resource_schemas: Record<string, { readonly block: BlockJson }>;
  readonly data_source_schemas: Record<string, { readonly block: BlockJson }>;
  readonly ephemeral_resource_schemas: Record<string, { readonly block: BlockJson }>;
  readonly functions: Record<string, unknown>;
}

const pages = registryPages((path) => readFileSync(join(import.meta.dirname, "../../../docs", path), "utf8"));
const isGuide = (path: string): boolean => path.startsWith("guides/");
const open = providerWorkspaces();
const tools = createEncryptionTools();
const getExample = (text: string): string => /^```terraform\n(.*?)^```$/ms.exec(text)?.[1] ?? "";
const [requirements = ""] = /^terraform \{.*?^\}\n/ms.exec(getExample(pages.get("index.md")!)) ?? [];

/** Lists the members of a block in the form `ssh.password Optional Sensitive`. */
function listEngineMembers({ attributes = {}, block_types = {} }: BlockJson, prefix = ""): readonly string[] {
  return [
    ...Object.entries(attributes).map(
      ([name, { required, optional, sensitive, write_only }]) =>
        `${prefix}${name} ${required ? "Required" : optional ? "Optional" : "Read-Only"}${sensitive ? " Sensitive" : ""}${write_only ? " Write-only" : ""}`,
    ),
    ...Object.entries(block_types).flatMap(([name, { block }]) => [
      `${prefix}${name} Optional`,
      ...listEngineMembers(block, `${prefix}${name}.`),
    ]),
  ].sort();
}

/** Lists the members on a page in the same form as {@link listEngineMembers}. */
function listPageMembers(text: string): readonly string[] {
  let [prefix, group] = ["", ""];
  const members: string[] = [];
  for (const line of text.slice(text.indexOf("\n## Schema\n")).split("\n")) {
    prefix = /^### Nested Schema for `(.+)`$/.exec(line)?.[1]?.concat(".") ?? prefix;
    group = /^(?:### )?(Required|Optional|Read-Only):?$/.exec(line)?.[1] ?? group;
    if (line.includes("Set by the Compiler")) group = "Optional";
    const [, name, traits = ""] = /^- `(\w+)` \((.+?)\)/.exec(line) ?? [];
    if (name !== undefined) members.push([prefix + name, group, ...traits.split(", ").slice(1)].join(" "));
  }
  return members.sort();
}

test("every page has front matter, and each relative link has a target", () => {
  for (const [path, text] of pages) {
    expect(parse(/^---\n(.*?)\n---\n/s.exec(text)?.[1] ?? ""), path).toEqual({
      page_title: isGuide(path) ? /^# (.+)/m.exec(text)![1] : expect.stringMatching(/conn3x/i),
      ...(/sources\//.test(path) && { subcategory: expect.any(String) }),
      description: expect.stringMatching(/\.$/),
    });
    const anchors = [...text.matchAll(/^(?:#+ |<a id=")([^"\n]+)/gm)].map(
      ([, title]) => `#${title!.toLowerCase().replaceAll(" ", "-")}`,
    );
    for (const [, target = ""] of text.matchAll(/\]\((?!https:)([^)]+)\)/g))
      if (target.startsWith("#")) expect(anchors, path).toContain(target);
      else expect([...pages.keys()], path).toContain(posix.join(path, "..", target.replace(/#.*/, "")));
  }
});

test("the arguments that the compiler sets are listed apart from the others", () => {
  for (const [path, text] of pages)
    expect(text.replace(/Set by the Compiler.*?(?=\n#|$)/gs, ""), path).not.toMatch(
      /^- `.*(when it compiles|Conn3x generates this|sets this value automatically)/m,
    );
});

test("each import example identifies the object of the page's example", () => {
  for (const kind of kinds.values()) {
    if (kind.role !== "step" || kind.import === undefined) continue;
    const [, id] = /^ {2}id = "ssh:\/\/[^/]+(.+)"$/m.exec(pages.get(`resources/${kind.name}.md`)!)!;
    const { settings } = evaluateExample(kind);
    const unset = Object.fromEntries(Object.keys(settings).map((name) => [name, null]));
    const imported = withoutUndefined(kind.import.parse({ id: JSON.parse(`"${id}"`) }));
    expect(formatId(kind, { ...unset, ...imported }), kind.name).toBe(formatId(kind, settings));
  }
});

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("the pages document every type, function and attribute of the provider", async () => {
    const { stdout } = await open(engine, { "main.tf": requirements }).run(["providers", "schema", "-json"]);
    const schema = Object.values<ProviderJson>(JSON.parse(stdout).provider_schemas)[0]!;
    const inFolder = (folder: string, types: ProviderJson["resource_schemas"]) =>
      Object.entries(types).map(
        ([type, { block }]) => [`${folder}/${type.replace("conn3x_", "")}.md`, block] as const,
      );
    const blocks = new Map([
      ["index.md", schema.provider.block],
      ...inFolder("resources", schema.resource_schemas),
      ...inFolder("data-sources", schema.data_source_schemas),
      ...inFolder("ephemeral-resources", schema.ephemeral_resource_schemas),
    ]);
    const functions = Object.keys(schema.functions).map((name) => `functions/${name}.md`);
    expect([...pages.keys()].filter((path) => !isGuide(path)).sort()).toEqual(
      [...blocks.keys(), ...functions].sort(),
    );
    for (const [path, block] of blocks)
      expect(listPageMembers(pages.get(path)!), path).toEqual(
        listEngineMembers(block).filter((member) => !member.startsWith("ssh.")),
      );
    expect(listPageMembers(pages.get("guides/ssh.md")!)).toEqual(
      // Only a resource can set `image`.
      [...listEngineMembers(schema.provider.block.block_types!.ssh!.block), "image Optional"].sort(),
    );
  });

  test.skipIf(!hasEncryptionTools)(
    "every example is valid and formatted, and uses the type of its page",
    async () => {
      const files: Record<string, string> = { "main.tf": getExample(pages.get("index.md")!) };
      for (const [path, text] of pages) {
        // The guide that is a copy of Conn3x's own documentation has its own tests.
        if (/^(index|guides\/plain-resources)\.md$/.test(path)) continue;
        const name = path.slice(0, -".md".length);
        if (!isGuide(path))
          expect(getExample(text), path).toMatch(new RegExp(`conn3x(_|::)${name.split("/")[1]}\\b`));
        // Only the root module can have an import block.
        const example = getExample(text).replace(/^import \{.*?^\}\n\n/ms, "");
        files[`${name}/main.tf`] = `${requirements}\n${example.replace("~/.ssh/", "ssh/")}`;
        files["main.tf"] += `\nmodule "${name.replace("/", "-")}" {\n  source = "./${name}"\n}\n`;
      }
      // The engine calls the functions during validation, so their files must exist.
      const { identity, recipient } = tools.createKey();
      const inputs = {
        "inventory/production": "[web]\nweb1\n",
        "ssh/config": "",
        "functions/jinja/motd.j2": "{{ owner }}",
        "secrets.yaml": tools.sops("secrets.yaml", "db: { password: a }\n", "--age", recipient),
        "tls.key.age": tools.age("a", "--armor", "--recipient", recipient).toString(),
        "vars/vault.yml": tools.ansibleVault("a", "encrypt", "--output=-", tools.write("vault", "a: b\n")),
        "krb5.keytab.enc": tools.sops("keytab", "a", "--age", recipient),
        "krb5.keytab.age": tools.age("a", "--armor", "--recipient", recipient).toString(),
        "files/krb5.keytab": tools.ansibleVault("a", "encrypt", "--output=-", tools.write("keytab", "a")),
      };
      const workspace = open(engine, { ...files, ...inputs }, { SOPS_AGE_KEY: identity });
      for (const args of [["fmt", "-check", "-diff", "-recursive"], ["get"], ["validate"]]) {
        const { status, stdout, stderr } = await workspace.run([...args, "-no-color"]);
        expect(status, stdout + stderr).toBe(0);
      }
    },
  );
});
