/** @module Lists the completions at a cursor. The editor filters them by the text that the user has typed. */
import { type CompletionItem, CompletionItemKind, InsertTextFormat } from "vscode-languageserver";
import { kindByAnsibleModule } from "../../../compiler/index.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { toRange } from "../document.ts";
import type { Cursor, Workspace } from "../workspace.ts";
import { listBodyMembers } from "./block-members.ts";
import { anyElement, type CursorContext, findCursorContext } from "./cursor-context.ts";
import { getModuleDirectory } from "./declarations.ts";
import { type Entry, findEntry, formatDetail, formatDocumentation, listMembers } from "./entry.ts";
import { getFunctions } from "./functions.ts";
import { listNamedValues } from "./named-values.ts";
import { listPathNames } from "./paths.ts";
import { formatSnippet } from "./snippets.ts";

/** A completion whose `insertText`, or else its label, replaces the word at the cursor. */
type Proposal = CompletionItem;

export function complete(workspace: Workspace, cursor: Cursor): CompletionItem[] {
  const context = findCursorContext(cursor);
  if (context === undefined) return [];
  const { document } = cursor;
  const { expects, keys, word } = context;
  const members = listBodyMembers(workspace, document, context.blocks);
  const argument = context.isOperand
    ? undefined
    : findEntry(members, keys.at(-1) === anyElement ? keys.slice(0, -1) : keys);
  if (expects === "label") return replace(word, (argument?.listLabels?.() ?? []).map(proposeEntry));
  if (expects === "name") {
    if (keys.length === 0)
      return replace(word, proposeBodyMembers(omitPresent(members, cursor, context), word));
    const attributes = context.isOperand ? [] : listMembers(findEntry(members, keys));
    return replace(
      word,
      proposeBodyMembers(
        attributes.map((one) => ({ ...one, role: "argument" })),
        word,
      ),
    );
  }
  if (expects === "expression")
    return replace(
      word,
      proposeExpressions(listNamedValues(workspace, document, context), context, argument),
    );
  const names = listPathNames(workspace, getModuleDirectory(workspace, document), context, argument);
  if (names === undefined) {
    const strings = (argument?.choices ?? []).filter((choice) => choice.startsWith('"'));
    return replace(
      word,
      strings.map((choice) => proposeChoice(JSON.parse(choice))),
    );
  }
  const start = Math.max(word.start, word.file.text.lastIndexOf("/", word.end - 1) + 1);
  const kind = (name: string) => (name.endsWith("/") ? CompletionItemKind.Folder : CompletionItemKind.File);
  return replace(
    { ...word, start },
    names.map((label) => ({ label, kind: kind(label) })),
  );
}

/** Adds the edit to each proposal, and preserves their order. Of several proposals with one label, the first is kept. */
function replace(word: SourceRange, proposals: readonly Proposal[]): CompletionItem[] {
  const range = toRange(word);
  const seen = new Set([anyElement, ""]);
  return proposals
    .filter(({ label }) => !seen.has(label) && seen.add(label))
    .map(({ insertText, ...item }, index) => ({
      ...item,
      sortText: String(index).padStart(5, "0"),
      textEdit: { range, newText: insertText ?? item.label },
    }));
}

const itemKinds = {
  block: CompletionItemKind.Struct,
  kind: CompletionItemKind.Class,
  argument: CompletionItemKind.Property,
  value: CompletionItemKind.Variable,
} as const;

const proposeEntry = (entry: Entry): Proposal => ({
  label: entry.name,
  kind: itemKinds[entry.role],
  detail: formatDetail(entry),
  documentation: { kind: "markdown", value: formatDocumentation(entry) },
});

const proposeChoice = (label: string): Proposal => ({ label, kind: CompletionItemKind.EnumMember });

/** Omits the members that the body already has, and those that exclude them. */
function omitPresent(members: readonly Entry[], { document }: Cursor, { blocks, word }: CursorContext) {
  const body = blocks.length === 0 ? document.body : blocks.at(-1)!.block?.body;
  const names = new Set(
    body?.items.flatMap((item) =>
      item.start === word.start ? [] : item.kind === "block" ? item.type : item.name,
    ),
  );
  const groups = new Set(members.flatMap(({ name, oneOf }) => (names.has(name) && oneOf) || []));
  return members.filter(
    ({ name, oneOf, isRepeatable }) => isRepeatable || !(names.has(name) || groups.has(oneOf ?? "")),
  );
}

function proposeBodyMembers(members: readonly Entry[], { file, end }: SourceRange): readonly Proposal[] {
  // If the user edits the name of an existing argument or block, only the name is replaced.
  const hasRest = /^[ \t]*[={"]/.test(file.text.slice(end, end + 80));
  const propose = (entry: Entry): Proposal => ({
    ...proposeEntry(entry),
    insertText: hasRest ? entry.name : formatSnippet(entry),
    insertTextFormat: InsertTextFormat.Snippet,
  });
  const aliases = [...kindByAnsibleModule].flatMap(([label, name]) => {
    const kind = members.find((one) => one.role === "kind" && one.name === name);
    return kind ? { ...propose(kind), label, detail: `${name} (for Ansible's ${label} module)` } : [];
  });
  const sorted = members.toSorted((a, b) => Number(b.isRequired ?? false) - Number(a.isRequired ?? false));
  return [...sorted.map(propose), ...aliases];
}

function proposeExpressions(
  values: readonly Entry[],
  { reference, word }: CursorContext,
  argument: Entry | undefined,
): readonly Proposal[] {
  if (reference.length > 0) return listMembers(findEntry(values, reference)).map(proposeEntry);
  const choices = argument?.choices ?? (argument?.type?.kind === "bool" ? ["true", "false"] : []);
  const functions = [...getFunctions()].map(
    ([label, { signature, documentation }]): Proposal => ({
      label,
      kind: CompletionItemKind.Function,
      detail: signature,
      documentation: { kind: "markdown", value: documentation },
      insertText: word.file.text[word.end] === "(" ? label : `${label}($0)`,
      insertTextFormat: InsertTextFormat.Snippet,
    }),
  );
  return [...choices.map(proposeChoice), ...values.map(proposeEntry), ...functions];
}
