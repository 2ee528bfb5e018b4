import type { Hover } from "vscode-languageserver";
import { listBodyMembers } from "../completion/block-members.ts";
import { findCursorContext } from "../completion/cursor-context.ts";
import { findEntry, formatCode, formatDetail, formatDocumentation } from "../completion/entry.ts";
import { getFunctions } from "../completion/functions.ts";
import { listNamedValues } from "../completion/named-values.ts";
import { toRange } from "../document.ts";
import type { Cursor, Workspace } from "../workspace.ts";

/** Explains the name at a cursor. Nothing is evaluated, so the only values in the result are defaults. */
export function findHover(workspace: Workspace, cursor: Cursor): Hover | undefined {
  const context = findCursorContext(cursor);
  if (context === undefined || context.expects === "string" || context.expects === "label") return undefined;
  const { expects, blocks, keys, reference, word } = context;
  const name = word.file.text.slice(word.start, word.end);
  if (name === "" || (expects === "name" && context.isOperand)) return undefined;
  const show = (title: string, text: string): Hover => ({
    contents: { kind: "markdown", value: `${formatCode(title)}\n\n${text}`.trimEnd() },
    range: toRange(word),
  });
  const called = word.file.text[word.end] === "(" ? getFunctions().get(name) : undefined;
  if (called !== undefined) return show(called.signature, called.documentation);
  const entry =
    expects === "name"
      ? findEntry(listBodyMembers(workspace, cursor.document, blocks), [...keys, name])
      : findEntry(listNamedValues(workspace, cursor.document, context), [...reference, name]);
  if (entry === undefined) return undefined;
  const [detail, text] = [formatDetail(entry), formatDocumentation(entry)];
  return detail === "" && text === "" ? undefined : show(detail === "" ? name : `${name} (${detail})`, text);
}
