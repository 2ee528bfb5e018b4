/** Finds the diagnostic codes in the sources, for `conn3x explain` and for the tests of the codes. */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseAst } from "vitest/node";

const root = join(import.meta.dirname, "..");

/** Parses the product's source files that mention a pattern. Tests and their helpers are excluded. */
export function parseSources(pattern = /./) {
  return ["src", "provider"]
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true }).map((name) => join(folder, name)),
    )
    .filter((path) => path.endsWith(".ts") && !/\.(test|test-d|generated|d)\.ts$|\/testing\//.test(path))
    .sort()
    .map((path) => ({ path, text: readFileSync(join(root, path), "utf8") }))
    .filter(({ text }) => pattern.test(text))
    .map(({ path, text }) => ({ path, text, nodes: flatten(parseAst(text, { lang: "ts" }), []) }));
}

/** Appends a syntax node and all its descendants to `nodes`, and sets the `parent` of each descendant. */
function flatten(node, nodes) {
  nodes.push(node);
  for (const [key, value] of Object.entries(node)) {
    if (key === "parent" || typeof value !== "object") continue;
    for (const child of Array.isArray(value) ? value : [value]) {
      if (typeof child?.type !== "string") continue;
      child.parent = node;
      flatten(child, nodes);
    }
  }
  return nodes;
}

/** Returns the name under which a function is called: its own, or that of its variable, method or class. */
function functionName({ id, key, parent }) {
  if (parent.kind === "constructor") return parent.parent.parent.id?.name;
  return (id ?? key ?? parent.id ?? parent.key)?.name;
}

/** Returns the position of `code` by function name, for the functions that take a code directly before a summary. */
function codePositions({ nodes }) {
  return new Map(
    nodes.flatMap((node) => {
      const names = (node.params ?? []).map((parameter) => (parameter.parameter ?? parameter).name);
      const position = names.findIndex((name, i) => name === "code" && names[i + 1] === "summary");
      const name = position === -1 ? undefined : functionName(node);
      return name === undefined ? [] : [[name, position]];
    }),
  );
}

/** Returns the expressions that a conditional or `??` expression can evaluate to. */
function branches(node) {
  if (node.type === "ConditionalExpression") return [node.consequent, node.alternate].flatMap(branches);
  return node.operator === "??" ? [node.left, node.right].flatMap(branches) : [node];
}

/** Returns the expressions that give a code in a file's calls and object literals. */
function codeExpressions(source, positionsByFile, sharedPositions) {
  const positions = new Map(positionsByFile.get(source.path));
  const memberPosition = (name) => positions.get(name) ?? sharedPositions.get(name);
  for (const node of source.nodes) {
    if (node.type === "ImportSpecifier") {
      const origin = join(dirname(source.path), node.parent.source.value);
      // An index file re-exports functions of other files.
      const exported = origin.endsWith("index.ts") ? sharedPositions : positionsByFile.get(origin);
      if (exported?.has(node.imported.name)) positions.set(node.local.name, exported.get(node.imported.name));
    }
    // An alias that selects the severity: `const diagnostic = isFatal ? errorDiagnostic : warningDiagnostic`.
    if (node.type === "VariableDeclarator" && node.init && positions.has(branches(node.init)[0].name))
      positions.set(node.id.name, positions.get(branches(node.init)[0].name));
  }
  return source.nodes.flatMap((node) => {
    if (node.type === "ObjectExpression") {
      const value = (name) => node.properties.find(({ key }) => key?.name === name)?.value;
      // An object can also take its summary from another diagnostic: `{ ...other, code: "new-code" }`.
      const hasSummary = value("summary") || node.properties.some(({ type }) => type === "SpreadElement");
      return value("code") && hasSummary ? [value("code")] : [];
    }
    if (node.type !== "CallExpression" && node.type !== "NewExpression") return [];
    const [{ name, property }] = branches(node.callee);
    const position = property === undefined ? positions.get(name) : memberPosition(property.name);
    // A detail always follows the summary. Calls with fewer arguments are to other functions of the same name.
    if (position === undefined || node.arguments.length < position + (property === undefined ? 2 : 3))
      return [];
    return [node.arguments[position]];
  });
}

/** Returns the variable declarator or the function whose parameter an identifier refers to, unless it is destructured. */
function findDeclaration({ name, parent }) {
  for (let scope = parent; scope !== undefined; scope = scope.parent) {
    const statements = Array.isArray(scope.body) ? scope.body : [];
    const declarators = statements.flatMap((node) => (node.declaration ?? node).declarations ?? []);
    const declarator = declarators.find(({ id }) => id.name === name);
    if (declarator !== undefined) return declarator;
    const parameters = (scope.params ?? []).map((node) => node.parameter ?? node);
    if (parameters.some((node) => node.name === name)) return scope;
    const patterns = [...declarators.map(({ id }) => id), ...parameters];
    if (patterns.some(({ properties }) => properties?.some(({ value }) => value?.name === name))) break;
  }
  return undefined;
}

/** Returns the alternatives of an expression, following a variable to its initial value. */
const alternatives = (node) => branches((node.type === "Identifier" && findDeclaration(node)?.init) || node);

/** Returns whether an expression is the code of another diagnostic, or a parameter whose arguments are searched. */
function isPassedOn(node) {
  if ((node.property ?? node).name !== "code") return false;
  const declaration = node.type === "Identifier" ? findDeclaration(node) : undefined;
  return declaration === undefined || codePositions({ nodes: [declaration] }).size > 0;
}

/** Returns the name of the top-level function or constant that contains a node. */
export function topLevelName(node) {
  if (node.parent.type !== "Program") return topLevelName(node.parent);
  const declaration = node.declaration ?? node;
  return (declaration.declarations?.[0] ?? declaration).id?.name;
}

const mayHaveCodes = /summary|Diagnostic|[oO]bstacle|(rror|arning)At\(|\bcode:|"[a-z0-9]+(-[a-z0-9]+)+",/;

/** Returns every place where a diagnostic gets its code. Places that only pass on another diagnostic's code are omitted. */
export function findDiagnosticCodes(allSources = parseSources(mayHaveCodes)) {
  const sources = allSources.filter(({ text }) => mayHaveCodes.test(text));
  const positionsByFile = new Map(sources.map((source) => [source.path, codePositions(source)]));
  const sharedPositions = new Map([...positionsByFile.values()].flatMap((positions) => [...positions]));
  return sources.flatMap((source) =>
    codeExpressions(source, positionsByFile, sharedPositions).flatMap((code) =>
      alternatives(code)
        .filter((node) => !isPassedOn(node))
        .map((node) => ({
          path: source.path,
          declaration: topLevelName(code),
          code: node.type === "Literal" ? String(node.value) : source.text.slice(node.start, node.end),
        })),
    ),
  );
}

/** The codes of diagnostics whose text comes from another program or from a file. */
const externalCodes = [
  "analyzer-finding",
  "command-warning",
  "engine-diagnostic",
  "plugin-diagnostic",
  "plugin-error",
];

/** Renders the list of valid codes for `conn3x explain` from the result of `findDiagnosticCodes`. */
export function codesModule(uses) {
  const codes = [...new Set([...uses.map(({ code }) => code), ...externalCodes])].sort();
  return `// Generated by \`npm run docs\` from the source code. Do not edit.
export const diagnosticCodes: readonly string[] = [
${codes.map((code) => `  "${code}",\n`).join("")}];
`;
}
