/** @module Builds the provider arguments that let a plain engine keep the secrets of circuits out of all its output. */
import { findReferences } from "../../lang/eval/references.ts";
import { printExpression } from "../../lang/hcl/print/print.ts";
import { type Attribute, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { isDecryptionFunction } from "../../secrets/index.ts";
import { listSecretVariants } from "../../values/schema/attribute-flags.ts";
import type { DeclaredObjects } from "../check/references.ts";
import type { KindRegistry } from "../declare/declaration.ts";
import type { Configuration, Resource } from "../model.ts";
import { getSourceType } from "../source/configuration-files.ts";
import { collectResourceExpressions } from "./expressions.ts";
import { visitExpression } from "./rewrite-expression.ts";
import { buildAt } from "./syntax-builder.ts";

/** Builds `circuit_secrets` and `circuit_write_only` for a root module. The embedded engine needs neither. */
export function buildSecretSettings(declared: DeclaredObjects, kinds: KindRegistry): readonly Attribute[] {
  const steps = listSteps(declared);
  if (steps.length === 0) return [];
  const build = buildAt(steps[0]!.range);
  const variables = [...declared.variables.values()].filter(
    ({ sensitive, ephemeral }) => sensitive || ephemeral,
  );
  const forms = steps.flatMap(({ type, body }) =>
    listSecretVariants(kinds.get(type)!.schema).flatMap(({ name }) =>
      findAttribute(body, name) ? `${type}.${name}` : [],
    ),
  );
  return Object.entries({
    circuit_secrets: [
      ...variables.map(({ name }) => build.path("var", name)),
      // A run that does not use a file must not need its key.
      ...listDecryptionCalls(declared).map((call) => build.call("try", call, build.nullValue())),
    ],
    circuit_write_only: [...new Set(forms)].map(build.string),
  }).flatMap(([name, items]) =>
    items.length === 0
      ? []
      : build.attribute(name, {
          ...build.dualForm(build.nullValue(), build.tuple(items)),
          prefersMeaning: true,
        }),
  );
}

const listSteps = ({
  resources,
  modules,
}: Pick<Configuration, "resources" | "modules">): readonly Resource[] => [
  ...resources.filter(({ origin }) => origin !== undefined),
  ...[...modules.values()].flatMap(({ configuration }) => (configuration ? listSteps(configuration) : [])),
];

/** Returns the distinct calls that decrypt a file in circuit files, and that depend only on variables. */
function listDecryptionCalls({ resources, locals, modules }: DeclaredObjects): readonly Expression[] {
  const calls = new Map<string, Expression>();
  for (const expression of [
    ...resources.flatMap(collectResourceExpressions),
    ...[...locals.values()].map((local) => local.expression),
    ...[...modules.values()].flatMap(({ inputs }) => [...inputs.values()]),
  ])
    visitExpression(expression, (node) => {
      if (
        node.kind !== "call" ||
        !isDecryptionFunction(node.name) ||
        getSourceType(node.file.name) !== "circuit"
      )
        return;
      if (findReferences(node).every(({ root }) => ["var", "path", "terraform"].includes(root)))
        calls.set(printExpression(node), node);
    });
  return [...calls.values()];
}
