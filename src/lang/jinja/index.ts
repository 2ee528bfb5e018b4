/**
 * @module Jinja as Ansible evaluates it. `docs/dev/jinja.md` describes the design.
 *
 * Values are Python's: an integer is a `bigint`, a float is a `number`, a list is an array, and a dictionary is a `Map`
 * or a `LazyMapping`. Strings in variables are data, and are never evaluated as templates.
 */
export {
  divideTemplateFile,
  evaluateString,
  evaluateVariable,
  type JinjaOptions,
  type JinjaScalar,
  type JinjaValue,
  listTemplateFiles,
  renderTemplateFile,
  type ScanOptions,
  scanString,
  scanTemplateFile,
} from "./evaluate-template.ts";
export { JinjaError, type JinjaLocation } from "./jinja-error.ts";
export { Marker as JinjaMarker } from "./python/marker.ts";
export { toText as toPythonString } from "./python/to-text.ts";
export { LazyMapping, omit } from "./python/value.ts";
export type { JinjaData } from "./runtime/output.ts";
export { parseExpression, splitTemplate } from "./syntax/parse-string.ts";
export { isTemplate } from "./syntax/syntax-options.ts";
export type { Expression as JinjaExpression } from "./syntax/syntax-tree.ts";
export type { TemplateScan } from "./template-scanner.ts";
