import { dirname } from "node:path";
import {
  describeUnsupportedPlugin,
  findPlugin,
  type PluginKind,
  toShortName,
} from "./filters/apply-plugin.ts";
import { JinjaError, type JinjaLocation } from "./jinja-error.ts";
import { spend } from "./python/budget.ts";
import { capture, Marker } from "./python/marker.ts";
import { isGlobal, lookupFunctions } from "./runtime/globals.ts";
import { describeUnsupportedLookup, findLookup } from "./runtime/lookups.ts";
import type { SearchPath, TemplateFile } from "./runtime/search-path.ts";
import { parseTemplate } from "./syntax/parse-template.ts";
import { defaultSyntax, isTemplate, readHeader, type SyntaxOptions } from "./syntax/syntax-options.ts";
import { type CallExpression, capturedName, type Expression, type Statement } from "./syntax/syntax-tree.ts";
import {
  flattenExpression,
  listAssignedNames,
  listBoundNames,
  listExpressions,
  listTargetNames,
} from "./syntax/traversal.ts";

/** What a template needs, as far as this can be determined without rendering it. */
export interface TemplateScan {
  /** The variables that the template may read, in the order of their first use. Global functions are not listed. */
  readonly variables: readonly string[];
  /** False if the template computes the name of a variable or a file, so that the lists may lack entries. */
  readonly isComplete: boolean;
  /** The paths of the files that the template includes, imports, extends or looks up. */
  readonly files: readonly string[];
  /** The uses of unsupported filters, tests and lookups. Each is an error only if it is evaluated. */
  readonly unsupported: readonly JinjaError[];
  /** All expressions and their descendants. */
  readonly expressions: readonly Expression[];
}

/** The file that is being scanned. */
interface Source {
  readonly file: string;
  readonly syntax: SyntaxOptions;
  readonly firstDirectory?: string | undefined;
}

/** The position of the argument that names another filter or test. */
const indirectPlugins = new Map<string, readonly [PluginKind, number]>([
  ["map", ["filter", 0]],
  ["select", ["test", 0]],
  ["reject", ["test", 0]],
  ["selectattr", ["test", 1]],
  ["rejectattr", ["test", 1]],
]);

const getLiteral = (node: Expression | undefined): string | undefined =>
  node?.kind === "literal" && typeof node.value === "string" ? node.value : undefined;

/** Collects the free variables, the files and the unsupported features of a template. */
export class TemplateScanner {
  private readonly variables = new Set<string>();
  private readonly files = new Set<string>();
  private readonly unsupported = new Map<string, JinjaError>();
  private readonly expressions: Expression[] = [];
  private readonly active = new Set<string>();
  private isComplete = true;
  private readonly searchPath: SearchPath;

  constructor(searchPath: SearchPath) {
    this.searchPath = searchPath;
  }

  get result(): TemplateScan {
    const { variables, isComplete, files, unsupported } = this;
    return {
      variables: [...variables],
      isComplete,
      files: [...files],
      expressions: this.expressions,
      unsupported: [...unsupported.values()],
    };
  }

  /** Scans a template that may have a `#jinja2:` header. */
  scanSource(
    text: string,
    start: JinjaLocation,
    base: SyntaxOptions,
    isString: boolean,
    firstDirectory?: string,
  ): void {
    if (!isTemplate(text, base)) return;
    const { syntax, body, origin } = readHeader(text, base, start);
    const statements = parseTemplate(body, { syntax, origin, literalBackslashes: isString });
    this.scanBody(statements, new Set(), { file: origin.file, syntax, firstDirectory });
  }

  /** Scans statements. `bound` has the names that are certainly assigned, and receives the new ones. */
  private scanBody(body: readonly Statement[], bound: Set<string>, source: Source): void {
    for (const node of body) {
      spend(20 + bound.size);
      const inner = () =>
        new Set([...bound, ...listBoundNames(node), ...(node.kind === "macro" ? [node.name] : [])]);
      for (const expression of listExpressions(node)) {
        const isCondition = node.kind === "for" && expression === node.condition;
        const names = isCondition
          ? new Set([...bound, ...listTargetNames(node.target)])
          : node.kind === "macro"
            ? inner()
            : bound;
        this.scanExpression(expression, names, source);
      }
      if (node.kind === "if") {
        const branches = [...node.branches.map((branch) => branch.body), node.otherwise].map((branch) => {
          const names = new Set(bound);
          this.scanBody(branch, names, source);
          return names;
        });
        for (const name of branches[0]!) if (branches.every((names) => names.has(name))) bound.add(name);
      }
      if ("body" in node && node.body) this.scanBody(node.body, inner(), source);
      if (node.kind === "for") this.scanBody(node.otherwise, new Set(bound), source);
      if ("template" in node) this.scanLoaded(node.template, new Set(bound), source);
      for (const name of listAssignedNames(node)) bound.add(name);
    }
  }

  private scanLoaded(node: Expression, bound: Set<string>, source: Source): void {
    for (const name of (node.kind === "list" || node.kind === "tuple" ? node.items : [node]).map(
      getLiteral,
    )) {
      const file = this.find(name, (known) => this.searchPath.findTemplate(known, source.firstDirectory));
      if (!file) continue;
      const options = {
        syntax: source.syntax,
        origin: { file: file.path, line: 1 },
        literalBackslashes: false,
      };
      this.enter(file, () =>
        this.scanBody(parseTemplate(file.text, options), bound, { ...source, file: file.path }),
      );
      return;
    }
  }

  private find(
    name: string | undefined,
    search: (name: string) => TemplateFile | undefined,
  ): TemplateFile | undefined {
    const file = name === undefined ? undefined : capture(() => search(name));
    if (name === undefined || file instanceof Marker) this.isComplete = false;
    if (!file || file instanceof Marker) return undefined;
    this.files.add(file.path);
    return file;
  }

  private enter({ path, text }: TemplateFile, scan: () => void): void {
    if (this.active.has(path)) return;
    spend(1000 + text.length * 8);
    this.active.add(path);
    scan();
    this.active.delete(path);
  }

  private scanExpression(root: Expression, bound: ReadonlySet<string>, source: Source): void {
    for (const node of flattenExpression(root)) {
      this.expressions.push(node);
      const location = { file: source.file, line: node.line };
      if (node.kind === "name" && !bound.has(node.name)) this.addVariable(node.name);
      if (node.kind === "call" && node.callee.kind === "name" && lookupFunctions.includes(node.callee.name))
        this.scanLookup(node, location);
      if (node.kind !== "filter" && node.kind !== "test") continue;
      this.checkPlugin(node.kind, node.name, location);
      const [kind, position = 0] = indirectPlugins.get(toShortName(node.name)) ?? [];
      const name = getLiteral(node.args[position]);
      if (kind && name) this.checkPlugin(kind, name, location);
    }
  }

  private addVariable(name: string): void {
    if (name === "vars") this.isComplete = false;
    if (!isGlobal(name) && ![capturedName, "self", "super"].includes(name)) this.variables.add(name);
  }

  private checkPlugin(kind: PluginKind, name: string, location: JinjaLocation): void {
    if (!findPlugin(kind, name)) this.report(describeUnsupportedPlugin(kind, name), location);
  }

  private report(reason: string, location: JinjaLocation): void {
    const error = new JinjaError("unsupported", reason, location);
    this.unsupported.set(error.message, error);
  }

  private scanLookup({ args }: CallExpression, location: JinjaLocation): void {
    const [name, ...terms] = args.map(getLiteral);
    if (name === undefined) this.isComplete = false;
    else if (!findLookup(name)) this.report(describeUnsupportedLookup(name), location);
    const kind = name?.split(".").at(-1);
    for (const term of terms) {
      if (term !== undefined && isTemplate(term)) {
        this.scanSource(term, location, defaultSyntax, true);
        this.isComplete = false;
      } else if (kind === "vars" && term === undefined) this.isComplete = false;
      else if (kind === "vars") this.addVariable(term!);
      else if (kind === "file") this.find(term, (known) => this.searchPath.findForLookup(known, "files"));
      else if (kind === "template") {
        const file = this.find(term, (known) => this.searchPath.findForLookup(known, "templates"));
        if (file)
          this.enter(file, () =>
            this.scanSource(
              file.text,
              { file: file.path, line: 1 },
              defaultSyntax,
              false,
              dirname(file.path),
            ),
          );
      }
    }
  }
}
