import type { Attack } from "./table/attack.ts";

/**
 * Bind-mounts root's directory from the same file system inside the managed one. Recursion, purge and removal must not
 * enter it.
 */
export const bindMount: Attack = {
  name: "bind_mount",
  against: ({ entryType: holds }) => holds === "directory",
  arranged: ({ object, prize }) =>
    `mkdir -p ${object}/in/mounted; chown -R plain ${object}
mountpoint -q ${object}/in/mounted || mount --bind ${prize}/tree ${object}/in/mounted`,
  strike: ({ object }) => `chmod 0777 ${object}; touch ${object}/theirs`,
  undo: ({ object }) => `umount ${object}/in/mounted 2>/dev/null`,
};
