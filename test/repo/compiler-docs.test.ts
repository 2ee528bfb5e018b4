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

const hosts = `hosts = { web1 = "10.0.1.5" }\n`;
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
  if (example.startsWith("resource")) return locals + example;
  return /^(step|handler|module "nginx")/.test(example) ? `circuit "web" {\n${hosts}${example}}\n` : example;
}

describe.each(["docs/concepts/circuits.md", "docs/reference/language.md"])("examples of %s", (page) => {
  const examples = [...readPage(page).matchAll(/^```hcl\n([\s\S]*?)^```$/gm)].map(([, example]) => example!);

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

describe("names in docs/reference/language.md", () => {
  const text = readPage("docs/reference/language.md");
  /** Returns the names in the first column of the tables in a section. */
  const namesUnder = (heading: string): readonly string[] => {
    const section = text.split(`\n## ${heading}\n`)[1]!.split("\n## ")[0]!;
    return [...section.matchAll(/^\| `([a-z_]+)/gm)].map(([, name]) => name!);
  };

  it("include every login setting", () => {
    const { ssh } = kinds.get("conn3x_file")!.schema.blocks;
    const settings = Object.keys(ssh!.attributes).filter((name) => name !== "address" && name !== "login");
    expect([...namesUnder("`ssh`")].sort()).toEqual([...settings].sort());
  });
});
