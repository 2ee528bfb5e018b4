/**
 * @module Decides which members of a series share a write: edits of one file that follow each other replace it once.
 */
import type { Operation, PutOperation } from "../../resources/framework/operation.ts";
import { adjacentGroups } from "../../values/group-by.ts";
import { decideOperations } from "../apply/converge.ts";
import type { Member } from "./members.ts";

export interface Write {
  /** In order. */
  readonly members: readonly [Member, ...Member[]];
  /** Do the work of all of them. */
  readonly operations: readonly Operation[];
}

/** @returns in order; members that change nothing are in none */
export async function writesOf(members: readonly Member[]): Promise<readonly Write[]> {
  const changing = members.filter(({ operations }) => operations.length > 0);
  const runs = adjacentGroups(changing, (run, next) => onlyEdits(solePut(run[0]), solePut(next)));
  const writes = await Promise.all(runs.map(async (run) => (await asOne(run)) ?? run.map(alone)));
  return writes.flat();
}

const alone = (member: Member): Write => ({ members: [member], operations: member.operations });

const solePut = ({ operations: [first, ...more] }: Member): PutOperation | undefined =>
  first?.do === "put" && more.length === 0 ? first : undefined;

/** Whether the later put brings nothing but other content. Its backup would be of what is then never written. */
const onlyEdits = (first: PutOperation | undefined, later: PutOperation | undefined): boolean =>
  first !== undefined &&
  later?.path === first.path &&
  later.follow === first.follow &&
  (later.mode ?? later.owner ?? later.group ?? later.backup) === undefined;

/** Each is verified in the last content, so this is undefined where a later edit undoes an earlier one. */
async function asOne(members: Write["members"]): Promise<Write | undefined> {
  if (members.length === 1) return undefined;
  const [first, last] = [members[0], members.at(-1)!];
  const holds = async (member: Member): Promise<boolean> => {
    const found = member.work.kind.batch!.predict(member, [last]);
    return found !== undefined && (await decideOperations(member.work, found)).operations.length === 0;
  };
  // An edit that cannot be decided anew is written as it was decided.
  const held = await Promise.all(members.slice(0, -1).map((member) => holds(member).catch(() => false)));
  if (held.includes(false)) return undefined;
  return { members, operations: [{ ...solePut(first)!, content: solePut(last)!.content }] };
}
