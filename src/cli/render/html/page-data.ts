/**
 * @module The data of the HTML page: rendered text only, never values. Most text repeats from host to host, so each text and
 * body is stored once and referred to by its index.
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
  /** Lines, as indices of texts. The first character of a line is its mark. */
  readonly bodies: readonly (readonly number[])[];
  readonly circuits: readonly {
    readonly name: string;
    readonly tally: string;
    readonly cells: readonly Cell[];
  }[];
  /** How many instances lack their differences, for the size of the page. */
  readonly omitted: number;
}

/** One instance: indices of four texts, of a state and of a body; bodies of one `form` differ in context only. */
type Cell = readonly [
  host: number,
  step: number,
  subject: number,
  why: number,
  state: number,
  body: number,
  form: number,
];

/** Bytes of texts and bodies. With the cells of 1,000 hosts × 40 steps the page stays under 15 MB. */
const mostBytes = 9_000_000;
/** Bytes of a body that refer to one line, at most. */
const indexBytes = 7;
const noRoom = ["  This diff is omitted to keep the page small. Use -limit to select fewer hosts."];

/** JSON that can stand in a `script` element. Source: HTML, "Restrictions for contents of script elements". */
export const embeddedJson = (value: unknown): string => JSON.stringify(value).replaceAll("<", "\\u003c");

/** Numbers distinct texts in the order in which they come. */
class Pool extends Map<string, number> {
  bytes = 0;

  indexOf(text: string): number {
    if (!this.has(text)) {
      this.bytes += this.cost(text);
      this.set(text, this.size);
    }
    return this.get(text)!;
  }

  /** Bytes that the text would add. */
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
