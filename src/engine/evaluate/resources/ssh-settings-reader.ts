/** @module Evaluates a resource's `ssh_settings` argument to the equivalent `ssh` block. */
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { sshSettingsSchema, toSshBlock } from "../../../host/login/index.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import type { Attribute } from "../../../lang/hcl/syntax-tree.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { withMarks } from "../../../values/marks.ts";
import { isElements } from "../../../values/nested-values.ts";
import { at, type Path } from "../../../values/path.ts";
import {
  type AttributeSchema,
  type BlockSchema,
  blockType,
  schemaType,
} from "../../../values/schema/schema.ts";
import { isNull, nullValue, objectValue, tupleValue, type Value } from "../../../values/value.ts";
import { sshSettingRange } from "./setting-source-range.ts";

/** Converts the value of a setting to its declared type, and reports an error at `range` if the value is invalid. */
export type SettingConverter = (
  name: string,
  value: Value,
  schema: AttributeSchema,
  range: SourceRange,
  report: DiagnosticCallback,
) => Value;

/**
 * Creates a function that evaluates `ssh_settings` to an `ssh` block. As in OpenTofu, omitted settings are null and
 * other attributes are dropped. Each setting is converted separately, so that an error points to its definition.
 */
export const createSshSettingsReader =
  (attribute: Attribute, convertSetting: SettingConverter) =>
  (scope: Scope, report: DiagnosticCallback): Value => {
    const { value, diagnostics } = evaluate(attribute.expression, scope);
    for (const diagnostic of diagnostics) report(diagnostic);
    const convertAt = (path: Path, name: string, one: Value, schema: AttributeSchema): Value =>
      convertSetting(name, one, schema, sshSettingRange(attribute, path), report);
    const convertObject = (object: Value, schema: BlockSchema, name: string, path: Path): Value => {
      const { data } = object;
      if (!isEntries(data))
        return convertAt(path, name, object, { type: schemaType(schema), description: "" });
      const fields = new Map<string, Value>();
      for (const [setting, declared] of Object.entries(schema.attributes)) {
        const one = data.get(setting) ?? (declared.required ? nullValue(declared.type) : undefined);
        if (one !== undefined)
          fields.set(setting, convertAt([...path, ...at(setting)], setting, one, declared));
      }
      for (const [setting, block] of Object.entries(schema.blocks)) {
        const list = data.get(setting);
        if (list !== undefined)
          fields.set(setting, convertList(list, block, setting, [...path, ...at(setting)]));
      }
      return withMarks(objectValue(fields), object.marks ?? []);
    };
    const convertList = (list: Value, block: BlockSchema, name: string, path: Path): Value => {
      if (!isElements(list.data))
        return convertAt(path, name, list, { type: blockType(block), description: "" });
      const items = list.data.map((one, index) => convertObject(one, block, name, [...path, { index }]));
      return withMarks(tupleValue(items), list.marks ?? []);
    };
    const settings = convertObject(value, sshSettingsSchema, attribute.name, []);
    return isNull(settings) ? nullValue(toSshBlock(settings).type) : toSshBlock(settings);
  };
