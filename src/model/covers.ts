/** @module Determines whether a step manages a path below a mount point, whose content a mount or an unmount exchanges. */

import type { Claim } from "./claim.ts";
import { containsKey, type Key } from "./key.ts";

/** Returns the first of the directories at or below which a step writes or deletes an object of its own. */
export const findCoveringKey = (directories: readonly Key[], claims: readonly Claim[]): Key | undefined =>
  directories.find((directory) =>
    claims.some(
      ({ key, role }) => role !== "needs" && role !== "creates-if-missing" && containsKey(directory, key),
    ),
  );
