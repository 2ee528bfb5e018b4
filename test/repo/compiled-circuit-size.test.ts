/**
 * Checks that the ready-made circuits compile to files that a reviewer can read. The sizes of the examples are snapshots,
 * which `npx vitest run FILE --update` rewrites.
 */
import { describe, expect, it } from "vitest";
import { emitHcl } from "../../src/compiler/emit/hcl.ts";
import { emitTree } from "../../src/compiler/emit/module-tree-files.ts";
import { loadConfiguration } from "../../src/compiler/source/load-configuration.ts";
import { readyMadeDirectory, readyMadeNames } from "../../src/compiler/source/module-source.ts";
import { kinds } from "../../src/resources/index.ts";

const countLines = (text: string): number => text.split("\n").length - 1;

const countTryCalls = (text: string): number => text.match(/\btry\(/g)?.length ?? 0;

const names = await readyMadeNames();

it("finds the ready-made circuits", () => {
  expect(names).toContain("nginx");
});

it("compiles the WordPress example without the code that its calls do not use", async () => {
  const configuration = await loadConfiguration("examples/wordpress", { kinds });
  const compiled = emitTree(configuration, emitHcl)
    .flatMap(({ outputs }) => [...outputs.values()])
    .join("");
  expect({ lines: countLines(compiled), tryCalls: countTryCalls(compiled) }).toMatchInlineSnapshot(`
    {
      "lines": 3314,
      "tryCalls": 34,
    }
  `);
});

it("compiles the production example without the settings that its hosts do not have", async () => {
  const tree = emitTree(await loadConfiguration("examples/production", { kinds }), emitHcl);
  const join = (directories: typeof tree) =>
    directories.flatMap(({ outputs }) => [...outputs.values()]).join("");
  const [root, all] = [join(tree.filter(({ directory }) => directory === "")), join(tree)];
  expect({ rootLines: countLines(root), tryCalls: countTryCalls(all) }).toMatchInlineSnapshot(`
    {
      "rootLines": 732,
      "tryCalls": 128,
    }
  `);
  expect(root).not.toMatch(/bastion|conn3x_when/);
  // The only entry names the circuit that has a rollout, and has no secrets.
  expect(root).toMatch(/circuit_logins = \{\s+shop = \{\}\s+\}/);
  expect(all).not.toMatch(/\.revision,\s+\[\]/);
});

describe.each(names)("the compiled circuit %s", (name) => {
  async function compile() {
    const configuration = await loadConfiguration(readyMadeDirectory(name), { kinds });
    expect(configuration.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
    const source = configuration.files.map(({ text }) => text).join("");
    return { source, compiled: [...emitHcl(configuration).values()].join("") };
  }

  it("has at most three times the lines of its source, plus 60 and what it passes on for its caller", async () => {
    const { source, compiled } = await compile();
    // Each step passes on the drift mode, the sensitive values and the migration scope of its caller. Private copies omit them if they are unused.
    const rest = compiled.replace(
      /^( *)(?:dynamic "drift" \{|# \S+:\d+\nvariable "conn3x_drift" \{|sensitive_values = (?:try\(|\{))\n[\s\S]*?^\1[})]\n\n?|^ *migration_scope += try\(.*\n/gm,
      "",
    );
    expect(countLines(rest)).toBeLessThanOrEqual(3 * countLines(source) + 60);
  });

  it("keeps every comment", async () => {
    const { source, compiled } = await compile();
    const comments = source.match(/(?<=^|\s)# .*/gm) ?? [];
    expect(comments).not.toEqual([]);
    for (const comment of comments) expect(compiled).toContain(comment);
  });
});
