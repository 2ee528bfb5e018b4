/**
 * @module Builds the data that is embedded in the HTML report. It contains only rendered text, never raw values. Most
 * text repeats across hosts, so each string and diff is stored once and referenced by index.
 */
import { sanitizeText } from "../../../diagnostics/terminal-text.ts";
import { groupBy } from "../../../values/group-by.ts";
import { circuitOf, type Description, formKey, type Listing, rowNames, tallyOf } from "../circuits/group.ts";
import { type Appearance, appearances, plannedLabel, type State } from "../circuits/marks.ts";
import { objectTitle } from "../circuits/subject.ts";
import { lineText } from "../line.ts";

export interface PageData {
  readonly states: readonly (Appearance & { readonly name: string })[];
  readonly texts: readonly string[];
  /** The diffs, each as a list of indices into `texts`. The first character of each line is its mark. */
  readonly bodies: readonly (readonly number[])[];
  readonly circuits: readonly {
    readonly name: string;
    readonly tally: string;
    readonly cells: readonly Cell[];
  }[];
  /** The number of instances whose diffs were omitted to limit the size of the page. */
  readonly omitted: number;
}

/**
 * One instance in the matrix, encoded as indices into the `texts`, `states` and `bodies` tables. Cells with the same
 * `form` have diffs that differ only in their context lines.
 */
type Cell = readonly [
  host: number,
  step: number,
  subject: number,
  why: number,
  state: number,
  body: number,
  form: number,
];

/** The size limit for all strings and diffs, in bytes. It keeps a page with 1,000 hosts and 40 steps under 15 MB. */
const mostBytes = 9_000_000;
/** The maximum number of bytes that a diff needs to reference one line. */
const indexBytes = 7;
const noRoom = ["  This diff is omitted to keep the page small. Use -limit to select fewer hosts."];

/**
 * Serialises a value as JSON that is safe inside a `script` element. Source: HTML, "Restrictions for contents of script
 * elements".
 */
export const embeddedJson = (value: unknown): string => JSON.stringify(value).replaceAll("<", "\\u003c");

/** Assigns consecutive indices to distinct strings and tracks their total size. */
class Pool extends Map<string, number> {
  bytes = 0;

  indexOf(text: string): number {
    if (!this.has(text)) {
      this.bytes += this.cost(text);
      this.set(text, this.size);
    }
    return this.get(text)!;
  }

  /** Returns the number of bytes that adding the string would require. */
  cost(text: string): number {
    return this.has(text) ? 0 : Buffer.byteLength(embeddedJson(text)) + 1;
  }
}

export function pageData({ changes: all, describe, verb, isApplied }: Listing): PageData {
  const [texts, bodies, forms] = [new Pool(), new Pool(), new Pool()];
  const stateNames = Object.keys(appearances);
  const text = (shown: string): number => texts.indexOf(sanitizeText(shown));
  let omitted = 0;
  const body = (description: Description): number => {
    const lines = linesOf(description);
    const known = bodies.get(JSON.stringify(lines.map((line) => texts.get(line))));
    if (known !== undefined) return known;
    const cost = lines.reduce((sum, line) => sum + texts.cost(line) + indexBytes, 0);
    const fits = cost === 0 || texts.bytes + bodies.bytes + cost <= mostBytes;
    if (!fits) omitted++;
    return bodies.indexOf(JSON.stringify((fits ? lines : noRoom).map((line) => texts.indexOf(line))));
  };
  const circuits = [...groupBy(all, circuitOf)].map(([name, changes]) => {
    const described = changes.map((change) => ({ change, ...describe(change, true) }));
    const rowName = rowNames(changes);
    const cells = described.map(
      ({ change, ...one }): Cell => [
        text(change.host ?? "(no host)"),
        text(rowName(change)),
        text(one.state === "left_out" ? "" : objectTitle(change)),
        text(one.why),
        stateNames.indexOf(one.state),
        body(one),
        forms.indexOf(formKey(one)),
      ],
    );
    return { name: sanitizeText(name), tally: tallyOf(described, verb), cells };
  });
  return {
    states: Object.entries(appearances).map(([name, appearance]) => ({
      name,
      ...appearance,
      label: isApplied ? appearance.label : plannedLabel(name as State),
    })),
    texts: [...texts.keys()],
    bodies: [...bodies.keys()].map((indices) => JSON.parse(indices) as number[]),
    circuits,
    omitted,
  };
}

const linesOf = ({ besides, body }: Description): readonly string[] =>
  [...besides.map((text) => `~ also ${text}`), ...body.map(lineText)].map(sanitizeText);
