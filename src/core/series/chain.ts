/**
 * @module Operations that are sent without waiting for each other. The host runs each only if all before it have succeeded.
 */

import { canSendInline } from "../../host/ssh/index.ts";
import type { Operation, PutOperation } from "../../resources/framework/operation.ts";
import { smallLocalContent } from "../apply/local-content.ts";

/**
 * @returns the operations with local files read; undefined if one of them cannot run in the host's fact shell
 * @throws Failure when a local file cannot be read, or has changed
 */
export async function chainable(operations: readonly Operation[]): Promise<readonly Operation[] | undefined> {
  const all = await withSmallContents(operations);
  return all.every((one) => (one.do === "script" ? !one.own : isInlinePut(one))) ? all : undefined;
}

/**
 * The operations, with those local files read that are not streamed.
 *
 * @throws Failure as {@link chainable}
 */
export const withSmallContents = (operations: readonly Operation[]): Promise<readonly Operation[]> =>
  Promise.all(
    operations.map(async (one) =>
      one.do !== "put" || Buffer.isBuffer(one.content)
        ? one
        : { ...one, content: (await smallLocalContent(one.content)) ?? one.content },
    ),
  );

/** Whether it is a put that runs in the fact shell. */
export const isInlinePut = (one: Operation): one is PutOperation & { readonly content: Buffer } =>
  one.do === "put" &&
  one.validate === undefined &&
  Buffer.isBuffer(one.content) &&
  canSendInline(one.content);
