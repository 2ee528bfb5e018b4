/**
 * Checks that the HCL examples in the language documentation compile and are formatted canonically. An example that
 * contains only steps or handlers is wrapped in a circuit first.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { compileFiles } from "../../src/compiler/testing/compile-files.ts";
import { SourceFile } from "../../src/diagnostics/source.ts";
import { formatText } from "../../src/lang/hcl/format/format.ts";
import { kinds } from "../../src/resources/index.ts";

const readPage = (page: string): string => readFileSync(join(import.meta.dirname, "../..", page), "utf8");

const hosts = `hosts = { web1 = "192.0.2.5" }\n`;
/** The local value that the example of a compiled resource refers to. */
const locals = `locals {\n  conn3x_web_hosts = {}\n  conn3x_web_ssh = {}\n}\n`;
/** The step that the example of an override file changes. */
const overriddenStep = 'step "config" {\nfile {\npath = "/etc/web.conf"\ncontent = ""\n}\n}\n';

/** The ready-made module whose handler an example notifies. */
const nginxModule = compileFiles(
  readdirSync(join(import.meta.dirname, "../../circuits/nginx"))
    .filter((name) => /\.(hcl|tf)$/.test(name))
    .map((name) => new SourceFile(name, readPage(`circuits/nginx/${name}`))),
  { directory: "circuits/nginx", kinds, isModule: true },
);

function configurationWith(example: string): string {
  if (example.startsWith('output "config_sha256"')) return configurationWith(overriddenStep) + example;
  if (example.startsWith("resource")) return locals + example;
  return /^(step|handler|module "nginx")/.test(example) ? `circuit "web" {\n${hosts}${example}}\n` : example;
}

const languagePages = [
  "docs/reference/language.md",
  "docs/reference/lifecycle.md",
  "docs/reference/engines.md",
  "docs/reference/compiled-files.md",
  "docs/guides/workers.md",
];

describe.each([
  ["docs/concepts.md", ["docs/concepts.md"]],
  ["the language reference", languagePages],
])("examples of %s", (_, pages) => {
  const examples = [
    ...pages
      .map(readPage)
      .join("")
      .matchAll(/^```hcl\n([\s\S]*?)^```$/gm),
  ].map(([, example]) => example!);

  it("are found", () => {
    expect(examples.length).toBeGreaterThan(8);
  });

  it.each(examples)("%s", (example) => {
    const isOverride = example.startsWith("# override.tf");
    const main = new SourceFile("main.circuit.hcl", configurationWith(isOverride ? overriddenStep : example));
    const { diagnostics } = compileFiles(
      isOverride ? [main, new SourceFile("override.tf", example)] : [main],
      {
        directory: ".",
        kinds,
        isModule: example.startsWith("# modules/"),
        modules: new Map([["conn3x//nginx", nginxModule]]),
      },
    );
    expect(diagnostics).toEqual([]);
    expect(formatText(example)).toBe(example);
  });
});

it("docs/reference/ssh.md lists every login setting that users can set", () => {
  const rows = readPage("docs/reference/ssh.md")
    .split("\n## ")[0]!
    .matchAll(/^\| `([a-z_]+)/gm);
  const { ssh } = kinds.get("conn3x_file")!.schema.blocks;
  const settings = Object.keys(ssh!.attributes).filter((name) => !ssh!.attributes[name]!.internal);
  expect([...rows].map(([, name]) => name).sort()).toEqual([...settings].sort());
});
