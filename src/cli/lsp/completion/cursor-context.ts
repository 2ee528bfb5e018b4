/**
 * @module Finds the construct that the user is typing. The parser skips an incomplete line, so this module follows the
 * scanner's tokens up to the cursor instead.
 */
import type { SourceFile, SourceRange } from "../../../diagnostics/source.ts";
import { scan } from "../../../lang/hcl/scan/scan.ts";
import { TokenKind, type Tokens } from "../../../lang/hcl/scan/tokens.ts";
import type { Block, HclBody } from "../../../lang/hcl/syntax-tree.ts";
import { memoize } from "../../../values/memoize.ts";
import type { Cursor } from "../workspace.ts";

export interface EnclosingBlock {
  readonly type: string;
  /** The parsed block, unless the parser had to skip it. */
  readonly block: Block | undefined;
}

/** The step of a path that selects an element of a collection. It is not a valid name. */
export const anyElement = "[]";

export interface CursorContext {
  /**
   * What belongs at the cursor: the name of an argument, block or object key, the first label of a block, an expression,
   * or the text of a quoted string.
   */
  readonly expects: "name" | "label" | "expression" | "string";
  /** The enclosing blocks, starting with the outermost. */
  readonly blocks: readonly EnclosingBlock[];
  /** The argument that contains the cursor, and the keys and elements that lead there. For a label, the block type. */
  readonly keys: readonly string[];
  /** Whether the cursor is in a call or an interpolation, so that `keys` do not describe its value. */
  readonly isOperand: boolean;
  /** The name at the cursor, which may be empty, or the content of the string up to the cursor. */
  readonly word: SourceRange;
  /** The part of a reference before the word, such as `host` and `facts` in `host.facts.os`. */
  readonly reference: readonly string[];
  /** The innermost function call, and the index of the argument at the cursor. */
  readonly call: { readonly name: string; readonly argument: number } | undefined;
  readonly loopVariables: readonly string[];
}

/** A file, or a bracket, quote or interpolation that is open at the cursor. */
interface Level {
  /** The index of the opening token, or -1 for the file. */
  readonly opener: number;
  readonly isBody: boolean;
  /** The index of the first token of the current argument, block or element. */
  item: number;
  hasValue: boolean;
  commas: number;
}

const { Identifier, OpenBrace, OpenBracket, OpenParenthesis, OpenQuote, Assign, DoubleColon } = TokenKind;

const openersByCloser = new Map<number, readonly number[]>([
  [TokenKind.CloseBrace, [OpenBrace]],
  [TokenKind.CloseBracket, [OpenBracket]],
  [TokenKind.CloseParenthesis, [OpenParenthesis]],
  [TokenKind.CloseQuote, [OpenQuote]],
  [TokenKind.CloseHeredoc, [TokenKind.OpenHeredoc]],
  [TokenKind.CloseSequence, [TokenKind.OpenInterpolation, TokenKind.OpenDirective]],
]);
const openers = new Set([...openersByCloser.values()].flat());

const scanFile = memoize((file: SourceFile) => scan(file.text, "configuration"));

/** Returns undefined in a comment, in the text of a heredoc, and wherever else no name can be written. */
export function findCursorContext({ document, offset }: Cursor): CursorContext | undefined {
  const { file } = document;
  const tokens = scanFile(file);
  const { kinds, starts, ends } = tokens;
  const getText = (first: number, last = first): string => file.text.slice(starts[first], ends[last]);
  const { first, last } = findWord(tokens, offset);
  if (isInComment(tokens, first, offset)) return undefined;
  const levels = listOpenLevels(tokens, first, offset);
  const inner = levels.at(-1)!;
  const bodies = levels.filter(({ isBody }) => isBody);
  const body = bodies.at(-1)!;
  const values = levels.slice(bodies.length - 1);
  const start = last < first ? offset : starts[first]!;
  const context = {
    blocks: findBlocks(
      document.body,
      bodies.slice(0, -1).map(({ item }) => [getText(item), starts[item]!]),
    ),
    keys: values.flatMap(({ opener, item, hasValue }) =>
      kinds[opener] === OpenBracket ? anyElement : hasValue ? getText(item) : [],
    ),
    isOperand: values.slice(1).some(({ opener }) => isOperandOpener(kinds, opener, opener === inner.opener)),
    word: { file, start, end: last < first ? offset : ends[last]! },
    reference: readReference(kinds, first, getText),
    call: findCall(kinds, values, getText),
    loopVariables: values.flatMap(({ opener }) => readLoopVariables(kinds, opener, getText)),
  };
  if (kinds[inner.opener] === TokenKind.OpenHeredoc) return undefined;
  if (kinds[inner.opener] === OpenQuote) {
    const word = { file, start: ends[inner.opener]!, end: offset };
    if (body.hasValue) return { ...context, expects: "string", word };
    const isLabel = inner.opener === body.item + 1;
    return isLabel ? { ...context, expects: "label", keys: [getText(body.item)], word } : undefined;
  }
  const isLoop = readLoopVariables(kinds, inner.opener, getText).length > 0;
  const holdsNames = inner.isBody || (kinds[inner.opener] === OpenBrace && !isLoop);
  if (holdsNames && inner.item === first) return { ...context, expects: "name" };
  return body.hasValue ? { ...context, expects: "expression" } : undefined;
}

/** Returns the tokens of the name at the cursor, including its namespaces. Without a name, `last` precedes `first`. */
function findWord({ kinds, starts, ends, count }: Tokens, offset: number): { first: number; last: number } {
  const isNamePart = (at: number) => kinds[at] === Identifier || kinds[at] === DoubleColon;
  const continuesName = (at: number) => isNamePart(at - 1) && isNamePart(at) && ends[at - 1] === starts[at];
  let first = 0;
  while (first < count - 1 && (ends[first]! < offset || (ends[first] === offset && !isNamePart(first))))
    first++;
  if (!isNamePart(first) || starts[first]! > offset) return { first, last: first - 1 };
  let last = first;
  while (continuesName(first)) first--;
  while (continuesName(last + 1)) last++;
  return { first, last };
}

function isInComment({ kinds, starts, ends }: Tokens, next: number, offset: number): boolean {
  const isComment = (at: number) =>
    kinds[at] === TokenKind.Comment || kinds[at] === TokenKind.UnclosedComment;
  if (kinds[next] === TokenKind.EndOfFile && ends[next - 1] === offset) return isComment(next - 1);
  return starts[next]! < offset && (isComment(next) || kinds[next] === TokenKind.LineComment);
}

/** Follows the tokens before the index `end`, and returns the levels that are still open. */
function listOpenLevels({ kinds, starts, ends }: Tokens, end: number, offset: number): readonly Level[] {
  const levels: Level[] = [{ opener: -1, isBody: true, item: 0, hasValue: false, commas: 0 }];
  const getOpener = () => kinds[levels.at(-1)!.opener];
  const closeBrackets = () => {
    while (getOpener() === OpenBracket || getOpener() === OpenParenthesis) levels.pop();
  };
  for (let at = 0; at < end; at++) {
    const kind = kinds[at]!;
    const endsLine = kind === TokenKind.Newline || kind === TokenKind.LineComment;
    // A bracket that an earlier line left open ends at the next argument or closing brace.
    if (
      kind === TokenKind.CloseBrace ||
      (endsLine && kinds[at + 1] === Identifier && kinds[at + 2] === Assign)
    )
      closeBrackets();
    const level = levels.at(-1)!;
    const isForgottenQuote = kind === TokenKind.BrokenLine && starts[at] === ends[at] && ends[at]! < offset;
    if (openers.has(kind)) {
      const isBody = kind === OpenBrace && level.isBody && !level.hasValue;
      levels.push({ opener: at, isBody, item: at + 1, hasValue: false, commas: 0 });
    } else if (openersByCloser.get(isForgottenQuote ? TokenKind.CloseQuote : kind)?.includes(getOpener()!))
      levels.pop();
    else if (kind === Assign || (kind === TokenKind.Colon && !level.isBody)) level.hasValue = true;
    else if (kind === TokenKind.Comment && level.item === at) level.item++;
    else if (endsLine || kind === TokenKind.Comma) {
      Object.assign(level, { item: at + 1, hasValue: false });
      if (!endsLine) level.commas++;
    }
  }
  return levels;
}

function findBlocks(
  root: HclBody,
  headers: readonly (readonly [string, number])[],
): readonly EnclosingBlock[] {
  let body: HclBody | undefined = root;
  return headers.map(([type, start]) => {
    const block: Block | undefined = body?.items.find(
      (item): item is Block => item.kind === "block" && item.start === start,
    );
    body = block?.body;
    return { type, block };
  });
}

const isOperandOpener = (kinds: Uint8Array, opener: number, isInnermost: boolean): boolean =>
  kinds[opener] === OpenQuote ? !isInnermost : kinds[opener] !== OpenBrace && kinds[opener] !== OpenBracket;

type TextReader = (first: number, last?: number) => string;

/** Reads a reference backwards from a word. If its root is not a name, the result starts with `anyElement`. */
function readReference(kinds: Uint8Array, word: number, getText: TextReader): readonly string[] {
  const steps: string[] = [];
  for (let at = word - 1; kinds[at] === TokenKind.Dot; at--) {
    for (at--; kinds[at] === TokenKind.CloseBracket; steps.push(anyElement)) {
      let depth = 0;
      do depth += Number(kinds[at] === TokenKind.CloseBracket) - Number(kinds[at] === OpenBracket);
      while (--at >= 0 && depth > 0);
    }
    steps.push(kinds[at] === Identifier ? getText(at) : anyElement);
  }
  return steps.reverse();
}

function findCall(kinds: Uint8Array, levels: readonly Level[], getText: TextReader): CursorContext["call"] {
  const level = levels.findLast(
    ({ opener }) => kinds[opener] === OpenParenthesis && kinds[opener - 1] === Identifier,
  );
  if (level === undefined) return undefined;
  let first = level.opener - 1;
  while (kinds[first - 1] === DoubleColon && kinds[first - 2] === Identifier) first -= 2;
  return { name: getText(first, level.opener - 1), argument: level.commas };
}

function readLoopVariables(kinds: Uint8Array, opener: number, getText: TextReader): readonly string[] {
  const at = kinds[opener + 1] === TokenKind.Newline ? opener + 2 : opener + 1;
  if (kinds[at] !== Identifier || getText(at) !== "for") return [];
  const names = kinds[at + 2] === TokenKind.Comma ? [at + 1, at + 3] : [at + 1];
  return names.filter((name) => kinds[name] === Identifier).map((name) => getText(name));
}
