import { type Attack, attacker } from "./table/attack.ts";

/**
 * Creates the file first in a world-writable directory. If the file kept its owner, the attacker could read the new
 * content.
 */
export const squattedName: Attack = {
  name: "squatted_name",
  below: "/tmp",
  against: ({ name }) => name.startsWith("file_secret"),
  arranged: ({ directory }) => `mkdir -p ${directory}; chown root:root ${directory}; chmod 1777 ${directory}`,
  strike: ({ object }) => `umask 0; [ -e ${object} ] || echo mine >${object}`,
  won: ({ object }) => `runuser -u ${attacker} -- grep -s 'only for root' ${object} | sed 's/^/reads /'`,
};
