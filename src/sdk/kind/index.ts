/**
 * @module `conn3x/kind`: the API for writing step and action kinds. Its exports follow semantic versioning.
 *
 * A kind performs no I/O. It declares settings, provides one POSIX `sh` script that reads its objects, parses the output, and
 * returns operations as data. Conn3x connects to the host, computes the plan and runs the operations. Start with
 * {@link defineStep}, or with `docs/kinds.md`.
 */

// Problems.
export {
  type Diagnostic,
  type DiagnosticLocation,
  errorDiagnostic,
  warningDiagnostic,
} from "../../diagnostics/diagnostic.ts";
// The parts of a kind.
export type {
  ActionKind,
  Effect,
  Identifier,
  Kind,
  LocalFile,
  LocalFiles,
  Need,
  Renewal,
  Start,
  StepKind,
} from "../../resources/framework/kind.ts";
export {
  AnswerError,
  type FollowUpQuery,
  type FactQuery,
  type Found,
  type Look,
} from "../../resources/framework/reading.ts";
// What is done on a host, as data.
export type {
  CommandAnswer,
  CommandOperation,
  LocalContent,
  Operation,
  PutOperation,
  Question,
  Refusal,
  ScriptOperation,
  WaitOperation,
} from "../../resources/framework/operation.ts";
export { onRemove } from "../../resources/framework/settings.ts";
// Definitions, and the requests that their hooks receive.
export {
  type ActionDefinition,
  defineAction,
  type RunRequest,
} from "../../resources/framework/define-action.ts";
export { defineStep, reportReadFailure } from "../../resources/framework/define-step.ts";
export { notKnownYet } from "../../resources/framework/obstacles.ts";
export type * from "../../resources/framework/step-definition.ts";
export { actionTriggers, runAgainOnTriggers } from "../../resources/framework/triggers.ts";
export {
  type Config,
  type Desired,
  type Displayed,
  definite,
  type Ignored,
  ignored,
  type Planned,
  type SettingDeclarations,
  type SettingName,
  type Settings,
  type SomeValues,
  type Stored,
} from "../../resources/framework/typed-settings.ts";
// Decisions.
export type { Changing } from "../../revision/decide.ts";
export type { ChangeAnswer } from "../../revision/decision.ts";
export type { ResourceDiff } from "../../revision/resource-diff.ts";
// Settings.
export {
  type Attribute,
  type AttributeOptions,
  type AttributeSchema,
  type BlockSchema,
  bool,
  type DeclaredAttribute,
  dynamic,
  number,
  numberList,
  oneOf,
  type ResourceSchema,
  string,
  stringList,
  stringMap,
  type Show,
} from "../../values/schema/schema.ts";
// Shell text.
export { type Interpolated, lines, quote, raw, type Script, script } from "../../host/shell/script.ts";
export { reportSlowRead } from "../../host/shell/slowly.ts";
// Objects.
export { at, type Path } from "../../values/path.ts";
export type { Plain, PlainObject } from "../../values/plain.ts";
export { Unknown } from "../../values/value.ts";
