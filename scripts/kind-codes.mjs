/** Finds the diagnostic codes that each kind can report, and the test cases that trigger them. */
import { dirname, join } from "node:path";
import { parseAst } from "vitest/node";
import { topLevelName } from "./diagnostic-codes.mjs";

const isResource = ({ path }) => path.startsWith("src/resources/");

/** Returns whether a node reads a variable, as opposed to naming a property or a type. */
const isReference = (node) =>
  node.type === "Identifier" &&
  node.name !== "undefined" &&
  (node.parent.computed || (node.parent.property !== node && node.parent.key !== node)) &&
  !/^TS(TypeQuery|TypeReference|QualifiedName)$/.test(node.parent.type);

/** Returns the edges from each top-level name, written as `PATH#NAME`, to the names that it uses or stands for. */
function buildReferences(sources) {
  const references = new Map();
  const add = (from, to) => references.getOrInsertComputed(from, () => new Set()).add(to);
  for (const { path, nodes } of sources) {
    const origin = ({ source }) => join(dirname(path), source.value);
    for (const node of nodes) {
      if (node.type === "ImportSpecifier")
        add(`${path}#${node.local.name}`, `${origin(node.parent)}#${node.imported.name}`);
      else if (node.type === "ExportSpecifier")
        add(
          `${path}#${node.exported.name}`,
          `${node.parent.source ? origin(node.parent) : path}#${node.local.name}`,
        );
      else if (node.type === "ExportAllDeclaration") add(`${path}#*`, origin(node));
      else if (isReference(node)) add(`${path}#${topLevelName(node)}`, `${path}#${node.name}`);
    }
  }
  return references;
}

/** Returns the names that a top-level name uses directly or indirectly, and the name itself. */
function findReachable(references, start) {
  const reachable = new Set([start]);
  for (const current of reachable) {
    const [path, name] = current.split("#");
    for (const next of references.get(current) ?? []) reachable.add(next);
    for (const origin of references.get(`${path}#*`) ?? []) reachable.add(`${origin}#${name}`);
  }
  return reachable;
}

/** Converts `jsonValueKind` to `json_value` and `fileData` to `data.file`. Returns undefined for other names. */
function toKindName(variable) {
  const [, stem, suffix] = /^(\w+)(Kind|Data)$/.exec(variable) ?? [];
  const name = stem?.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  return suffix === "Data" ? `data.${name}` : name;
}

/**
 * Returns the codes of each kind and data source, including those of the shared functions that it uses. `common` lists
 * the remaining codes in src/resources, which the framework or the core reports in the same way for all kinds.
 */
export function findKindCodes(allSources, allUses) {
  const sources = allSources.filter(isResource);
  const references = buildReferences(sources);
  const uses = allUses.filter(isResource);
  const findUses = (start) => {
    const reachable = findReachable(references, start);
    return uses.filter(({ path, declaration }) => reachable.has(`${path}#${declaration}`));
  };
  const listCodes = (found) => [...new Set(found.map(({ code }) => code))];

  const registry = sources.find(({ path }) => path === "src/resources/index.ts");
  const ofEveryStep = findUses("src/resources/framework/step-lifecycle.ts#buildApplyOperations");
  const usesByKind = registry.nodes
    .filter(({ type, parent }) => type === "ImportSpecifier" && parent.importKind !== "type")
    .map(({ local }) => [toKindName(local.name), findUses(`${registry.path}#${local.name}`)])
    .filter(([kind]) => kind !== undefined)
    .map(([kind, found]) => [kind, found.filter((use) => !ofEveryStep.includes(use))]);
  return {
    byKind: new Map(usesByKind.map(([kind, found]) => [kind, listCodes(found)])),
    common: listCodes(uses.filter((use) => !usesByKind.some(([, found]) => found.includes(use)))),
  };
}

const isSuite = ({ callee, arguments: [, options] }) =>
  ["describe", "describeLab", "describeVm"].includes(callee.name) &&
  (options.type === "ArrowFunctionExpression" ||
    options.properties?.every(({ key }) => key?.name === "timeout"));

/**
 * Returns the cases that a list of statements always registers.
 *
 * @param isDefined whether `triggers` is the result of `defineDiagnosticCases` in the enclosing scope
 */
function findCasesIn(statements, isDefined) {
  const declarator = statements
    .flatMap((node) => node.declarations ?? [])
    .find(({ id }) => id.name === "triggers");
  const isCaseFunction = declarator ? declarator.init?.callee?.name === "defineDiagnosticCases" : isDefined;
  // Any other statement, such as `if`, could return before the calls that follow it.
  const end = statements.findIndex(({ type }) => !/Declaration$|^ExpressionStatement$/.test(type));
  return (end === -1 ? statements : statements.slice(0, end)).flatMap(({ expression: call }) => {
    if (call?.type !== "CallExpression") return [];
    if (isSuite(call)) return findCasesIn(call.arguments.at(-1).body?.body ?? [], isCaseFunction);
    const [kind, code] = call.arguments.map(({ value }) => value);
    return isCaseFunction && call.callee.name === "triggers" ? [{ kind, code }] : [];
  });
}

/** Returns the kind and code of each diagnostic case in a test file's text, unless the case may be skipped. */
export const findCases = (text) =>
  text.includes("defineDiagnosticCases") ? findCasesIn(parseAst(text, { lang: "ts" }).body, false) : [];
