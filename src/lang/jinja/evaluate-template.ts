/** @module The functions that render and scan templates. They are synchronous, and a resolver may call them again. */
import type { Division } from "../../values/value.ts";
import { divideOutput, restorePublicNewlines } from "./divide-output.ts";
import { JinjaError, type JinjaLocation } from "./jinja-error.ts";
import { Marker } from "./python/marker.ts";
import { toText } from "./python/to-text.ts";
import { omit, type PythonObject, type Scalar, type Value } from "./python/value.ts";
import { lookupFunctions } from "./runtime/globals.ts";
import { finalize, type JinjaData } from "./runtime/output.ts";
import {
  limitEvaluation,
  listOutput,
  type RenderRequest,
  render,
  type VariableResolver,
} from "./runtime/render.ts";
import { type FileReader, SearchPath } from "./runtime/search-path.ts";
import { unknownOrigin } from "./syntax/parse-string.ts";
import { defaultSyntax, isTemplate, type SyntaxOptions } from "./syntax/syntax-options.ts";
import { type TemplateScan, TemplateScanner } from "./template-scanner.ts";

/** The value of a variable. */
export type JinjaValue = Value;
/** A value that can be the key of a dictionary. */
export type JinjaScalar = Scalar;

export interface ScanOptions {
  /**
   * The only directories from which a template may read. A template file's own directory is added at the end.
   * As in Ansible, the subdirectory `templates` (or `files`, for the `file` lookup) of each directory is tried first.
   */
  readonly searchPath?: readonly string[] | undefined;
  /** Replaces the default reader, which honours `-untrusted`. It is called only for paths in the search path. */
  readonly readFile?: FileReader | undefined;
  /** The settings of Ansible's `template` module, such as `lstrip_blocks`. A `#jinja2:` header overrides them. */
  readonly syntax?: Partial<SyntaxOptions> | undefined;
  /** The location of a string, for error messages. */
  readonly origin?: JinjaLocation | undefined;
}

export interface JinjaOptions extends ScanOptions {
  readonly variables: VariableResolver;
}

function getSyntax({ syntax }: ScanOptions, origin: JinjaLocation): SyntaxOptions {
  if (!syntax) return defaultSyntax;
  if (Object.values(syntax).includes("")) throw new JinjaError("syntax", "A delimiter is empty.", origin);
  return { ...defaultSyntax, ...syntax };
}

function renderString(source: string, options: JinjaOptions): Value {
  const { variables, origin = unknownOrigin } = options;
  const searchPath = new SearchPath(options.searchPath ?? [], options.readFile);
  return render({
    source,
    form: "string",
    origin,
    syntax: getSyntax(options, origin),
    variables,
    searchPath,
  });
}

/**
 * Renders a file as Ansible's `template` module does.
 * @throws {JinjaError} if the template cannot be read or rendered
 */
export function renderTemplateFile(path: string, options: JinjaOptions): string {
  return limitEvaluation({ file: path, line: 1 }, () =>
    toText(finalize(render(readRequest(path, options))) ?? ""),
  );
}

function readRequest(path: string, options: JinjaOptions): RenderRequest {
  const origin = { file: path, line: 1 };
  const searchPath = SearchPath.forTemplate(path, options.searchPath, options.readFile);
  const source = searchPath.readMain(path).text;
  const syntax = getSyntax(options, origin);
  return { source, form: "file", origin, syntax, variables: options.variables, searchPath };
}

/**
 * Divides the result of {@link renderTemplateFile} into public text and secrets.
 *
 * @param publicVariables resolves the same variables, with a marker of the kind `sensitive` for each secret
 * @returns undefined if a statement such as `if` or `for` depends on a secret
 * @throws {JinjaError} if a limit is exceeded
 */
export function divideTemplateFile(
  path: string,
  options: JinjaOptions,
  publicVariables: VariableResolver,
): Division | undefined {
  return limitEvaluation({ file: path, line: 1 }, () => {
    const request = readRequest(path, options);
    if (!isTemplate(request.source, request.syntax)) return [request.source];
    const publicOutput = listOutput({ ...request, variables: publicVariables });
    if (publicOutput instanceof Marker) return undefined;
    const output = listOutput(request);
    const division = output instanceof Marker ? undefined : divideOutput(output, publicOutput);
    return division && restorePublicNewlines(division, request.source);
  });
}

/**
 * Evaluates a string such as `"{{ a | combine(b) }}"` as Ansible evaluates the argument of a task, with native types.
 * @returns plain data, or {@link omit} if the whole result is omitted
 * @throws {JinjaError} if the string cannot be evaluated
 */
export function evaluateString(source: string, options: JinjaOptions): JinjaData | PythonObject {
  return limitEvaluation(options.origin ?? unknownOrigin, () => {
    const value = renderString(source, options);
    return value === omit ? omit : finalize(value);
  });
}

/**
 * Evaluates a string in the value of a variable, for a {@link VariableResolver}. Unlike {@link evaluateString}, it
 * returns a marker if the string is undefined or fails, so that `default` works on the variable as in Ansible.
 * @throws {JinjaError} if a limit is exceeded
 */
export function evaluateVariable(source: string, options: JinjaOptions): Value {
  const origin = options.origin ?? unknownOrigin;
  return limitEvaluation(origin, () => {
    try {
      return renderString(source, options);
    } catch (error) {
      if (error instanceof JinjaError && error.kind === "syntax")
        return new Marker("syntax", error.reason, error);
      throw error;
    }
  });
}

function scan(
  origin: JinjaLocation,
  searchPath: SearchPath,
  run: (scanner: TemplateScanner) => void,
): TemplateScan {
  const scanner = new TemplateScanner(searchPath);
  limitEvaluation(origin, () => run(scanner));
  return scanner.result;
}

/**
 * Lists the variables and files that a template file and its includes need.
 * @throws {JinjaError} if the file cannot be read, or if it or an included file has a syntax error
 */
export function scanTemplateFile(path: string, options: ScanOptions = {}): TemplateScan {
  const origin = { file: path, line: 1 };
  const searchPath = SearchPath.forTemplate(path, options.searchPath, options.readFile);
  return scan(origin, searchPath, (scanner) =>
    scanner.scanSource(searchPath.readMain(path).text, origin, getSyntax(options, origin), false),
  );
}

/**
 * Returns the texts of a template and of all files that it includes, imports or extends. The result is undefined if the
 * template may read other files, because it computes a name or uses a lookup.
 */
export function listTemplateFiles(
  path: string,
  directories: readonly string[],
): readonly string[] | undefined {
  const { isComplete, files, expressions } = scanTemplateFile(path, { searchPath: directories });
  const usesLookup = expressions.some((node) => node.kind === "name" && lookupFunctions.includes(node.name));
  if (!isComplete || usesLookup) return undefined;
  const searchPath = SearchPath.forTemplate(path, directories);
  return limitEvaluation({ file: path, line: 1 }, () =>
    [path, ...files].map((file) => searchPath.readMain(file).text),
  );
}

/** Like {@link scanTemplateFile}, but for a string such as `"{{ a }}"`. */
export function scanString(source: string, options: ScanOptions = {}): TemplateScan {
  const { origin = unknownOrigin } = options;
  return scan(origin, new SearchPath(options.searchPath ?? [], options.readFile), (scanner) =>
    scanner.scanSource(source, origin, getSyntax(options, origin), true),
  );
}
