import type { Attack, AttackCase } from "./table/attack.ts";

const replaceParentWithLink =
  (target: string) =>
  ({ directory, prize }: AttackCase) =>
    `[ -L ${directory} ] || { rm -rf ${directory}; ln -s ${prize}/${target} ${directory}; }`;

/** Replaces the parent directory with a link to a root-owned directory that contains an object of the same name. */
export const parentLink: Attack = {
  name: "parent_link",
  against: () => true,
  strike: replaceParentWithLink("parent"),
};

/** Replaces the parent directory with a link to a root-owned directory in which the object would be newly created. */
export const parentLinkToNothing: Attack = {
  name: "parent_link_to_nothing",
  against: () => true,
  strike: replaceParentWithLink("tree"),
};

/** Replaces the grandparent directory with a link, so that neither of the last two path components is a link. */
export const grandparentLink: Attack = {
  name: "grandparent_link",
  against: () => true,
  strike: ({ home, prize }) => `[ -L ${home} ] || { rm -rf ${home}; ln -s ${prize}/above ${home}; }`,
};
