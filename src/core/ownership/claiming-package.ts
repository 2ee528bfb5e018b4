/**
 * @module Finds the package that has claimed a file since Conn3x created it. Such a file stays when its step is removed,
 * as it would if the package had been installed first (G4).
 */

import { posix } from "node:path";
import { script } from "../../host/shell/script.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { includesKey, pathKey, subtractKeys } from "../../model/key.ts";
import type { FactQuery } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { PrivateData } from "../stored/private-data.ts";
import type { StepScope } from "./step-scope.ts";

/** Returns a path with its other spelling under a merged /usr, because dpkg records the one that the package uses. */
const listSpellings = (path: string): readonly string[] => {
  const merged = /^(?:\/usr)?(\/(?:s?bin|lib\w*)\/.*)/.exec(path)?.[1];
  return merged === undefined ? [path] : [merged, `/usr${merged}`];
};

/** Reads dpkg's database directly, because `dpkg-query -S` takes patterns and does not know generated files. */
const claimsQuery: FactQuery<string | null> = {
  subject: ({ path }) => posix.normalize(String(path)),
  buildScript: (paths) => script`(
cd /var/lib/dpkg || exit
grep -H '' diversions
c3x_paths() { printf '%s\n' ${paths.flatMap(listSpellings)}; }
c3x_paths | grep -Fx -f - /dev/null info/*.list
c3x_paths | grep -F -f - /dev/null info/*.postinst info/*.postrm ../ucf/registry
) 2>/dev/null || :`,
  parse(stdout, paths) {
    const rows = [...stdout.toString("utf8").matchAll(rowPattern)].map(
      ([, name = "", source, other, text]): Row => ({ name, source: source ?? other!, text: text! }),
    );
    return paths.map((path) => ({ state: "present", facts: selectPackage(rows, path) ?? null }));
  },
};

const rowPattern = /^(?:info\/([^:\n]+)(?::[\w-]+)?\.(list|postinst|postrm)|(?:\.\.\/ucf\/)?(\w+)):(.*)$/gm;

/** A line of a package's file list or script, of dpkg's diversions, or of ucf's registry. */
interface Row {
  readonly name: string;
  readonly source: string;
  readonly text: string;
}

/**
 * Returns the package that ships a file, has registered it with ucf, or generates it. Debian has no list of generated
 * files such as /etc/memcached.conf, but the package must delete them when it is purged (Debian Policy, 10.7.3).
 */
function selectPackage(rows: readonly Row[], path: string): string | undefined {
  const spellings = listSpellings(path);
  const from = (source: string) => rows.filter((row) => row.source === source);
  const mentions = ({ text }: Row) => text.split(/[\s"';]+/).some((word) => spellings.includes(word));
  const shipping = from("list").filter(({ text }) => spellings.includes(text));
  // A diversion has three lines: the path, the new location, and the only package whose file stays at the path.
  const diversions = from("diversions").map(({ text }) => text);
  const diverted = diversions.findIndex((text, i) => i % 3 === 0 && spellings.includes(text));
  if (diverted >= 0) return shipping.find(({ name }) => name === diversions[diverted + 2])?.name;
  const creating = from("postinst").filter(mentions);
  const generating = from("postrm").find(
    (row) => /^[^#]*\brm\s/.test(row.text) && mentions(row) && creating.some(({ name }) => name === row.name),
  );
  const claimant = shipping[0] ?? generating;
  if (claimant !== undefined) return claimant.name;
  return from("registry").find(mentions)?.text.split(/\s/)[0];
}

const claimsReader = { type: "package claims", read: { query: claimsQuery } };

type Context = Pick<ProviderContext, "facts">;

async function readClaim({ facts }: Context, session: ReadOnlySession, path: string) {
  const found = await facts.read(session, claimsReader, { path }, "plan_removal");
  if (found.state !== "present" || !found.facts) return undefined;
  return found.facts;
}

/**
 * Returns the package that has claimed the file that a step delivers as a whole, if there is one.
 *
 * @throws HostError if the host cannot be queried
 */
export async function findClaimingPackage(
  { context, session, kind }: StepScope,
  { path }: PlainObject,
): Promise<string | undefined> {
  const { isFile, delivers } = getPathTraits(kind.schema);
  if (!isFile || delivers === undefined) return undefined;
  return readClaim(context, session, String(path));
}

/**
 * Drops the record that an edit created its file if a package has claimed that file, so that it outlasts its last entry.
 *
 * @throws HostError if the host cannot be queried
 */
export async function releaseClaimedFile(
  context: Context,
  session: ReadOnlySession,
  kind: StepKind,
  { path }: PlainObject,
  data: PrivateData,
): Promise<PrivateData> {
  if (!kind.occupies.editedFile || typeof path !== "string") return data;
  const key = pathKey(path);
  const isClaimed = includesKey(data.created, key) && (await readClaim(context, session, path));
  return isClaimed ? { ...data, created: subtractKeys(data.created, [key]) } : data;
}
