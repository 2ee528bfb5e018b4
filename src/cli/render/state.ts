/** @module Renders the state as text, with a resource block for each instance. */
import type { Colors } from "picocolors/types";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import { showValue } from "../../values/format-value.ts";
import { compareText } from "../../values/set-order.ts";
import type { Value } from "../../values/value.ts";
import { formatLine, line } from "./plan-line.ts";
import { objectLines } from "./resource-block.ts";
import { defaultFormatter, isHidden } from "./value-lines.ts";

/** The fields of a stored instance that are needed to display it. */
export interface DisplayedInstance {
  /** The resource address, such as `conn3x_file.web__config["web1"]`. */
  readonly address: string;
  /** The display name, such as `web / config on web1`. It is undefined for a plain `resource` block. */
  readonly title?: string | undefined;
  readonly type: string;
  readonly name: string;
  readonly tainted: boolean;
  /** The key of a deposed object. */
  readonly deposed?: string;
  /** The stored object, with its sensitive values marked. */
  readonly object: Value;
}

/** Returns the text in pieces, because that of a large state does not fit in one string. */
export function renderState(
  instances: readonly DisplayedInstance[],
  outputs: ReadonlyMap<string, Value>,
  colors: Colors,
): readonly string[] {
  if (instances.length === 0 && outputs.size === 0)
    return ["The state is empty. No objects are managed yet.\n"];
  const blocks = instances.map(({ address, title, type, name, tainted, deposed, object }) => {
    const lines = [
      line(0, " ", `resource "${type}" "${name}" {`),
      ...objectLines(object, " ", defaultFormatter),
      line(0, " ", "}"),
    ];
    // Unlike a plan, the state output has no column for change symbols.
    const text = lines.map((each) => formatLine(each, colors).slice(4)).join("\n");
    const status = `${tainted ? " (tainted)" : ""}${deposed === undefined ? "" : ` (deposed object ${deposed})`}`;
    const heading = title === undefined ? "" : `${colors.bold(`# ${sanitizeText(title)}`)}\n`;
    return `${heading}${colors.bold(`# ${sanitizeText(address)}:`)}${status}\n${text}\n`;
  });
  return [...blocks, ...(outputs.size === 0 ? [] : [`Outputs:\n\n${outputText(outputs)}`])].map((text, i) =>
    i === 0 ? text : `\n${text}`,
  );
}

/** Formats outputs as `name = value` lines, as `tofu output` does. Sensitive values are hidden. */
export const outputText = (outputs: ReadonlyMap<string, Value>): string =>
  [...outputs]
    .sort(([a], [b]) => compareText(a, b))
    .map(([name, value]) => `${name} = ${isHidden(value) ? "<sensitive>" : sanitizeText(showValue(value))}\n`)
    .join("");
