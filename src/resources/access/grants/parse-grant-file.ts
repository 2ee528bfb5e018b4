/** @module Parses the files in which the removal of a step revokes grants: authorized keys, sudoers and doas.conf. */
import type { GrantFormat } from "../../framework/index.ts";
import { getKeyFingerprint, isBlankOrComment, parseKeyLine } from "../shared/openssh/public-key.ts";
import { collapseSpace, type GrantEntry, type Statement } from "./grant-entry.ts";
import { parseSudoersEntries } from "./sudoers-entries.ts";

/** All lines of a key are revoked together, because sshd would otherwise accept the key with the options of another line. */
export function parseKeyStatement(text: string): Statement {
  const entry = parseKeyLine(text.trim());
  if (entry === undefined) return { id: collapseSpace(text), text, description: "an unrecognised entry" };
  const id = [...entry.before, entry.key].join(" ");
  return { id, text, description: `the key ${getKeyFingerprint(entry)}`, grant: entry.key };
}

/** Parses a rule of doas.conf(5). A comment starts at a `#` that is neither quoted nor escaped. */
function parseDoasStatement(text: string): Statement {
  const id = collapseSpace(/^(?:\\.|"[^"]*"|[^#])*/s.exec(text)![0]);
  if (id.startsWith("permit ")) return { id, text, description: "a doas rule", grant: id };
  return { id, text, description: id.startsWith("deny ") ? "a deny rule" : "an unrecognised entry" };
}

const parseEntries = (
  text: string,
  pattern: RegExp,
  parse: (entry: string) => Statement,
): readonly GrantEntry[] =>
  (text.match(pattern) ?? []).map((entry) => ({
    text: entry,
    statements: isBlankOrComment(entry) ? [] : [parse(entry)],
  }));

/** The rules that distributions ship in `/etc/sudoers`. A step that manages that file repeats them, but grants nothing new. */
const stockRule = /^%(?:sudo|wheel|admin) ALL = \(ALL(?::ALL)?\) ALL$/;

function exemptStockRule(statement: Statement, path: string): Statement {
  const { grant, ...rest } = statement;
  if (grant?.startsWith("root ")) return { ...rest, description: "a rule for root" };
  if (path === "/etc/sudoers" && stockRule.test(rest.id)) return { ...rest, description: "a stock rule" };
  return statement;
}

/** Parses a file. The texts are in Latin-1, so that an edit keeps the bytes of any encoding. */
export function parseGrantFile(format: GrantFormat, path: string, content: Buffer): readonly GrantEntry[] {
  const text = content.toString("latin1");
  switch (format) {
    case "authorized_keys":
      return parseEntries(text, /[^\n]+\n?|\n/g, parseKeyStatement);
    case "doas":
      return parseEntries(
        text,
        /(?:\\.|"[^"\n]*"|[^#\n])+(?:#[^\n]*)?\n?|#[^\n]*\n?|\n/gs,
        parseDoasStatement,
      );
    case "sudoers":
      return parseSudoersEntries(text).map((entry) => ({
        ...entry,
        statements: entry.statements.map((statement) => exemptStockRule(statement, path)),
      }));
  }
}
