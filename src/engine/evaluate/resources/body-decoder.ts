/**
 * @module Decodes a configuration body into an object that conforms to a schema. Errors that can be detected without
 * evaluation are reported once instead of once per instance.
 */

import {
  type Diagnostic,
  type DiagnosticCallback,
  errorDiagnostic,
  hasErrors,
} from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { findClosestName, suggestName } from "../../../diagnostics/suggestions.ts";
import { unevaluatedVariableError } from "../../../diagnostics/unevaluated-variable.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { createScope, type Scope } from "../../../lang/eval/scope.ts";
import type { Attribute, Block, Expression, HclBody } from "../../../lang/hcl/syntax-tree.ts";
import { CompactEntries, getLayout } from "../../../values/compact-entries.ts";
import { convert, isConversionError } from "../../../values/convert.ts";
import { containsMark } from "../../../values/marks.ts";
import { formatPath } from "../../../values/path.ts";
import { listPublicAttributes } from "../../../values/schema/attribute-flags.ts";
import {
  type AttributeSchema,
  absentBlock,
  type BlockSchema,
  isConfigurable,
  schemaType,
} from "../../../values/schema/schema.ts";
import { boolType } from "../../../values/type.ts";
import { describeUnevaluated, findUnevaluated } from "../../../values/unevaluated-value.ts";
import { isUnknown, nullValue, objectValue, unknownValue, type Value } from "../../../values/value.ts";
import { ephemeralValueError } from "../variables/ephemeral-values.ts";
import {
  type AttributeEvaluator,
  type BlockDecoderFactory,
  createBlockPart,
  createRepeatedReader,
  isRepeated,
  type StaticOrDynamicBlock,
} from "./repeated-blocks.ts";
import { withSettingAdvice } from "./setting-advice.ts";
import { createSshSettingsReader, type SettingConverter } from "./ssh-settings-reader.ts";

/** Whether a block's values are saved in the state ("stored") or only needed while the command runs ("used"). */
export type BlockValuePersistence = "stored" | "used";

/** Evaluates the body of an HCL block to an object. One decoder is reused for all instances of the block. */
export interface BlockBodyDecoder {
  /** The body, or the `ssh` argument that stands for one. */
  readonly syntax: HclBody | Attribute;
  /** The structural errors in the body, which do not depend on the values of its expressions. */
  readonly problems: readonly Diagnostic[];
  /** All expressions that are evaluated when the body is decoded. */
  readonly expressions: readonly Expression[];
  /** The decoders for nested blocks that may appear only once, such as `ssh`, keyed by block type. */
  readonly blocks: ReadonlyMap<string, BlockBodyDecoder>;
  /**
   * Evaluates the body to an object. Unset attributes and absent blocks are null, and values that fail to evaluate are
   * unknown.
   *
   * @param report receives the evaluation diagnostics
   */
  decode(scope: Scope, report: DiagnosticCallback): Value;
}

/** The decoder of a body that is written as a list of arguments and blocks. */
export interface FieldwiseBodyDecoder extends BlockBodyDecoder {
  /** Builds the same object as `decode`, but lets the caller supply the value of each attribute and block. */
  decodeFields(getValue: (name: string, read: AttributeEvaluator, position: number) => Value): Value;
}

/**
 * Checks a body against a schema and creates a decoder for it.
 *
 * @param body the body of a resource, a provider or a nested block
 * @param owner the source range to report when a required argument is missing
 * @param usage whether the object is stored in the state, in which case it must not contain ephemeral values
 * @param isGuarded whether the body's `when` guards the evaluation of its other arguments
 */
export function createBodyDecoder(
  body: HclBody,
  schema: BlockSchema,
  owner: SourceRange,
  usage: BlockValuePersistence = "stored",
  isGuarded = false,
): FieldwiseBodyDecoder {
  const createNestedDecoder = (...of: Parameters<BlockDecoderFactory>): BlockBodyDecoder =>
    createBodyDecoder(...of, usage);
  const problems: Diagnostic[] = [];
  const written = new Map<string, Attribute>();
  const blocks = new Map<string, BlockBodyDecoder>();
  const repeated = new Map<string, StaticOrDynamicBlock[]>();
  for (const item of body.items) {
    if (item.kind === "attribute") {
      if (Object.hasOwn(schema.attributes, item.name)) written.set(item.name, item);
      else if (item.name === "ssh" && schema.blocks.ssh !== undefined && usage === "stored")
        blocks.set("ssh", createSshSettingsDecoder(item, schema.blocks.ssh));
      else problems.push(unexpectedAttribute(item, schema));
    } else if (isRepeated(schema, item)) {
      const part = createBlockPart(item, schema, createNestedDecoder, problems);
      if (part !== undefined) repeated.getOrInsert(part.type, []).push(part);
    } else if (!Object.hasOwn(schema.blocks, item.type)) {
      problems.push(unexpectedBlock(item, schema));
    } else if (blocks.has(item.type)) {
      problems.push(duplicateBlockError(item));
    } else {
      blocks.set(item.type, createNestedDecoder(item.body, schema.blocks[item.type]!, item.header));
    }
  }
  const guard = isGuarded ? written.get("when")?.expression : undefined;
  const readers = Object.entries(schema.attributes).map(
    ([name, attribute]) =>
      [
        name,
        createAttributeReader(name, attribute, written.get(name), {
          owner,
          usage,
          problems,
          block: schema,
          guard: name === "when" ? undefined : guard,
        }),
      ] as const,
  );
  for (const [name, block] of Object.entries(schema.blocks)) {
    const decoder = blocks.get(name);
    const parts = repeated.get(name);
    const absent = absentBlock(block);
    const duplicateError = () => duplicateBlockError({ type: name, header: owner });
    if (parts !== undefined && decoder !== undefined) problems.push(duplicateError());
    if (parts !== undefined) readers.push([name, createRepeatedReader(block, parts, duplicateError)]);
    else readers.push([name, decoder === undefined ? () => absent : decoder.decode]);
  }
  const inner = [...blocks.values(), ...[...repeated.values()].flat()];
  // Share one type object across all instances to save memory. If an attribute accepts any type, the type can differ
  // between instances and cannot be shared.
  const type = hasDynamicType(schema) ? undefined : schemaType(schema);
  const layout = getLayout(readers.map(([name]) => name));
  const decodeFields: FieldwiseBodyDecoder["decodeFields"] = (getValue) => {
    const values = new CompactEntries(
      layout,
      readers.map((reader, i) => getValue(reader[0], reader[1], i)),
    );
    return type === undefined ? objectValue(values) : { type, data: values };
  };
  return {
    syntax: body,
    problems: [...problems, ...inner.flatMap((decoder) => decoder.problems)],
    expressions: [
      ...[...written.values()].map(({ expression }) => expression),
      ...inner.flatMap((decoder) => decoder.expressions),
    ],
    blocks,
    decode: (scope, report) => decodeFields((_, read) => read(scope, report)),
    decodeFields,
  };
}

const createSshSettingsDecoder = (attribute: Attribute, schema: BlockSchema): BlockBodyDecoder => ({
  syntax: attribute,
  problems: [],
  expressions: [attribute.expression],
  blocks: new Map(),
  decode: createSshSettingsReader(attribute, schema, convertStoredAttribute),
});

const hasDynamicType = ({ attributes, blocks }: BlockSchema): boolean =>
  Object.values(attributes).some(({ type }) => type.kind === "dynamic") ||
  Object.values(blocks).some(hasDynamicType);

interface AttributeDecodeContext {
  readonly owner: SourceRange;
  readonly block: BlockSchema;
  readonly usage: BlockValuePersistence;
  /** Collects the errors that can be found without evaluation, such as a missing required argument. */
  readonly problems: Diagnostic[];
  /** The condition of the step. Unless it is true, the attribute may fail to evaluate (rule L4). */
  readonly guard: Expression | undefined;
}

function createAttributeReader(
  name: string,
  schema: AttributeSchema,
  attribute: Attribute | undefined,
  { owner, block, usage, problems, guard }: AttributeDecodeContext,
): AttributeEvaluator {
  if (attribute === undefined) {
    if (schema.required) problems.push(missingAttribute(name, owner));
    const absent = nullValue(schema.type);
    return () => absent;
  }
  if (!isConfigurable(schema)) {
    problems.push(computedAttribute(attribute));
    return () => nullValue(schema.type);
  }
  const { expression } = attribute;
  const read: AttributeEvaluator = (scope, report) => {
    const { value, diagnostics } = evaluate(expression, scope);
    const hasFailed = hasErrors(diagnostics);
    if (guard !== undefined && (hasFailed || (schema.required && value.data === null))) {
      const condition = convert(evaluate(guard, scope).value, boolType);
      const applies = isConversionError(condition) ? undefined : condition.value;
      if (applies?.data === false) return nullValue(schema.type);
      if (hasFailed && applies !== undefined && isUnknown(applies)) return unknownValue(schema.type);
    }
    for (const diagnostic of diagnostics) report(diagnostic);
    return (usage === "stored" ? convertStoredAttribute : convertAttribute)(
      name,
      value,
      schema,
      expression,
      (error) => report(withSettingAdvice(error, name, value, block)),
    );
  };
  // A constant is evaluated without a scope, in which the guard of a literal null would fail.
  return isConstant(expression) && (guard === undefined || expression.kind !== "keyword")
    ? cacheReader(read)
    : read;
}

/** Converts a value that is stored in the state, unless it is write-only. Such a value must not be ephemeral. */
const convertStoredAttribute: SettingConverter = (name, value, schema, range, report) => {
  if (schema.writeOnly !== undefined || !containsMark(value, "ephemeral"))
    return convertAttribute(name, value, schema, range, report);
  report(ephemeralSettingError(name, range));
  return unknownValue(schema.type);
};

const ephemeralSettingError = (name: string, range: SourceRange): Diagnostic =>
  ephemeralValueError(
    `"${name}" is stored in the state, so it cannot have an ephemeral value. Ephemeral values are allowed in write-only settings such as secret_content and secret_environment, in a template step with secret = true, in the provider configuration, and in login secrets (such as private_key and password) of circuits in the root module.`,
    range,
  );

/**
 * Converts a value to the attribute's type. Reports an error and returns an unknown value if the conversion fails or a
 * required value is null.
 */
function convertAttribute(
  name: string,
  value: Value,
  schema: AttributeSchema,
  range: SourceRange,
  report: DiagnosticCallback,
): Value {
  const converted = convert(value, schema.type);
  if (isConversionError(converted)) {
    const location = converted.path.length === 0 ? "" : ` at ${formatPath(converted.path)}`;
    const unevaluated = findUnevaluated(value);
    report(
      unevaluated
        ? unevaluatedVariableError(describeUnevaluated(unevaluated), { range })
        : errorDiagnostic(
            "incorrect-value-type",
            `Incorrect value type for "${name}"`,
            `Inappropriate value for "${name}"${location}: ${converted.error}.`,
            { range },
          ),
    );
    return unknownValue(schema.type);
  }
  if (schema.required && converted.value.data === null) {
    report(
      errorDiagnostic(
        "null-argument",
        `"${name}" must not be null`,
        `The argument "${name}" is required, but its value is null.`,
        {
          range,
        },
      ),
    );
    return unknownValue(schema.type);
  }
  return converted.value;
}

/** Checks whether an expression consists only of literals, so that it has the same value for every instance. */
function isConstant(expression: Expression): boolean {
  switch (expression.kind) {
    case "number":
    case "keyword":
      return true;
    case "template":
      return expression.parts.every((part) => part.kind === "literal");
    case "parentheses":
      return isConstant(expression.inner);
    case "tuple":
      return expression.items.every(isConstant);
    default:
      return false;
  }
}

const emptyScope = createScope({});

function cacheReader(read: AttributeEvaluator): AttributeEvaluator {
  let found: Value | undefined;
  let problems: readonly Diagnostic[] = [];
  return (_scope, report) => {
    if (found === undefined) {
      const reported: Diagnostic[] = [];
      found = read(emptyScope, (diagnostic) => reported.push(diagnostic));
      problems = reported;
    }
    for (const problem of problems) report(problem);
    return found;
  };
}

function unexpectedAttribute({ name, nameRange }: Attribute, schema: BlockSchema): Diagnostic {
  const settings = listPublicAttributes(schema).flatMap(([other, attribute]) =>
    isConfigurable(attribute) ? [other] : [],
  );
  const detail = Object.hasOwn(schema.blocks, name)
    ? `"${name}" is a block, not an argument. Write ${name} { … } without an equals sign.`
    : nameHint(name, settings);
  return errorDiagnostic("unsupported-argument", `Unsupported argument "${name}"`, detail, {
    range: nameRange,
  });
}

function unexpectedBlock({ type, header }: Block, schema: BlockSchema): Diagnostic {
  if (type === "dynamic") {
    return errorDiagnostic(
      "unsupported-feature",
      'Unsupported "dynamic" block',
      "This block cannot be repeated, so it cannot be generated dynamically. Write it as a regular block, and use null for the arguments that should stay unset.",
      { range: header },
    );
  }
  const detail = Object.hasOwn(schema.attributes, type)
    ? `"${type}" is an argument, not a block. Write ${type} = … with an equals sign.`
    : nameHint(type, Object.keys(schema.blocks));
  return errorDiagnostic("unsupported-block", `Unsupported block type "${type}"`, detail, { range: header });
}

function nameHint(name: string, names: readonly string[]): string {
  const near = findClosestName(name, names);
  if (near !== undefined) return suggestName(near);
  return names.length === 0
    ? "This name is not valid in this block. Remove it."
    : `Valid names: ${names.join(", ")}.`;
}

const duplicateBlockError = ({ type, header }: Pick<Block, "type" | "header">): Diagnostic =>
  errorDiagnostic(
    "duplicate-block",
    `Duplicate "${type}" block`,
    `Only one "${type}" block is allowed here. Merge the blocks, or remove one.`,
    {
      range: header,
    },
  );

const missingAttribute = (name: string, range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "missing-argument",
    `Missing required argument "${name}"`,
    `The argument "${name}" is required, but it is not set.`,
    {
      range,
    },
  );

const computedAttribute = ({ name, nameRange }: Attribute): Diagnostic =>
  errorDiagnostic(
    "read-only-attribute",
    `"${name}" cannot be set`,
    `The attribute "${name}" is read-only because Conn3x computes its value. Remove it from the configuration.`,
    {
      range: nameRange,
    },
  );
