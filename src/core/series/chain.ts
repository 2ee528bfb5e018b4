/**
 * @module Operations that are sent without waiting for each other. The host runs each only if all before it have succeeded.
 */
import type { Operation } from "../../resources/operation.ts";
import { travelsInline } from "../../ssh/index.ts";
import { smallLocalContent } from "../apply/local-content.ts";

/**
 * @returns the operations with local files read; undefined if one of them cannot run in the host's fact shell
 * @throws Failure when a local file cannot be read, or has changed
 */
export async function chainable(operations: readonly Operation[]): Promise<readonly Operation[] | undefined> {
  const all = await Promise.all(operations.map(inFactShell));
  return all.every((operation) => operation !== undefined) ? all : undefined;
}

/** The operations, with the local files read that can be sent in the fact shell. @throws Failure as {@link chainable} */
export const withSmallContents = (operations: readonly Operation[]): Promise<readonly Operation[]> =>
  Promise.all(operations.map(async (operation) => (await inFactShell(operation)) ?? operation));

async function inFactShell(operation: Operation): Promise<Operation | undefined> {
  if (operation.do === "script") return operation.own ? undefined : operation;
  if (operation.do !== "put" || operation.validate !== undefined) return undefined;
  const content = Buffer.isBuffer(operation.content)
    ? operation.content
    : await smallLocalContent(operation.content);
  return content !== undefined && travelsInline(content) ? { ...operation, content } : undefined;
}
