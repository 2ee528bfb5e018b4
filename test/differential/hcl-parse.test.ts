/** Compares our parser with two npm builds of hashicorp/hcl, one compiled with GopherJS and one to WebAssembly. */
import { readdirSync, readFileSync } from "node:fs";
import { parse as parseWithWasm } from "@cdktn/hcl2json";
import * as fc from "fast-check";
import { parseToObject } from "hcl2-parser";
import { describe, expect, test } from "vitest";
import { SourceFile } from "../../src/diagnostics/source.ts";
import { parseFile } from "../../src/lang/hcl/parse/parse.ts";
import { printBody } from "../../src/lang/hcl/print/print.ts";
import type { Expression, HclBody } from "../../src/lang/hcl/syntax-tree.ts";
import { bodyToJson } from "./hcl-json.ts";
import { bodies } from "./hcl-trees.ts";

function parseWithOurParser(text: string): unknown {
  const { body, diagnostics } = parseFile(new SourceFile("test.hcl", text));
  expect(diagnostics).toEqual([]);
  return JSON.parse(JSON.stringify(bodyToJson(body)));
}

/** Unescapes `$${` and `%%{`, which the WebAssembly parser leaves escaped in templates that also contain sequences. */
const withoutEscapes = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value).replaceAll("$${", "${").replaceAll("%%{", "%{"));

const viaWasm = async (text: string): Promise<unknown> =>
  withoutEscapes(await parseWithWasm("test.tf", text));

/**
 * Parses with the GopherJS parser, which returns `[null, {}]` for invalid input. Returns undefined for unsupported
 * input: that parser predates namespaced functions and panics on a null in a string context.
 */
function viaGopher(text: string): unknown {
  if (text.includes("::")) return undefined;
  try {
    return withoutEscapes((parseToObject(text) as [unknown, unknown])[0]);
  } catch (error) {
    expect(String(error)).toContain("value is null");
    return undefined;
  }
}

async function expectAgreement(text: string): Promise<void> {
  const json = withoutEscapes(parseWithOurParser(text));
  expect(json).toEqual(await viaWasm(text));
  expect(json).toEqual(viaGopher(text) ?? json);
}

const fixtures = new URL("../fixtures/hcl/", import.meta.url);
const files = ["parse", "format"].flatMap((folder) =>
  readdirSync(new URL(`${folder}/`, fixtures)).map((name) => `${folder}/${name}`),
);

describe("fixtures", () => {
  test.each(files)("%s", async (name) => {
    await expectAgreement(readFileSync(new URL(name, fixtures), "utf8"));
  });
});

/**
 * Checks whether both reference parsers can convert a node. They panic or fail on some valid input, and they differ in
 * how they escape literals that look like template sequences.
 */
function isConvertible(node: unknown): boolean {
  if (typeof node !== "object" || node === null || node instanceof SourceFile) return true;
  const { kind, ...fields } = node as { kind?: string; [field: string]: unknown };
  if (kind === "literal" && /[$%]\{/.test(fields.value as string)) return false;
  if (kind === "unary" && (fields.operand as { kind: string }).kind === "keyword") return false;
  if (kind === undefined && "key" in fields && !isPlainKey(fields.key as Expression)) return false;
  return Object.values(fields).every(isConvertible);
}

/**
 * Excludes keys with attribute or index access. They are converted specially, and no engine accepts them without
 * parentheses.
 */
const isPlainKey = ({ kind }: Expression): boolean => kind !== "attributeAccess" && kind !== "index";

/**
 * Checks whether a body is representable in JSON. All blocks of a type need the same number of labels, and no attribute
 * may share their name.
 */
function isRepresentableInJson(body: HclBody): boolean {
  const labels = new Map<string, number>();
  return body.items.every((item) => {
    const count = item.kind === "attribute" ? -1 : item.labels.length;
    const known = labels.get(item.kind === "attribute" ? item.name : item.type);
    labels.set(item.kind === "attribute" ? item.name : item.type, count);
    return (
      (known === undefined || (known === count && count >= 0)) &&
      (item.kind === "attribute" || isRepresentableInJson(item.body))
    );
  });
}

test("parses generated files like the reference parsers", async () => {
  const generated = bodies.filter(
    (body) => body.items.length > 0 && isRepresentableInJson(body) && isConvertible(body),
  );
  await fc.assert(
    fc.asyncProperty(generated, async (body) => {
      await expectAgreement(printBody(body));
    }),
    { numRuns: 400 },
  );
});

describe("rejects the input that the reference parsers reject", () => {
  test.each([
    "a",
    "a = ",
    "a = 1 b = 2",
    "a = 'b'",
    'a = "b',
    'a = "${b"',
    "a = [1 2]",
    "a = {b 1}",
    "a = <<EOT\nb\nEOT",
    "a {",
    "a {}}",
    "a { b = 1, c = 2 }",
    "a\n{\n}",
    "a = 1\na = 2",
    'a "${b}" {\n}',
    "a = 1.2.3",
    "a = b.0.1",
    "a = [for b in c]",
    "a = f(b..., c)",
    'a = "%{ if b }"',
    'a = "\\q"',
  ])("%j", async (text) => {
    expect(parseFile(new SourceFile("test.hcl", `${text}`)).diagnostics).not.toEqual([]);
    await expect(parseWithWasm("test.tf", text)).rejects.toThrow();
    expect(parseToObject(text)).toEqual([null, {}]);
  });
});
