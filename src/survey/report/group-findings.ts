/** @module Groups the findings of all hosts into rows, and finds the hosts that differ from the others in their circuit. */
import { compareText } from "../../values/set-order.ts";
import { getObjectKey } from "./baseline.ts";
import type { ComparedFinding, HostFindings } from "./host-findings.ts";

/** A minority of a circuit's surveyed hosts that differs from the majority in one object. */
export interface CircuitDifference {
  readonly circuit: string;
  /** The hosts have an object that most lack (`extra`), lack one that most have (`missing`), or have another `variant` of it. */
  readonly type: "extra" | "missing" | "variant";
  readonly hosts: readonly string[];
}

/** An object with the same detail and status on one or more hosts. */
export interface FindingRow extends Omit<ComparedFinding, "fingerprint" | "isSecret"> {
  readonly hosts: readonly string[];
  /** The number of distinct fingerprints on these hosts. Secrets cannot be compared, so they count as one. */
  readonly variants: number;
  readonly differences: readonly CircuitDifference[];
}

interface Occurrence {
  readonly survey: HostFindings;
  readonly finding: ComparedFinding;
}

/** Returns the rows. Those that grant access come first, and within each part those in which a host differs. */
export function groupFindings(surveys: readonly HostFindings[]): readonly FindingRow[] {
  const sorted = surveys.toSorted((a, b) => compareText(a.host, b.host));
  const members = groupByCircuit(sorted.map((survey) => ({ survey })));
  const all = sorted.flatMap((survey) => survey.findings.map((finding) => ({ survey, finding })));
  const rows = [...Map.groupBy(all, ({ finding }) => getObjectKey(finding)).values()].flatMap(
    (occurrences) => {
      const differences = [...groupByCircuit(occurrences)].flatMap(([circuit, present]) =>
        findDifferences(circuit, listHosts(members.get(circuit)!), present),
      );
      const groups = Map.groupBy(occurrences, ({ finding }) => `${finding.status} ${finding.detail}`);
      return [...groups.values()].map((group) => createRow(group, differences));
    },
  );
  return rows.sort(
    (a, b) =>
      Number(b.grantsAccess) - Number(a.grantsAccess) ||
      Math.sign(b.differences.length) - Math.sign(a.differences.length) ||
      compareText(a.category, b.category) ||
      compareText(a.name, b.name),
  );
}

function groupByCircuit<Item extends Pick<Occurrence, "survey">>(items: readonly Item[]) {
  const groups = new Map<string, Item[]>();
  for (const item of items)
    for (const circuit of item.survey.circuits) groups.getOrInsert(circuit, []).push(item);
  return groups;
}

const listHosts = (items: readonly Pick<Occurrence, "survey">[]): readonly string[] => [
  ...new Set(items.map(({ survey }) => survey.host)),
];

/** The fingerprint of a secret differs on every machine. */
const getVariant = ({ finding }: Occurrence): string =>
  finding.isSecret ? finding.detail : finding.fingerprint;

function findDifferences(
  circuit: string,
  members: readonly string[],
  present: readonly Occurrence[],
): readonly CircuitDifference[] {
  const isMajority = (group: readonly Occurrence[]) => 2 * listHosts(group).length > members.length;
  const hosts = new Set(listHosts(present));
  if (2 * hosts.size < members.length) return [{ circuit, type: "extra", hosts: [...hosts] }];
  if (!isMajority(present)) return [];
  const variants = [...Map.groupBy(present, getVariant).values()];
  const unusual = variants.some(isMajority) ? variants.filter((group) => !isMajority(group)).flat() : [];
  return [
    { circuit, type: "missing", hosts: members.filter((host) => !hosts.has(host)) },
    { circuit, type: "variant", hosts: listHosts(unusual) },
  ];
}

function createRow(group: readonly Occurrence[], differences: readonly CircuitDifference[]): FindingRow {
  const { category, name, detail, status } = group[0]!.finding;
  const hosts = new Set(listHosts(group));
  const circuits = groupByCircuit(group);
  return {
    ...{ category, name, detail, status, hosts: [...hosts] },
    grantsAccess: group.some(({ finding }) => finding.grantsAccess),
    variants: new Set(group.map(getVariant)).size,
    differences: differences
      .map((one) =>
        one.type === "missing" ? one : { ...one, hosts: one.hosts.filter((host) => hosts.has(host)) },
      )
      .filter((one) => one.hosts.length > 0 && circuits.has(one.circuit)),
  };
}
