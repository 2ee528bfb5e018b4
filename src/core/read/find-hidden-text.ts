/** @module Reads the private file for which a plan shows a placeholder. */

import { getSshBlock } from "../../host/login/index.ts";
import { HostError } from "../../host/ssh/index.ts";
import { defineTextFileQuery } from "../../resources/framework/text/read.ts";
import { toContentPlaceholder } from "../../revision/content-placeholder.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { HiddenTextRequest } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";

const query = defineTextFileQuery(({ path }: PlainObject) => [String(path), true]);

/** Returns the text of the first file that has the size in the placeholder, or undefined if none can be read. */
export async function findHiddenText(
  context: ProviderContext,
  { type, object, paths, placeholder }: HiddenTextRequest,
): Promise<string | undefined> {
  const session = findSession(context, getSshBlock(object));
  if (session === undefined) return undefined;
  try {
    const results = await Promise.all(
      paths.map((path) => context.facts.read(session, { type, read: { query } }, { path }, "verify")),
    );
    return results
      .flatMap((found) => (found.state === "present" && found.facts.content ? [found.facts.content] : []))
      .find((content) => toContentPlaceholder(content) === placeholder)
      ?.toString("utf8");
  } catch (error) {
    if (error instanceof HostError) return undefined;
    throw error;
  }
}
