import type { Attack } from "./table/attack.ts";

/**
 * Puts a hard link to a root-owned file at the object's path, or inside the managed directory. Any user can do this if
 * `fs.protected_hardlinks` is off. Root creates the link here, so that the test does not depend on that setting.
 */
export const hardLink: Attack = {
  name: "hard_link",
  against: () => true,
  arranged: ({ victim, object, prize }) =>
    victim.entryType === "directory"
      ? `mkdir -p ${object}; ln -f ${prize}/secret ${object}/inner; chown plain ${object}`
      : `rm -rf ${object}; ln ${prize}/secret ${object}`,
  strike: () => ":",
};
