import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseFile } from "../../lang/hcl/parse/parse.ts";
import { explainUnsupportedBlock } from "./unsupported-blocks.ts";

function explain(text: string): string | undefined {
  const [block] = parseFile(new SourceFile("main.tf", text)).body.items;
  if (block?.kind !== "block") throw new Error("a block");
  return explainUnsupportedBlock(block);
}

test.each([
  'module "a" {\n source = "./a"\n}',
  'module "a" {\n source = "../a"\n providers = { conn3x = conn3x }\n}',
  'import {\n to = conn3x_file.a\n id = "x"\n}',
  'check "a" {\n assert {\n condition = true\n error_message = "x"\n }\n}',
  "removed {\n from = module.a\n}",
])("accepts %s in the embedded engine", (text) => expect(explain(text)).toBe(undefined));

test.each([
  ['module "a" {\n source = "hashicorp/consul/aws"\n}', "only from Git repositories and HTTPS archives"],
  [
    'module "a" {\n source = "git::http://token@example.com/a.git"\n}',
    '"git::http://…@example.com/a.git" is not supported',
  ],
  [
    'module "a" {\n source = "./a"\n providers = { conn3x = conn3x.other }\n}',
    "Multiple provider configurations",
  ],
  [
    'module "a" {\n source = "./a"\n lifecycle {\n enabled = false\n }\n}',
    '"lifecycle" blocks in module calls',
  ],
  ['import {\n to = conn3x_file.a\n id = "x"\n provider = conn3x.b\n}', "Multiple provider configurations"],
  ['check "a" {\n data "http" "b" {\n }\n}', "another provider (http)"],
])("explains why the embedded engine does not support %s", (text, reason) =>
  expect(explain(text)).toContain(reason),
);
