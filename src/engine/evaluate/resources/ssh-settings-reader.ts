/** @module Evaluates a resource's `ssh` argument to the value of an equivalent block. */
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { checkSshSetting, toBlockValue } from "../../../host/login/index.ts";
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
 * Creates a function that evaluates an `ssh` argument. Omitted settings are null. Each setting is converted separately,
 * so that an error points to its definition. An unknown name is an error, although OpenTofu drops it, because a misspelt
 * `host_key` would otherwise go unnoticed.
 */
export const createSshSettingsReader =
  (attribute: Attribute, login: BlockSchema, convertSetting: SettingConverter) =>
  (scope: Scope, report: DiagnosticCallback): Value => {
    const { value, diagnostics } = evaluate(attribute.expression, scope);
    for (const diagnostic of diagnostics) report(diagnostic);
    const convertAt = (path: Path, name: string, one: Value, schema: AttributeSchema): Value =>
      convertSetting(name, one, schema, sshSettingRange(attribute, path), report);
    const checkSettingName = (key: string, schema: BlockSchema, name: string, path: Path): void => {
      if (Object.hasOwn(schema.attributes, key) || Object.hasOwn(schema.blocks, key)) return;
      const allowed = Object.keys({ ...schema.attributes, ...schema.blocks });
      checkSshSetting(key, sshSettingRange(attribute, [...path, ...at(key)]), allowed, quoted(name), report);
    };
    const convertObject = (object: Value, schema: BlockSchema, name: string, path: Path): Value => {
      const { data } = object;
      if (!isEntries(data) || object.marks?.has("ephemeral"))
        return convertAt(path, name, object, { type: schemaType(schema), description: "" });
      for (const key of data.keys()) checkSettingName(key, schema, name, path);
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
      if (!isElements(list.data) || list.marks?.has("ephemeral"))
        return convertAt(path, name, list, { type: blockType(block), description: "" });
      const items = list.data.map((one, index) => convertObject(one, block, name, [...path, { index }]));
      return withMarks(tupleValue(items), list.marks ?? []);
    };
    const settings = convertObject(value, login, attribute.name, []);
    return isNull(settings) ? settings : toBlockValue(settings, login);
  };
