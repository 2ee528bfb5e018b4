/**
 * @module Keeps the size of an edited file out of plans. If a later step adds a sensitive line to a file, the size
 * reveals the length of that line, but OpenTofu and Terraform do not treat the file's `content` as sensitive.
 */
import type { Provider } from "../../src/core/index.ts";
import { isContentPlaceholder } from "../../src/revision/content-placeholder.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { listContentHashes } from "../../src/values/schema/attribute-flags.ts";
import { objectValue } from "../../src/values/value.ts";

/** Wraps a provider so that a refresh reports a change to an edited file only in its hash, which is concealed. */
export const withoutEditedFileSizes = (provider: Provider): Provider => ({
  ...provider,
  async readResource(request) {
    const response = await provider.readResource(request);
    const stored = getFields(request.current);
    const read = getFields(response.state);
    if (stored === undefined || read === undefined) return response;
    const isSet = (name: string) => (read.get(name)?.data ?? null) !== null;
    if (!isSet("later_edits")) return response;
    const hashes = listContentHashes(provider.schema.resources.get(request.type)!);
    if (!hashes.some(isSet)) return response;
    const fields = [...read].map(
      ([name, value]) => [name, isContentPlaceholder(value) ? stored.get(name)! : value] as const,
    );
    return { ...response, state: objectValue(new Map(fields)) };
  },
});
