/**
 * @module What a plan shows of contents that no object holds: of a copy from a `source`, of an imported private file.
 */
import { isUtf8 } from "node:buffer";
import type { Contents } from "../../../revision/decision.ts";
import { otherContent, standInFor } from "../../../revision/other-content.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { LocalFiles } from "../../framework/kind.ts";
import type { FileFacts } from "../../framework/paths/whole-file.ts";
import { isPrivate } from "../../framework/shown.ts";
import { contentOf } from "./content.ts";
import { differs } from "./facts.ts";

/** Both texts, or else both sizes. */
export function copiedContents(
  facts: FileFacts,
  object: PlainObject,
  local: LocalFiles,
): Contents | undefined {
  if (facts.kind !== "file" || !differs(facts, object)) return undefined;
  const { content, size, lineCount, mode } = facts;
  if (typeof object.source !== "string") {
    const wanted = isPrivate(mode) ? contentOf(object)?.content : undefined;
    return Buffer.isBuffer(wanted)
      ? { before: otherContent(size, lineCount), after: standInFor(wanted) }
      : undefined;
  }
  const source = local.get(object.source);
  if (source?.state !== "file") return undefined;
  if (content !== undefined && isUtf8(content) && source.text !== undefined)
    return { before: content.toString("utf8"), after: source.text };
  const lines = source.text === undefined ? undefined : source.text.split("\n").length - 1;
  return { before: otherContent(size, lineCount), after: otherContent(source.size, lines) };
}
