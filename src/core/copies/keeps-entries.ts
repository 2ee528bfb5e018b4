/**
 * Checks whether an edit only adds to some content. An entry is a line, or an element between commas or brackets, because a
 * new key in JSON also changes the line before it. All entries must still be there, in the same order.
 */
export function keepsEntries(content: Buffer, edited: Buffer): boolean {
  const remaining = splitEntries(edited);
  let position = 0;
  return splitEntries(content).every((entry) => {
    position = remaining.indexOf(entry, position) + 1;
    return position > 0;
  });
}

const splitEntries = (content: Buffer): readonly string[] =>
  content
    .toString("latin1")
    .split(/[\n,{}[\]]/)
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "");
