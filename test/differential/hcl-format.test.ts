/** Compares our formatter with `tofu fmt`, or with `terraform fmt` if OpenTofu is not installed. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { formatText } from "../../src/lang/hcl/format/format.ts";
import { printBody } from "../../src/lang/hcl/print/print.ts";
import type { HclBody } from "../../src/lang/hcl/syntax-tree.ts";
import { bodies } from "./hcl-trees.ts";

const environment = { ...process.env, TF_CLI_CONFIG_FILE: "/dev/null", CHECKPOINT_DISABLE: "1" };

const command = ["tofu", "terraform"].find(
  (name) => spawnSync(name, ["version"], { env: environment }).status === 0,
);

/** Checks whether a body has labels with "$" or "%", which the engine's formatter drops. */
const losesLabels = ({ items }: HclBody): boolean =>
  items.some(
    (item) =>
      item.kind === "block" &&
      (item.labels.some(({ value }) => /[$%]/.test(value)) || losesLabels(item.body)),
  );

/**
 * Generates formatted HCL and alters its insignificant whitespace. Lines with strings or heredocs are left unchanged.
 */
const misformattedSources = fc
  .tuple(
    fc.array(
      bodies.filter((body) => !losesLabels(body)),
      { minLength: 5, maxLength: 8 },
    ),
    fc.iterator(fc.nat(5), { minLength: Infinity }),
  )
  .map(([trees, choices]) => {
    const next = (): number => choices.next().value as number;
    return trees
      .map((body, index) => `b${index} {\n${printBody(body)}}\n`)
      .join("\n")
      .split("\n")
      .map((line) => {
        if (/["<]|EOT/.test(line)) return line;
        const spaced = line.replace(/ (?==|\?|:|\+|&)|(?<=[=,[({]) /g, () =>
          " ".repeat([1, 1, 2, 4, 1, 3][next()]!),
        );
        return next() === 0 && line !== "" ? `\t${spaced}` : spaced;
      })
      .join("\n");
  });

/** Checks whether the source has an index such as `b[true]` or `b[null]`, whose key the engine's formatter drops. */
const losesKey = (text: string): boolean => /\[(?:true|false|null)\]/.test(text);

/** Formats all sources with a single run of the engine's formatter. */
function formatWithEngine(texts: readonly string[]): string[] {
  const directory = mkdtempSync(join(tmpdir(), "hcl-format-"));
  try {
    const files = texts.map((_, index) => join(directory, `${index}.tf`));
    files.forEach((file, index) => {
      writeFileSync(file, texts[index]!);
    });
    const { status, stderr } = spawnSync(command!, ["fmt", directory], {
      env: environment,
      encoding: "utf8",
    });
    expect(stderr).toBe("");
    expect(status).toBe(0);
    return files.map((file) => readFileSync(file, "utf8"));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const name = `formats generated files like ${command ?? "tofu or terraform (neither is installed)"}`;

test.skipIf(command === undefined)(name, { timeout: 60_000 }, async () => {
  const texts = (await fc.sample(misformattedSources, { numRuns: 150 })).filter((text) => !losesKey(text));
  const wanted = formatWithEngine(texts);
  texts.forEach((text, index) => {
    expect(formatText(text)).toBe(wanted[index]);
  });
});
