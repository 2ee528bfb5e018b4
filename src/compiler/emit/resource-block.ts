/** @module Converts compiled resources, module calls, values and moves to HCL blocks for output. */

import type { Attribute, Block, BlockLabel, Expression, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type {
  Configuration,
  ModuleCall,
  MovedBlock,
  NamedExpression,
  OutputBlock,
  Resource,
  ResourceOrModuleAddress,
  VariableBlock,
} from "../model.ts";
import { toCompiledSource } from "../source/module-source.ts";
import { foldSettings } from "./fold-settings.ts";
import { addSettingFallbacks } from "./setting-fallbacks.ts";

/** Builds a `resource` block, with `for_each` and `count` first and `depends_on` last. */
export function resourceBlock(resource: Resource, locals: Configuration["locals"]): Block {
  const { type, name, forEach, count, lifecycle, dependsOn, range } = resource;
  const build = buildAt(range);
  const items: (Attribute | Block)[] = [];
  if (forEach !== undefined) items.push(build.attribute("for_each", forEach));
  if (count !== undefined) items.push(build.attribute("count", count));
  items.push(...addSettingFallbacks(resource, locals).items);
  if (lifecycle !== undefined) items.push(build.block("lifecycle", lifecycle.items));
  return withLabels(build.block("resource", [...items, ...buildDependsOn(dependsOn, build)]), [type, name]);
}

/**
 * Builds the OpenTofu block for a nested module call. For example, module "nginx" in `circuit "web"` becomes
 * `module "web__nginx"`.
 */
export function moduleBlock({ name, source, member, forEach, inputs, dependsOn, range }: ModuleCall): Block {
  const build = buildAt(range);
  const items = [
    ...(member?.engineArguments ?? []).map((argument) =>
      argument.name === "source" && source !== undefined
        ? { ...argument, expression: buildAt(argument.expression).string(toCompiledSource(source)) }
        : argument,
    ),
    ...(forEach === undefined ? [] : [build.attribute("for_each", forEach)]),
    ...[...inputs].map(([variable, value]) => build.attribute(variable, value)),
    ...buildDependsOn(dependsOn, build),
  ];
  return withLabels(build.block("module", items), [name]);
}

function buildDependsOn(addresses: readonly string[], build: SyntaxNodeBuilder): readonly Attribute[] {
  const references = addresses.map((address) => {
    const [root = "", ...rest] = address.split(".");
    return build.path(root, ...rest);
  });
  return references.length === 0 ? [] : [build.attribute("depends_on", build.tuple(references))];
}

/** Builds the block for a generated variable or output. */
export function valueBlock(value: VariableBlock | OutputBlock): Block {
  const build = buildAt(value.range);
  const description = build.attribute("description", build.string(value.description));
  const block =
    "expression" in value
      ? build.block("output", [description, build.attribute("value", value.expression)])
      : build.block("variable", [
          description,
          ...(value.default === undefined ? [] : [build.attribute("default", value.default)]),
          ...(value.nullable ? [] : [build.attribute("nullable", build.keyword(false))]),
          ...value.validations.map(({ condition, message }) =>
            build.block("validation", [
              build.attribute("condition", condition),
              build.attribute("error_message", message),
            ]),
          ),
        ]);
  return withLabels(block, [value.name]);
}

/** Builds a `locals` block that has the source range of its first value. */
export const localsBlock = (first: NamedExpression, ...others: readonly NamedExpression[]): Block => {
  const build = buildAt(first.range);
  return build.block(
    "locals",
    [first, ...others].map(({ name, expression }) => build.attribute(name, foldSettings(expression))),
  );
};

/** Builds a `moved` block. */
export function movedBlock({ from, to, range }: MovedBlock): Block {
  const build = buildAt(range);
  const reference = ({ modules, resource }: ResourceOrModuleAddress): Expression => {
    const parts = [...modules.map((step) => ({ type: "module", ...step })), ...(resource ? [resource] : [])];
    return parts.reduce<Expression | undefined>((outer, { type, name, key }) => {
      const whole = build.attributeOf(outer ? build.attributeOf(outer, type) : build.path(type), name);
      return key === undefined ? whole : build.index(whole, build.string(String(key)));
    }, undefined)!;
  };
  return build.block("moved", [
    build.attribute("from", reference(from)),
    build.attribute("to", reference(to)),
  ]);
}

/** Returns a copy of a block with the given quoted labels. */
export function withLabels(block: Block, labels: readonly string[]): Block {
  const { file, start, end } = block;
  return { ...block, labels: labels.map((value): BlockLabel => ({ value, quoted: true, file, start, end })) };
}

/** Wraps a single block in a body so that it can be printed. */
export const wrapInBody = (block: Block): HclBody => ({
  items: [block],
  file: block.file,
  start: block.start,
  end: block.end,
});
