/** @module Represents the entries of a file that grants access, whatever its syntax. */

/** One statement of an entry. A sudo rule has one for each user and command. */
export interface Statement {
  /** The statement in a normal form, which omits comments and spacing. */
  readonly id: string;
  /** A line that has the same effect without the rest of its entry. */
  readonly text: string;
  /** A phrase for plans, such as `an alias`. It never quotes the file, which may be private. */
  readonly description: string;
  /** Set if the statement only grants access. Statements with the same value are revoked together. */
  readonly grant?: string;
}

/** A line with its continuation lines and its line ending. A comment has no statements. */
export interface GrantEntry {
  readonly text: string;
  readonly statements: readonly Statement[];
}

/** Returns the text of some entries without the selected statements. An entry that loses none stays as it is. */
export function omitStatements(
  entries: readonly GrantEntry[],
  isOmitted: (statement: Statement) => boolean,
): string {
  const texts = entries.flatMap(({ text, statements }) => {
    const remaining = statements.filter((statement) => !isOmitted(statement));
    return remaining.length === statements.length ? text : remaining.map((statement) => statement.text);
  });
  return texts.join("");
}

/** Joins continuation lines, and replaces each run of white space by one space. */
export const collapseSpace = (text: string): string => text.replace(/(?:\\[ \t]*\n|[ \t\r\n])+/g, " ").trim();
