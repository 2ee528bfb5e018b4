import type { Attack } from "./table/attack.ts";

/**
 * Replaces the object with a dangling link into root's directory. Writing through the link would create a file there.
 */
export const danglingLink: Attack = {
  name: "dangling_link",
  against: () => true,
  strike: ({ object, prize }) => `rm -rf ${object}; ln -s ${prize}/tree/new ${object}`,
};
