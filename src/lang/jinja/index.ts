/**
 * @module Jinja as Ansible evaluates it. `docs/dev/jinja.md` describes the design.
 *
 * Values are Python's: an integer is a `bigint`, a float is a `number`, a list is an array, and a dictionary is a `Map`
 * or a `LazyMapping`. Strings in variables are data, and are never evaluated as templates.
 */
export {
  evaluateExpression,
  evaluateString,
  evaluateVariable,
  type JinjaOptions,
  renderTemplateFile,
  type ScanOptions,
  scanExpression,
  scanString,
  scanTemplateFile,
  toJinjaData,
} from "./evaluate-template.ts";
export { JinjaError, type JinjaErrorKind, type JinjaLocation } from "./jinja-error.ts";
export { Marker as JinjaMarker } from "./python/marker.ts";
export { toText as toPythonString } from "./python/to-text.ts";
export { LazyMapping, omit, type Scalar as JinjaScalar, type Value as JinjaValue } from "./python/value.ts";
export type { JinjaData } from "./runtime/output.ts";
export type { VariableResolver } from "./runtime/render.ts";
export type { FileReader } from "./runtime/search-path.ts";
export { parseExpression, parseString, splitTemplate, type TemplatePart } from "./syntax/parse-string.ts";
export { isTemplate, type SyntaxOptions } from "./syntax/syntax-options.ts";
export type { Expression as JinjaExpression, Statement as JinjaStatement } from "./syntax/syntax-tree.ts";
export { listSubexpressions } from "./syntax/traversal.ts";
export type { TemplateScan } from "./template-scanner.ts";
