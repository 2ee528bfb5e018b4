/**
 * @module Selects the blocks that a procedure needs. A procedure runs without the state, so it cannot use the steps
 * and resources around it. Unused variables are omitted too, so that a required variable of a circuit needs no value.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { type Attribute, type Block, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import { collectBodyExpressions } from "../lower/expressions.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import type { Configuration, ParsedFile } from "../model.ts";
import { getItemName } from "../overrides/merge-block.ts";
import { collectConfigurations } from "./collect-configurations.ts";
import { withCircuitHosts } from "./procedure-hosts.ts";
import { explainUnsupportedBlock } from "./unsupported-blocks.ts";

type BodyItem = Attribute | Block;

/** The files of a directory, reduced to one procedure and the declarations that it refers to. */
export interface ProcedureSources {
  readonly sources: readonly ParsedFile[];
  /** The procedure's block in `sources`. */
  readonly block: Block;
  /** The errors for invalid references, such as those to objects that exist only in the state. */
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Reduces the files of a configuration to those blocks that a procedure needs.
 *
 * @param sources the files of `configuration` after its override files have been merged
 */
export function selectProcedureSources(
  original: Block,
  sources: readonly ParsedFile[],
  configuration: Configuration,
): ProcedureSources {
  const blocks = sources.flatMap(({ body }) => body.items.filter((item) => item.kind === "block"));
  const problems: Diagnostic[] = [];
  const circuits = blocks.filter(isCircuitWithHosts).map(withHostsOnly);
  const procedure = withCircuitHosts(original, circuits, (problem) => problems.push(problem));
  const hostLists = new Map<BodyItem, Block>(
    blocks.flatMap((block) => (isOtherCircuit(block, procedure) ? [[block, withHostsOnly(block)]] : [])),
  );
  const declarations = new Map(blocks.flatMap((block) => listDeclarations(hostLists.get(block) ?? block)));
  const isStateful = createStatefulTest(configuration, declarations);
  const follow = (roots: readonly BodyItem[]) => {
    const diagnostics: Diagnostic[] = [];
    // The loop also visits the items that it adds to the set.
    const needed = new Set(roots);
    for (const item of needed) {
      for (const { name, range } of listReferences(item)) {
        if (item === procedure && isOwnName(procedure, name)) continue;
        const declaration = declarations.get(name);
        if (isStateful(name)) diagnostics.push(statefulReferenceError(procedure, name, range));
        else if (declaration !== undefined) needed.add(declaration);
      }
    }
    return { needed, diagnostics };
  };
  // `run_on` can name a host of any circuit whose hosts the embedded engine can evaluate without the state.
  const delegates = (namesHost(procedure) ? [...hostLists.values()] : []).filter((circuit) => {
    const { needed, diagnostics } = follow([circuit]);
    return (
      diagnostics.length === 0 &&
      ![...needed].some((one) => one.kind === "block" && explainUnsupportedBlock(one))
    );
  });
  const { needed, diagnostics } = follow([procedure, ...blocks.filter(isAlwaysNeeded), ...delegates]);
  const select = (written: BodyItem): readonly BodyItem[] =>
    written === original ? [procedure] : selectNeeded(hostLists.get(written) ?? written, needed);
  return {
    sources: sources.map((one) => ({ ...one, body: { ...one.body, items: one.body.items.flatMap(select) } })),
    block: procedure,
    diagnostics: [...problems, ...diagnostics],
  };
}

const isAlwaysNeeded = ({ type, labels }: Block): boolean =>
  type === "provider"
    ? labels[0]?.value === "conn3x"
    : ["terraform", "tofu", "analyzer", "fleet"].includes(type);

/** Checks whether a reference names the procedure itself, or one of its module calls or local values. */
const isOwnName = ({ labels, body }: Block, name: string): boolean =>
  name === `circuit.${labels[0]!.value}` ||
  body.items.some((item) => item.kind === "block" && listDeclarations(item).some(([own]) => own === name));

const isCircuitWithHosts = ({ type, body }: Block): boolean =>
  type === "circuit" && findAttribute(body, "hosts") !== undefined;

const isOtherCircuit = (block: Block, procedure: Block): boolean =>
  isCircuitWithHosts(block) && block.labels[0]?.value !== procedure.labels[0]!.value;

/** Reduces a circuit to its hosts, their login and the local values that the login uses. */
function withHostsOnly(circuit: Block): Block {
  const { items } = circuit.body;
  const locals = new Map(
    items.flatMap((item) => (item.kind === "block" && item.type === "locals" ? listDeclarations(item) : [])),
  );
  const needed = new Set(items.filter((item) => ["hosts", "ssh"].includes(getItemName(item))));
  for (const item of needed)
    for (const { name } of listReferences(item)) if (locals.has(name)) needed.add(locals.get(name)!);
  return {
    ...circuit,
    body: { ...circuit.body, items: items.flatMap((item) => selectNeeded(item, needed)) },
  };
}

/** Returns an item if it is needed. A `locals` block is reduced to the values that are needed. */
function selectNeeded(item: BodyItem, needed: ReadonlySet<BodyItem>): readonly BodyItem[] {
  if (item.kind !== "block" || item.type !== "locals") return needed.has(item) ? [item] : [];
  const items = item.body.items.filter((one) => needed.has(one));
  return items.length === 0 ? [] : [{ ...item, body: { ...item.body, items } }];
}

/** Checks whether a block contains a `run_on` argument that may be a host name. */
const namesHost = ({ body }: Block): boolean =>
  body.items.some((item) =>
    item.kind === "block" ? namesHost(item) : item.name === "run_on" && item.expression.kind !== "object",
  );

/** Returns the declarations of a top-level block, keyed by the name that expressions use, such as `var.region`. */
function listDeclarations(block: Block): readonly (readonly [string, BodyItem])[] {
  const labels = block.labels.map(({ value }) => value).join(".");
  switch (block.type) {
    case "locals":
      return block.body.items.flatMap((item) =>
        item.kind === "block" ? [] : [[`local.${item.name}`, item]],
      );
    case "variable":
      return [[`var.${labels}`, block]];
    case "resource":
      return [[labels, block]];
    case "circuit":
    case "data":
    case "ephemeral":
    case "module":
      return [[`${block.type}.${labels}`, block]];
    default:
      return [];
  }
}

/** Returns a predicate that checks whether a name refers to a managed resource, or to a module that contains one. */
function createStatefulTest(
  { resources, modules }: Configuration,
  declarations: ReadonlyMap<string, BodyItem>,
): (name: string) => boolean {
  const isManaged = ({ mode }: Configuration["resources"][number]): boolean => mode !== "data";
  const managesObjects = ({
    configuration,
  }: {
    readonly configuration: Configuration | undefined;
  }): boolean =>
    configuration !== undefined &&
    collectConfigurations(configuration).some((one) => one.resources.some(isManaged));
  const names = new Set([
    ...[...declarations].flatMap(([name, item]) =>
      item.kind === "block" && item.type === "resource" ? name : [],
    ),
    ...resources.filter(isManaged).map(({ address }) => address),
    ...[...modules.values()].filter(managesObjects).map(({ name }) => `module.${name}`),
  ]);
  return (name) => names.has(name);
}

/** Returns the references in an argument or block, such as `local.hosts` and `data.conn3x_file.key`. */
function listReferences(item: BodyItem): readonly { readonly name: string; readonly range: SourceRange }[] {
  const found: { readonly name: string; readonly range: SourceRange }[] = [];
  for (const expression of item.kind === "block" ? collectBodyExpressions(item.body) : [item.expression]) {
    visitExpression(expression, (node, bound) => {
      const path = node.kind === "attributeAccess" ? getReferencePath(node) : undefined;
      if (
        path?.length === (path?.[0] === "data" || path?.[0] === "ephemeral" ? 3 : 2) &&
        !bound.has(path[0]!)
      )
        found.push({ name: path.join("."), range: node });
    });
  }
  return found;
}

const statefulReferenceError = ({ labels }: Block, name: string, range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "resource-in-procedure",
    "Invalid reference in a procedure",
    `Procedure "${labels[0]!.value}" depends on ${name}, but a procedure does not read the state. Use a variable, a local value or a data source instead.`,
    { range },
  );
