/**
 * @module Reads SSH jump hosts. They are written either as `bastion` blocks inside `ssh { … }`, or as a list of objects
 * in `ssh = { bastion = […] }`.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { jumpHostSecrets, jumpHostSettingNames, missingBastionAddressError } from "../../host/login/index.ts";
import type { Block, Expression, ObjectExpression } from "../../lang/hcl/syntax-tree.ts";
import { isNullLiteral, literalKey } from "../hosts/literal-expressions.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { readBody } from "./body-reader.ts";
import { readDynamicBlock } from "./dynamic-block.ts";

/** Converts `bastion` and `dynamic "bastion"` blocks to an equivalent list of objects. */
export function jumpHostsFromBlocks(blocks: readonly Block[], report: DiagnosticCallback): Expression {
  const build = buildAt(blocks[0]!.header);
  // Adjacent static blocks are combined into one list.
  const parts: Expression[] = [];
  let staticHosts: Expression[] = [];
  const flush = (): void => {
    if (staticHosts.length > 0) parts.push(build.tuple(staticHosts));
    staticHosts = [];
  };
  for (const block of blocks) {
    if (block.type === "dynamic") {
      flush();
      parts.push(jumpHostsFromDynamicBlock(block, report));
    } else {
      if (block.labels.length > 0) {
        const detail =
          "A jump host is identified by its address, so the block has no label. Use bastion { … }.";
        report(
          errorDiagnostic("unexpected-block-label", 'Unexpected label on "bastion" block', detail, {
            range: block.header,
          }),
        );
      }
      staticHosts.push(jumpHostFromBlock(block, report));
    }
  }
  flush();
  const [only, second] = parts;
  return second === undefined ? only! : build.call("concat", ...parts);
}

/**
 * Converts a `dynamic "bastion"` block to an expression such as `[for hop in [for key, value in … : { key = key, value
 * = value }] : { address = hop.value }]`.
 */
function jumpHostsFromDynamicBlock(block: Block, report: DiagnosticCallback): Expression {
  const dynamic = readDynamicBlock(block, report);
  if (dynamic === undefined) return buildAt(block.header).broken();
  const { forEach, iterator, content } = dynamic;
  const build = buildAt(forEach);
  return build.forTuple({
    valueName: iterator,
    collection: build.keysAndValues(forEach),
    value: jumpHostFromBlock(content, report),
  });
}

function jumpHostFromBlock({ body, header }: Block, report: DiagnosticCallback): ObjectExpression {
  const rules = { where: "bastion", attributes: jumpHostSettingNames, blocks: [] };
  const { attributes } = readBody(body, rules, report);
  const build = buildAt(header);
  const settings = [...attributes].map(([name, { expression }]) => [name, expression] as const);
  if (attributes.has("address")) return build.object(Object.fromEntries(settings));
  report(missingBastionAddressError(header));
  return build.object(Object.fromEntries([["address", build.broken()] as const, ...settings]));
}

/** Returns the jump hosts if the expression is a list of object literals with literal keys, and undefined otherwise. */
export function literalJumpHosts(value: Expression): readonly ObjectExpression[] | undefined {
  if (value.kind === "parentheses") return literalJumpHosts(value.inner);
  if (value.kind !== "tuple") return undefined;
  const jumpHosts = value.items.filter(
    (item): item is ObjectExpression =>
      item.kind === "object" && item.items.every(({ key }) => literalKey(key) !== undefined),
  );
  return jumpHosts.length === value.items.length ? jumpHosts : undefined;
}

/**
 * Returns the names of the settings, such as `port`, that are used in a list of jump hosts. If the list is not known at
 * compile time, returns every supported setting.
 */
export function findJumpHostSettings(value: Expression | undefined): ReadonlySet<string> {
  if (value === undefined || isNullLiteral(value)) return new Set();
  const jumpHosts = findJumpHostSources(value);
  if (jumpHosts === undefined) return new Set(jumpHostSettingNames);
  return new Set(jumpHosts.flatMap(({ jumpHost }) => jumpHost.items.map(({ key }) => literalKey(key)!)));
}

/**
 * Returns the expressions that set secrets, such as passwords, in a list of jump hosts. If a `for` expression generates
 * the jump hosts, the whole `for` expression is returned.
 */
export const findJumpHostSecrets = (value: Expression | undefined): readonly Expression[] =>
  (value === undefined ? [] : (findJumpHostSources(value) ?? [])).flatMap(
    ({ jumpHost, forExpression: made }) => {
      const secrets = jumpHost.items.filter(
        ({ key, value: set }) => jumpHostSecrets.includes(literalKey(key)!) && !isNullLiteral(set),
      );
      return made !== undefined && secrets.length > 0 ? [made] : secrets.map(({ value: set }) => set);
    },
  );

/** The object expression that defines the settings of a jump host. */
interface JumpHostExpression {
  readonly jumpHost: ObjectExpression;
  /** The enclosing `for` expression, if the object is a template for multiple jump hosts. */
  readonly forExpression?: Expression;
}

/**
 * Finds the object expressions in a list of jump hosts. Returns undefined if their settings are not known at compile
 * time.
 */
function findJumpHostSources(value: Expression): readonly JumpHostExpression[] | undefined {
  if (value.kind === "parentheses") return findJumpHostSources(value.inner);
  if (value.kind === "for") {
    const [jumpHost] =
      value.key === undefined
        ? (literalJumpHosts({ ...value, kind: "tuple", items: [value.value] }) ?? [])
        : [];
    return jumpHost && [{ jumpHost, forExpression: value }];
  }
  if (value.kind === "call" && value.name === "concat" && !value.expandFinal) {
    const parts = value.args.map(findJumpHostSources);
    return parts.includes(undefined) ? undefined : parts.flatMap((part) => part!);
  }
  return literalJumpHosts(value)?.map((jumpHost) => ({ jumpHost }));
}
