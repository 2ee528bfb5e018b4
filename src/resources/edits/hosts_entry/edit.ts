/**
 * @module Finds, sets and removes a host name in `/etc/hosts`. Each line has the form `ADDRESS NAME ALIAS… # COMMENT`
 * (hosts(5)).
 */
import { isIP, isIPv6 } from "node:net";
import {
  canonicalIPv6,
  type FilePart,
  joinLines,
  moveOutsideBlocks,
  newLine,
  spliceLines,
  splitLines,
  type TextLine,
} from "../../framework/index.ts";

export const hostsFile = "/etc/hosts";

type HostName = { readonly name: string };

type HostsEntryValues = {
  readonly addresses: readonly string[] | null;
  readonly aliases: readonly string[] | null;
};

interface HostsFileLine {
  readonly line: TextLine;
  readonly address: string;
  /** The canonical host name, followed by its aliases. */
  readonly names: readonly string[];
  readonly comment: string;
}

/** Normalises a host name or IP address, so that equivalent spellings compare as equal. */
const normalizeNameOrAddress = (word: string): string =>
  isIPv6(word) && !word.includes("%") ? canonicalIPv6(word) : word.toLowerCase();

const includesEquivalent = (words: readonly string[], word: string): boolean =>
  words.map(normalizeNameOrAddress).includes(normalizeNameOrAddress(word));

/** Checks whether two lists contain the same host names or addresses, ignoring order, letter case and IPv6 notation. */
export const haveEquivalentItems = (a: readonly string[], b: readonly string[]): boolean =>
  a.every((word) => includesEquivalent(b, word)) && b.every((word) => includesEquivalent(a, word));

function findEntries(lines: readonly TextLine[], host: HostName): readonly HostsFileLine[] {
  const name = host.name.toLowerCase();
  const mentioning = lines.filter(({ text }) => text.toLowerCase().includes(name));
  return mentioning.flatMap((line) => {
    const fields = line.text.split("#", 1)[0]!.trimEnd();
    // A byte order mark is not white space for the resolver, so it makes the address invalid.
    const [address = "", ...names] = fields.match(/[^\t-\r ]+/g) ?? [];
    const comment = line.text.slice(fields.length);
    return names.some((one) => one.toLowerCase() === name) ? [{ line, address, names, comment }] : [];
  });
}

/**
 * Returns the aliases that follow a host name on an `/etc/hosts` line. Returns an empty list if the name is not the
 * first one on the line.
 */
const getAliases = ({ names }: HostsFileLine, { name }: HostName): readonly string[] =>
  includesEquivalent(names.slice(0, 1), name) ? names.slice(1) : [];

const isLoopbackName = (name: string): boolean => /^(ip6-)?lo(calhost|opback)/.test(name);

/**
 * Returns the aliases that belong to a host name, or null if its lines do not have the form that a step writes. In that
 * form, each line starts with the name and has the same aliases.
 */
export function findOwnAliases(content: Buffer, host: HostName): readonly string[] | null {
  const entries = findEntries(splitLines(content), host);
  const aliases = entries[0] === undefined ? [] : getAliases(entries[0], host);
  const isUniform = entries.every((entry) => haveEquivalentItems(getAliases(entry, host), aliases));
  return isUniform && aliases.length > 0 && !aliases.some(isLoopbackName) ? aliases : null;
}

/**
 * Finds a line that gives an alias another address of the same family. Lines with the entry's name are skipped, because
 * the step rewrites them. Later lines count too, because `multi on` makes the resolver merge all lines (host.conf(5)).
 *
 * @returns the line's address and its number, counted from 1, or undefined if there is no such line
 */
export function findOtherAddress(
  content: Buffer,
  alias: string,
  { name, addresses }: HostName & { readonly addresses: readonly string[] },
): { readonly address: string; readonly lineNumber: number } | undefined {
  if (isLoopbackName(alias)) return undefined;
  const lines = splitLines(content);
  const other = findEntries(lines, { name: alias }).find(
    ({ address, names }) =>
      !includesEquivalent(names, name) &&
      !includesEquivalent(addresses, address) &&
      addresses.some((own) => isIP(own) === isIP(address)),
  );
  return other && { address: other.address, lineNumber: lines.indexOf(other.line) + 1 };
}

const formatEntry = ({ address, names, comment }: Omit<HostsFileLine, "line">): string =>
  `${address}\t${names.join(" ")}${comment}`;

/**
 * Rewrites the host names on the given `/etc/hosts` lines and returns all lines of the file. A line is removed if it
 * ends up without any names.
 */
function replaceNames(
  lines: readonly TextLine[],
  entries: readonly HostsFileLine[],
  getNames: (entry: HostsFileLine) => readonly string[],
) {
  const byLine = new Map(entries.map((entry) => [entry.line, entry]));
  return lines.flatMap((line) => {
    const entry = byLine.get(line);
    const names = entry && getNames(entry);
    if (entry === undefined || names === undefined || haveEquivalentItems(names, entry.names)) return [line];
    return names.length === 0 ? [] : [newLine(formatEntry({ ...entry, names }), lines)];
  });
}

/** Returns the host names on an `/etc/hosts` line other than the step's `name` and `aliases`. */
const getUnmanagedNames = (
  { names }: HostsFileLine,
  { name, aliases }: HostName & HostsEntryValues,
): readonly string[] => names.filter((one) => !includesEquivalent([name, ...(aliases ?? [])], one));

/** The functions that find, write and remove a host name in the content of `/etc/hosts`. */
export const hostsPart: FilePart<HostName, HostsEntryValues> = {
  file: hostsFile,
  locatedBy: ["name"],
  holds: ["addresses", "aliases"],
  find(content, host) {
    const entries = findEntries(splitLines(content), host);
    if (entries.length === 0) return undefined;
    const found = entries.map(({ address }) => address);
    const [addresses, aliases] = [host.addresses ?? [], host.aliases ?? []];
    return {
      addresses: haveEquivalentItems(found, addresses) ? addresses : found,
      aliases:
        entries.map((entry) => getAliases(entry, host)).find((some) => !haveEquivalentItems(some, aliases)) ??
        aliases,
    };
  },
  set(content, desired) {
    const lines = splitLines(content);
    const entries = findEntries(lines, desired);
    const addresses = desired.addresses ?? entries.map(({ address }) => address);
    const { aliases } = desired;
    const names = [desired.name, ...(aliases ?? [])];
    const isManagedEntry = (entry: HostsFileLine) =>
      aliases !== null && includesEquivalent(entry.names.slice(0, 1), names[0]!);
    const retained = entries.filter(
      (entry) => includesEquivalent(addresses, entry.address) && (aliases === null || isManagedEntry(entry)),
    );
    const edited = replaceNames(lines, entries, (entry) => {
      if (retained.includes(entry)) return isManagedEntry(entry) ? names : entry.names;
      return getUnmanagedNames(entry, desired).filter(
        (name) => !isManagedEntry(entry) || isLoopbackName(name),
      );
    });
    const added = addresses
      .filter(
        (address) =>
          !includesEquivalent(
            retained.map((entry) => entry.address),
            address,
          ),
      )
      .map((address) => formatEntry({ address, names, comment: "" }));
    const index = entries[0] === undefined ? edited.length : lines.indexOf(entries[0].line);
    return joinLines(spliceLines(edited, moveOutsideBlocks(edited, index, "before"), 0, added));
  },
  unset(content, host) {
    const lines = splitLines(content);
    return joinLines(
      replaceNames(lines, findEntries(lines, host), (entry) => getUnmanagedNames(entry, host)),
    );
  },
};
