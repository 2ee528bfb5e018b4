/**
 * @module Builds test configurations from HCL with `resource`, `variable`, `locals`, `output`, `provider`, `module`,
 * `moved`, `removed` and `import` blocks. A resource named `CIRCUIT__MEMBER` is treated as a step of a circuit, or as a
 * handler if it has `triggers`.
 */

import { declareCheck } from "../../compiler/declare/opentofu-blocks/check.ts";
import { declareOutput } from "../../compiler/declare/opentofu-blocks/locals-and-outputs.ts";
import { declareModule } from "../../compiler/declare/opentofu-blocks/module.ts";
import {
  declareImport,
  declareMoved,
  declareRemoved,
} from "../../compiler/declare/opentofu-blocks/moved-removed-import-blocks.ts";
import type { Configuration, Resource, VariableBlock } from "../../compiler/model.ts";
import { readModuleSource } from "../../compiler/source/module-source.ts";
import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseFile } from "../../lang/hcl/parse/parse.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";

/**
 * Parses HCL into a configuration for tests.
 *
 * @param modules the HCL of all directly or indirectly called modules, keyed by `source`
 * @throws Error if a block is invalid
 */
export function parseTestConfiguration(
  text: string,
  modules: Readonly<Record<string, string>> = {},
): Configuration {
  return parseModule("main.tf", text, modules);
}

function parseModule(name: string, text: string, modules: Readonly<Record<string, string>>): Configuration {
  const file = new SourceFile(name, text);
  const { body, diagnostics, comments } = parseFile(file);
  const blocks = body.items.filter((item) => item.kind === "block");
  const of = (type: string): readonly Block[] => blocks.filter((block) => block.type === type);
  const declared = <T>(
    type: string,
    declare: (block: Block, report: DiagnosticCallback) => T | undefined,
  ): T[] => of(type).flatMap((block) => declare(block, throwDiagnostic) ?? []);
  const called = new Map(
    Object.entries(modules).map(([source, module]) => [
      source,
      () => parseModule(`${source}/main.tf`, module, modules),
    ]),
  );
  const sources = of("module").map((block) => readModuleSource(block) ?? "");
  const known = new Map(
    [...new Set(sources)].flatMap((source) => {
      const loadModule = called.get(source);
      return loadModule === undefined ? [] : [[source, loadModule()] as const];
    }),
  );
  return {
    directory: ".",
    files: [file],
    sources: [{ file, body, comments }],
    circuits: [],
    resources: of("resource").map(parseResource),
    variables: indexByName(of("variable").map(parseVariable)),
    locals: indexByName(
      of("locals").flatMap(({ body: { items } }) =>
        items.filter(isAttribute).map(({ name, expression, ...range }) => ({ name, expression, range })),
      ),
    ),
    outputs: indexByName(declared("output", declareOutput)),
    modules: indexByName(declared("module", (block, report) => declareModule(block, known, report))),
    moved: declared("moved", declareMoved),
    removed: declared("removed", declareRemoved),
    imports: declared("import", declareImport),
    analyzers: [],
    checks: declared("check", declareCheck),
    providers: of("provider"),
    providerSettings: [],
    unsupportedBlocks: [],
    diagnostics,
    incomplete: false,
  };
}

const throwDiagnostic: DiagnosticCallback = ({ summary, detail }) => {
  throw new Error(`${summary}: ${detail}`);
};

const isAttribute = (item: Attribute | Block): item is Attribute => item.kind === "attribute";

const indexByName = <T extends { readonly name: string }>(list: readonly T[]): ReadonlyMap<string, T> =>
  new Map(list.map((item) => [item.name, item]));

const findArgument = ({ body }: Block, name: string): Expression | undefined =>
  body.items.filter(isAttribute).find((item) => item.name === name)?.expression;

const isTrue = (expression: Expression | undefined): boolean =>
  expression?.kind === "keyword" && expression.value === true;

const metaArguments = new Set(["for_each", "count", "depends_on", "lifecycle"]);

function parseResource(block: Block): Resource {
  const [type = "", name = ""] = block.labels.map(({ value }) => value);
  const items = block.body.items.filter(
    (item) => !metaArguments.has(item.kind === "block" ? item.type : item.name),
  );
  const dependsOn = findArgument(block, "depends_on");
  const lifecycle = block.body.items.find((item) => item.kind === "block" && item.type === "lifecycle");
  const [circuit, member] = name.split("__");
  const role = findArgument(block, "triggers") === undefined ? "step" : "handler";
  return {
    type,
    name,
    address: `${type}.${name}`,
    forEach: findArgument(block, "for_each"),
    count: findArgument(block, "count"),
    body: { ...block.body, items },
    dependsOn: dependsOn?.kind === "tuple" ? dependsOn.items.map(parseDependencyAddress) : [],
    lifecycle: lifecycle?.kind === "block" ? lifecycle.body : undefined,
    origin:
      circuit === undefined || member === undefined
        ? undefined
        : { circuit, member, role, kind: type, ownKeys: false },
    range: block.header,
  };
}

function parseDependencyAddress(expression: Expression): string {
  if (expression.kind !== "attributeAccess" || expression.object.kind !== "variable")
    throw new Error("an address");
  return `${expression.object.name}.${expression.name}`;
}

function parseVariable(block: Block): VariableBlock {
  return {
    name: block.labels[0]!.value,
    type: findArgument(block, "type"),
    default: findArgument(block, "default"),
    description: "",
    sensitive: isTrue(findArgument(block, "sensitive")),
    ephemeral: isTrue(findArgument(block, "ephemeral")),
    nullable: findArgument(block, "nullable") === undefined || isTrue(findArgument(block, "nullable")),
    validations: block.body.items.flatMap((item) =>
      item.kind === "block" && item.type === "validation"
        ? [
            {
              condition: findArgument(item, "condition")!,
              message: findArgument(item, "error_message")!,
              range: item.header,
            },
          ]
        : [],
    ),
    range: block.header,
  };
}
