import type { Attack } from "./table/attack.ts";

/** Replaces the object with a symbolic link to a root-owned file or directory. */
export const finalLink: Attack = {
  name: "final_link",
  against: () => true,
  strike: ({ victim, object, prize }) => {
    const target = victim.entryType === "file" ? `${prize}/secret` : `${prize}/tree`;
    return `rm -rf ${object}; ln -s ${target} ${object}`;
  },
};
