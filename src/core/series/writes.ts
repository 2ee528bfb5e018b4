/** @module Merges adjacent edits of the same file in a step batch, so that the file is written only once. */
import type { Operation, PutOperation } from "../../resources/framework/operation.ts";
import { adjacentGroups } from "../../values/group-by.ts";
import { decideOperations } from "../apply/converge.ts";
import type { Member } from "./members.ts";

export interface Write {
  /** The steps that share this write, in order. */
  readonly members: readonly [Member, ...Member[]];
  /** The operations that apply the changes of all steps in this write. */
  readonly operations: readonly Operation[];
}

/** Returns the writes for a step batch, in order. Steps without changes are omitted. */
export async function writesOf(members: readonly Member[]): Promise<readonly Write[]> {
  const changing = members.filter(({ operations }) => operations.length > 0);
  const runs = adjacentGroups(changing, (run, next) => onlyEdits(solePut(run[0]), solePut(next)));
  const writes = await Promise.all(runs.map(async (run) => (await asOne(run)) ?? run.map(alone)));
  return writes.flat();
}

const alone = (member: Member): Write => ({ members: [member], operations: member.operations });

const solePut = ({ operations: [first, ...more] }: Member): PutOperation | undefined =>
  first?.do === "put" && more.length === 0 ? first : undefined;

/**
 * Checks whether a later write changes only the content of the same file. A write with a backup does not qualify,
 * because it would back up intermediate content that is never written.
 */
const onlyEdits = (first: PutOperation | undefined, later: PutOperation | undefined): boolean =>
  first !== undefined &&
  later?.path === first.path &&
  later.follow === first.follow &&
  (later.mode ?? later.owner ?? later.group ?? later.backup) === undefined;

/**
 * Merges the edits of several steps into one write. Returns undefined if a later edit undoes an earlier one, because
 * each step is verified against the final content.
 */
async function asOne(members: Write["members"]): Promise<Write | undefined> {
  if (members.length === 1) return undefined;
  const [first, last] = [members[0], members.at(-1)!];
  const holds = async (member: Member): Promise<boolean> => {
    const found = member.work.kind.batch!.predict(member, [last]);
    return found !== undefined && (await decideOperations(member.work, found)).operations.length === 0;
  };
  // If an edit cannot be checked against the final content, the steps are written separately.
  const held = await Promise.all(members.slice(0, -1).map((member) => holds(member).catch(() => false)));
  if (held.includes(false)) return undefined;
  return { members, operations: [{ ...solePut(first)!, content: solePut(last)!.content }] };
}
