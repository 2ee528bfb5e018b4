/**
 * @module Builds the data that is embedded in the HTML report. It contains only rendered text, never raw values. Most
 * text repeats across hosts, so each string and diff is stored once and referenced by index.
 */
import { sanitizeText } from "../../../diagnostics/terminal-text.ts";
import {
  createRowNamer,
  type DescribedInstanceList,
  formatHostTally,
  getSectionTitle,
  getVariantKey,
  type InstanceDisplayDetails,
} from "../circuits/row-grouping.ts";
import {
  type InstanceDisplayStatus,
  plannedLabel,
  type StatusAppearance,
  stateAppearances,
} from "../circuits/status-labels.ts";
import { objectTitle } from "../circuits/step-title.ts";
import { formatSideEffect, lineText } from "../plan-line.ts";

export interface HtmlReportData {
  readonly states: readonly (StatusAppearance & { readonly name: string })[];
  readonly texts: readonly string[];
  /**
   * The diffs, each stored as a list of indices into `texts`. Every diff line starts with its change symbol, such as
   * `+` or `-`.
   */
  readonly bodies: readonly (readonly number[])[];
  readonly circuits: readonly {
    readonly name: string;
    readonly tally: string;
    readonly cells: readonly HostStepMatrixCell[];
  }[];
  /** The number of instances whose diffs were omitted to limit the size of the page. */
  readonly omitted: number;
}

/**
 * One cell of the report's host-by-step matrix, encoded as indices into the `texts`, `states` and `bodies` tables.
 * Cells share a `variant` number if their diffs are identical apart from context lines.
 */
type HostStepMatrixCell = readonly [
  host: number,
  step: number,
  subject: number,
  why: number,
  state: number,
  body: number,
  variant: number,
  isFoldable: 0 | 1,
];

/** The size limit for all strings and diffs, in bytes. It keeps a page with 1,000 hosts and 40 steps under 15 MB. */
const maxDiffBytes = 9_000_000;
/** The estimated number of bytes that each diff line adds to the page for its index into the string table. */
const indexBytes = 7;
const omittedDiffNotice = [
  "  This diff is omitted to keep the page small. Use -limit to select fewer hosts.",
];

/**
 * Serialises a value as JSON that is safe inside a `script` element. Source: HTML, "Restrictions for contents of script
 * elements".
 */
export const toEmbeddedJson = (value: unknown): string => JSON.stringify(value).replaceAll("<", "\\u003c");

/** Assigns consecutive indices to distinct strings and tracks their total size. */
class StringPool extends Map<string, number> {
  bytes = 0;

  indexOf(text: string): number {
    if (!this.has(text)) {
      this.bytes += this.cost(text);
      this.set(text, this.size);
    }
    return this.get(text)!;
  }

  /** Returns the number of bytes that the string would add to the page, which is 0 if it is already in the pool. */
  cost(text: string): number {
    return this.has(text) ? 0 : Buffer.byteLength(toEmbeddedJson(text)) + 1;
  }
}

export function buildPageData({
  changes: all,
  describe,
  verb,
  isApplied,
}: DescribedInstanceList): HtmlReportData {
  const [texts, bodies, variants] = [new StringPool(), new StringPool(), new StringPool()];
  const stateNames = Object.keys(stateAppearances);
  const text = (shown: string): number => texts.indexOf(sanitizeText(shown));
  let omitted = 0;
  const body = (description: InstanceDisplayDetails): number => {
    const lines = toBodyLines(description);
    const known = bodies.get(JSON.stringify(lines.map((line) => texts.get(line))));
    if (known !== undefined) return known;
    const cost = lines.reduce((sum, line) => sum + texts.cost(line) + indexBytes, 0);
    const fits = cost === 0 || texts.bytes + bodies.bytes + cost <= maxDiffBytes;
    if (!fits) omitted++;
    return bodies.indexOf(
      JSON.stringify((fits ? lines : omittedDiffNotice).map((line) => texts.indexOf(line))),
    );
  };
  const circuits = [...Map.groupBy(all, getSectionTitle)].map(([name, changes]) => {
    const described = changes.map((change) => ({ change, ...describe(change, true) }));
    const rowName = createRowNamer(changes);
    const cells = described.map(
      ({ change, ...one }): HostStepMatrixCell => [
        text(change.host ?? "(no host)"),
        text(rowName(change)),
        text(one.state === "left_out" ? "" : objectTitle(change)),
        text(one.why),
        stateNames.indexOf(one.state),
        body(one),
        variants.indexOf(getVariantKey(one)),
        one.isFoldable ? 1 : 0,
      ],
    );
    return { name: sanitizeText(name), tally: formatHostTally(described, verb), cells };
  });
  return {
    states: Object.entries(stateAppearances).map(([name, appearance]) => ({
      name,
      ...appearance,
      label: isApplied ? appearance.label : plannedLabel(name as InstanceDisplayStatus),
    })),
    texts: [...texts.keys()],
    bodies: [...bodies.keys()].map((indices) => JSON.parse(indices) as number[]),
    circuits,
    omitted,
  };
}

const toBodyLines = ({ sideEffects, body }: InstanceDisplayDetails): readonly string[] =>
  [...sideEffects.map((text) => `~ ${formatSideEffect(text)}`), ...body.map(lineText)].map(sanitizeText);
