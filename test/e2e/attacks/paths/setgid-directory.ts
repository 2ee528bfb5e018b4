import { type Attack, attacker } from "./table/attack.ts";

/**
 * Sets the setgid bit on the parent directory. New objects would inherit the attacker's group and become readable to
 * the attacker.
 */
export const setgidDirectory: Attack = {
  name: "setgid_directory",
  against: ({ name }) => name.endsWith("_of_root"),
  strike: ({ directory }) => `chmod 2777 ${directory}`,
  won: ({ victim, object }) =>
    `runuser -u ${attacker} -- ${victim.entryType === "directory" ? "ls" : "cat"} ${object} >/dev/null 2>&1 && echo "it can be read"`,
};
