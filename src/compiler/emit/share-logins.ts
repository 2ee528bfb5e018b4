/**
 * @module Writes the login of each compiled resource as an `ssh` argument that refers to one local value per circuit:
 *
 *     ssh = local.conn3x_web_ssh[each.key]
 *     ssh = merge(local.conn3x_web_ssh[each.key], { become = false })
 *
 * The model has a complete `ssh` block in each resource instead. The embedded engine therefore evaluates only the logins
 * of the selected hosts, and its errors point to single settings.
 */
import { findReferences } from "../../lang/eval/references.ts";
import { printExpression } from "../../lang/hcl/print/print.ts";
import { type Block, type Expression, findAttribute, type HclBody } from "../../lang/hcl/syntax-tree.ts";
import { hostsLocalName, loginsLocalName } from "../generated-names.ts";
import { rewriteExpression, visitExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Circuit } from "../model.ts";
import { localsBlock } from "./resource-block.ts";

type Settings = Readonly<Record<string, Expression>>;

/** The expressions for a host's object and name. */
interface HostReference {
  readonly object: Expression;
  readonly name: Expression;
}

/** Returns the members of a circuit with `ssh` arguments, preceded by the local value if any of them uses it. */
export function shareLogins(members: readonly Block[], circuit: Circuit): readonly Block[] {
  const { name, login } = circuit;
  const converted = members.map(({ body }) => convertLoginToArgument(body, circuit));
  const blocks = members.map((member, i) => ({ ...member, body: converted[i]!.body }));
  if (login?.kind !== "block" || !converted.some(({ usesLocal }) => usesLocal)) return blocks;
  const expression = buildLoginsByHost(buildAt(login).object(readSettings(login)), name);
  return [localsBlock({ name: loginsLocalName(name), expression, range: login }), ...blocks];
}

/** Replaces the `ssh` block of a circuit's member with the argument that the compiled file has. */
export function convertLoginToArgument(
  body: HclBody,
  { name, login }: Circuit,
): { readonly body: HclBody; readonly usesLocal: boolean } {
  const block = body.items.find((item): item is Block => item.kind === "block" && item.type === "ssh");
  if (block === undefined) return { body, usesLocal: false };
  const [own, build] = [readSettings(block), buildAt(block)];
  const reference = login?.kind === "block" ? referToShared(own, readSettings(login), name) : undefined;
  const argument = build.attribute("ssh", reference ?? build.object(own));
  const items = body.items.map((item) => (item === block ? argument : item));
  return { body: { ...body, items }, usesLocal: reference !== undefined };
}

/** Returns the settings of a generated `ssh` or `bastion` block, with any jump hosts as a list. */
function readSettings(block: Block): Settings {
  const { items } = block.body;
  const settings = Object.fromEntries(
    items.flatMap((item) => (item.kind === "attribute" ? [[item.name, item.expression]] : [])),
  );
  const jumpHosts = items.filter((item) => item.kind === "block");
  const [first] = jumpHosts;
  if (first === undefined) return settings;
  const build = buildAt(block);
  const toObject = (one: Block) => build.object(readSettings(one));
  if (first.type !== "dynamic") return { ...settings, bastion: build.tuple(jumpHosts.map(toObject)) };
  const content = toObject(first.body.items.find((item) => item.kind === "block")!);
  const bastion = build.forTuple({
    valueName: "hop",
    collection: findAttribute(first.body, "for_each")!.expression,
    value: replaceIterator(content, "bastion", { value: build.path("hop") }),
  });
  return { ...settings, bastion };
}

/** Builds a reference to the shared login with a resource's differences, or returns undefined if it cannot use it. */
function referToShared(own: Settings, shared: Settings, circuit: string): Expression | undefined {
  const host = findHost(own.address!, circuit);
  if (host === undefined) return undefined;
  const isShared = (name: string) =>
    name in own &&
    name in shared &&
    printExpression(own[name]!) === printExpression(withHost(shared[name]!, host));
  const overridden = Object.keys({ ...own, ...shared }).filter((name) => !isShared(name));
  // The resource would gain the dependencies of a setting that it replaces, which could form a cycle.
  const references = overridden.flatMap((name) => (name in shared ? findReferences(shared[name]!) : []));
  if (references.some(({ root }) => !["each", "var", "path"].includes(root))) return undefined;
  const build = buildAt(own.address!);
  const login = build.index(build.path("local", loginsLocalName(circuit)), host.name);
  if (overridden.length === 0) return login;
  const overrides = overridden.map((name) => [name, own[name] ?? build.nullValue()]);
  return build.call("merge", login, build.object(Object.fromEntries(overrides)));
}

/** Returns the host of the circuit that an address belongs to, or undefined if it may belong to another machine. */
function findHost(address: Expression, circuit: string): HostReference | undefined {
  if (address.kind !== "attributeAccess" || address.name !== "address") return undefined;
  const [{ object }, build] = [address, buildAt(address)];
  const text = printExpression(object);
  if (text === "each.value") return { object, name: build.path("each", "key") };
  if (text === "each.value.host") return { object, name: build.attributeOf(object, "name") };
  return object.kind === "index" && printExpression(object.collection) === `local.${hostsLocalName(circuit)}`
    ? { object, name: object.key }
    : undefined;
}

function buildLoginsByHost(login: Expression, circuit: string): Expression {
  // A `for` expression in a setting must not hide the variables of the generated one.
  let prefix = "";
  visitExpression(login, (_, bound) => {
    if (bound.has("name") || bound.has("host")) prefix = "conn3x_";
  });
  const [keyName, valueName, build] = [`${prefix}name`, `${prefix}host`, buildAt(login)];
  return build.forObject({
    keyName,
    valueName,
    collection: build.path("local", hostsLocalName(circuit)),
    key: build.path(keyName),
    value: withHost(login, { object: build.path(valueName), name: build.path(keyName) }),
  });
}

const withHost = (expression: Expression, { object, name }: HostReference): Expression =>
  replaceIterator(expression, "each", { key: name, value: object });

/** Replaces the references to an iterator, such as `each.value`, with the given expressions. */
export const replaceIterator = (expression: Expression, iterator: string, attributes: Settings): Expression =>
  rewriteExpression(expression, (node, bound) => {
    const isIterator = (one: Expression) =>
      one.kind === "variable" && one.name === iterator && !bound.has(iterator);
    if (isIterator(node)) return buildAt(node).object(attributes);
    return node.kind === "attributeAccess" && isIterator(node.object) ? attributes[node.name] : undefined;
  });
