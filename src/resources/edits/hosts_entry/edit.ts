/**
 * @module Finds, sets and removes a host name in `/etc/hosts`. Each line has the form `ADDRESS NAME ALIAS… # COMMENT`
 * (hosts(5)).
 */
import { isIPv6 } from "node:net";
import {
  canonicalIPv6,
  type FilePart,
  joinLines,
  newLine,
  spliceLines,
  splitLines,
  type TextLine,
} from "../../framework/index.ts";

export const hostsFile = "/etc/hosts";

type HostName = { readonly name: string };

type HostValues = {
  readonly addresses: readonly string[] | null;
  readonly aliases: readonly string[] | null;
};

interface Entry {
  readonly line: TextLine;
  readonly address: string;
  /** The canonical host name, followed by its aliases. */
  readonly names: readonly string[];
  readonly comment: string;
}

/** Normalises a host name or IP address, so that equivalent spellings compare as equal. */
const canonical = (word: string): string =>
  isIPv6(word) && !word.includes("%") ? canonicalIPv6(word) : word.toLowerCase();

const has = (words: readonly string[], word: string): boolean =>
  words.map(canonical).includes(canonical(word));

/** Checks whether two lists contain the same host names or addresses, ignoring order and spelling. */
export const sameWords = (a: readonly string[], b: readonly string[]): boolean =>
  a.every((word) => has(b, word)) && b.every((word) => has(a, word));

function entriesOf(lines: readonly TextLine[], host: HostName): readonly Entry[] {
  const name = host.name.toLowerCase();
  return lines.flatMap((line) => {
    const fields = line.text.split("#", 1)[0]!.trimEnd();
    const [address = "", ...names] = fields.trim().split(/\s+/);
    const comment = line.text.slice(fields.length);
    return names.some((one) => one.toLowerCase() === name) ? [{ line, address, names, comment }] : [];
  });
}

/** Returns the aliases of a host name in an entry. The list is empty if the name is itself an alias in that entry. */
const aliasesIn = ({ names }: Entry, { name }: HostName): readonly string[] =>
  has(names.slice(0, 1), name) ? names.slice(1) : [];

const format = ({ address, names, comment }: Omit<Entry, "line">): string =>
  `${address}\t${names.join(" ")}${comment}`;

/**
 * Returns the lines of the file with the names of the given entries replaced. An entry that has no names left is
 * removed.
 */
function rename(
  lines: readonly TextLine[],
  entries: readonly Entry[],
  namesOf: (entry: Entry) => readonly string[],
) {
  const byLine = new Map(entries.map((entry) => [entry.line, entry]));
  return lines.flatMap((line) => {
    const entry = byLine.get(line);
    const names = entry && namesOf(entry);
    if (entry === undefined || names === undefined || sameWords(names, entry.names)) return [line];
    return names.length === 0 ? [] : [newLine(format({ ...entry, names }), lines)];
  });
}

/** Returns the names in an entry that the step does not manage. */
const othersIn = ({ names }: Entry, { name, aliases }: HostName & HostValues): readonly string[] =>
  names.filter((one) => !has([name, ...(aliases ?? [])], one));

/** The functions that find, write and remove a host name in the content of `/etc/hosts`. */
export const hostsPart: FilePart<HostName, HostValues> = {
  file: hostsFile,
  locatedBy: ["name"],
  holds: ["addresses", "aliases"],
  find(content, host) {
    const entries = entriesOf(splitLines(content), host);
    if (entries.length === 0) return undefined;
    const found = entries.map(({ address }) => address);
    const [addresses, aliases] = [host.addresses ?? [], host.aliases ?? []];
    return {
      addresses: sameWords(found, addresses) ? addresses : found,
      aliases:
        entries.map((entry) => aliasesIn(entry, host)).find((some) => !sameWords(some, aliases)) ?? aliases,
    };
  },
  set(content, desired) {
    const lines = splitLines(content);
    const entries = entriesOf(lines, desired);
    const addresses = desired.addresses ?? entries.map(({ address }) => address);
    const { aliases } = desired;
    const names = [desired.name, ...(aliases ?? [])];
    const isOwn = (entry: Entry) => aliases !== null && has(entry.names.slice(0, 1), names[0]!);
    const staying = entries.filter(
      (entry) => has(addresses, entry.address) && (aliases === null || isOwn(entry)),
    );
    const edited = rename(lines, entries, (entry) => {
      if (staying.includes(entry)) return isOwn(entry) ? names : entry.names;
      return othersIn(entry, desired).filter(
        (name) => !isOwn(entry) || /^(ip6-)?lo(calhost|opback)/.test(name),
      );
    });
    const added = addresses
      .filter(
        (address) =>
          !has(
            staying.map((entry) => entry.address),
            address,
          ),
      )
      .map((address) => format({ address, names, comment: "" }));
    const index = entries[0] === undefined ? edited.length : lines.indexOf(entries[0].line);
    return joinLines(spliceLines(edited, index, 0, added));
  },
  unset(content, host) {
    const lines = splitLines(content);
    return joinLines(rename(lines, entriesOf(lines, host), (entry) => othersIn(entry, host)));
  },
};
