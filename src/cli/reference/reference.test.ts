import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, normalize } from "node:path";
import { describe, expect, test } from "vitest";
import { loadConfiguration } from "../../compiler/source/load-configuration.ts";
import { createProvider } from "../../core/create-provider.ts";
import { validateConfiguration } from "../../engine/inspect/validate.ts";
import { createSessionPool } from "../../host/ssh/session-pool.ts";
import { formatText } from "../../lang/hcl/format/format.ts";
import { documentedKinds, kinds } from "../../resources/index.ts";
import { generatedSettings } from "../../revision/generated-settings.ts";
import { isServerArgument } from "../../values/schema/attribute-flags.ts";
import { filterVisibleOptions } from "../command-line/option.ts";
import { commandSet } from "../commands.ts";
import { getCommandPagePath } from "./command-page.ts";
import { kindLimits } from "./kind-limits.ts";
import { referencePages } from "./pages.ts";
import { constructCircuits } from "./ready-made-circuit-typings.ts";
import { getKindPagePath } from "./resource-type-page.ts";
import { constructKinds } from "./step-kind-typings.ts";

const root = join(import.meta.dirname, "../../../docs/reference");
const pages = referencePages();

const writtenPages = [
  "ansible.md",
  "backends.md",
  "engines.md",
  "formats.md",
  "hosts.md",
  "jinja.md",
  "language.md",
  "language/circuit.md",
  "language/compiled-files.md",
  "language/directories.md",
  "language/expressions.md",
  "language/fleet.md",
  "language/handler.md",
  "language/hosts.md",
  "language/lifecycle.md",
  "language/modules.md",
  "language/moved.md",
  "language/secrets.md",
  "language/ssh.md",
  "language/step.md",
  "ansible-inventory.md",
  "lockout-protection.md",
  "step-interactions.md",
  "opentofu-settings.md",
  "plugins.md",
  "removal.md",
  "language-server.md",
  "kind-api.md",
];

const listCommittedPages = (): string[] =>
  readdirSync(root, { recursive: true, encoding: "utf8" }).filter((name) =>
    statSync(join(root, name)).isFile(),
  );

test("the committed reference pages are up to date (npm run docs)", () => {
  expect(listCommittedPages().sort()).toEqual([...pages.keys(), ...writtenPages].sort());
  for (const [path, text] of pages) expect(readFileSync(join(root, path), "utf8"), path).toBe(text);
});

test("the kinds in conn3x/constructs are up to date (npm run docs)", () => {
  expect(readFileSync(join(root, "../../src/sdk/constructs/kinds.generated.ts"), "utf8")).toBe(
    constructKinds("source"),
  );
});

test("the ready-made circuits in conn3x/constructs are up to date (npm run docs)", async () => {
  expect(readFileSync(join(root, "../../src/sdk/constructs/circuits.generated.ts"), "utf8")).toBe(
    await constructCircuits("source"),
  );
});

test("the limits of every kind appear on its page", () => {
  for (const name of Object.keys(kindLimits))
    expect(pages.get(`steps/${name}.md`), name).toContain("## Limits");
});

test("the pages of a kind and a command describe or link each of its settings and options", () => {
  const expectDocumented = (path: string, name: string, description: string): void => {
    const text = pages.get(path) ?? "";
    const [, target] = new RegExp(`\\[\`${name}\`\\]\\(\\.\\./(\\w+\\.md)#${name}\\)`).exec(text) ?? [];
    const section = pages
      .get(target ?? "")
      ?.split("\n## ")
      .find((part) => part.startsWith(`\`${name}\``));
    expect(section ?? text.replaceAll("\\|", "|"), `${name} in ${path}`).toContain(description);
  };
  for (const kind of documentedKinds().filter((one) => getKindPagePath(one).includes("/")))
    for (const [name, { description }] of Object.entries(kind.schema.attributes))
      if (!generatedSettings.includes(name) && !isServerArgument(name))
        expectDocumented(getKindPagePath(kind), name, description);
  for (const command of commandSet.commands)
    for (const { name, description } of filterVisibleOptions(command.options))
      expectDocumented(getCommandPagePath(command), `-${name}`, description);
  expect(pages.get("steps/link.md")).toContain("(../settings.md#on_remove)");
  expect(pages.get("commands/plan.md")).toContain("(../options.md#-limit)");
});

test("every link points to an existing page", () => {
  for (const [path, text] of pages) {
    for (const [, target = ""] of text.matchAll(/\]\(([^)#]+)\)/g)) {
      const file = normalize(join(dirname(path), target));
      const known = pages.has(file) || existsSync(join(root, file));
      expect(known, `${path} → ${target}`).toBe(true);
    }
  }
});

describe("examples", () => {
  test("each handler example contains a handler and a step that notifies it", () => {
    const handlers = [...pages].filter(([path]) => path.startsWith("handlers/"));
    expect(handlers).toHaveLength(3);
    for (const [path, text] of handlers) {
      const [, example = ""] = text.split("```");
      expect(example, path).toMatch(/notify = \[handler\.(\w+)\][\s\S]*^handler "\1"/m);
    }
  });

  test.each([...kinds.values()])("the example for $type is valid and formatted", async ({ example = "" }) => {
    expect(example).not.toBe("");
    const body = example.replace(/^(?=.)/gm, "  ");
    const text = `circuit "web" {\n  hosts = { web1 = "192.0.2.1" }\n\n${body}\n}\n`;
    expect(formatText(text)).toBe(text);
    const directory = mkdtempSync(join(tmpdir(), "conn3x-example-"));
    try {
      writeFileSync(join(directory, "main.circuit.hcl"), text);
      const configuration = await loadConfiguration(directory, { kinds });
      const provider = createProvider({ sessions: createSessionPool() });
      expect(configuration.diagnostics).toEqual([]);
      expect(validateConfiguration({ configuration, provider, variables: [] })).toEqual([]);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
