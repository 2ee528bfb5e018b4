import { describe, expect, test } from "vitest";
import { compileFiles } from "../../compiler/testing/compile-files.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { findUnsupportedBlocks } from "./unsupported-blocks.ts";

const compileText = (text: string) =>
  compileFiles([new SourceFile("main.tf", text)], { directory: ".", kinds: new Map() });

/** Returns one line per unsupported block, with the source text of its header and the reason. */
function listUnsupported(text: string, isCalled = false): readonly string[] {
  return findUnsupportedBlocks(compileText(text), isCalled).map(
    ({ range, reason }) => `${range.file.text.slice(range.start, range.end)}: ${reason}`,
  );
}

describe("backends", () => {
  test.each(["local", "http", "pg"])("accepts the %s backend", (type) => {
    expect(listUnsupported(`terraform {\n  backend "${type}" {}\n}`)).toEqual([]);
  });

  test("reports an unsupported backend with its name and location", () => {
    expect(listUnsupported('terraform {\n  backend "gcs" {\n    bucket = "b"\n  }\n}')).toEqual([
      'backend "gcs": The embedded engine does not support the "gcs" backend.',
    ]);
  });

  test("recognises the backend next to an unsupported block", () => {
    const text = 'terraform {\n  backend "http" {}\n  provider_meta "a" {}\n}';
    expect(listUnsupported(text)).toEqual([expect.stringContaining('"provider_meta"')]);
    expect(compileText(text).backend?.type).toBe("http");
  });
});

test("allows a provider block only in the root module", () => {
  const text = 'provider "conn3x" {}';
  expect(listUnsupported(text)).toEqual([]);
  expect(listUnsupported(text, true)).toEqual([
    'provider "conn3x": The embedded engine allows provider blocks only in the root module.',
  ]);
});
