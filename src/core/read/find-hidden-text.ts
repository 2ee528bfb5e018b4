/** @module Reads the private file for which a plan shows a placeholder. */

import { getSshBlock } from "../../host/login/index.ts";
import { HostError } from "../../host/ssh/index.ts";
import { listHiddenSettings, revealPrivateValues } from "../../resources/framework/text/private-values.ts";
import { defineTextFileQuery } from "../../resources/framework/text/read.ts";
import { toContentPlaceholder } from "../../revision/content-placeholder.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { HiddenTextRequest } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";

const query = defineTextFileQuery(({ path }: PlainObject) => [String(path), true]);

/**
 * Returns the text of the first file that has the size in the placeholder, or undefined if none can be read. For a step
 * that manages only values in a file, it returns the object with those values.
 */
export async function findHiddenText(
  context: ProviderContext,
  { type, object, paths, placeholder }: HiddenTextRequest,
): Promise<string | PlainObject | undefined> {
  const session = findSession(context, getSshBlock(object));
  if (session === undefined) return undefined;
  try {
    const kind = context.kinds.get(type);
    const settings = plainObject(object);
    if (kind?.role === "step" && listHiddenSettings(kind, settings).length > 0) {
      const found = await context.facts.read(session, kind, settings, "verify");
      return found.state === "present" ? revealPrivateValues(kind, settings, found.facts) : undefined;
    }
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
