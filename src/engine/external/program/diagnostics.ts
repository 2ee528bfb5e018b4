/** @module Converts an external engine's JSON diagnostics to Conn3x diagnostics. */
import { join } from "node:path";
import {
  type Configuration,
  collectConfigurations,
  getOutputName,
  type Resource,
  withPrivateCopies,
} from "../../../compiler/index.ts";
import { isHostLevelDiagnostic } from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { SourceFile, type SourceRange } from "../../../diagnostics/source.ts";
import { unevaluatedVariableError } from "../../../diagnostics/unevaluated-variable.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { formatCallPath, inModule, withoutModuleKeys } from "../../../values/address.ts";
import type { Json } from "../../../values/json/json-tree.ts";
import { arrayAt, numberAt, objectAt, textAt } from "../../../values/json/json-tree.ts";
import { at } from "../../../values/path.ts";
import { unevaluatedKey } from "../../../values/unevaluated-value.ts";
import { walkConfigurations } from "../../evaluate/modules/module-tree.ts";
import { settingRange } from "../../evaluate/resources/setting-source-range.ts";
import { instanceLocation } from "../../plan/instance-diagnostics.ts";
import { getResourceAddress } from "../../step-address.ts";
import { type InstanceIdentityResolver, parseAddressParts } from "../plan/instance-identities.ts";
import type { ExtraDiagnosticFieldsLookup } from "../provider/diagnostic-codes.ts";
import { normaliseEngineMessage } from "./stderr-parser.ts";

export type JsonDiagnosticParser = (json: Json) => Diagnostic;

/**
 * Callbacks that recover details of the Conn3x provider's diagnostics that are lost when OpenTofu or Terraform relays
 * them.
 */
export interface DiagnosticRecoveryCallbacks {
  /** Checks whether a diagnostic applies to a whole host. Such a diagnostic is reported without an instance address. */
  readonly isHostDiagnostic?: (diagnostic: Diagnostic) => boolean;
  readonly findUnsentFields?: ExtraDiagnosticFieldsLookup;
}

/**
 * Creates a function that converts JSON diagnostics from OpenTofu or Terraform. Locations in generated `.tf` files are
 * mapped back to the step or handler in the user's source file.
 */
export function createDiagnosticReader(
  configuration: Configuration,
  subjects: InstanceIdentityResolver,
  { isHostDiagnostic, findUnsentFields }: DiagnosticRecoveryCallbacks = {},
): JsonDiagnosticParser {
  const all = [...walkConfigurations(configuration)];
  const declared = new Map(
    all.flatMap(({ configuration: { resources }, path }) =>
      resources.map((resource) => [inModule(formatCallPath(path), resource.address), resource]),
    ),
  );
  const files = new Map(all.flatMap((one) => one.configuration.files.map((file) => [file.name, file])));
  return (json) => {
    const address = textAt(json, "address");
    const parts = address === undefined ? undefined : parseAddressParts(address);
    const subject = parts && subjects(parts);
    const host = subject?.host;
    const resource = parts && declared.get(withoutModuleKeys(getResourceAddress(parts)));
    const setting = resource && findSetting(json, resource);
    const configured = setting?.range ?? resource?.range;
    const summary = textAt(json, "summary") ?? "The engine reported a problem";
    const detail = textAt(json, "detail") ?? "";
    const diagnostic: Diagnostic = {
      severity: textAt(json, "severity") === "warning" ? "warning" : "error",
      ...(findUnsentFields?.(summary, detail) ?? { code: "engine-diagnostic" }),
      ...normaliseEngineMessage(summary, detail),
      ...explainUnevaluatedValue(json),
    };
    if (host !== undefined && isHostDiagnostic?.(diagnostic)) return { ...diagnostic, host };
    // Omit the source location for errors about a whole host, such as a failed connection, because they are not
    // specific to a step.
    const range = isHostLevelDiagnostic(diagnostic)
      ? undefined
      : (toSourceRange(objectAt(json, "range"), files) ??
        findSnippetRange(json, configuration) ??
        configured);
    return {
      ...diagnostic,
      ...(subject && instanceLocation(subject)),
      ...(address === undefined ? {} : { address }),
      ...(setting === undefined ? {} : { attribute: setting.attribute }),
      ...(range === undefined ? {} : { range }),
    };
  };
}

/** To the engine, an unevaluated inventory value is an ordinary object, so its type error does not name the variable. */
function explainUnevaluatedValue(json: Json): Diagnostic | undefined {
  const isTypeError =
    textAt(json, "severity") === "error" && /\brequired\b/.test(textAt(json, "detail") ?? "");
  const found = arrayAt(objectAt(json, "snippet"), "values").find(
    (one) => textAt(one, "statement") === `is object with 1 attribute "${unevaluatedKey}"`,
  );
  if (!isTypeError || found === undefined) return undefined;
  const name = textAt(found, "traversal")?.replace(/^each\.value\.vars\b/, "host.vars");
  const description = `${name} contains Jinja that is not evaluated. If it comes from the output of an inventory command, check that trusted = true is set`;
  return unevaluatedVariableError({ description, reason: "failed" }, {});
}

/**
 * Finds the argument that a diagnostic's code snippet shows, and returns its location in the user's source file.
 * Arguments in nested blocks are ignored because their names are ambiguous.
 */
function findSetting(json: Json, { body }: Resource) {
  const code = textAt(objectAt(json, "snippet"), "code") ?? "";
  const name = /^ {2}(\w+) += /.exec(code)?.[1];
  const attribute = at(name ?? "");
  const range = name === undefined ? undefined : settingRange(body, attribute);
  return range && { attribute, range };
}

/**
 * Converts the `range` of a JSON diagnostic to a source location. Returns undefined if it points into a generated file.
 */
function toSourceRange(json: Json, files: Map<string, SourceFile>): SourceRange | undefined {
  const name = textAt(json, "filename");
  if (name === undefined) return undefined;
  const file = files.get(name) ?? readHandWrittenFile(name);
  if (file === undefined) return undefined;
  files.set(name, file);
  const bytes = Buffer.from(file.text);
  const offset = (at: string): number =>
    bytes.subarray(0, numberAt(objectAt(json, at), "byte") ?? 0).toString("utf8").length;
  return { file, start: offset("start"), end: offset("end") };
}

/**
 * Maps a diagnostic in a generated `.tf` file back to the user's `.circuit.hcl` file by searching for its code snippet.
 * Returns undefined unless the snippet occurs there exactly once.
 */
function findSnippetRange(json: Json, root: Configuration): SourceRange | undefined {
  const compiled = textAt(objectAt(json, "range"), "filename");
  const file = collectConfigurations(withPrivateCopies(root)).flatMap(({ directory, sources }) =>
    sources.filter((source) => join(directory, getOutputName(source, "hcl")) === compiled),
  )[0]?.file;
  const snippet = objectAt(json, "snippet");
  const code = textAt(snippet, "code");
  if (file === undefined || code === undefined || code.trim() === "") return undefined;
  const at = file.text.indexOf(code);
  if (at === -1 || file.text.includes(code, at + 1)) return undefined;
  const bytes = Buffer.from(code);
  const offset = (name: string): number =>
    at + bytes.subarray(0, numberAt(snippet, name) ?? 0).toString("utf8").length;
  return { file, start: offset("highlight_start_offset"), end: offset("highlight_end_offset") };
}

function readHandWrittenFile(name: string): SourceFile | undefined {
  if (/\.circuit\.tf(?:\.json)?$/.test(name)) return undefined;
  try {
    return new SourceFile(
      name,
      readRegularSync(name)
        .toString("utf8")
        .replace(/^\uFEFF/, ""),
    );
  } catch {
    return undefined;
  }
}
