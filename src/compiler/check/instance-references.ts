/**
 * @module Validates references to Conn3x resources. Reports unknown attributes, and missing or unexpected instance
 * keys.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { AttributeAccess, Expression, IndexAccess } from "../../lang/hcl/syntax-tree.ts";
import { listPublicNames } from "../../values/schema/attribute-flags.ts";
import type { KindRegistry, ResourceTypeDeclaration } from "../declare/declaration.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import type { Resource } from "../model.ts";

/** The resource that a reference points to, together with the definition of its resource type. */
interface ReferenceTarget {
  readonly resource: Resource;
  readonly kind: ResourceTypeDeclaration;
}

/** Returns an error for each reference that has an unknown attribute, or a missing or unexpected instance key. */
export function findInvalidInstanceReferences(
  expressions: readonly Expression[],
  resources: readonly Resource[],
  kinds: KindRegistry,
): readonly Diagnostic[] {
  const targets = new Map<string, ReferenceTarget>();
  for (const resource of resources) {
    const kind = kinds.get(resource.type);
    if (kind !== undefined) targets.set(resource.address, { resource, kind });
  }
  const findTarget = (node: Expression, bound: ReadonlySet<string>): ReferenceTarget | undefined =>
    node.kind === "attributeAccess" && node.object.kind === "variable" && !bound.has(node.object.name)
      ? targets.get(`${node.object.name}.${node.name}`)
      : undefined;
  const found: Diagnostic[] = [];
  for (const expression of expressions) {
    visitExpression(expression, (node, bound) => {
      const problem =
        node.kind === "attributeAccess"
          ? checkAttribute(node, (part) => findTarget(part, bound))
          : node.kind === "index"
            ? checkIndex(node, findTarget(node.collection, bound))
            : undefined;
      if (problem !== undefined) found.push(problem);
    });
  }
  return found;
}

function checkAttribute(
  node: AttributeAccess,
  findTarget: (part: Expression) => ReferenceTarget | undefined,
): Diagnostic | undefined {
  const whole = findTarget(node.object);
  if (whole !== undefined) {
    return isKeyed(whole.resource)
      ? missingKeyError(node, whole.resource)
      : checkAttributeExists(node, whole);
  }
  const instance =
    node.object.kind === "index" ? findTarget(unwrapValuesCall(node.object.collection)) : undefined;
  return instance !== undefined && isKeyed(instance.resource)
    ? checkAttributeExists(node, instance)
    : undefined;
}

/**
 * Unwraps `values(x)` to `x`, so that `values(x)[0]` is checked as a reference to a resource instance, like `x[key]`.
 */
const unwrapValuesCall = (collection: Expression): Expression =>
  collection.kind === "call" && collection.name === "values"
    ? (collection.args[0] ?? collection)
    : collection;

const isKeyed = ({ forEach, count }: Resource): boolean => forEach !== undefined || count !== undefined;

function checkAttributeExists(
  node: AttributeAccess,
  { resource, kind }: ReferenceTarget,
): Diagnostic | undefined {
  const { attributes, blocks } = kind.schema;
  if (Object.hasOwn(attributes, node.name) || Object.hasOwn(blocks, node.name)) return undefined;
  const names = listPublicNames(kind.schema).toSorted();
  const facts = resource.origin?.kind === "facts";
  const offered = facts ? listFactNames(kind) : names;
  return errorDiagnostic(
    "unsupported-attribute",
    `Unknown attribute "${node.name}" of ${facts ? "host.facts" : resource.address}`,
    `${facts ? "host.facts" : `"${resource.origin?.kind ?? resource.type}"`} has no attribute with this name. ${suggestOrListChoices(node.name, offered)}`,
    { range: node.nameRange },
  );
}

/**
 * Returns the names of the host facts. These are the computed attributes of the facts resource, minus the attributes
 * that every resource has.
 */
const listFactNames = ({ schema }: ResourceTypeDeclaration): readonly string[] =>
  Object.entries(schema.attributes)
    .filter(([name, { computed }]) => computed && !["id", "revision", "skipped"].includes(name))
    .map(([name]) => name)
    .sort();

function missingKeyError(node: AttributeAccess, { address, origin }: Resource): Diagnostic {
  const instances = origin === undefined ? "multiple instances" : "an instance for each host";
  const [key, ownKey] =
    origin === undefined ? ["KEY"] : origin.ownKeys ? ['"HOST/KEY"', '["KEY"]'] : ['"HOST"'];
  // A `.tf` file has only the compiled address.
  const instance =
    origin?.role === "step" && !/\.(tf|tofu)(\.json)?$/.test(node.file.name)
      ? `circuit.${origin.circuit}.steps.${origin.member}["HOST"]${ownKey ?? ""}`
      : `${address}[${key}]`;
  return errorDiagnostic(
    "missing-instance-key",
    `Missing instance key for ${address}`,
    `This resource has ${instances}, so the reference must select one. Use ${instance}.${node.name}.`,
    { range: node },
  );
}

function checkIndex(node: IndexAccess, target: ReferenceTarget | undefined): Diagnostic | undefined {
  if (target === undefined || isKeyed(target.resource)) return undefined;
  return errorDiagnostic(
    "unexpected-instance-key",
    `Unexpected instance key for ${target.resource.address}`,
    "This resource sets neither for_each nor count, so it has a single instance. Remove the brackets and the key.",
    { range: node.key },
  );
}
