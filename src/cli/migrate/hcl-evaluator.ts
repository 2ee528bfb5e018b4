import { SourceFile } from "../../diagnostics/source.ts";
import { createFunctions } from "../../engine/index.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import type { Scope } from "../../lang/eval/scope.ts";
import { parseExpression } from "../../lang/hcl/parse/parse.ts";
import type { HclEvaluator } from "../../migrate/index.ts";
import { setReadFilter } from "../../platform/files/file-access-boundary.ts";
import { containsAnyMark } from "../../values/marks.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { toPlain } from "../../values/plain-data.ts";
import { dynamicType } from "../../values/type.ts";
import { isMarked, unknownValue, type Value } from "../../values/value.ts";

/** Checks whether the value below some attributes is sensitive, or contains a sensitive value. */
function isSensitiveAt(value: Value, [first, ...rest]: readonly string[]): boolean {
  if (first === undefined) return containsAnyMark(value);
  const child = (value.data as ReadonlyMap<string, Value>).get(first);
  return isMarked(value, "sensitive") || (child !== undefined && isSensitiveAt(child, rest));
}

/** Reports the paths that an action reads. The translator cannot do this itself, because it is in another bundle. */
function observeReads<T>(onRead: ((path: string) => void) | undefined, action: () => T): T {
  setReadFilter(onRead);
  try {
    return action();
  } finally {
    setReadFilter(undefined);
  }
}

/** Creates the function with which the translator evaluates the expressions that it generates. */
export function createHclEvaluator(): HclEvaluator {
  const functions = createFunctions(".", { planTime: new Date() });
  const unknown = unknownValue(dynamicType);
  return (source, define, onRead) => {
    const values = new Map<string, Value>();
    const run = (text: string) => {
      const parsed = parseExpression(new SourceFile("", text));
      return parsed.diagnostics.length > 0
        ? { value: unknown, diagnostics: parsed.diagnostics }
        : evaluate(parsed.expression, scope);
    };
    const scope: Scope = {
      functions,
      names: () => [],
      lookup: () => unknown,
      resolve(root, [first]) {
        const text =
          ["var", "local", "host"].includes(root) && first && "attribute" in first
            ? define(root, first.attribute)
            : undefined;
        if (text === undefined) return undefined;
        const value = values.getOrInsertComputed(text, () => run(text).value);
        return { value, consumed: 1 };
      },
    };
    const { value, diagnostics } = observeReads(onRead, () => run(source));
    if (diagnostics[0]) return { error: diagnostics[0].detail };
    return isWhollyKnown(value)
      ? { value: toPlain(value), isSensitive: (attributes) => isSensitiveAt(value, attributes) }
      : undefined;
  };
}
